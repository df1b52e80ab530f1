/** Instances whose children belong to another operator, which the tests play. */
import { setTimeout as sleep } from "node:timers/promises";
import { explainObject } from "@slipway/applications/explain";
import { type DeployHost, deploy } from "@slipway/deploy";
import type { JsonObject } from "@slipway/objects";
import { beforeAll, expect, test } from "vitest";
import { compiled } from "../../../deploy/deploy-contract.ts";
import { kinds, type PublishedKind, patience, stateOf } from "../../support/platform.ts";
import { embedded, usePlatform } from "../../support/sites.ts";

const platform = usePlatform(embedded);
const engines = { group: "operator.example", version: "v1", kind: "Engine" };
const up = { id: "1", conditions: [{ type: "Ready", status: "True" }] };
const renewed = { id: "1", conditions: [{ type: "Ready", status: "True", reason: "Resized" }] };

beforeAll(async () => {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  await platform().admin.create({
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "engines.operator.example" },
    spec: {
      group: engines.group,
      scope: "Namespaced",
      names: { kind: "Engine", plural: "engines" },
      versions: [{ name: "v1", served: true, storage: true, subresources: { status: {} }, schema }],
    },
  });
});

async function report(kind: PublishedKind, value: JsonObject, name = "shop"): Promise<void> {
  await expect.poll(() => kind.child(engines, name), patience).toBeDefined();
  const ref = { ...kind.at(engines, name), subresource: "status" };
  await platform().admin.patch(ref, [{ op: "add", path: "/status", value }]);
}

async function running(kind: PublishedKind, name = "shop", spec = {}) {
  const ref = await kind.order(spec, name);
  await report(kind, up, name);
  await kind.reach(ref, "True Ready");
  return ref;
}

const sizes = async (kind: PublishedKind) => (await kind.list(engines)).map(({ spec }) => (spec as JsonObject).size);

test("a status from before a change counts after ten seconds, also for a controller that has restarted", async () => {
  const kind = await platform().publish("managed");
  const [first] = [await running(kind, "a"), await running(kind, "b")];
  await kind.republish({ config: { size: 2 } });
  await kind.reach(first, "False Waiting", "its status is from before the last change");
  await platform().restart();
  await report(kind, { ...up, connections: 3 }, "a");
  await kind.reach(first, "False Waiting", "its status is from before the last change");
  expect(await sizes(kind)).toEqual([2, 1]);
  platform().clock.advance(10_000);
  await kind.reach(first, "True Ready");
  await expect.poll(() => sizes(kind), patience).toEqual([2, 2]);
});

test("a child that loses its status is not ready, and an edit at the same time prunes nothing", async () => {
  const kind = await platform().publish("managed");
  const ref = await running(kind, "shop", { zones: ["east"] });
  await expect.poll(() => kind.names(kinds.configMap), patience).toEqual(["east"]);
  await platform().controller[Symbol.asyncDispose]();
  await report(kind, {});
  await kind.order({ zones: ["east", "west"] });
  platform().clock.advance(60_000);
  await platform().restart();
  await kind.reach(ref, "False Waiting", "the report is gone");
  expect(await kind.names(kinds.configMap)).toEqual(["east"]);
});

test("explain goes by the kind's own rule, from the instance and from the child", async () => {
  const kind = await platform().publish("managed");
  const rule = { apiVersion: "operator.example/v1", kind: "Engine", current: "has(status.id)" };
  await kind.reach(await kind.republish({ readiness: [{ ...rule, failed: "has(status.gaveUp)" }] }), "True Ready");
  const ref = await kind.order();
  const explain = async (object: Parameters<typeof explainObject>[0] | undefined) =>
    object && (await explainObject(object, platform().admin, new AbortController().signal)).tree;

  await report(kind, { gaveUp: true, message: "no quota" });
  const stalled = await kind.reach(ref, "False Waiting, stalled", "failed by its readiness rule: no quota");
  const failed = { state: "failed", message: "failed by its readiness rule: no quota" };
  expect((await explain(stalled))?.children).toMatchObject([failed]);
  expect(await explain(await kind.child(engines))).toMatchObject(failed);

  await report(kind, { id: "1", phase: "Pending" });
  expect((await explain(await kind.reach(ref, "True Ready")))?.children).toMatchObject([{ state: "ready" }]);
});

test("an instance stalls at its kind's deadline, and says how a guess is overruled", async () => {
  const kind = await platform().publish("managed");
  await kind.reach(await kind.republish({ format: 2, rollout: { progressDeadlineSeconds: 3600 } }), "True Ready");
  const ref = await kind.order();
  await report(kind, { phase: "Creating" });
  await kind.reach(ref, "False Waiting", "phase is Creating");
  platform().clock.advance(1_800_000);
  expect(stateOf(await kind.reach(ref, "False Waiting", "readyWhen or readiness"))).toBe("False Waiting");
  platform().clock.advance(1_800_000);
  await kind.reach(ref, "False Waiting, stalled");
});

test("a wave stays ready for minReadySeconds before the next begins, across a restart", async () => {
  const kind = await platform().publish("managed");
  const [first] = [await running(kind, "a"), await running(kind, "b")];
  await kind.republish({ format: 2, config: { size: 2 }, rollout: { minReadySeconds: 3600 } });
  await kind.reach(first, "False Waiting");
  await report(kind, renewed, "a");
  await kind.reach(kind.ref, "False RollingOut", "/a to stay ready for 3600 s");
  platform().clock.advance(1_800_000);
  await platform().restart();
  expect(await sizes(kind)).toEqual([2, 1]);
  platform().clock.advance(1_800_000);
  await expect.poll(() => sizes(kind), patience).toEqual([2, 2]);
  await report(kind, renewed, "b");
  await kind.reach(kind.ref, "False RollingOut", "/b to stay ready for 3600 s");
  platform().clock.advance(3_600_000);
  await kind.reach(kind.ref, "True Ready");
});

test("apply does not take the status from before its change for the answer", async () => {
  const { admin } = platform();
  const namespace = await platform().namespace();
  const status = { ...engines, namespace, name: "a", subresource: "status" };
  const say = (value: JsonObject) => admin.patch(status, [{ op: "add", path: "/status", value }]);
  // The clock stands still, so only the operator can end a wait. It answers once the run has waited for a while.
  const now = new Date();
  const apply = async (size: number, answer: JsonObject) => {
    let ticks = 0;
    const host: DeployHost = {
      now: () => now,
      random: () => 0,
      async sleep(ms, signal) {
        if (ms < 1_000 && ++ticks === 3) await say(answer);
        await sleep(ms, undefined, { signal });
      },
    };
    const engine = { apiVersion: "operator.example/v1", kind: "Engine", metadata: { name: "a" }, spec: { size } };
    for await (const event of deploy([compiled(engine)], admin, { set: { name: "engines", namespace }, host })) {
      if (event.type === "failed") return event.message;
    }
    return "ready";
  };
  expect(await apply(1, up)).toBe("ready");
  await say(up);
  expect(await apply(2, { conditions: [{ type: "Stalled", status: "True", message: "too large" }] })).toBe("too large");
});
