import { setUpController } from "@slipway/kinds/operations";
import type { KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { withSyncOptions } from "../../../packages/kinds/src/definition/argo-cd.ts";
import { hookScene } from "../support/hook-scene.ts";
import { kinds, type Live, type Platform, type PublishedKind, patience } from "../support/platform.ts";

const rbac = { group: "rbac.authorization.k8s.io", version: "v1" };
const rightKinds = [
  { group: "", version: "v1", kind: "ServiceAccount" },
  ...["ClusterRole", "ClusterRoleBinding"].map((kind) => ({ ...rbac, kind })),
];

/** The requests of Argo CD 3 with its defaults: it deletes in the foreground, and all objects of a sync at once. */
export function gitOpsCases(open: () => Platform): void {
  const sync = (object: KubernetesObject) =>
    open().admin.apply(withSyncOptions(object), { fieldManager: "argocd-controller", force: true });
  const prune = (objects: readonly KubernetesObject[]) =>
    Promise.all(objects.map((each) => open().admin.delete(refOf(each), { propagationPolicy: "Foreground" })));
  const rightsOf = async ({ ref }: PublishedKind) =>
    (await Promise.all(rightKinds.map((kind) => open().admin.list(kind))))
      .flatMap(({ items }) => items)
      .filter(({ metadata }) => metadata.name?.includes(ref.name));
  /** The account, four roles and two bindings, once the controller holds them. */
  async function heldRightsOf(kind: PublishedKind) {
    const held = async () => (await rightsOf(kind)).filter(({ metadata }) => metadata.finalizers !== undefined);
    await expect.poll(held, patience).toHaveLength(7);
    return held();
  }

  test("a controller outside the cluster adds the rules that the role of release f63712cf lacks", async () => {
    const { admin } = open();
    const ref = { ...rbac, kind: "ClusterRole", namespace: "", name: "slipway-controller" };
    await setUpController(admin, () => {}, new AbortController().signal);
    const { rules } = (await admin.get(ref)) as Live;
    const value = rules.filter((rule: Live) => !rule.resources.includes("rolebindings"));
    await admin.patch(ref, [{ op: "replace", path: "/rules", value }]);
    await setUpController(admin, () => {}, new AbortController().signal);
    expect((await admin.get(ref))?.rules).toEqual(rules);
  });

  describe("with Argo CD", () => {
    test("a kind that is pruned by mistake repairs children, and takes new code and new instances", async () => {
      const app = await open().publish();
      await app.ready();
      const before = await app.child(kinds.deployment);
      await prune([...(await heldRightsOf(app)), app.definition]);
      await app.reach(app.ref, "False Deleting", "shop");
      open().clock.advance(60_000);
      await open().restart();
      await open().admin.delete(app.at(kinds.configMap, "shop"));
      await expect.poll(() => app.child(kinds.configMap), patience).toBeDefined();

      await sync(app.with({ config: { release: "2", throwsFor: "shop" } }));
      await app.reach(app.ref, "False RevisionRejected, stalled");
      await sync(app.with({ config: { release: "3" } }));
      await app.reach(app.ref, "False Deleting");
      await app.ready({}, "later");
      expect((await app.list(kinds.configMap)).flatMap(({ data }) => data.release ?? [])).toEqual(["3", "3"]);
      expect((await app.child(kinds.deployment))?.metadata.uid).toBe(before?.metadata.uid);
    });

    test("a pruned kind whose finalizer is removed is made anew by the next sync, with its revision and children", async () => {
      const { admin } = open();
      const app = await open().publish();
      const { status } = await app.ready();
      const [before, rights] = [await app.child(kinds.deployment), await heldRightsOf(app)];
      await prune([...rights, app.definition]);
      await app.reach(app.ref, "False Deleting");
      await admin.patch(app.ref, [{ op: "remove", path: "/metadata/finalizers" }]);
      for (const { metadata, ...right } of rights) {
        await app.gone(refOf({ ...right, metadata }));
        const { name = "", namespace } = metadata;
        await sync({ ...right, metadata: { name, ...(namespace && { namespace }) } });
      }
      await sync(app.definition);
      expect((await app.reach(app.ref, "True Ready")).status.revision).toBe(status.revision);
      await app.ready({ note: "served again" });
      expect((await app.child(kinds.deployment))?.metadata).toMatchObject({ uid: before?.metadata.uid, generation: 1 });
    });

    test.for(["runs", "is down"])(
      "deleting a kind with its instance while the controller %s runs the dump, and leaves nothing",
      async (state) => {
        const { kind, ref, ran, resume, warnings } = await hookScene(open());
        const shop = await kind.ready({ hooks: { dump: { on: "pre-delete", waits: true } } });
        const rights = await heldRightsOf(kind);
        if (state === "is down") await open().controller[Symbol.asyncDispose]();
        await prune([...rights, kind.definition, shop]);
        if (state === "is down") await open().restart();
        await kind.reach(ref, "False Deleting", "pre-delete hook");
        expect(await kind.names(kinds.configMap)).toEqual(["shop-main", "shop-settings"]);
        await resume("dump");
        await ran("dump");
        await kind.gone(kind.ref);
        await expect.poll(() => rightsOf(kind), patience).toEqual([]);
        for (const each of [kind.kind, kinds.configMap, kinds.job, kinds.revision])
          await expect.poll(() => kind.names(each), patience).toEqual([]);
        expect(await warnings()).toBe("");
      },
    );

    test("a right that is deleted without its definition goes", async () => {
      const app = await open().publish();
      const binding = (await heldRightsOf(app)).at(-1) as Live;
      await app.revoke(refOf(binding));
      expect((await rightsOf(app)).map(refOf)).not.toContainEqual(refOf(binding));
    });

    test("a role that changes just before the controller holds it causes no error", async () => {
      const { admin, tap, logged } = open();
      const { patch } = tap.client;
      const before = logged.length;
      const racing = vi.spyOn(tap.client, "patch").mockImplementation(async (ref, ...rest) => {
        if (ref.name.endsWith(":edit")) await admin.patch(ref, [{ op: "add", path: "/metadata/labels/a", value: "b" }]);
        return patch(ref, ...rest);
      });
      onTestFinished(() => racing.mockRestore());
      await heldRightsOf(await open().publish());
      expect(logged.slice(before).filter((line) => line.includes("account and roles"))).toEqual([]);
    });

    test("a hold that Git lacks is lifted, although the code is the same", async () => {
      const app = await open().publish();
      await app.ready({ hasPods: false });
      const inGit = app.with({ config: { release: "2" } });
      const held = await app.reach(
        await app.republish({ config: { release: "2" }, rollout: { hold: [app.namespace] } }),
        "True Ready",
      );
      // Field managers have their time in whole seconds.
      const timeOf = (object: Live, name: string) =>
        Date.parse((object.metadata.managedFields as Live[]).find(({ manager }) => manager === name)?.time);
      const probe = { apiVersion: "v1", kind: "Namespace", metadata: { name: "clock", labels: { a: "b" } } };
      const now = async () => timeOf(await open().admin.create(probe, { dryRun: true, fieldManager: "test" }), "test");
      await expect.poll(now, patience).toBeGreaterThan(timeOf(held, "test"));
      await sync(inGit);
      await expect.poll(async () => (await app.child(kinds.configMap))?.data.release, patience).toBe("2");
      expect((await app.get(app.ref))?.spec.rollout?.hold).toBeUndefined();
    });
  });
}
