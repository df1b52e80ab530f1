/** Restores and take-overs leave nothing behind. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { backUp, restore } from "../../support/restore.ts";
import { isReady, messageOf, moduleOf, refs, startWith } from "../support/operator-cluster.ts";

const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const module = moduleOf(
  `if (spec.fails) throw new Error("broken");
  const [metadata, labels, claim] = [{ name, labels: context.labels }, { "app.kubernetes.io/instance": name }, ${JSON.stringify(claim)}];
  settings(name, { metadata, data: spec.data });
  add("v1", "PersistentVolumeClaim")(name, { metadata, spec: claim });
  if (spec.store) add("apps/v1", "StatefulSet")(name, { spec: { selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "a", image: "a:1" }] } },
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }] } });`,
  'creates: ["configmaps", "persistentvolumeclaims", "statefulsets.apps"],',
);

let cluster: Awaited<ReturnType<typeof startWith>>;
beforeAll(async () => {
  cluster = await startWith([module], { data: { debug: "1" } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const [namespace, syncOptions, tracking] = ["default", "argocd.argoproj.io/sync-options", "app.kubernetes.io/instance"];
const metadataOf = async (kind: string, name: string) =>
  (await cluster.client.get({ ...refs.settings(name), kind }))?.metadata;
async function order(name: string, more = {}, spec = {}) {
  const metadata = { namespace, name, ...more };
  await cluster.client.apply(
    { apiVersion: "acme.example/v1", kind: "Thing", metadata, spec },
    { fieldManager: "tenant" },
  );
  return cluster.reach({ ...refs.thing, namespace: metadata.namespace, name }, isReady);
}

test("Velero's labels are not copied, and Argo CD's brings a guard for claims", async () => {
  await order("copy", { labels: { "velero.io/restore-name": "monday", [tracking]: "copy" } }, { store: true });
  expect(JSON.stringify(await metadataOf("ConfigMap", "copy"))).not.toMatch(/velero|Prune/);
  for (const name of ["copy", "data-copy-0"])
    expect((await metadataOf("PersistentVolumeClaim", name))?.annotations?.[syncOptions]).toContain("Prune=false");
  // The template cannot lose its guard with the label.
  expect(isReady(await order("copy", {}, { store: true, data: {} }))).toBe(true);
});

test.for([
  ["helm", "helm.sh/resource-policy", "keep"],
  ["argocd-controller", syncOptions, "Prune=false"],
  ["kubectl-annotate", "kustomize.toolkit.fluxcd.io/prune", "disabled"],
] as const)("the keep mark that %s has set for a hand-over stays only on a claim", async ([name, key, value]) => {
  const metadata = {
    namespace,
    name,
    annotations: { "slipway/adopt-into": `Thing.acme.example/${name}`, [key]: value },
  };
  for (const object of [{ kind: "ConfigMap" }, { kind: "PersistentVolumeClaim", spec: claim }])
    await cluster.client.create({ apiVersion: "v1", ...object, metadata }, { fieldManager: name });
  await order(name);
  const settings = await metadataOf("ConfigMap", name);
  expect([settings?.annotations?.[key], settings?.ownerReferences?.length]).toEqual([undefined, 1]);
  expect((await metadataOf("PersistentVolumeClaim", name))?.annotations?.[key]).toBe(value);
});

test("an adopted claim that Argo CD tracks gains the guard", async () => {
  const metadata = {
    namespace,
    name: "bare",
    labels: { [tracking]: "a" },
    annotations: { "slipway/adopt-into": "Thing.acme.example/bare" },
  };
  await cluster.client.create(
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec: claim },
    { fieldManager: "argocd-controller" },
  );
  await order("bare");
  expect((await metadataOf("PersistentVolumeClaim", "bare"))?.annotations?.[syncOptions]).toBe("Prune=false");
});

test("a field that stays for another manager is named until it is removed", async () => {
  const byHand = (data: Record<string, string>) =>
    cluster.client.apply(
      { apiVersion: "v1", kind: "ConfigMap", metadata: { namespace, name: "shop" }, data },
      { fieldManager: "hand" },
    );
  await cluster.reach(refs.thing, isReady);
  await byHand({ debug: "1" });
  for (const other of ["1", "2"]) {
    await cluster.edit(refs.thing, { spec: { data: { other } } });
    expect(messageOf(await cluster.reach(refs.thing, isReady))).toMatch(/data\.debug .* stays because "hand"/);
  }
  await byHand({});
  await cluster.reach(refs.thing, (thing) => !messageOf(thing).includes("debug"));
});

test.for([true, false])(
  "a restored instance that stalls owns its children, with field managers: %s",
  async (keepsManagers) => {
    const { client } = cluster;
    const [from, to] = [`from-${keepsManagers}`, `to-${keepsManagers}`];
    for (const name of [from, to]) await client.create({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
    await order("shop", { namespace: from });
    const settings = { ...refs.settings("shop"), namespace: to };
    const [volume, thing] = [
      { ...settings, kind: "PersistentVolumeClaim" },
      { ...refs.thing, namespace: to },
    ];
    const kinds = [settings, volume, thing].map(({ group, version, kind }) => ({ group, version, kind }));
    const backup = (await backUp(client, kinds, { namespace: from }))
      .filter(({ metadata }) => metadata.name === "shop")
      .map((each) => (each.kind === "Thing" ? { ...each, spec: { fails: true } } : each));
    await restore(client, backup, { keepsManagers, namespaces: { [from]: to } });
    const { uid } = (await cluster.reach(thing, (each) => messageOf(each).includes("broken"))).metadata;
    expect((await client.get(settings))?.metadata.ownerReferences).toMatchObject([{ uid }]);
    expect((await client.get(volume))?.metadata.ownerReferences).toBeUndefined();
    await cluster.edit(settings, { metadata: { annotations: { "helm.sh/resource-policy": "keep" } } });
    await cluster.edit(thing, { spec: { fails: false } });
    await cluster.reach(settings, ({ metadata }) => metadata.ownerReferences === undefined);
  },
);
