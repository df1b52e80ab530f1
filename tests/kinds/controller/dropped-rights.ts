/** A definition has to serve the code that still runs. `republish` stands for a sync, which no plan precedes. */
import { type KindDefinition, kindsNamespace, previewKind, undoRollout } from "@slipway/kinds/controller";
import { savedAnnotation } from "@slipway/kinds/definitions";
import { findUndoScope } from "@slipway/kinds/operations";
import type { JsonObject } from "@slipway/objects";
import { expect, test } from "vitest";
import { kinds, type Live, type Platform, type PublishedKind, patience } from "../support/platform.ts";

const notAllowed = "False NotAllowed, stalled";
const account = { group: "", version: "v1", kind: "ServiceAccount" };
const classes = "ingressclasses.networking.k8s.io";
const withoutServices = { reads: ["namespaces"] };
const withoutAccounts = { creates: ["configmaps", "secrets", classes] };
const next = { uses: "", release: 1 };

const shopOf = (app: PublishedKind) => app.at(app.kind, "shop");
const releasesOf = async (app: PublishedKind) =>
  (await app.list(kinds.configMap)).flatMap(({ data }) => data.release ?? []).sort();

async function complete(app: PublishedKind, settings: JsonObject): Promise<Live> {
  return app.reach(await app.republish(settings), "True Ready");
}

export function servedCodeCases(open: () => Platform): void {
  const plan = (app: PublishedKind, settings: JsonObject, input: Live[] = []) =>
    previewKind(app.with(settings) as KindDefinition, open().admin, open().renderer, { input });

  async function start(uses: string): Promise<PublishedKind> {
    const app = await open().publish("entitled", { edit: (text) => text.replace('"uses":""', `"uses":"${uses}"`) });
    await app.ready();
    return app;
  }

  const fixed = '{ resource: "limitranges", namespace: "default" }';
  test.for<[string, JsonObject, string]>([
    ["services", withoutServices, '"services"'],
    ["a named namespace", { fixedReads: [] }, fixed],
    ["namespaces", { clusterReads: [] }, '{ resource: "namespaces", scope: "Cluster" }'],
    ["serviceaccounts", withoutAccounts, '"serviceaccounts"'],
    ["secrets", { creates: ["configmaps", "serviceaccounts", classes] }, '"secrets"'],
    ["ingressclasses", { clusterCreates: [] }, `{ resource: "${classes}", scope: "Cluster" }`],
  ])("the entry for %s can go only after the code that needs it", async ([uses, dropped, entry]) => {
    const app = await start(uses);
    const [{ spec }, child] = [app.definition, await app.child(kinds.configMap)];
    const { refusals } = await plan(app, { ...dropped, config: next });
    expect(refusals).toEqual([expect.stringMatching(`^${entry} must stay in .*shop.* drop it in a later release`)]);

    await app.reach(await app.republish({ ...dropped, config: next }), notAllowed, `Put ${entry} back`);
    await app.reach(shopOf(app), notAllowed, entry);
    expect(await app.child(kinds.configMap)).toEqual(child);

    await complete(app, { ...spec, config: next });
    expect(await releasesOf(app)).toEqual(["1"]);
    const later = { ...dropped, config: { release: 2 } };
    expect(await plan(app, later)).toSatisfy(({ refusals, warnings }) => refusals.length === 0 && !warnings);
    await complete(app, later);
  });

  test("running code is not sent to another fixed namespace", async () => {
    const app = await start("limitranges");
    const fixedReads = [{ resource: "limitranges", namespace: "kube-public" }];
    expect((await plan(app, { fixedReads, config: next })).refusals.join()).toContain(`${fixed} must stay`);
  });

  test("a stalled definition goes on once the last instance that needs the entry is gone", async () => {
    const app = await start("services");
    await app.reach(await app.republish({ ...withoutServices, config: next }), notAllowed, "New code waits");
    await open().restart();
    await open().admin.delete(shopOf(app));
    await app.reach(app.ref, "True Ready");
  });

  test("an undo does not withdraw a completed revision in place of code that waits", async () => {
    const app = await start("services");
    await complete(app, { config: { uses: "services", release: 7 } });
    await app.reach(await app.republish({ ...withoutServices, config: next }), notAllowed, "New code waits");
    const access = { client: open().admin, signal: new AbortController().signal };
    await expect(findUndoScope(app.ref.name, {}, access)).rejects.toThrow("its new code has reached no instance");
  });

  test("a revision that an earlier release has stored is served too", async () => {
    const app = await start("services");
    const ref = { ...kinds.revision, namespace: kindsNamespace, name: (await app.get(app.ref))?.status.revision };
    await open().admin.patch(ref, [{ op: "remove", path: "/metadata/annotations/slipway~1declared" }], {
      fieldManager: "test",
    });
    await expect
      .poll(async () => (await app.get(ref))?.metadata.annotations, patience)
      .toHaveProperty("slipway/declared");
    await app.reach(await app.republish({ ...withoutServices, config: next }), notAllowed, "New code waits");
  });

  test("a paused instance gets a warning, and the new code when its pause ends", async () => {
    const app = await start("services");
    await app.reach(await app.order({}, "shop", { "slipway/paused": "true" }), "Unknown Paused");
    const change = { ...withoutServices, config: next };
    expect(await plan(app, change)).toMatchObject({
      refusals: [],
      warnings: [expect.stringMatching(/"services".*paused.*shop/)],
    });
    await complete(app, change);
    await app.ready();
    expect(await releasesOf(app)).toEqual(["1"]);
  });

  test("a save gets a warning, and the instances that it stalls are watched like ready ones", async () => {
    const app = await start("services");
    for (const name of ["a", "b"]) await app.ready({}, name);
    const change = { ...withoutServices, config: { uses: "", release: -1 }, rollout: { progressDeadlineSeconds: 1 } };
    const { revision } = await plan(app, change);
    // The mark of the save comes late, so that all of them stall before the first wave.
    await app.reach(await app.republish(change), notAllowed);
    for (const name of ["a", "b", "shop"]) await app.reach(app.at(app.kind, name), notAllowed);
    const path = `/metadata/annotations/${savedAnnotation.replace("/", "~1")}`;
    await open().admin.patch(app.ref, [{ op: "add", path, value: revision }], { fieldManager: "dev" });
    expect(await plan(app, change)).toMatchObject({ refusals: [], warnings: [expect.stringContaining('"services"')] });
    await app.reach(app.ref, "False RolloutStopped, stalled", 'Put "services" back');
    expect(await releasesOf(app)).toEqual(["-1", "0", "0"]);
  });

  test("a return to a completed revision may drop a read", async () => {
    const app = await start("");
    await complete(app, { config: { uses: "services", release: 1 } });
    const revert = { ...withoutServices, config: { uses: "", release: 0 } };
    expect(await plan(app, revert)).toMatchObject({ refusals: [], warnings: [expect.stringContaining('"services"')] });
    await complete(app, revert);
    expect(await releasesOf(app)).toEqual(["0"]);
  });

  test("a revert takes back what it can, and is not ready until its last child is gone", async () => {
    const app = await start("");
    const { creates } = app.definition.spec;
    await complete(app, { config: { uses: "serviceaccounts", release: 1 } });
    const left = `left behind: ServiceAccount/${app.namespace}/shop`;
    await app.reach(await app.republish({ ...withoutAccounts, config: { uses: "", release: 0 } }), notAllowed, left);
    expect(await releasesOf(app)).toEqual(["0"]);
    await app.reach(await app.order({ note: "edited" }), "True Ready", "no longer in `creates`: ServiceAccount");
    await app.reach(await app.republish({ config: { release: 2 } }), notAllowed, left);
    expect(await releasesOf(app)).toEqual(["2"]);
    await complete(app, { creates });
    await app.gone(app.at(account, "shop"));
  });

  test("a dropped entry of rules gets a warning", async () => {
    const app = await start("");
    const kind = { group: "rbac.authorization.k8s.io", version: "v1", kind: "ClusterRole" };
    const role = (await app.get({ ...kind, namespace: "", name: `slipway:kind:${app.ref.name}` })) as Live;
    expect((await plan(app, {}, [{ ...role, rules: role.rules.slice(1) }])).warnings).toBeUndefined();
    expect((await plan(app, {}, [{ ...role, rules: role.rules.slice(0, -1) }])).warnings).toEqual([
      expect.stringMatching(/`rules`.*delete pods/),
    ]);
  });

  test("a dropped status field stays while its code runs or an undo would return to it", async () => {
    const app = await start("");
    const crd = { ...kinds.crd, namespace: "", name: app.ref.name };
    const fields = async () =>
      (await app.get(crd))?.spec.versions[0].schema.openAPIV3Schema.properties.status.properties;
    const status = { type: "object", properties: { address: { type: "string" } } };
    const schema = { ...app.definition.spec.schema, status };
    await complete(app, { schema, config: { field: "address" }, rollout: { hold: [app.namespace] } });
    await complete(app, { config: { release: 1 } });
    await open().restart();
    expect((await app.ready({ note: "held" })).status.host).toBe("shop");
    await complete(app, { rollout: { hold: [] } });
    await expect.poll(fields, patience).not.toHaveProperty("host");

    const renamed = { ...schema, status: { type: "object", properties: { url: { type: "string" } } } };
    await complete(app, { schema: renamed, config: { field: "url" } });
    const settled = await complete(app, { rollout: { maxWave: 1 } });
    expect(await fields()).toHaveProperty("address");
    await undoRollout(settled as KindDefinition, open().admin);
    await expect.poll(async () => (await app.get(shopOf(app)))?.status.address, patience).toBe("shop");
  });
}
