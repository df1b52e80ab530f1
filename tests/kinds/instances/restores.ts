import { controllerName, kindsNamespace, resumeRollout, undoRollout } from "@slipway/kinds/controller";
import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { describe, expect, test } from "vitest";
import { backUp, type RestoreOptions, restore } from "../../support/restore.ts";
import { gitOpsCases } from "../controller/gitops.ts";
import { kinds, type Live, type Platform, PublishedKind, patience } from "../support/platform.ts";
import { restoreOrderCases } from "./restore-order.ts";

const { configMap, deployment, job, secret, service } = kinds;
const rbac = { group: "rbac.authorization.k8s.io", version: "v1" };
const noPods = { hasPods: false };
const annotate = (annotations: object) => [{ op: "add", path: "/metadata/annotations", value: annotations }] as never;

/** Backups, restores and GitOps tools. */
export function restoreCases(open: () => Platform): void {
  const backUpTenant = (app: PublishedKind) =>
    backUp(open().admin, [secret, configMap, service, job, deployment, app.kind], { namespace: app.namespace });
  const revisionsOf = async (app: PublishedKind) =>
    (await backUp(open().admin, [kinds.revision], { namespace: kindsNamespace })).filter(
      ({ metadata }) => metadata.ownerReferences?.at(-1)?.name === app.ref.name,
    );
  const releaseOf = async (app: PublishedKind, name: string) => (await app.child(configMap, name))?.data.release;
  const elsewhere = async (app: PublishedKind) => new PublishedKind(open(), app.definition, await open().namespace());
  async function lose(app: PublishedKind): Promise<void> {
    for (const instance of await app.list(app.kind)) await open().admin.delete(refOf(instance));
    for (const kind of [app.kind, secret, configMap, service, job, deployment])
      await expect.poll(() => app.names(kind), patience).toEqual([]);
  }
  /** Waits until the record on the definition, and its copy, have caught up. */
  async function backUpKind(app: PublishedKind, recorded: string): Promise<[KubernetesObject[], Live]> {
    await expect
      .poll(async () => JSON.stringify((await revisionsOf(app)).map((each) => each.metadata)), patience)
      .toContain(recorded);
    return [await revisionsOf(app), (await app.get(app.ref)) as Live];
  }
  async function loseKind(app: PublishedKind): Promise<void> {
    await open().admin.delete(app.ref);
    await app.gone(app.ref);
    expect(await revisionsOf(app)).toEqual([]);
  }

  describe("a restored instance", () => {
    test.for([
      ["its namespace", false, false],
      ["its namespace, with field managers", false, true],
      ["another namespace", true, false],
      ["another namespace, with field managers", true, true],
    ] as const)(
      "in %s has its children and password, runs no Job again, and drops fields",
      async ([, moves, keepsManagers]) => {
        const { admin } = open();
        const app = await open().publish();
        const spec = { password: true, public: true, note: "old", migration: `echo db.${app.namespace}.svc` };
        await app.ready(spec);
        await admin.patch(app.at(configMap, "shop"), annotate({ theirs: "stays" }));
        const password = (await app.child(secret))?.data.password;
        const target = moves ? await elsewhere(app) : app;
        const migration = `echo db.${target.namespace}.svc`;
        // The spec is ahead of the children, so the restored Service is obsolete.
        const backup = (await backUpTenant(app)).map((each) =>
          each.kind === "App" ? { ...each, spec: { ...spec, public: false, migration } } : each,
        );
        await lose(app);
        const options: RestoreOptions = { namespaces: { [app.namespace]: target.namespace }, keepsManagers };
        await restore(admin, backup, options);

        const shop = target.at(app.kind, "shop");
        const { metadata } = await target.reach(shop, "True Ready");
        await target.gone(target.at(service, "shop"));
        expect((await target.child(secret))?.data.password).toBe(password);
        expect(await target.names(secret)).toEqual([metadata.annotations?.["slipway/generated-secret"], "shop"]);
        expect((await target.child(deployment))?.metadata.ownerReferences).toMatchObject([{ uid: metadata.uid }]);
        await admin.patch(shop, [{ op: "remove", path: "/spec/note" }]);
        await target.reach(shop, "True Ready");
        const settings = await target.child(configMap);
        expect([settings?.data.note, settings?.metadata.annotations]).toEqual([undefined, { theirs: "stays" }]);
        expect(await target.names(job)).toEqual([]);
        await admin.patch(shop, [{ op: "add", path: "/spec/migration", value: "echo new" }]);
        await target.reach(shop, "True Ready");
        expect(await target.names(job)).toEqual(["shop"]);
      },
    );

    test("waits for its Secret in another namespace, and takes no other instance's", async () => {
      const { admin } = open();
      const app = await open().publish();
      const spec = { ...noPods, password: true };
      const shop = await app.ready(spec);
      const password = (await app.child(secret))?.data.password;
      const backup = await backUpTenant(app);
      const drill = await elsewhere(app);
      const options = { namespaces: { [app.namespace]: drill.namespace } };
      await restore(admin, backup.slice(-1), options);
      await drill.reach(drill.at(app.kind, "shop"), "False SecretLost, stalled");
      await restore(admin, backup, options);
      await drill.reach(await drill.order(spec, "thief", shop.metadata.annotations), "True Ready");
      await drill.reach(await drill.order({ ...spec, note: "again" }), "True Ready");
      expect((await drill.child(secret))?.data.password).toBe(password);
      expect((await drill.child(secret, "thief"))?.data.password).not.toBe(password);
    });

    test("stays on its held revision, which no annotation alone selects", async () => {
      const { admin } = open();
      const app = await open().publish();
      const bank = await app.ready(noPods, "bank");
      await app.ready(noPods, "renewed");
      const backup = (await backUpTenant(app)).filter(({ metadata }) => metadata.name === "bank");
      await app.reach(
        await app.republish({ config: { release: "2" }, rollout: { hold: [app.namespace] } }),
        "True Ready",
      );
      // Nobody can prove the revision, so only `resume` makes it the stable one.
      await expect.poll(async () => resumeRollout((await app.get(app.ref)) as Live, admin), patience).toBeUndefined();
      await app.reach(app.ref, "True Ready", /revision [\w-]+$/);
      await backUpKind(app, `${app.namespace}/renewed`);
      await lose(app);
      const drill = await elsewhere(app);
      await restore(admin, backup);
      await restore(admin, backup, { namespaces: { [app.namespace]: drill.namespace } });
      await app.order(noPods, "renewed");
      const record = bank.metadata.annotations?.["slipway/record"]?.replace('"bank"', '"forged"');
      await app.order(noPods, "forged", { "slipway/record": record });
      const all = [
        [app, "bank"],
        [drill, "bank"],
        [app, "renewed"],
        [app, "forged"],
      ] as const;
      for (const [where, name] of all) await where.reach(where.at(app.kind, name), "True Ready");
      expect(await Promise.all(all.map(([where, name]) => releaseOf(where, name)))).toEqual(["1", "2", "2", "2"]);
    });
  });

  describe("a restored kind", () => {
    test.for(["the backup", "Git"])("keeps a withdrawal, with its definition from %s", async (source) => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready(noPods);
      await app.reach(await app.republish({ config: { release: "2" } }), "True Ready");
      const undo = async () => (await undoRollout((await app.get(app.ref)) as Live, admin)).withdrawn;
      let withdrawn = "";
      await expect.poll(async () => (withdrawn = await undo()), patience).not.toBe("");
      await expect.poll(() => releaseOf(app, "shop"), patience).toBe("1");
      const [revisions, definition] = await backUpKind(app, `withdrawn\\":[\\"${withdrawn}`);
      const tenant = await backUpTenant(app);
      await lose(app);
      await loseKind(app);
      await restore(admin, [...revisions, ...tenant, source === "Git" ? app.definition : definition]);
      await app.reach(app.ref, "False Withdrawn, stalled");
      await app.reach(app.at(app.kind, "shop"), "True Ready");
      expect(await releaseOf(app, "shop")).toBe("1");
    });

    test("does not spread a stopped revision, even if its definition comes first and its revisions last", async () => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready(noPods, "a");
      await app.ready(noPods, "b");
      await app.reach(
        await app.republish({ config: { release: "2", throwsFor: "b" } }),
        "False RevisionRejected, stalled",
      );
      const [revisions, definition] = await backUpKind(app, "RevisionRejected");
      const tenant = await backUpTenant(app);
      await lose(app);
      await loseKind(app);
      await restore(admin, [definition]);
      await app.reach(app.ref, "False RevisionRejected, stalled");
      await restore(admin, tenant);
      await app.reach(app.at(app.kind, "a"), "False Waiting", "its revision is not stored");
      await restore(admin, revisions);
      for (const name of ["a", "b"]) await app.reach(app.at(app.kind, name), "True Ready");
      expect([await releaseOf(app, "a"), await releaseOf(app, "b")]).toEqual(["1", "1"]);
    });

    test("waits for resume if Git is ahead of the backup", async () => {
      const { admin } = open();
      const app = await open().publish();
      await app.ready(noPods);
      const [revisions] = await backUpKind(app, 'completedRevisions\\":[\\"');
      const tenant = await backUpTenant(app);
      await lose(app);
      await loseKind(app);
      await restore(admin, [...revisions, app.with({ config: { release: "2" } }), ...tenant]);
      await app.reach(app.at(app.kind, "shop"), "True Ready");
      await app.reach(app.ref, "False RolloutStopped, stalled", "restored");
      expect(await releaseOf(app, "shop")).toBe("1");
      await expect.poll(async () => resumeRollout((await app.get(app.ref)) as Live, admin), patience).toBeUndefined();
      await expect.poll(() => releaseOf(app, "shop"), patience).toBe("2");
    });
  });

  restoreOrderCases(open);
  gitOpsCases(open);

  describe("with GitOps", () => {
    test.for(["Background", "Foreground", "Orphan"] as const)(
      "a kind whose objects are all deleted at once (%s) waits for its instances, and then goes",
      async (propagationPolicy) => {
        const { admin } = open();
        const app = await open().publish();
        const shop = await app.ready({ migration: "true" });
        expect(shop.metadata.finalizers).toEqual(["slipway/children"]);
        await admin.delete(app.ref, { propagationPolicy });
        await app.reach(app.ref, "False Deleting", "shop");
        await expect
          .poll(async () => (await app.get(app.ref))?.metadata.finalizers, patience)
          .toEqual(["slipway/instances"]);
        await app.ready({ migration: "true", note: "still served" });
        for (const kind of ["ClusterRole", "ClusterRoleBinding"])
          for (const each of await named({ ...rbac, kind }, `slipway:kind:${app.ref.name}`))
            await admin.delete(refOf(each));
        if (propagationPolicy === "Foreground") await open().restart();
        await lose(app);
        await app.gone(app.ref);
        expect(await revisionsOf(app)).toEqual([]);
        await expect
          .poll(() => named({ ...rbac, kind: "ClusterRole" }, `slipway:instances:${app.ref.name}`), patience)
          .toEqual([]);
      },
    );

    test("a second publisher replaces the definition instead of adding to it", () => replacePublisher(open()));
  });

  test("a Namespace that outlives its quota is named, before and at the deletion", async () => {
    const { admin } = open();
    const teams = await open().publish("team");
    const name = `${teams.namespace}-team`;
    const team = refOf(await admin.create({ apiVersion: `${teams.kind.group}/v1`, kind: "Team", metadata: { name } }));
    await teams.reach(team, "True Ready", `Namespace/${name} stays without ResourceQuota/${name}/limits`);
    await admin.delete(team);
    const warnings = async () => (await admin.list(kinds.event)).items.filter(({ reason }) => reason === "LeftBehind");
    await expect.poll(warnings, patience).toMatchObject([{ message: expect.stringContaining(`Namespace/${name}`) }]);
  });

  test("with the role and the CRD of release a745aaa0, kinds run, and a restore and a second publisher work", async () => {
    const { admin } = open();
    const refs = [
      { ...rbac, kind: "ClusterRole", namespace: "", name: controllerName },
      { ...kinds.crd, namespace: "", name: "kinddefinitions.kinds.slipway" },
    ];
    const [role, crd] = (await Promise.all(refs.map((ref) => admin.get(ref)))) as [Live, Live];
    const install = async (rules: unknown, spec: unknown) => {
      await admin.patch(refOf(role), [{ op: "replace", path: "/rules", value: rules }] as never);
      await admin.patch(refOf(crd), [{ op: "replace", path: "/spec", value: spec }] as never);
    };
    const granular = JSON.stringify(crd.spec, (key, value) => (key === "x-kubernetes-map-type" ? undefined : value));
    await install(
      role.rules.filter((rule: Live) => rule.apiGroups[0] !== rbac.group),
      JSON.parse(granular),
    );
    try {
      await open().restart();
      const logged = open().logged.length;
      const app = await replacePublisher(open());
      expect(await named({ ...rbac, kind: "ClusterRole" }, `slipway:instances:${app.ref.name}`)).toEqual([]);
      const drill = await elsewhere(app);
      await restore(admin, await backUpTenant(app), { namespaces: { [app.namespace]: drill.namespace } });
      await drill.reach(drill.at(app.kind, "shop"), "True Ready");
      expect(open().logged.slice(logged)).toEqual([]);
    } finally {
      await install(role.rules, crd.spec);
      await open().restart();
    }
  });

  async function named(kind: GroupVersionKind, prefix: string) {
    return (await open().admin.list(kind)).items.filter(({ metadata }) => metadata.name?.startsWith(prefix));
  }
}

/** Publishes a kind again under another field manager: first with a field renamed, then without its `reads`. */
async function replacePublisher(platform: Platform): Promise<PublishedKind> {
  const app = await platform.publish();
  await app.ready({ ...noPods, note: "set" });
  const { reads: _, ...spec } = app.definition.spec as Live;
  // The same code in other bytes: the gzip header names another operating system.
  const bundle = Buffer.from(spec.bundle, "base64").fill(11, 9, 10).toString("base64");
  expect(bundle).not.toBe(spec.bundle);
  const publish = (schema: unknown) =>
    platform.admin.apply({ ...app.definition, spec: { ...spec, bundle, schema } } as Live, {
      fieldManager: "gitops",
      force: true,
    });
  await publish(JSON.parse(JSON.stringify(spec.schema).replace('"note"', '"remark"')));
  await app.reach(app.ref, "False IncompatibleSchema, stalled", "spec.note would be removed");
  expect(await app.get(app.ref)).toMatchObject({ status: { removesUsedField: true } });
  await publish(spec.schema);
  expect((await app.reach(app.ref, "True Ready")).spec).toEqual({ ...spec, bundle });
  return app;
}
