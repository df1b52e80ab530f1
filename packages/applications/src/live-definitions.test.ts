import { readFileSync } from "node:fs";
import { systemHost } from "@slipway/apiserver";
import { startTestCluster, type TestCluster } from "@slipway/apiserver/testing";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { readYaml } from "@slipway/objects/yaml";
import { expect, test } from "vitest";
import { definitionKind } from "./definition.ts";
import { definitionWarnings } from "./definition-admission.ts";
import { type LiveDefinitions, serveDefinitions } from "./live-definitions.ts";
import { defaultReleaseFlags } from "./release-flags.ts";

const crds = ["cozystack.io_applicationdefinitions", "helm.toolkit.fluxcd.io_helmreleases"].map((name) =>
  readYaml(readFileSync(new URL(`../crds/${name}.yaml`, import.meta.url), "utf8"), { source: name }),
) as KubernetesObject[];

function definition(
  name: string,
  application: JsonObject = {},
  annotations?: Record<string, string>,
): KubernetesObject {
  return {
    apiVersion: "cozystack.io/v1alpha1",
    kind: "ApplicationDefinition",
    metadata: { name, ...(annotations === undefined ? {} : { annotations }) },
    spec: {
      application: { kind: "Redis", plural: "redises", singular: "redis", openAPISchema: "", ...application },
      release: { prefix: `${name}-`, chartRef: { kind: "HelmChart", name: "x" } },
    },
  };
}

const options = {
  flags: defaultReleaseFlags,
  host: systemHost((message, error) => {
    throw new Error(message, { cause: error });
  }),
};

const valkey = { kind: "Valkey", plural: "valkeys", singular: "valkey" };

async function start(...definitions: KubernetesObject[]): Promise<TestCluster & { readonly live: LiveDefinitions }> {
  const cluster: TestCluster = await startTestCluster({
    definitions: crds,
    namespaces: ["default", "kube-system"],
    admission: [definitionWarnings(defaultReleaseFlags, () => cluster.server.catalog)],
  });
  for (const object of definitions) await cluster.client.create(object);
  const live = await serveDefinitions({ ...cluster, ...options });
  return {
    ...cluster,
    live,
    async [Symbol.asyncDispose]() {
      await live[Symbol.asyncDispose]();
      await cluster[Symbol.asyncDispose]();
    },
  };
}

async function conditionOf({ client }: TestCluster, name: string): Promise<unknown> {
  const object = await client.get({ ...definitionKind, namespace: "", name });
  return (object?.status as { conditions?: readonly unknown[] } | undefined)?.conditions?.[0];
}

const kindsOf = ({ live }: { readonly live: LiveDefinitions }): string[] => live.kinds.map(({ kind }) => kind);

test("who holds a name keeps it; who asks for it too gets it when it is free", async () => {
  await using cluster = await start(definition("redis"));
  await cluster.client.create(definition("another", { kind: "Another" }));
  await expect
    .poll(() => conditionOf(cluster, "another"))
    .toMatchObject({
      type: "Accepted",
      status: "False",
      message:
        'spec.application.plural: Duplicate value: "redises": ApplicationDefinition/redis has it; ' +
        'spec.application.singular: Duplicate value: "redis": ApplicationDefinition/redis has it',
    });
  expect(kindsOf(cluster)).toEqual(["Redis"]);
  await cluster.client.delete({ ...definitionKind, namespace: "", name: "redis" });
  await expect.poll(() => kindsOf(cluster)).toEqual(["Another"]);
  await expect.poll(() => conditionOf(cluster, "another")).toMatchObject({ status: "True" });
});

test("also over a restart: what was served before comes first", async () => {
  const served = { conditions: [{ type: "Accepted", status: "True" }] };
  await using cluster = await start(definition("a", { kind: "Later" }), definition("b"));
  await expect.poll(() => conditionOf(cluster, "a")).toMatchObject({ status: "True" });
  await cluster.live[Symbol.asyncDispose]();
  const ref = { ...definitionKind, namespace: "", subresource: "status" };
  await cluster.client.patch({ ...ref, name: "b" }, [{ op: "add", path: "/status", value: served }]);
  await cluster.client.patch({ ...ref, name: "a" }, [{ op: "remove", path: "/status" }]);
  await using again = await serveDefinitions({ ...cluster, ...options });
  expect(again.kinds.map(({ kind }) => kind)).toEqual(["Later"]);
});

test("of a definition that becomes wrong the last good state is served on, and everybody is told (L12)", async () => {
  await using cluster = await start(definition("redis"), definition("valkey", valkey));
  const path = "/apis/cozystack.io/v1alpha1/applicationdefinitions/redis";
  const answer = await cluster.request("PATCH", path, {
    headers: { "content-type": "application/merge-patch+json" },
    body: { metadata: { annotations: { "release.cozystack.io/helm-install-timeout": "15" } } },
  });
  const problem = expect.stringContaining("helm-install-timeout");
  expect(answer).toMatchObject({ status: 200, headers: { warning: [problem] } });
  await expect.poll(() => conditionOf(cluster, "redis")).toMatchObject({ status: "False", message: problem });
  expect(kindsOf(cluster)).toEqual(["Redis", "Valkey"]);
  expect(cluster.live.refused).toEqual([{ name: "redis", problems: [problem] }]);
  await expect
    .poll(async () => (await cluster.client.list({ group: "", version: "v1", kind: "Event" })).items)
    .toMatchObject([{ involvedObject: { name: "redis" }, type: "Warning", message: problem }]);
});

test("the applications of a deleted definition stay until they are deleted, and there will be no more", async () => {
  await using cluster = await start(definition("redis"));
  const path = "/apis/apps.cozystack.io/v1alpha1/namespaces/default/redises";
  const order = (name: string) => cluster.request("POST", path, { body: { metadata: { name }, spec: {} } });
  expect((await order("a")).status).toBe(201);
  const ref = { ...definitionKind, namespace: "", name: "redis" };
  await cluster.client.delete(ref);
  await expect
    .poll(async () => (await order("b")).json())
    .toMatchObject({
      code: 403,
      message: expect.stringContaining(
        'redises.apps.cozystack.io "b" is forbidden: ApplicationDefinition/redis has been',
      ),
    });
  expect((await cluster.request("GET", path)).json()).toMatchObject({ items: [{ metadata: { name: "a" } }] });
  await cluster.client.create({ ...definition("redis"), metadata: { name: "cache" } });
  await expect.poll(async () => (await order("b")).status).toBe(201);
  await cluster.client.delete({ ...ref, name: "cache" });
  await expect.poll(async () => (await order("c")).status).toBe(403);
  for (const name of ["a", "b"]) expect((await cluster.request("DELETE", `${path}/${name}`)).status).toBe(200);
  await expect.poll(async () => (await cluster.request("GET", path)).status).toBe(404);
});

test("a change ends the watches of its own kind only", async () => {
  await using cluster = await start(definition("redis"), definition("valkey", valkey));
  const offerOf = (plural: string) => cluster.server.catalog.find("apps.cozystack.io", "v1alpha1", plural);
  const [redis, other] = [offerOf("redises"), offerOf("valkeys")];
  const ref = { ...definitionKind, namespace: "", name: "redis" };
  await cluster.client.patch(ref, [{ op: "replace", path: "/spec/application/kind", value: "Redis2" }]);
  await expect.poll(() => kindsOf(cluster)).toEqual(["Redis2", "Valkey"]);
  expect([redis?.ended.aborted, other?.ended.aborted]).toEqual([true, false]);
});

test("definitions that cannot be read end the start, and nothing goes on behind it", async () => {
  await using cluster = await start();
  let watches = 0;
  const client = {
    ...cluster.client,
    // biome-ignore lint/correctness/useYield: it only fails
    async *watch(): AsyncGenerator<never> {
      watches += 1;
      throw new Error("the disk is damaged");
    },
  };
  await expect(serveDefinitions({ ...cluster, ...options, client })).rejects.toThrow("the disk is damaged");
  expect(watches).toBe(1);
});

test("a retired kind survives a restart, and its copy goes with the last application", async () => {
  await using cluster = await start(definition("redis"));
  const path = "/apis/apps.cozystack.io/v1alpha1/namespaces/default/redises";
  const order = async (name: string) => (await cluster.request("POST", path, { body: { metadata: { name } } })).status;
  const copies = async () => (await cluster.client.list({ group: "", version: "v1", kind: "Secret" })).items;
  await order("a");
  await cluster.client.delete({ ...definitionKind, namespace: "", name: "redis" });
  await expect.poll(copies, { timeout: 20_000 }).toHaveLength(1);
  await cluster.live[Symbol.asyncDispose]();
  cluster.server.catalog.offer("ApplicationDefinition/redis", []);

  await using _restarted = await serveDefinitions({ ...cluster, ...options });
  expect(await order("b")).toBe(403);
  expect((await cluster.request("DELETE", `${path}/a`)).status).toBe(200);
  await expect.poll(copies, { timeout: 20_000 }).toEqual([]);
});

const redisRef = { ...definitionKind, namespace: "", name: "redis" };
const patient = { timeout: 20_000 };

test("the last good state survives a restart, and keeps its names", async () => {
  await using cluster = await start(definition("redis"));
  await cluster.client.patch(redisRef, [{ op: "replace", path: "/spec/application/openAPISchema", value: "{" }]);
  await cluster.client.create(definition("aaa", { kind: "Thief" }));
  await expect
    .poll(() => cluster.client.list({ group: "", version: "v1", kind: "Secret" }), patient)
    .toHaveProperty("items.length", 1);
  await cluster.live[Symbol.asyncDispose]();
  cluster.server.catalog.offer("ApplicationDefinition/redis", []);
  await using live = await serveDefinitions({ ...cluster, ...options });
  expect(kindsOf({ live })).toEqual(["Redis"]);
});

test("a new prefix waits until no application has the old one", async () => {
  await using cluster = await start(definition("redis"));
  const path = "/apis/apps.cozystack.io/v1alpha1/namespaces/default/redises";
  await cluster.request("POST", path, { body: { metadata: { name: "a" } } });
  await cluster.client.patch(redisRef, [{ op: "replace", path: "/spec/release/prefix", value: "cache-" }]);
  await expect
    .poll(() => conditionOf(cluster, "redis"), patient)
    .toMatchObject({ status: "False", message: expect.stringContaining('created with "redis-"') });
  expect((await cluster.request("DELETE", `${path}/a`)).status).toBe(200);
  await expect.poll(() => conditionOf(cluster, "redis"), patient).toHaveProperty("status", "True");
  expect(cluster.live.kinds).toMatchObject([{ release: { prefix: "cache-" } }]);
});

test("a pending prefix shows in the table, and reverting it gives no warning", async () => {
  await using cluster = await start(definition("redis"));
  await cluster.request("POST", "/apis/apps.cozystack.io/v1alpha1/namespaces/default/redises", {
    body: { metadata: { name: "a" } },
  });
  const path = "/apis/cozystack.io/v1alpha1/applicationdefinitions/redis";
  const headers = { "content-type": "application/merge-patch+json" };
  const setPrefix = async (prefix: string) =>
    (await cluster.request("PATCH", path, { headers, body: { spec: { release: { prefix } } } })).headers.warning;
  const table = async () =>
    (
      await cluster.request("GET", path, { headers: { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" } })
    ).json();
  expect(await setPrefix("r-")).toEqual([expect.stringContaining("redis-")]);
  await expect.poll(table, patient).toHaveProperty("rows.0.cells.2", "False");
  expect(await setPrefix("redis-")).toBeUndefined();
  await expect.poll(table, patient).toHaveProperty("rows.0.cells.2", "True");
});

test.for(["apps", "core", "sdn"])("a CustomResourceDefinition cannot join the group %s.cozystack.io", async (name) => {
  await using cluster = await start();
  const group = `${name}.cozystack.io`;
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group, scope: "Cluster", names: { kind: "Thief", plural: "thieves" }, versions };
  const crd = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `thieves.${group}` },
    spec,
  };
  await expect(cluster.client.create(crd)).rejects.toThrow("the platform serves this group");
});
