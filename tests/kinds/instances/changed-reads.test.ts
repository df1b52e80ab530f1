import { buildKind } from "@slipway/kinds/build";
import { previewKind } from "@slipway/kinds/controller";
import { createRenderer } from "@slipway/kinds/sandbox";
import { type KubeClient, objectsAt, textAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { renderKind, startTestCluster } from "../../../packages/cli/src/testing.ts";
import { isReady, messageOf, moduleOf, refs, startWith, storeCrd } from "../support/operator-cluster.ts";

const patience = { timeout: 30_000 };
const always = () => true;
const holdsData = 'holdsData: ["stores.operator.example"],';
const reads = 'reads: ["configmaps", "secrets"],';
const shop = { metadata: { name: "shop" }, spec: {} };
const textStatus = 'status: { type: "object", properties: { text: { type: "string" } } },';
const object = (kind: string, name: string, more = {}, namespace = "default") => ({
  apiVersion: "v1",
  kind,
  metadata: { namespace, name },
  ...more,
});
const pause = (isPaused: boolean) => ({ metadata: { annotations: { "slipway/paused": String(isPaused) } } });

async function deletions(client: KubeClient) {
  const { items } = await client.list({ group: "", version: "v1", kind: "Event" });
  return items.filter(({ reason }) => reason === "DataDeleted").map(({ message }) => message);
}

test.for(["labels", "annotations"])(
  "data stays when %s change along with an edit, and goes with an edit alone",
  async (member) => {
    await using cluster = await startWith([
      moduleOf(`if (!context.${member}.off) store("db"); if (!spec.small) store("cache");`, holdsData),
    ]);
    await cluster.reach(refs.thing, isReady);
    await cluster.edit(refs.thing, { metadata: { [member]: { off: "yes" } }, spec: { unrelated: true } });
    await cluster.says("it holds data and stays");
    const unread = member === "labels" ? "annotations" : "labels";
    await cluster.edit(refs.thing, { metadata: { [unread]: { a: "b" } }, spec: { small: true } });
    await cluster.reach(refs.thing, isReady);
    expect(await cluster.client.get(refs.store("cache"))).toBeUndefined();
    expect(await cluster.client.get(refs.store("db"))).toBeDefined();
    expect(await deletions(cluster.client)).toEqual([
      "Deleting Store/default/cache, which holds data (its resource is in holdsData), because an edit of the spec has dropped it",
    ]);
  },
);

test.for([
  ["an observed child", '!observed(store("a"))?.status?.off', true],
  ["a lookup that the edit makes needless", '!spec.small && !lookup("configmaps", "off")', true],
  ["nothing that was read", '!spec.small && !lookup("configmaps", "other")', false],
] as const)("during a pause, an edit and %s change", async ([, condition, stays]) => {
  const body = `if (${condition}) store("db"); ${condition.includes("observed") ? "" : 'store("a");'}`;
  await using cluster = await startWith([moduleOf(body, holdsData + reads)]);
  await cluster.reach(refs.thing, isReady);
  await cluster.edit(refs.thing, pause(true));
  await cluster.says("to resume");
  await cluster.report("a", { off: true });
  await cluster.client.create(object("ConfigMap", "off"));
  await cluster.edit(refs.thing, { ...pause(false), spec: { small: true } });
  await cluster.reach(refs.thing, isReady);
  expect((await cluster.client.get(refs.store("db"))) !== undefined).toBe(stays);
});

test("a child that a list drops goes at once, although a lookup has changed too", async () => {
  const body =
    'if (context.list("secrets").length === 0) settings("listed"); if (!lookup("secrets", "a")) settings("found");';
  await using cluster = await startWith([moduleOf(body, reads)]);
  await cluster.reach(refs.thing, isReady);
  await cluster.client.create(object("Secret", "a"));
  const children = objectsAt(await cluster.says("No longer wanted"), "status", "children");
  expect(children).toMatchObject([{ name: "found", prune: "AfterNextChange" }]);
});

test("an unrelated edit does not replace data that a label would replace", async () => {
  const body = `const containers = [{ name: "a", image: context.labels.tier ?? "plain" }];
    add("batch/v1", "Job")("db", { spec: { template: { spec: { restartPolicy: "Never", containers } } } })
      .metadata.addAnnotation("slipway/replace-on-change", "true");`;
  await using cluster = await startWith([moduleOf(body, 'creates: ["jobs.batch"], holdsData: ["jobs.batch"],')]);
  await cluster.reach(refs.thing, isReady);
  await cluster.edit(refs.thing, { metadata: { labels: { tier: "gold" } } });
  await cluster.says("replacing it would delete data");
  for (const unrelated of [1, 2]) {
    await cluster.edit(refs.thing, { spec: { unrelated } });
    await cluster.says("replacing it would delete data");
  }
  expect(JSON.stringify(await cluster.client.get({ ...refs.store("db"), group: "batch", kind: "Job" }))).toContain(
    "plain",
  );
});

test("a marked Namespace goes, unless it holds a claim, even one whose owner the kind cannot see", async () => {
  const body = `for (const name of spec.names) add("v1", "Namespace")(name).metadata.addAnnotation("slipway/prune", "true");`;
  await using cluster = await startTestCluster({
    definitions: [moduleOf(body, 'scope: "Cluster", creates: ["namespaces"],')],
  });
  const thing = { ...refs.thing, namespace: "" };
  await cluster.client.create({
    apiVersion: "acme.example/v1",
    kind: "Thing",
    ...shop,
    spec: { names: ["empty", "used"] },
  });
  await cluster.reach(thing, isReady);
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const { uid } = (await cluster.client.create(object("ServiceAccount", "unseen", {}, "used"))).metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ServiceAccount", name: "unseen", uid }];
  const metadata = { namespace: "used", name: "rows", ownerReferences };
  await cluster.client.create({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec } as never);
  await cluster.client.patch(thing, [{ op: "add", path: "/spec/names", value: [] }]);
  const edited = await cluster.reach(thing, isReady);
  expect(objectsAt(edited, "status", "children")).toMatchObject([{ name: "used" }]);
  expect(messageOf(edited)).toContain("it contains PersistentVolumeClaim/used/rows");
  expect(await deletions(cluster.client)).toEqual([expect.stringContaining("Namespace/empty")]);
  await cluster.client.delete(thing);
  await expect
    .poll(() => deletions(cluster.client), patience)
    .toContainEqual(expect.stringContaining("Namespace/used"));
});

test.for([
  ["Background", ""],
  ["Foreground", ""],
  ["Background", "settings(name).addDependency(db);"],
  ["Foreground", "settings(name).addDependency(db);"],
] as const)(
  "a %s deletion of an instance announces its data once, and an orphan one does not: %s",
  async ([propagationPolicy, order]) => {
    const body = `const db = store(name); ${order} store(name + "-kept").metadata.addAnnotation("helm.sh/resource-policy", "keep");`;
    await using cluster = await startWith([moduleOf(body, holdsData)]);
    const { client } = cluster;
    await client.create(object("Thing", "orphaned", { apiVersion: "acme.example/v1", spec: {} }));
    for (const name of ["orphaned", "shop"]) {
      const ref = { ...refs.thing, name };
      await cluster.reach(ref, isReady);
      await client.delete(ref, { propagationPolicy: name === "shop" ? propagationPolicy : "Orphan" });
      await expect.poll(() => client.get(ref), patience).toBeUndefined();
    }
    await expect
      .poll(() => deletions(client), patience)
      .toEqual([
        "Deleting Store/default/shop, which holds data (its resource is in holdsData), because the instance is deleted",
      ]);
    expect(
      (await client.list({ group: "", version: "v1", kind: "Event" })).items.find(
        ({ reason }) => reason === "DataDeleted",
      )?.count,
    ).toBe(1);
  },
);

test("a deleted instance announces only the StatefulSet whose claims go", async () => {
  const body = `for (const whenDeleted of ["Retain", "Delete"]) {
    const labels = { whenDeleted };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
    settings(whenDeleted.toLowerCase()).addDependency(add("apps/v1", "StatefulSet")(whenDeleted.toLowerCase(), { spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name, image: "db" }] } },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
      persistentVolumeClaimRetentionPolicy: { whenDeleted },
    } }));
  }`;
  await using cluster = await startWith([moduleOf(body, 'creates: ["configmaps", "statefulsets.apps"],')]);
  await cluster.reach(refs.thing, isReady);
  await cluster.client.delete(refs.thing);
  await expect.poll(() => cluster.client.get(refs.thing), patience).toBeUndefined();
  expect(await deletions(cluster.client)).toEqual([expect.stringContaining("StatefulSet/default/delete")]);
});

test("a deleted instance announces the claim of an operator's object", async () => {
  await using cluster = await startWith([moduleOf('store("db");')]);
  await cluster.reach(refs.thing, isReady);
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  await cluster.own(await cluster.reach(refs.store("db"), always), object("PersistentVolumeClaim", "rows", { spec }));
  await cluster.client.delete(refs.thing);
  await expect
    .poll(() => deletions(cluster.client), patience)
    .toEqual([expect.stringContaining("it owns the claim rows")]);
});

test("observed and readyWhen get the rendered version, and not the preferred one", async () => {
  const [v1] = storeCrd.spec.versions;
  const crd = { ...storeCrd, spec: { ...storeCrd.spec, versions: [v1 ?? {}, { ...v1, name: "v2", storage: false }] } };
  const body =
    'const a = store("a"); readyWhen(a, (live) => live.apiVersion.endsWith("v1")); return { text: observed(a)?.apiVersion };';
  await using cluster = await startTestCluster({ definitions: [crd, moduleOf(body, textStatus)] });
  await cluster.client.create(object("Thing", "shop", { apiVersion: "acme.example/v1", spec: {} }));
  expect(textAt(await cluster.reach(refs.thing, isReady), "status", "text")).toBe("operator.example/v1");
});

test("a kind keeps a status field of its own that is named revisionChange", async () => {
  const saying = (text: string) =>
    moduleOf(`return { revisionChange: "${text}" };`, textStatus.replace("text", "revisionChange"));
  await using cluster = await startWith([saying("first")]);
  await cluster.reach(refs.thing, isReady);
  await cluster.publish(saying("second"));
  expect(textAt(await cluster.reach(refs.thing, isReady), "status", "revisionChange")).toBe("second");
});

test("a render sees what its own pass has written", async () => {
  await using cluster = await startWith([
    moduleOf('return { text: observed(settings("a"))?.metadata.uid };', textStatus),
  ]);
  const { uid } = (await cluster.reach(refs.settings("a"), always)).metadata;
  expect((await cluster.reach(refs.thing, (each) => textAt(each, "status", "text") !== "")).status).toMatchObject({
    text: uid,
  });
});

test.for([
  ['lookup("namespaces", "default")', "only its own namespace"],
  ['context.list("namespaces")', "only its own namespace"],
  [`slipwayHost('["read",{"sort":"lookup","resource":"secrets","name":"a"}]')`, "add the resource to reads"],
  [`slipwayHost('["read",{"sort":"chart"}]')`, 'cannot read "chart". Upgrade it'],
])("the controller and renderKind both refuse %s", async ([call, fact = ""]) => {
  const module = moduleOf(`${call};`, 'reads: ["namespaces"],');
  await using cluster = await startWith([module]);
  const message = messageOf(await cluster.says(fact));
  await expect(renderKind(module, shop)).rejects.toThrow(message);
});

test("a render that reads too much says so, and recovers", async () => {
  const module = moduleOf('return { text: String(context.list("secrets").length) };', reads + textStatus);
  const observed = Array.from({ length: 17 }, (_, index) =>
    object("Secret", `s${index}`, { data: { a: "eHh4".repeat(2 ** 18) } }),
  );
  await using cluster = await startWith([module]);
  await cluster.reach(refs.thing, isReady);
  await cluster.edit(refs.thing, pause(true));
  for (const each of observed) await cluster.client.create(each);
  await cluster.edit(refs.thing, pause(false));
  const message = messageOf(await cluster.says('list("secrets") takes the render beyond the 16 MiB'));
  await expect(renderKind(module, shop, { observed })).rejects.toThrow(message);
  await Promise.all(
    observed.slice(1).map(({ metadata }) => cluster.client.delete({ ...refs.settings(metadata.name), kind: "Secret" })),
  );
  await cluster.reach(refs.thing, (each) => isReady(each) && textAt(each, "status", "text") === "1");
});

test("an instance whose status does not fit says so, and holds up no rollout", async () => {
  await using cluster = await startWith([moduleOf('settings("a"); return spec;', textStatus)], {
    text: "x".repeat(900_000),
  });
  await cluster.says("does not fit");
  expect(isReady(await cluster.publish(moduleOf('settings("b"); return spec;', textStatus)))).toBe(true);
  await cluster.edit(refs.thing, { spec: { text: "short" } });
  expect(textAt(await cluster.reach(refs.thing, isReady), "status", "text")).toBe("short");
});

test("a preview masks what only the running code reads, and all live values if that code fails", async () => {
  const body = 'settings("a", { data: { host: "old-host", key: atob(lookup("secrets", "relay").data.password) } });';
  await using cluster = await startWith([moduleOf(body, reads)]);
  await cluster.client.create(object("Secret", "relay", { stringData: { password: "made-up-password" } }));
  await cluster.reach(refs.thing, isReady);
  await using renderer = createRenderer();
  const { definition } = await buildKind(moduleOf('settings("a", { data: { host: "new-host" } });', reads));
  const preview = async () => JSON.stringify(await previewKind(definition, cluster.client, renderer));
  expect(await preview()).toContain("old-host");
  expect(await preview()).not.toContain("made-up");
  await cluster.client.delete({ ...refs.settings("relay"), kind: "Secret" });
  expect(await preview()).toContain("new-host");
  expect(await preview()).not.toContain("made-up");
});
