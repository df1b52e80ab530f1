import { conditionOf, type KubeClient, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { restore } from "../../../support/restore.ts";
import { isReady, messageOf, moduleOf, refs, startWith } from "../../support/operator-cluster.ts";

const always = () => true;
const isRefused = (each: KubernetesObject) => conditionOf(each, "Ready")?.reason === "ApplyFailed";
const settings = (name: string, more = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { namespace: "default", name, ...more },
});
const listed = 'holdsData: ["stores.operator.example"],';
const reads = 'reads: ["configmaps"],';
const isOn = 'lookup("configmaps", "switch")';
const invalid = '{ data: { "no key": "" } }';
const pruneOf = (instance: KubernetesObject, name: string) =>
  objectsAt(instance, "status", "children").find((child) => child.name === name)?.prune;

test("undo deletes no data that a partly refused revision has made, even after an edit", async () => {
  const body = `settings("a", spec.bad && ${invalid});`;
  await using cluster = await startWith([moduleOf(body)]);
  await cluster.reach(refs.thing, isReady);
  // A failure that the instance already has rejects no revision.
  await cluster.edit(refs.thing, { spec: { bad: true } });
  await cluster.reach(refs.thing, isRefused);
  await cluster.publish(moduleOf(`${body} store("db");`, listed));
  const moved = await cluster.reach(refs.thing, (each) => objectsAt(each, "status", "children").length === 2);
  const revision = textAt(moved, "status", "revision");
  await cluster.edit(refs.definition, { metadata: { annotations: { "slipway/withdrawn": revision } } });
  expect(pruneOf(await cluster.reach(refs.thing, (each) => !!pruneOf(each, "db")), "db")).toBe("WhenReady");
  await cluster.edit(refs.thing, { spec: { bad: false } });
  await cluster.says("it holds data and stays");
  expect(await cluster.client.get(refs.store("db"))).toBeDefined();
});

test("while an edit is refused, a child that a lookup drops does not count as edited away", async () => {
  const body = `settings("a", spec.bad && ${invalid}); if (${isOn}) store("db");`;
  await using cluster = await startWith([moduleOf(body, listed + reads)]);
  await cluster.client.create(settings("switch"));
  await cluster.reach(refs.store("db"), always);
  await cluster.edit(refs.thing, { spec: { bad: true } });
  await cluster.reach(refs.thing, isRefused);
  await cluster.client.delete(refs.settings("switch"));
  expect(pruneOf(await cluster.reach(refs.thing, (each) => !!pruneOf(each, "db")), "db")).toBe("AfterNextChange");
  await cluster.edit(refs.thing, { spec: { bad: false } });
  await cluster.says("it holds data and stays");
});

/** Restores the instance, after the objects, into the namespace `drill`. */
async function drill(cluster: { client: KubeClient }, objects: KubernetesObject[], instance: KubernetesObject) {
  await cluster.client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name: "drill" } });
  await restore(cluster.client, [...objects, instance], { namespaces: { default: "drill" } });
  return { ...refs.thing, namespace: "drill" };
}

test("a restore keeps a child whose lookup finds nothing yet", async () => {
  await using cluster = await startWith([moduleOf(`settings("a"); if (${isOn}) settings("b");`, reads)]);
  await cluster.client.create(settings("switch"));
  const child = await cluster.reach(refs.settings("b"), always);
  const instance = await cluster.reach(refs.thing, (each) => objectsAt(each, "status", "children").length === 2);
  const restored = await cluster.reach(await drill(cluster, [child], instance), isReady);
  expect(pruneOf(restored, "b")).toBe("AfterNextChange");
});

test("a restore remembers that a child holds data, and that its operator reports", async () => {
  await using cluster = await startWith([moduleOf('store("a"); store("db"); settings("old");', listed)]);
  await cluster.reach(refs.store("a"), always);
  await cluster.report("a", { conditions: [{ type: "Ready", status: "True" }] });
  const instance = await cluster.reach(refs.thing, isReady);
  const children = await Promise.all(
    [refs.store("a"), refs.store("db"), refs.settings("old")].map((ref) => cluster.reach(ref, always)),
  );
  await cluster.client.delete(refs.thing);
  await expect.poll(() => cluster.client.get(refs.thing)).toBeUndefined();
  await cluster.publish(moduleOf('store("a");'));
  const ref = await drill(cluster, children, instance);
  const waiting = await cluster.reach(ref, (each) => objectsAt(each, "status", "children").length > 0);
  expect(objectsAt(waiting, "status", "children")).toMatchObject([{ name: "a", reported: "readiness" }, {}, {}]);
  const status = { conditions: [{ type: "Ready", status: "True" }] };
  await cluster.client.apply(
    { apiVersion: "operator.example/v1", kind: "Store", metadata: { namespace: "drill", name: "a" }, status },
    { fieldManager: "operator", subresource: "status" },
  );
  expect(messageOf(await cluster.reach(ref, isReady))).toContain("Store/drill/db (it holds data and stays");
  expect(await cluster.client.get({ ...refs.settings("old"), namespace: "drill" })).toBeUndefined();
});

test("a record that lists an operator's objects does not make them children", async () => {
  await using cluster = await startWith([moduleOf('store("a");')]);
  const { client } = cluster;
  await cluster.reach(refs.thing, isReady);
  const { apiVersion, kind, metadata } = await cluster.reach(refs.store("a"), always);
  const { labels, name, uid } = metadata;
  await client.create(settings("owned", { labels, ownerReferences: [{ apiVersion, kind, name, uid }] }));
  await client.create(settings("managed", { labels }), { fieldManager: "operator" });
  const children = ["owned", "managed"].map((name) => ({ apiVersion: "v1", kind: "ConfigMap", name }));
  const record = JSON.stringify({ format: 1, uid: "other", namespace: "default", name: "shop", children });
  await cluster.edit(refs.thing, { metadata: { annotations: { "slipway/record": record } }, spec: { edited: true } });
  await cluster.reach(refs.thing, isReady);
  for (const { name } of children) {
    const managers = (await client.get(refs.settings(name)))?.metadata.managedFields;
    expect(managers).toMatchObject([{ operation: "Update" }]);
  }
});

test("an edit deletes data only if no lookup has changed along with it", async () => {
  const body = `settings("a"); if (${isOn}) store("db"); if (!spec.small) store("cache");`;
  await using cluster = await startWith([moduleOf(body, listed + reads)]);
  await cluster.client.create(settings("switch"));
  await cluster.reach(refs.store("db"), always);
  await cluster.edit(refs.thing, { metadata: { annotations: { "slipway/paused": "true" } } });
  await cluster.says("to resume");
  await cluster.client.delete(refs.settings("switch"));
  await cluster.edit(refs.thing, { spec: { unrelated: true } });
  await cluster.client.patch(refs.thing, [{ op: "remove", path: "/metadata/annotations/slipway~1paused" }]);
  await cluster.says("it holds data and stays");

  await cluster.edit(refs.thing, { spec: { small: true } });
  await expect.poll(() => cluster.client.get(refs.store("cache"))).toBeUndefined();
  expect(await cluster.client.get(refs.store("db"))).toBeDefined();
});
