import { gzipSync } from "node:zlib";
import { changesOf, deleteSet } from "@slipway/deploy";
import { forbidden, type JsonObject, type KubeClient } from "@slipway/objects";
import { expect } from "vitest";
import { collect, configMap } from "../deploy-contract.ts";
import { patched, type Shop, type ShopTest, secret } from "./shop.ts";

const label = (name: string, value = "store"): JsonObject => ({ labels: { [name]: value } });
const annotation = (name: string): JsonObject => ({ annotations: { [name]: "store" } });
const helmMark = annotation("meta.helm.sh/release-name");
const fluxMark = label("kustomize.toolkit.fluxcd.io/name");

const tools: [name: string, manager: string, mark: JsonObject][] = [
  ["helm (store)", "helm", helmMark],
  ["Flux (store)", "kustomize-controller", fluxMark],
  ["Flux (store)", "helm-controller", { ...helmMark, ...label("helm.toolkit.fluxcd.io/name") }],
  ["Argo CD (store)", "argocd-controller", annotation("argocd.argoproj.io/tracking-id")],
  ["Argo CD (store)", "argocd-controller", label("argocd.argoproj.io/instance")],
  ["OPM (store)", "opm-cli", label("module-instance.opmodel.dev/name")],
  ["OPM (opm-controller)", "opm-controller", label("app.kubernetes.io/managed-by", "opm-controller")],
  ["Timoni (store)", "timoni", label("instance.timoni.sh/name")],
  ["Yoke (store)", "yoke", annotation("instance.atc.yoke.cd/release")],
  ["kro (store)", "kro.run/applyset", patched(label("kro.run/instance-name"), label("applyset.kubernetes.io/part-of"))],
];

const stays = configMap("stays");
const moved = (metadata: JsonObject = {}): JsonObject => configMap("moved", { a: "1" }, metadata);

const claim = {
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name: "data", ...helmMark },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
};
const wipe = configMap("wipe", {}, { annotations: { "helm.sh/hook": "pre-delete,post-delete" } });

/** Deletes the set, and returns the notes of its last plan. */
async function deleteWithNotes(shop: Shop, atPrompt?: () => Promise<void>): Promise<readonly string[]> {
  let texts: readonly string[] = [];
  const events = deleteSet(shop.client, {
    set: shop.set,
    async confirm(_removals, _hooks, notes = []) {
      texts = notes.map(({ text }) => text);
      await atPrompt?.();
      return true;
    },
  });
  await collect(events);
  return texts;
}

async function applyAs(shop: Shop, fieldManager: string, object: JsonObject): Promise<void> {
  await shop.client.apply(patched(object, { metadata: { namespace: shop.namespace } }), { fieldManager });
}

/** Stores the revisions of the release `store`, each as its status and its one object. */
async function storeRelease(shop: Shop, revisions: readonly [string, JsonObject][]): Promise<void> {
  for (const [index, [status, object]] of revisions.entries()) {
    const release = gzipSync(JSON.stringify({ manifest: JSON.stringify(object) })).toString("base64");
    const labels = { owner: "helm", name: "store", version: String(index + 1), status };
    await shop.create(patched(secret(`sh.helm.release.v1.store.v${index + 1}`, { release }), { metadata: { labels } }));
  }
}

export function otherTools(test: ShopTest): void {
  test.for(tools)(
    "a member that has moved to %s, as %s, leaves the record",
    async ([name, manager, mark], { shop }) => {
      await shop.apply([stays, moved()]);
      await applyAs(shop, manager, moved(mark));
      expect((await shop.plan([stays])).removals).toMatchObject([{ action: "forget", reason: `it moved to ${name}` }]);
      await shop.apply([stays]);
      expect((await shop.plan([stays])).removals).toEqual([]);
      expect(await shop.read(moved(), "data")).toEqual({ a: "1" });
    },
  );

  test.for(tools)("an object of %s, as %s, is pruned only once adopted", async ([name, manager, mark], { shop }) => {
    await applyAs(shop, manager, moved(mark));
    expect((await shop.apply([stays, moved()])).failures.join()).toContain(`it belongs to ${name}`);
    await shop.apply([stays, moved(mark)], { adopts: true });
    expect((await shop.apply([stays])).plan).toEqual(["delete ConfigMap/moved"]);
  });

  test.for<[string, string, JsonObject, string]>([
    ["a mark that a restore has written", "velero-server", helmMark, "delete"],
    ["a manager beside another tool's mark", "helm", fluxMark, "delete"],
    ["a true mark beside a copied one", "helm", { ...fluxMark, ...helmMark }, "forget"],
  ])("pruning judges %s", async ([, manager, mark, action], { shop }) => {
    await shop.apply([stays, moved()]);
    await applyAs(shop, manager, moved(mark));
    expect((await shop.apply([stays])).plan).toEqual([`${action} ConfigMap/moved`]);
  });

  test.for(tools)("adopting takes a member back from %s, as %s", async ([, manager, mark], { shop }) => {
    await shop.apply([stays, moved()]);
    await applyAs(shop, manager, moved(mark));
    expect((await shop.apply([stays, moved()])).plan).toEqual([]);
    const adoption = await shop.apply([stays, moved()], { adopts: true });
    expect(adoption).toMatchObject({ plan: ["adopt ConfigMap/moved"], releases: [] });
    expect((await shop.apply([stays])).plan).toEqual(["delete ConfigMap/moved"]);
  });

  test("taking a member back retires the release that lists it", async ({ shop }) => {
    await shop.apply([stays, moved(helmMark)]);
    await storeRelease(shop, [["deployed", moved()]]);
    for (const plan of [["adopt ConfigMap/moved"], []])
      expect((await shop.apply([stays, moved(helmMark)], { onlyAdopts: true })).plan).toEqual(plan);
    expect(await shop.get("v1", "Secret", "sh.helm.release.v1.store.v1")).toBeUndefined();
  });

  test("a release that has let an object go outlasts its adoption", async ({ shop }) => {
    await applyAs(shop, "helm", moved(helmMark));
    await storeRelease(shop, [["deployed", stays]]);
    expect((await shop.apply([moved()], { adopts: true })).plan).toEqual(["adopt ConfigMap/moved"]);
    expect(await shop.get("v1", "Secret", "sh.helm.release.v1.store.v1")).toBeDefined();
  });

  test("an object of two tools is taken from both, with the keep mark of each advised", async ({ shop }) => {
    await applyAs(shop, "kustomize-controller", moved(fluxMark));
    await applyAs(shop, "argocd-controller", moved(annotation("argocd.argoproj.io/tracking-id")));
    const remedy = expect.stringMatching(/prune: disabled and remove.*Prune=false and remove/);
    expect(changesOf(await shop.plan([moved()]))).toMatchObject([
      { reason: "it belongs to Flux (store) and Argo CD (store)", remedy },
    ]);
    await shop.apply([moved()], { adopts: true });
    expect((await shop.delete()).summary).toMatchObject({ deleted: 1 });
  });

  test("a copy of Argo CD's label needs no consent", async ({ shop }) => {
    await applyAs(shop, "velero-server", moved(label("argocd.argoproj.io/instance")));
    expect((await shop.apply([moved()])).plan).toEqual(["adopt ConfigMap/moved"]);
  });

  const keptByHelm = patched(helmMark, { annotations: { "helm.sh/resource-policy": "keep" } });
  test.for<[string, (shop: Shop) => Promise<unknown>]>([
    ["Flux", (shop) => applyAs(shop, "kustomize-controller", moved(fluxMark))],
    ["helm", (shop) => applyAs(shop, "helm", moved(keptByHelm))],
    ["set", (shop) => shop.apply([moved()], { adopts: true }, "next")],
  ])("delete hooks do not run once a member has moved to %s", async ([owner, move], { shop }) => {
    await shop.apply([stays, moved(), wipe]);
    await move(shop);
    const note = expect.stringMatching(`hook does not run, because .*/moved has moved to ${owner}`);
    expect(await deleteWithNotes(shop)).toEqual([note, note]);
    for (const name of ["wipe", "stays", "slipway-shop"])
      expect(await shop.get("v1", "ConfigMap", name)).toBeUndefined();
  });

  test("delete hooks do not run if a member moves during the prompt", async ({ shop }) => {
    await shop.apply([moved(), wipe]);
    expect(await deleteWithNotes(shop, () => applyAs(shop, "helm", moved(helmMark)))).toHaveLength(2);
    expect(await shop.get("v1", "ConfigMap", "wipe")).toBeUndefined();
  });

  test("data waits for its delete hooks until the moved member has left the set", async ({ shop }) => {
    await shop.apply([claim, stays, moved(), wipe]);
    await applyAs(shop, "kustomize-controller", moved(fluxMark));
    expect((await shop.delete()).failures.join()).toContain("may have to save its data");
    expect(await shop.read(stays, "data")).toBeDefined();
    expect((await shop.apply([claim, stays, wipe])).plan).toEqual(["forget ConfigMap/moved"]);
    expect((await shop.delete()).failures).toEqual([]);
    expect(await shop.get("v1", "ConfigMap", "wipe")).toBeDefined();
  });

  test("a tool that holds only a finalizer has not taken the object", async ({ shop }) => {
    await shop.apply([stays, moved(fluxMark)]);
    const held = patched(moved({ finalizers: ["example.com/hold"] }), { data: null });
    await applyAs(shop, "kustomize-controller", held);
    expect((await shop.plan([stays])).removals).toMatchObject([{ action: "delete" }]);
  });

  test("deleting a set spares what has moved, also if the set wrote the mark", async ({ shop }) => {
    await shop.apply([stays, moved(fluxMark)]);
    await applyAs(shop, "kustomize-controller", moved());
    expect((await shop.delete()).summary).toMatchObject({ deleted: 1, failed: 0 });
    expect(await shop.read(moved(), "data")).toEqual({ a: "1" });
    expect(await shop.get("v1", "ConfigMap", "slipway-shop")).toBeUndefined();
  });

  test.for<[string, string, ...[string, JsonObject][]]>([
    ["lists it", "forget", ["deployed", moved()]],
    ["lists it in an upgrade that has failed", "forget", ["deployed", stays], ["failed", moved()]],
    ["has dropped it", "delete", ["superseded", moved()], ["deployed", stays]],
    ["lists a namesake elsewhere", "delete", ["deployed", moved({ namespace: "default" })]],
    ["is uninstalled", "delete", ["uninstalled", moved()]],
  ])("without Helm's manager, a release that %s means %s", async ([, action, ...revisions], { shop }) => {
    await shop.apply([stays, moved(helmMark)]);
    await storeRelease(shop, revisions);
    expect((await shop.apply([stays])).plan).toEqual([`${action} ConfigMap/moved`]);
  });

  test("a claim that has moved needs no consent to leave the set", async ({ shop }) => {
    await shop.apply([stays, claim]);
    await storeRelease(shop, [["deployed", claim]]);
    expect((await shop.apply([stays])).plan).toEqual(["forget PersistentVolumeClaim/data"]);
  });

  test("a member is not pruned while its release cannot be read", async ({ shop }) => {
    await shop.apply([stays, moved(helmMark)]);
    const refusal = forbidden({ group: "", resource: "secrets" }, "", "no role allows it");
    const client: KubeClient = {
      ...shop.client,
      listMetadata: (kind, options) =>
        kind.kind === "Secret" ? Promise.reject(refusal) : shop.client.listMetadata(kind, options),
    };
    expect((await shop.launch([stays], {}, client)).plan).toEqual(["blocked ConfigMap/moved"]);
  });
}
