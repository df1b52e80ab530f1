import { buildKind } from "@slipway/kinds/build";
import { conditionOf } from "@slipway/objects";
import { expect, test } from "vitest";
import { renderKind } from "../../../../packages/cli/src/testing.ts";
import { restore } from "../../../support/restore.ts";
import { folder, isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const inner = folder.kind(
  "inner.ts",
  `kind: "Inner", scope: "Cluster", spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  render(chart, { name, spec }) {
    if (spec.fails) throw new Error("no room");
    new ApiObject(chart, "a", { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "kube-public" }, data: spec });
  }`,
);
const outer = moduleOf(
  'inner(name, { spec: { ...spec, phase: lookup("namespaces", context.namespace)?.status.phase } });',
  'reads: [{ resource: "namespaces", scope: "Cluster" }], creates: [{ resource: "inners.acme.example", scope: "Cluster" }],',
);
const child = { ...refs.thing, kind: "Inner", namespace: "" };
const written = { ...refs.settings("shop"), namespace: "kube-public" };
const patience = { timeout: 30_000 };

test("a cluster-scoped child belongs to one tenant, tells its failure, and goes with its instance", async () => {
  await using cluster = await startWith([inner, outer]);
  const { client } = cluster;
  const instance = await cluster.reach(refs.thing, isReady);
  expect((await client.get(written))?.data).toEqual({ phase: "Active" });
  await cluster.edit(child, { metadata: { annotations: { "slipway/adopt-into": "Thing.acme.example/copy/shop" } } });
  const before = await cluster.reach(child, ({ metadata }) => metadata.annotations?.["slipway/record"] !== undefined);
  expect(before?.metadata.ownerReferences).toBeUndefined();

  await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "copy" } });
  await restore(client, [instance], { namespaces: { default: "copy" } });
  const copy = { ...refs.thing, namespace: "copy" };
  expect(messageOf(await cluster.reach(copy, (each) => conditionOf(each, "Ready")?.reason === "NotOwned"))).toContain(
    "Inner/shop: it is a child of Thing default/shop",
  );
  await client.delete(copy);
  await expect.poll(() => client.get(copy), patience).toBeUndefined();
  expect(await client.get(child)).toEqual(before);

  await cluster.edit(refs.thing, { spec: { fails: "yes" } });
  await cluster.says("no room");
  await client.delete(refs.thing);
  await expect.poll(() => client.get(refs.thing), patience).toBeUndefined();
  expect([await client.get(child), await client.get(written)]).toEqual([undefined, undefined]);
});

test.for(["an orphan deletion", "a keep mark", "lost rights"])(
  "with %s, the child stays and the instance goes",
  async (cause) => {
    await using cluster = await startWith([inner, outer]);
    const { client } = cluster;
    await cluster.reach(refs.thing, isReady);
    if (cause === "a keep mark")
      await cluster.edit(child, { metadata: { annotations: { "helm.sh/resource-policy": "keep" } } });
    const binding = {
      ...child,
      group: "rbac.authorization.k8s.io",
      kind: "ClusterRoleBinding",
      name: "slipway:kind:things.acme.example",
    };
    const later = (ref: typeof binding) => () => {
      cluster.clock.advance(10_000);
      return client.get(ref);
    };
    if (cause === "lost rights") {
      await client.delete(binding);
      await expect.poll(later(binding), patience).toBeUndefined();
    }
    await client.delete(refs.thing, { propagationPolicy: cause === "an orphan deletion" ? "Orphan" : "Background" });
    await expect.poll(later(refs.thing), patience).toBeUndefined();
    expect(isReady(await cluster.reach(child, () => true))).toBe(true);
    const events = async () => JSON.stringify(await client.list({ group: "", version: "v1", kind: "Event" }));
    if (cause === "lost rights") await expect.poll(events, patience).toContain("has lost its rights: Inner/shop");
  },
);

test("a deleted instance names a cluster-scoped child whose resource has left creates", async () => {
  await using cluster = await startWith([inner, outer]);
  await cluster.reach(refs.thing, isReady);
  await cluster.publish(moduleOf('settings("a");'));
  await cluster.client.delete(refs.thing);
  const events = async () => JSON.stringify(await cluster.client.list({ group: "", version: "v1", kind: "Event" }));
  await expect.poll(events, patience).toContain("is not served, or not in creates: Inner/shop");
});

test("only an entry with a scope reaches beyond the namespace, and it needs format 3", async () => {
  expect((await buildKind(outer)).definition.spec).toMatchObject({ format: 3, clusterReads: ["namespaces"] });
  await expect(buildKind(moduleOf("", 'reads: [{ resource: "secrets", scope: "Cluster" }],'))).rejects.toThrow(
    "reads: secrets are namespaced",
  );
  const unmarked = moduleOf('add("v1", "Namespace")("a");', 'creates: ["namespaces"],');
  await expect(renderKind(unmarked, { metadata: { name: "a" } })).rejects.toThrow(
    '{ resource: "namespaces", scope: "Cluster" }',
  );
});
