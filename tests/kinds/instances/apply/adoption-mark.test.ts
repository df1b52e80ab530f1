import { conditionOf } from "@slipway/objects";
import { expect, test } from "vitest";
import { startTestCluster } from "../../../../packages/cli/src/testing.ts";
import { folder, isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const module = folder.kind(
  "marked.ts",
  `spec: { type: "object" }, creates: ["configmaps", "secrets"],
  render(chart, { name, secret, observed }) {
    const add = (kind, name, more) => new ApiObject(chart, kind + name, { apiVersion: "v1", kind, metadata: { name }, ...more });
    const a = add("ConfigMap", "a", { data: { x: "1" } });
    add("ConfigMap", "b", { immutable: true, data: { seen: observed(a)?.data?.x ?? "nothing" } });
    add("Secret", name, { stringData: { url: "db://app:" + secret("db") + "@db" } });
  }`,
);
const mark = { "slipway/adopt-into": "Thing.acme.example/shop" };
const secret = { ...refs.settings("shop"), kind: "Secret" };

async function start(changes = {}) {
  const cluster = await startTestCluster({ definitions: [module] });
  const objects = {
    a: { kind: "ConfigMap", data: { x: "1", old: "1" } },
    b: { kind: "ConfigMap", immutable: true, data: { seen: "1" } },
    shop: { kind: "Secret", data: { url: btoa("db://app:in-use@db") } },
  };
  for (const [name, object] of Object.entries(objects)) {
    const { metadata, ...rest } = { metadata: {}, ...object, ...(changes as Record<string, object>)[name] };
    await cluster.client.apply(
      { apiVersion: "v1", ...rest, metadata: { name, namespace: "default", annotations: mark, ...metadata } },
      { fieldManager: "kustomize-controller" },
    );
  }
  const before = await cluster.client.get(refs.settings("a"));
  const metadata = { name: "shop", namespace: "default" };
  await cluster.client.create({ apiVersion: "acme.example/v1", kind: "Thing", metadata, spec: {} });
  return { ...cluster, before };
}

test("marked objects become children, lose the former manager's fields and keep their password", async () => {
  await using cluster = await start();
  await cluster.reach(refs.thing, isReady);
  const a = await cluster.client.get(refs.settings("a"));
  expect(a?.metadata).toMatchObject({ uid: cluster.before?.metadata.uid, ownerReferences: [{ kind: "Thing" }] });
  expect(a?.data).toEqual({ x: "1" });
  expect(JSON.stringify(a)).not.toMatch(/kustomize-controller|adopt-into/);
  expect((await cluster.client.get(secret))?.data).toEqual({ url: btoa("db://app:in-use@db") });
});

test("a new revision may render a marked object", async () => {
  await using cluster = await startWith([moduleOf('settings("a");')]);
  await cluster.reach(refs.thing, isReady);
  const metadata = { name: "b", namespace: "default", annotations: mark };
  await cluster.client.create({ apiVersion: "v1", kind: "ConfigMap", metadata });
  expect(isReady(await cluster.publish(moduleOf('settings("a"); settings("b");')))).toBe(true);
  expect((await cluster.client.get(refs.settings("b")))?.metadata.ownerReferences).toMatchObject([{ kind: "Thing" }]);
});

const marked = (value: string) => ({ metadata: { annotations: { "slipway/adopt-into": value } } });
test.for([
  ["has no mark", { metadata: { annotations: {} } }, "NotOwned", "slipway/adopt-into=Thing.acme.example/shop"],
  ["is marked for another name", marked("Thing.acme.example/other"), "NotOwned", "slipway kinds adopt"],
  ["is marked for another group", marked("Thing.other.example/shop"), "NotOwned", "already exists"],
  ["cannot be changed", { data: { seen: "2" } }, "ApplyFailed", "Render it as it is"],
] as const)("nothing is taken over while one object %s", async ([, b, reason, text]) => {
  await using cluster = await start({ b });
  const thing = await cluster.reach(refs.thing, (each) => conditionOf(each, "Stalled")?.reason === reason);
  expect(messageOf(thing)).toContain(text);
  expect(await cluster.client.get(refs.settings("a"))).toEqual(cluster.before);
});
