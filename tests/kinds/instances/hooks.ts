import { refOf } from "@slipway/objects/cluster";
import { expect, test } from "vitest";
import { hookScene, policy } from "../support/hook-scene.ts";
import { kinds, type Platform, patience, stateOf } from "../support/platform.ts";

const seed = { on: "post-install" };
const smoke = { on: "post-install,post-upgrade" };
const migrate = { on: "pre-install,pre-upgrade" };
const failed = "False ApplyFailed, stalled";

/** The install and upgrade hooks of a kind. */
export function hookCases(platform: () => Platform) {
  test("hooks run by weight around the children, and neither a repair nor a restart is an upgrade", async () => {
    const { admin, kind, ref, ran, resume, note } = await hookScene(platform());
    const first = { ...smoke, annotations: { "helm.sh/hook-weight": "-1" } };
    const hooks = { seed, smoke: first, migrate: { ...migrate, waits: true, usesSettings: true } };
    await kind.reach(await kind.order({ hooks }), "False Waiting", "waiting for the pre-install hook Job");
    expect(await kind.names(kinds.configMap)).toEqual(["shop-settings"]);
    await resume("migrate");
    await kind.reach(ref, "True Ready");
    await ran("migrate", "smoke", "seed");

    await platform().restart();
    await admin.delete(kind.at(kinds.job, "shop-seed"), { propagationPolicy: "Background" });
    await admin.delete(kind.at(kinds.configMap, "shop-main"));
    await expect.poll(note, patience).toBe("1");
    await kind.order({ hooks, note: "2" });
    await ran("migrate");
    await kind.reach(ref, "False Waiting", "pre-upgrade hook");
    expect(await note()).toBe("1");
    await resume("migrate");
    await kind.reach(ref, "True Ready");
    expect(await note()).toBe("2");
    await ran("smoke");
  });

  test("a failed hook holds up changes but no repair, and runs again only when that is asked for", async () => {
    const { admin, kind, ref, ran, ask, note } = await hookScene(platform());
    await kind.ready({ hooks: { seed } });
    const broken = { ...migrate, fails: true, ttl: 0 };
    await kind.order({ hooks: { migrate: broken }, note: "2" });
    await kind.reach(ref, failed, `To run it again: kubectl delete job shop-migrate -n ${kind.namespace}`);
    await admin.delete(kind.at(kinds.configMap, "shop-settings"));
    await expect.poll(() => kind.child(kinds.configMap, "shop-settings"), patience).toBeDefined();
    await ran("seed", "migrate");
    await admin.delete(kind.at(kinds.job, "shop-migrate"), { propagationPolicy: "Background" });
    await ran("migrate");

    await kind.order({ hooks: { migrate: { ...broken, annotations: policy("hook-failed") } }, note: "2" });
    await kind.reach(ref, failed, "slipway/hook=retry");
    await kind.gone(kind.at(kinds.job, "shop-migrate"));
    await ran("migrate");
    await ask("retry");
    await ran("migrate");
    expect(await note()).toBe("1");
    await kind.ready({ hooks: { migrate }, note: "2" });
    await ran("migrate");
    await expect.poll(() => kind.names(kinds.job), patience).toEqual(["shop-migrate"]);
  });

  test("an install lasts until the children are ready, and a hook may start before that", async () => {
    const { kind, ref, ran } = await hookScene(platform());
    const hooks = {
      seed,
      dump: { on: "pre-upgrade" },
      users: { ...seed, annotations: { "slipway/hook-wait": "false" } },
    };
    await kind.republish({ rollout: { progressDeadlineSeconds: 1 } });
    await kind.order({ hooks, image: "missing" });
    await kind.reach(ref, "False Waiting, stalled", "shop-seed starts once all children are ready");
    await ran("users");
    await kind.ready({ hooks: { ...hooks, seed: { ...seed, observes: true } }, image: "web" });
    await ran("seed");
  });

  test("a revision is no install, its failed hook stops the rollout, and undo runs the earlier hooks", async () => {
    const { kind, ref, ran, set } = await hookScene(platform());
    await kind.ready();
    await kind.ready({}, "zoo");
    await kind.reach(await kind.republish({ config: { hooks: { seed, smoke } } }), "True Ready");
    await ran("smoke", "zoo-smoke");
    await kind.republish({ config: { hooks: { seed, smoke: { ...smoke, fails: true } } } });
    const { status } = await kind.reach(kind.ref, "False RolloutStopped, stalled", "post-upgrade hook has failed");
    await ran("smoke");
    await set(kind.ref, "/metadata/annotations/slipway~1withdrawn", status.revision);
    await kind.reach(ref, "True Ready");
    await ran("smoke");
    await kind.republish({ config: { hooks: { dump: { on: "pre-delete", ttl: -1 } } } });
    await kind.reach(kind.ref, "False RevisionRejected, stalled", "ttlSecondsAfterFinished");
  });

  test("neither an adoption, a replaced manifest nor a restore is an install, and a copy is", async () => {
    const { admin, kind, ref, ran, set } = await hookScene(platform());
    const { namespace } = kind;
    const found = await admin.create({
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { namespace, name: "shop-main" },
    });
    const hooks = { seed, prepare: { on: "pre-install" } };
    await kind.reach(await kind.order({ hooks }), "False NotOwned, stalled");
    await set(refOf(found), "/metadata/annotations", { "slipway/adopt-into": `App.${kind.kind.group}/shop` });
    await kind.reach(ref, "True Ready");
    await set(ref, "/metadata/annotations", {});
    const { metadata } = await kind.ready({ hooks, note: "2" });

    await admin.delete(ref, { propagationPolicy: "Foreground" });
    await kind.gone(ref);
    await kind.reach(await kind.order({ hooks: { ...hooks, smoke } }, "shop", metadata.annotations), "True Ready");
    await kind.reach(await kind.order({ hooks }, "copy", metadata.annotations), "True Ready");
    await ran("copy-prepare", "copy-seed");
  });

  test("a deleted Secret comes back while a hook holds up the children", async () => {
    const { admin, kind, ref } = await hookScene(platform());
    await kind.ready({ login: {} });
    await kind.order({ login: {}, hooks: { migrate: { ...migrate, waits: true } } });
    await kind.reach(ref, "False Waiting", "pre-upgrade hook");
    await admin.delete(kind.at(kinds.secret, "shop-login"));
    await expect.poll(() => kind.child(kinds.secret, "shop-login"), patience).toBeDefined();
  });

  test("an adoption takes over Helm's hooks with their values, and one that a child needs comes back", async () => {
    const { admin, kind } = await hookScene(platform());
    const [login, data] = [{ "helm.sh/hook": migrate.on }, { key: btoa("the earlier master key") }];
    const placed = (name: string, annotations: Record<string, string>) => ({
      namespace: kind.namespace,
      name,
      annotations,
    });
    const consent = { "slipway/adopt-into": `App.${kind.kind.group}/shop` };
    await admin.create({ apiVersion: "v1", kind: "ConfigMap", metadata: placed("shop-main", consent) });
    await admin.create({ apiVersion: "v1", kind: "Secret", metadata: placed("shop-login", login), data });
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "job", image: "job" }] } };
    const metadata = placed("shop-seed", { "helm.sh/hook": seed.on });
    const job = await admin.create({ apiVersion: "batch/v1", kind: "Job", metadata, spec: { template } });
    const instance = await kind.ready({ login, image: "web", hooks: { seed } });
    const ownerReferences = [{ uid: instance.metadata.uid }];
    expect((await admin.get(refOf(job)))?.metadata).toMatchObject({ uid: job.metadata.uid, ownerReferences });
    await admin.delete(kind.at(kinds.secret, "shop-login"));
    await expect.poll(() => kind.child(kinds.secret, "shop-login"), patience).toMatchObject({ data });
  });

  test("a restore onto a later revision is an upgrade", async () => {
    const { admin, kind, ref, ran } = await hookScene(platform());
    const hooks = { seed, migrate: { on: "pre-upgrade" } };
    const { metadata } = await kind.ready({ hooks });
    await admin.delete(ref, { propagationPolicy: "Foreground" });
    await kind.gone(ref);
    await kind.reach(await kind.republish({ config: { release: "2" } }), "True Ready");
    await kind.reach(await kind.order({ hooks }, "shop", metadata.annotations), "True Ready");
    await ran("seed", "migrate");
  });

  test("a hook never replaces somebody else's object", async () => {
    const { admin, kind, ref } = await hookScene(platform());
    const template = { spec: { restartPolicy: "Never", containers: [{ name: "job", image: "job" }] } };
    const metadata = { namespace: kind.namespace, name: "shop-seed", annotations: { "helm.sh/hook": "post-install" } };
    const job = await admin.create({ apiVersion: "batch/v1", kind: "Job", metadata, spec: { template } });
    await kind.order({ hooks: { seed } });
    await kind.reach(ref, failed, "already exists, and is not this instance's");
    expect((await admin.get(refOf(job)))?.metadata.uid).toBe(job.metadata.uid);
  });

  test("a controller that dies at every write runs each hook exactly once", async () => {
    const { admin, kind, ref, ran } = await hookScene(platform());
    const dieUntil = (isDone: () => Promise<boolean>) =>
      expect
        .poll(
          async () => {
            if (platform().tap.isDead) await platform().restart();
            const { tap } = platform();
            tap.diesAfter = Math.min(tap.diesAfter, tap.writes.length + 1);
            return isDone();
          },
          { ...patience, interval: 5 },
        )
        .toBe(true);
    const annotations = policy("hook-succeeded");
    const hooks = {
      seed: { ...seed, ttl: 0 },
      migrate: { ...migrate, annotations },
      dump: { on: "pre-delete", ttl: 0 },
      clean: { on: "post-delete", annotations },
    };
    try {
      for (const note of ["1", "2"]) {
        await kind.order({ hooks, note });
        await dieUntil(async () => stateOf(await admin.get(ref)) === "True Ready");
      }
      await dieUntil(async () => (await kind.names(kinds.job)).length === 0);
      await admin.delete(ref);
      await dieUntil(async () => (await admin.get(ref)) === undefined);
    } finally {
      await platform().restart();
    }
    await ran("migrate", "seed", "migrate", "dump", "clean");
  });
}
