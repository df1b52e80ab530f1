import { buildKind } from "@slipway/kinds/build";
import { assertFormatsServed, setUpController } from "@slipway/kinds/operations";
import { conditionOf, objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { isReady, messageOf, moduleOf, refs, startWith, storeCrd } from "../../support/operator-cluster.ts";

const claim = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data" },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const between = (apiVersion: string, kind: string) => ({ apiVersion, kind, metadata: { name: "between" } });
const listed = 'holdsData: ["stores.operator.example"],';
const consent = { metadata: { annotations: { "slipway/prune": "true" } } };
const [first, renamed] = [moduleOf('if (!spec.off) store("a");'), moduleOf('store("b");')];
const always = () => true;

test("a revision that drops the indirect owner of a claim is rejected, and the tenant's edit deletes it", async () => {
  await using cluster = await startWith([first]);
  await cluster.reach(refs.thing, isReady);
  const store = await cluster.reach(refs.store("a"), always);
  await cluster.own(await cluster.own(store, between("v1", "ConfigMap")), claim);
  expect(conditionOf(await cluster.publish(renamed), "Ready")).toMatchObject({
    reason: "RevisionRejected",
    message: expect.stringContaining("would delete Store/a, which holds data (it owns the claim data)"),
  });
  expect(await cluster.client.get(refs.store("b"))).toBeUndefined();
  await cluster.edit(refs.thing, { spec: { off: true } });
  await cluster.reach(refs.thing, isReady);
  expect(await cluster.client.get(refs.store("a"))).toBeUndefined();
});

test("a revision deletes a child without data, and after undo one with data stays until it is annotated", async () => {
  await using cluster = await startWith([first]);
  await cluster.reach(refs.thing, isReady);
  expect(isReady(await cluster.publish(renamed))).toBe(true);
  expect(await cluster.client.get(refs.store("a"))).toBeUndefined();
  await cluster.own(await cluster.reach(refs.store("b"), always), claim);
  const { revision } = (await cluster.reach(refs.definition, always)).status as { revision: string };
  await cluster.edit(refs.definition, { metadata: { annotations: { "slipway/withdrawn": revision } } });
  await cluster.says("it holds data and stays until you delete it: it owns the claim data");
  await cluster.edit(refs.thing, { spec: { unrelated: true } });
  expect(messageOf(await cluster.reach(refs.thing, isReady))).toContain("it holds data");
  await cluster.edit(refs.store("b"), consent);
  await cluster.reach(refs.thing, (each) => objectsAt(each, "status", "children").length === 1);
  expect(await cluster.client.get(refs.store("b"))).toBeUndefined();
});

test("a custom child stays where the owners of a claim, or the claims, cannot be read", async () => {
  await using cluster = await startWith([moduleOf('store("a"); settings("a");')]);
  await cluster.reach(refs.thing, isReady);
  await cluster.own(await cluster.own(await cluster.reach(refs.store("a"), always), between("v1", "Secret")), claim);
  await cluster.publish(renamed);
  await cluster.says("it may hold data and stays: the owners of the claim data cannot be read beyond Secret/between");
  expect(await cluster.client.get(refs.settings("a"))).toBeUndefined();

  const role = {
    group: "rbac.authorization.k8s.io",
    version: "v1",
    kind: "ClusterRole",
    namespace: "",
    name: "slipway-controller",
  };
  const rules = objectsAt(await cluster.client.get(role), "rules");
  await cluster.edit(role, { rules: JSON.parse(JSON.stringify(rules).replace(',"persistentvolumeclaims"', "")) });
  expect(isReady(await cluster.publish(moduleOf('store("c");')))).toBe(true);
  await cluster.says("may not list claims");
  expect(await cluster.client.get(refs.store("b"))).toBeDefined();
});

test("holdsData protects a child from the revision that removes both it and the entry", async () => {
  await using cluster = await startWith([moduleOf('store("a");', listed)]);
  await cluster.reach(refs.thing, isReady);
  expect(await cluster.client.get(refs.definition)).toMatchObject({ spec: { format: 2 } });
  const rejected = await cluster.publish(renamed);
  expect(rejected).toMatchObject({ spec: { format: 1 } });
  expect(messageOf(rejected)).toContain("its resource is in holdsData");
});

test("a revision deletes no data of a nested kind, by renaming or by editing it, but a tenant's edit does", async () => {
  const outer = (body: string) => moduleOf(body, 'creates: ["inners.acme.example"],');
  const inner = moduleOf("store(spec.store, { spec: { forProvider: {} } });", 'kind: "Inner",');
  await using cluster = await startWith([inner, outer('inner("x", { spec: { store: spec.store } });')], { store: "a" });
  await cluster.reach(refs.store("a"), always);
  const healthy = { conditions: ["Ready", "Synced"].map((type) => ({ type, status: "True" })) };
  const settle = async (name: string) => {
    await cluster.reach(refs.store(name), always);
    await cluster.report(name, healthy);
    await cluster.reach(refs.thing, isReady);
  };
  await settle("a");
  await cluster.edit(refs.thing, { spec: { store: "b" } });
  await settle("b");
  expect(await cluster.client.get(refs.store("a"))).toBeUndefined();

  const rejected = await cluster.publish(outer('inner("y", { spec: { store: spec.store } });'));
  expect(messageOf(rejected)).toContain("Inner/x, which holds data (its child Store/b holds data)");
  const edited = await cluster.publish(outer('inner("x", { spec: { store: "c" } });'));
  expect(messageOf(edited)).toMatch(/Inner\/x.*Store\/b, which holds data \(it is a cloud resource\)/);
  expect(await cluster.client.get(refs.store("c"))).toBeUndefined();
  expect(await cluster.client.get(refs.store("b"))).toBeDefined();
});

test("under the CRD of an earlier release, format 2 is refused until the installation is upgraded", async () => {
  await using cluster = await startWith([first]);
  const { client } = cluster;
  const { signal } = new AbortController();
  const crd = { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition", namespace: "" };
  await cluster.edit({ ...crd, name: "kinddefinitions.kinds.slipway" }, { metadata: { annotations: {} } });
  const module = moduleOf('store("a");', listed);
  const { definition } = await buildKind(module);
  await expect(assertFormatsServed([definition], client, signal)).rejects.toThrow("Upgrade the controller");
  expect(messageOf(await cluster.publish(module))).toContain("Upgrade the controller");
  await setUpController(client, () => {}, signal);
  await expect(assertFormatsServed([definition], client, signal)).resolves.toBeUndefined();
});

test("a HelmRelease holds data, unless the author marks it", async () => {
  const [kind, plural, group] = ["HelmRelease", "helmreleases", "helm.toolkit.fluxcd.io"];
  const named = (name: string, annotations = {}) =>
    moduleOf(
      `readyWhen(add("${group}/v1", "${kind}")("a", ${JSON.stringify({ metadata: { name, annotations } })}), () => true);`,
      `creates: ["${plural}.${group}"],`,
    );
  await using cluster = await startWith([named("db")]);
  const spec = { ...storeCrd.spec, group, names: { kind, plural } };
  await cluster.client.create({ ...storeCrd, metadata: { name: `${plural}.${group}` }, spec });
  await cluster.reach(refs.thing, isReady);
  expect(messageOf(await cluster.publish(named("renamed")))).toContain("which holds data");
  await cluster.publish(named("db", { "slipway/prune": "true" }));
  expect(isReady(await cluster.publish(named("other")))).toBe(true);
});
