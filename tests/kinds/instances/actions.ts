import type { ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { actionOperations, actionRunsOf, offeredActionsOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { hookScene, policy } from "../support/hook-scene.ts";
import { kinds, type Live, type Platform, patience, stateOf } from "../support/platform.ts";

const dump = { action: "backup" };
const slow = { ...dump, waits: true };
const background = { propagationPolicy: "Background" } as const;

async function actionScene(platform: Platform, innerGroup?: string) {
  const scene = await hookScene(platform, innerGroup);
  return { ...scene, ...requestsTo(scene.admin, scene.ref) };
}

function requestsTo(admin: Platform["admin"], ref: ObjectRef) {
  const get = async () => (await admin.get(ref)) as Live;
  return {
    get,
    send: async (id: string, action = "backup") => admin.patch(ref, actionOperations(await get(), action, id)),
    reaches: (id: string, text: string | RegExp) =>
      expect
        .poll(async () => {
          const run = actionRunsOf(await get()).find(({ request }) => request === id);
          return `${run?.state}: ${run?.message}`;
        }, patience)
        .toMatch(text),
  };
}

/** The actions of a kind. */
export function actionCases(platform: () => Platform) {
  test("a request runs once, whatever Git, a replace or a restore brings back", async () => {
    const { admin, kind, ref, get, ran, send, reaches } = await actionScene(platform());
    const commit = (text: string) => kind.order({ hooks: { dump } }, "shop", { "slipway/run-backup": text });
    await kind.reach(await commit("first"), "True Ready");
    await reaches("first", "Skipped");
    await commit("second");
    await reaches("second", "Succeeded");
    await Promise.all([send("a"), send("b")]);
    await Promise.all([reaches("a", "Succeeded"), reaches("b", "Succeeded")]);
    await ran("dump", "dump", "dump");
    await expect
      .poll(async () => Object.keys((await get()).metadata.annotations ?? {}).join(), patience)
      .not.toContain("request-");

    await commit("first");
    await admin.patch(ref, [
      {
        op: "add",
        path: "/metadata/annotations",
        value: { "slipway/run-backup": "second", "slipway/request-a": "backup" },
      },
    ]);
    await platform().restart();
    await send("c");
    await reaches("c", "Succeeded");
    await ran("dump");
    await expect.poll(async () => (await kind.child(kinds.job, "shop-dump"))?.spec.suspend, patience).toBe(true);

    const {
      status: _,
      metadata: { annotations = {} },
      ...saved
    } = await get();
    const namespace = await platform().namespace();
    const copy = refOf(await admin.create({ ...saved, metadata: { name: "shop", namespace, annotations } } as never));
    expect(actionRunsOf(await kind.reach(copy, "True Ready"))).toEqual([]);
    expect((await admin.list(kinds.job, { namespace })).items).toEqual([]);
  });

  test("a failed, refused, deleted or unknown action leaves the instance ready", async () => {
    const { admin, kind, get, ran, send, reaches } = await actionScene(platform());
    const hooks = {
      dump: slow,
      bad: { action: "bad", fails: true, ttl: 0 },
      invalid: { action: "invalid", annotations: { "no key": "" } },
    };
    await kind.ready({ hooks });
    for (const action of ["bad", "invalid", "unknown", "backup"])
      await send(action === "backup" ? "z" : action, action);
    await reaches("z", "Running");
    await admin.delete(kind.at(kinds.job, "shop-dump"), background);
    await reaches("z", /^Failed.*was deleted/);
    await reaches("bad", /^Failed.*shop-bad/);
    await reaches("invalid", /^Failed.*no key/);
    await reaches("unknown", /^Failed.*It offers backup, bad, invalid/);
    await ran("bad", "dump");
    expect([stateOf(await get()), await kind.names(kinds.job)]).toEqual(["True Ready", ["shop-bad"]]);
  });

  test("hooks and actions wait for each other, and a hook stalls rather than end an action", async () => {
    const { admin, kind, ref, ran, resume, send, reaches } = await actionScene(platform());
    const hooks = { dump: slow, seed: { on: "post-install", waits: true }, migrate: { on: "pre-upgrade,pre-delete" } };
    await kind.reach(await kind.order({ hooks }), "False Waiting", "post-install");
    await send("a");
    await reaches("a", /^Waiting.*post-install hook/);
    await resume("seed");
    await reaches("a", "Running");
    await kind.reach(await kind.order({ hooks, note: "2" }), "False Waiting", "when the action backup has finished");
    await ran("seed", "dump");
    platform().clock.advance(601_000);
    await kind.reach(
      ref,
      "False Waiting, stalled",
      /backup has finished: Job\S*shop-dump.*kubectl delete job.* shop-dump/,
    );
    await reaches("a", "Running");
    await resume("dump");
    await reaches("a", "Succeeded");
    await kind.reach(ref, "True Ready");
    await send("b");
    await reaches("b", "Running");
    await admin.delete(ref);
    await kind.reach(ref, "False Deleting", "when the action backup has finished");
    await ran("migrate", "dump");
    platform().clock.advance(3_600_000);
    await resume("dump");
    await kind.gone(ref);
    await ran("migrate");
  });

  test("a mark is no upgrade, objects run by weight, and a dropped action may finish", async () => {
    const { kind, ref, set, ran, resume, send, reaches } = await actionScene(platform());
    const migrate = { on: "pre-upgrade", ttl: 0, annotations: { "helm.sh/hook-weight": "-1" } };
    await kind.ready({ hooks: { migrate } });
    const hooks = { migrate: { ...migrate, ...dump }, dump: { ...slow, annotations: policy("hook-succeeded") } };
    expect(offeredActionsOf(await kind.ready({ hooks }))).toEqual(["backup"]);
    await set(ref, "/metadata/annotations/slipway~1paused", "true");
    await send("a");
    await reaches("a", "Waiting: the instance is paused");
    await ran();
    await set(ref, "/metadata/annotations/slipway~1paused", "false");
    await ran("migrate", "dump");
    expect(offeredActionsOf(await kind.ready({ hooks: { migrate } }))).toEqual([]);
    await resume("dump");
    await reaches("a", "Succeeded");
    await expect.poll(() => kind.names(kinds.job), patience).toEqual([]);
    await ran();
  });

  test("a parent passes a request to its nested instance once, and shows the result", async () => {
    const inner = await hookScene(platform());
    const { kind, ran, resume, send, reaches } = await actionScene(platform(), inner.kind.kind.group);
    await kind.ready({ depth: 1, hooks: { dump: slow, bad: { action: "bad", fails: true } } });
    await send("a");
    await send("b", "bad");
    await reaches("a", /^Running.*shop-inner-dump/);
    await platform().restart();
    await resume("inner-dump");
    await reaches("a", "Succeeded");
    await reaches("b", /^Failed.*shop-inner-bad/);
    await ran("inner-dump", "inner-bad");
    expect((await kind.child(inner.kind.kind, "shop-inner"))?.metadata.generation).toBe(1);
  });

  test("an action runs after a bad release, and after a failed upgrade hook", async () => {
    const { kind, ran, send, reaches } = await actionScene(platform());
    await kind.ready({ hooks: { dump }, image: "good" });
    await kind.reach(await kind.order({ hooks: { dump }, image: "missing" }), "False Waiting", "ImagePullBackOff");
    await send("a");
    platform().clock.advance(20_000);
    await reaches("a", "Succeeded");
    const hooks = { dump, migrate: { on: "pre-upgrade", fails: true } };
    await kind.reach(await kind.order({ hooks, image: "good" }), "False ApplyFailed, stalled");
    await send("b");
    await reaches("b", "Succeeded");
    await ran("dump", "migrate", "dump");
  });

  test("a parent that is not ready passes a request on", async () => {
    const inner = await hookScene(platform());
    const { kind, get, send, reaches } = await actionScene(platform(), inner.kind.kind.group);
    const spec = { depth: 1, hooks: { dump }, outerHooks: { last: { on: "pre-delete" } }, image: "missing" };
    await kind.reach(await kind.order(spec), "False Waiting");
    await send("a");
    await reaches("a", "Succeeded");
    expect(stateOf(await get())).toBe("False Waiting");
  });

  test("a parent's hook and a nested action take turns, whoever has got the request", async () => {
    const inner = await hookScene(platform());
    const { admin, kind, ref, ran, resume, send, reaches } = await actionScene(platform(), inner.kind.kind.group);
    const below = requestsTo(admin, kind.at(inner.kind.kind, "shop-inner"));
    const spec = { depth: 1, hooks: { dump: slow }, outerHooks: { migrate: { on: "pre-upgrade", waits: true } } };
    await kind.ready(spec);
    await below.send("a");
    await ran("inner-dump");
    await kind.reach(await kind.order({ ...spec, note: "2" }), "False Waiting", /action backup of .*shop-inner/);
    await below.send("b");
    await platform().restart();
    await resume("inner-dump");
    await below.reaches("b", /^Waiting.*hook of its parent/);
    await ran("migrate");
    await resume("migrate");
    await ran("inner-dump");
    await resume("inner-dump");
    await kind.reach(ref, "True Ready");

    await send("c");
    await ran("inner-dump");
    await kind.reach(await kind.order({ ...spec, note: "3" }), "False Waiting", "when the action backup has finished");
    platform().clock.advance(601_000);
    await kind.reach(ref, "False Waiting, stalled", "shop-inner-dump");
    await resume("inner-dump");
    await reaches("c", "Succeeded");
    await ran("migrate");
  });

  test("an operator's object needs a report, and one that is kept gets a successor beside it", async () => {
    const backups = { group: "backups.example", version: "v1", kind: "App" };
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    await platform().admin.create({
      apiVersion: "apiextensions.k8s.io/v1",
      kind: "CustomResourceDefinition",
      metadata: { name: `apps.${backups.group}` },
      spec: {
        group: backups.group,
        scope: "Namespaced",
        names: { kind: "App", plural: "apps" },
        versions: [{ name: "v1", served: true, storage: true, schema }],
      },
    });
    const { kind, set, send, reaches } = await actionScene(platform(), backups.group);
    await kind.ready({ backup: { "slipway/action": "backup", "helm.sh/resource-policy": "keep" } });
    expect(await kind.names(backups)).toEqual([]);
    for (const id of ["a", "b"]) {
      await send(id);
      await reaches(id, /^Running.*no operator has reported/);
      await set(kind.at(backups, (await kind.names(backups)).at(-1) ?? ""), "/status", {
        conditions: [{ type: "Ready", status: "True" }],
      });
      await reaches(id, "Succeeded");
    }
    expect(await kind.names(backups)).toHaveLength(2);

    const earlier = await kind.names(backups);
    await send("failing");
    await reaches("failing", /^Running.*no operator has reported/);
    const failing = kind.at(backups, (await kind.names(backups)).find((name) => !earlier.includes(name)) ?? "");
    await set(failing, "/status", { state: "Running" });
    await reaches("failing", /^Running.*state is Running/);
    await set(failing, "/status", { conditions: [{ type: "Complete", status: "True", reason: "JobFailed" }] });
    await reaches("failing", /^Failed.*JobFailed/);
  });
}
