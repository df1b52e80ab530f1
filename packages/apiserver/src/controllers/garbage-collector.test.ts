import { configMaps } from "@slipway/controller/kinds";
import type { KubernetesObject, OwnerReference, PropagationPolicy } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { describe, expect, test } from "vitest";
import { startTestCluster, type TestCluster } from "../testing/testing.ts";

const ref = (name: string) => ({ ...configMaps, namespace: "default", name });

async function create(
  cluster: TestCluster,
  name: string,
  ...owners: readonly KubernetesObject[]
): Promise<KubernetesObject> {
  const ownerReferences = owners.map(({ metadata }): OwnerReference => {
    const { name: owner = "", uid = "" } = metadata;
    return { apiVersion: "v1", kind: "ConfigMap", name: owner, uid, blockOwnerDeletion: true };
  });
  const metadata = { name, namespace: "default", ownerReferences };
  return cluster.client.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
}

const names = async ({ client }: TestCluster): Promise<string[]> => {
  const { items } = await client.list(configMaps);
  return items.map(({ metadata }) => metadata.name ?? "").filter((name) => name !== "kube-root-ca.crt");
};

describe("what becomes of dependents when their owner is deleted", () => {
  test.for<[PropagationPolicy | undefined, string[]]>([
    [undefined, []],
    ["Background", []],
    ["Foreground", []],
    ["Orphan", ["child", "grandchild"]],
  ])("%s", async ([propagationPolicy, left]) => {
    await using cluster = await startTestCluster({ controllers: "basic" });
    const child = await create(cluster, "child", await create(cluster, "owner"));
    await create(cluster, "grandchild", child);
    await cluster.client.delete(ref("owner"), { propagationPolicy });
    await expect.poll(() => names(cluster)).toEqual(left);
    if (left.length > 0) expect((await cluster.client.get(ref("child")))?.metadata.ownerReferences).toBeUndefined();
  });
});

test("an owner is still followed after its CRD has stopped serving the version that was watched", async () => {
  const schema = { openAPIV3Schema: { type: "object" } };
  const serving = (version: string) => ({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "things.acme.example" },
    spec: {
      group: "acme.example",
      scope: "Namespaced",
      names: { kind: "Thing", plural: "things" },
      versions: ["v1", "v2"].map((name) => ({ name, served: name === version, storage: name === version, schema })),
    },
  });
  await using cluster = await startTestCluster({ controllers: "basic" });
  const { client } = cluster;
  for (const version of ["v1", "v2"]) {
    await client.apply(serving(version), { fieldManager: "test" });
    const type = { apiVersion: `acme.example/${version}`, kind: "Thing" };
    const owner = refOf(await client.create({ ...type, metadata: { name: "owner", namespace: "default" } }));
    await client.delete(owner, { propagationPolicy: "Foreground" });
    await expect.poll(() => client.get(owner), { timeout: 20_000 }).toBeUndefined();
  }
});

test("an object of two owners loses the one that goes, and ends with the other", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  const [a, b] = [await create(cluster, "a"), await create(cluster, "b")];
  await create(cluster, "shared", a, b);
  await cluster.client.delete(ref("a"));
  const owners = async () =>
    (await cluster.client.get(ref("shared")))?.metadata.ownerReferences?.map(({ name }) => name);
  await expect.poll(owners).toEqual(["b"]);
  await cluster.client.delete(ref("b"));
  await expect.poll(() => names(cluster)).toEqual([]);
});

test("an object whose owner never was goes; an owner deleted in the foreground waits for what is held", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  const owner = await create(cluster, "owner");
  await create(cluster, "lost", { ...owner, metadata: { name: "owner", uid: "another" } });
  await expect.poll(() => names(cluster)).toEqual(["owner"]);
  await create(cluster, "held", owner);
  const finalizers = ["example.org/hold"];
  await cluster.client.patch(ref("held"), [{ op: "add", path: "/metadata/finalizers", value: finalizers }]);
  await cluster.client.delete(ref("owner"), { propagationPolicy: "Foreground" });
  await expect.poll(async () => (await cluster.client.get(ref("held")))?.metadata.deletionTimestamp).toBeDefined();
  expect(await names(cluster)).toEqual(["held", "owner"]);
  await cluster.client.patch(ref("held"), [{ op: "remove", path: "/metadata/finalizers" }]);
  await expect.poll(() => names(cluster)).toEqual([]);
});

test("objects that own each other in a circle go together", async () => {
  await using cluster = await startTestCluster({ controllers: "basic" });
  const a = await create(cluster, "a");
  const b = await create(cluster, "b", a);
  const { name = "", uid = "" } = (await create(cluster, "c", b)).metadata;
  const owner = { apiVersion: "v1", kind: "ConfigMap", name, uid, blockOwnerDeletion: true };
  await cluster.client.patch(ref("a"), [{ op: "add", path: "/metadata/ownerReferences", value: [owner] }]);
  await cluster.client.delete(ref("a"), { propagationPolicy: "Foreground" });
  await expect.poll(() => names(cluster)).toEqual([]);
});
