import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { hookScene } from "../../support/hook-scene.ts";
import { kinds, type Live, type Platform, patience } from "../../support/platform.ts";

const hooks = { dump: { on: "pre-delete" } };
const slowHooks = { dump: { on: "pre-delete", waits: true } };
const both = ["App", "CustomResourceDefinition"];
const foreground = { propagationPolicy: "Foreground" } as const;
const noFinalizers = [{ op: "add", path: "/metadata/finalizers", value: [] }] as const;
const ownersOf = (object: Live | undefined) =>
  object && (object.metadata.ownerReferences ?? []).map(({ kind }) => kind).sort();

/** The kind's CRD as the second owner of what an instance with delete hooks owns. */
export function secondOwnerCases(platform: () => Platform) {
  async function open(edit?: (text: string) => string) {
    const scene = await hookScene(platform(), undefined, edit);
    const main = () => scene.kind.child(kinds.configMap, "shop-main");
    return {
      ...scene,
      main,
      stop: () => platform().controller[Symbol.asyncDispose](),
      mainHas: (owners: readonly string[] | undefined) =>
        expect.poll(async () => ownersOf(await main()), patience).toEqual(owners),
    };
  }

  test("the second owner comes and goes with the hooks, restarts nothing, and spares a kept child", async () => {
    const { admin, kind, ref, set, mainHas, stop } = await open();
    const web = () => kind.child(kinds.deployment, "shop-web");
    const spec = { image: "web", login: { "helm.sh/resource-policy": "keep" } };
    await kind.ready(spec);
    const { generation, ownerReferences = [] } = ((await web()) as Live).metadata;
    await kind.ready({ ...spec, hooks });
    expect([ownersOf(await web()), (await kind.list(kinds.secret)).map(ownersOf)]).toEqual([both, [[], []]]);

    // As an earlier release has left it, and even without a render.
    await stop();
    await set(ref, "/metadata/annotations/slipway~1paused", "true");
    const single = { op: "add", path: "/metadata/ownerReferences", value: ownerReferences } as const;
    await admin.patch(kind.at(kinds.deployment, "shop-web"), [single]);
    await platform().restart();
    await expect.poll(async () => ownersOf(await web()), patience).toEqual(both);
    await set(ref, "/metadata/annotations/slipway~1paused", "false");

    await set(kind.at(kinds.configMap, "shop-main"), "/metadata/annotations", spec.login);
    await mainHas([]);
    await kind.ready(spec);
    expect((await web())?.metadata).toMatchObject({ generation, ownerReferences });
  });

  test("a repeated foreground deletion takes neither the running backup nor the generated Secret", async () => {
    const { admin, kind, ref, ran, resume, mainHas } = await open((text) => text.replace(',"apps.inner.example"', ""));
    await kind.ready({ hooks: slowHooks, login: {} });
    await admin.delete(ref, foreground);
    const owners = async () => [...(await kind.list(kinds.job)), ...(await kind.list(kinds.secret))].map(ownersOf);
    await expect.poll(owners, patience).toEqual([both, both, both]);
    await admin.delete(ref, foreground);
    await expect.poll(async () => (await admin.get(ref))?.metadata.finalizers, patience).toHaveLength(2);
    await mainHas(both);
    await resume("dump");
    await kind.gone(ref);
    await ran("dump");
    await expect.poll(owners, patience).toEqual([]);
  });

  test.for([
    { propagationPolicy: "Background", isStopped: false },
    { propagationPolicy: "Foreground", isStopped: false },
    { propagationPolicy: "Background", isStopped: true },
    { propagationPolicy: "Foreground", isStopped: true },
    { propagationPolicy: "Orphan", isStopped: true },
  ] as const)("stripped finalizers leave only orphans: %j", async ({ propagationPolicy, isStopped }) => {
    const { admin, kind, ref, ran, mainHas, stop } = await open();
    await kind.ready({ hooks: slowHooks });
    if (isStopped) await stop();
    await admin.delete(ref, { propagationPolicy });
    await expect.poll(async () => (await admin.get(ref))?.metadata.finalizers, patience).toHaveLength(2);
    if (!isStopped) await ran("dump");
    await admin.patch(ref, noFinalizers);
    if (isStopped) await platform().restart();
    await mainHas(propagationPolicy === "Orphan" ? [] : undefined);
    for (const each of [kinds.job, kinds.revision]) await expect.poll(() => kind.names(each), patience).toEqual([]);
  });

  test("an instance that is ordered again after stripped finalizers is installed anew", async () => {
    const { admin, kind, ref, ran, main, mainHas, stop } = await open();
    await kind.ready({ hooks });
    const former = await main();
    await stop();
    await admin.delete(ref);
    await admin.patch(ref, noFinalizers);
    await mainHas(["CustomResourceDefinition"]);
    await kind.order({ hooks: { ...hooks, seed: { on: "post-install" } } });
    await platform().restart();
    await kind.reach(ref, "True Ready");
    await ran("seed");
    expect((await main())?.metadata.uid).not.toBe(former?.metadata.uid);
  });

  test("the sweep spares a child that is restored before its instance, even with its owners and managers", async () => {
    const { admin, kind, ref, main, mainHas, stop } = await open();
    const { annotations } = (await kind.ready({ hooks })).metadata;
    const saved = (await main()) as Live;
    await stop();
    await admin.delete(refOf(saved));
    await admin.delete(ref);
    await admin.patch(ref, noFinalizers);
    const { uid: _, resourceVersion: _version, managedFields = [], ...metadata } = saved.metadata;
    const { uid } = (await admin.create({ ...saved, metadata })).metadata;
    await admin.patch(refOf(saved), [{ op: "add", path: "/metadata/managedFields", value: managedFields }]);
    await mainHas(["CustomResourceDefinition"]);
    await platform().restart();
    await kind.gone(kind.at(kinds.configMap, "shop-settings"));
    await kind.reach(await kind.order({ hooks }, "shop", annotations), "True Ready");
    await mainHas(both);
    expect((await main())?.metadata.uid).toBe(uid);
    await admin.delete(ref, foreground);
    await mainHas(undefined);
  });

  test("a quota that refuses the anchor stalls nothing, and no child is held without it", async () => {
    const { admin, kind, ref, mainHas, warnings } = await open();
    const metadata = { namespace: kind.namespace, name: "limits" };
    const spec = { hard: { "count/controllerrevisions.apps": "0" } };
    const quota = refOf(await admin.create({ apiVersion: "v1", kind: "ResourceQuota", metadata, spec }));
    await expect.poll(async () => (await kind.get(quota))?.status?.used, patience).toBeDefined();
    await kind.reach(await kind.order({ hooks }), "True Ready", /would not wait for the delete hooks.*quota/);
    await mainHas(["App"]);
    await admin.delete(ref, foreground);
    await kind.gone(ref);
    expect(await warnings()).toContain("its children are gone already");
  });

  test.for(["Foreground", "Orphan", "stripped"] as const)(
    "an unseen deletion of a cluster-scoped instance: %s",
    async (how) => {
      const { admin, kind, ran, mainHas, stop } = await open((text) => text.replace('"Namespaced"', '"Cluster"'));
      const spec = { hooks, namespace: kind.namespace };
      const ref = refOf(
        await admin.create({ apiVersion: `${kind.kind.group}/v1`, kind: "App", metadata: { name: "shop" }, spec }),
      );
      await kind.reach(ref, "True Ready");
      await stop();
      await admin.delete(ref, how === "stripped" ? {} : { propagationPolicy: how });
      if (how === "stripped") await admin.patch(ref, noFinalizers);
      await mainHas(["CustomResourceDefinition"]);
      await platform().restart();
      await kind.gone(ref);
      await ran(...(how === "Foreground" ? ["dump"] : []));
      await mainHas(how === "Orphan" ? [] : undefined);
    },
  );
}
