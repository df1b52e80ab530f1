import { conditionOf } from "@slipway/objects";
import { expect, test } from "vitest";
import { folder, isReady, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const inner = folder.write(
  "inner.ts",
  `import { ApiObject } from "slipway/core";
  import { defineKind } from "slipway/kinds";
  export default defineKind({
    apiVersion: "acme.example/v1", kind: "Inner", spec: { type: "object" }, creates: ["configmaps"],
    render(chart, { name }) { new ApiObject(chart, "a", { apiVersion: "v1", kind: "ConfigMap", metadata: { name } }); },
  });`,
);
const nests = 'creates: ["configmaps", "inners.acme.example"],';

test("a child moves into a nested kind without being deleted", async () => {
  await using cluster = await startWith([inner, moduleOf('settings("a");', nests)]);
  await cluster.reach(refs.thing, isReady);
  const before = await cluster.client.get(refs.settings("a"));
  const definition = await cluster.publish(moduleOf('inner("a", { spec: {} });', nests));
  expect(conditionOf(definition, "Ready")?.reason).toBe("Ready");
  expect((await cluster.client.get(refs.settings("a")))?.metadata).toMatchObject({
    uid: before?.metadata.uid,
    ownerReferences: [{ kind: "Inner" }],
  });
});

test("an edit hands a child over too, and deletes what the nested instance does not take", async () => {
  const body = 'if (spec.nests) inner("a", { spec: {} }); else { settings("a"); settings("b"); }';
  await using cluster = await startWith([inner, moduleOf(body, nests)]);
  await cluster.reach(refs.thing, isReady);
  const before = await cluster.client.get(refs.settings("a"));
  await cluster.edit(refs.thing, { spec: { nests: true } });
  await cluster.reach(refs.thing, isReady);
  expect((await cluster.client.get(refs.settings("a")))?.metadata).toMatchObject({
    uid: before?.metadata.uid,
    ownerReferences: [{ kind: "Inner" }],
  });
  expect(await cluster.client.get(refs.settings("b"))).toBeUndefined();
});

test("a nested instance does not take a child that its parent still renders", async () => {
  await using cluster = await startWith([inner, moduleOf('settings("a"); inner("a", { spec: {} });', nests)]);
  await cluster.reach(
    { ...refs.thing, kind: "Inner", name: "a" },
    (each) => conditionOf(each, "Ready")?.reason === "NotOwned",
  );
  expect((await cluster.client.get(refs.settings("a")))?.metadata.ownerReferences).toMatchObject([{ kind: "Thing" }]);
});

test("a child moves into a nested cluster-scoped kind, and not into an instance that only copies the labels", async () => {
  const wide = moduleOf(
    'settings("a", { metadata: { name: "a", namespace: "default" } });',
    'kind: "Inner", scope: "Cluster",',
  );
  const creates = 'creates: ["configmaps", { resource: "inners.acme.example", scope: "Cluster" }],';
  const body = 'if (spec.nests) inner("a", { spec: {} }); else if (!context.labels.off) settings("a");';
  await using cluster = await startWith([wide, moduleOf(body, creates)]);
  await cluster.reach(refs.thing, isReady);
  const { uid, labels = {} } = (await cluster.reach(refs.settings("a"), () => true)).metadata;
  await cluster.edit(refs.thing, { metadata: { labels: { off: "yes" } } });
  await cluster.says("No longer wanted");
  const copy = { ...refs.thing, kind: "Inner", namespace: "", name: "copy" };
  await cluster.client.create({
    apiVersion: "acme.example/v1",
    kind: "Inner",
    metadata: { name: "copy", labels },
    spec: {},
  });
  await cluster.reach(copy, (each) => conditionOf(each, "Ready")?.reason === "NotOwned");

  await cluster.edit(refs.thing, { spec: { nests: true } });
  await cluster.reach(refs.thing, isReady);
  expect((await cluster.client.get(refs.settings("a")))?.metadata).toMatchObject({
    uid,
    ownerReferences: [{ kind: "Inner", name: "a" }],
  });
});
