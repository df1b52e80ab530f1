import { describe, expect, test } from "vitest";
import { loadSimulation } from "./load.ts";

const { findFailure, play, replay } = await loadSimulation();
const { SLIPWAY_HISTORY, SLIPWAY_LONG, SLIPWAY_RUNS, SLIPWAY_SEED } = process.env;
const count = Number(SLIPWAY_RUNS ?? (SLIPWAY_LONG === undefined ? 4 : 2_000));
const seeds = Array.from({ length: count }, (_, index) => (Number(SLIPWAY_SEED) || 1) + index);

// With SLIPWAY_HISTORY, only that history is replayed, by the test below.
describe.skipIf(SLIPWAY_HISTORY)("the simulation", () => {
  test.for(seeds)("history %i keeps the invariants", async (seed) => {
    const failure = await findFailure(seed);
    if (failure !== undefined) expect.fail(failure.report);
  });

  test("a history with stages and windows keeps the invariants", async () => {
    const { trace, violation } = await replay("5");
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toContain("stage 2");
  });

  test("a history with requests for an action keeps the invariants", async () => {
    const { trace, violation } = await replay("18");
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toMatch(/the controller writes: .*Job.*-backup/);
  });

  test("a history with unique values keeps the invariants", async () => {
    const { trace, violation } = await replay("100001");
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toContain("delete ControllerRevision slipway-kinds/slipway-hold-");
  });

  test("a Job that runs after a restore does not run again after another, although its instance was never ready", async () => {
    expect((await replay("1397:0,5,12,13")).violation?.message).toBeUndefined();
  });

  test("a copy restored into another namespace leaves the original's children alone while a new leader reads them", async () => {
    expect((await replay("816:0,1,5,12,14,15,20,22,25")).violation?.message).toBeUndefined();
  });

  test.for([
    ["an instance that is replaced while the watches are cut leaves no anchor", "274:2,6,8"],
    ["a child that is repaired during an orphan deletion stays", "286:2,7,8"],
    ["a request is removed although the controller died before it reported the result", "258:1,2,16,17,19,20"],
    ["a new version that only changes the owner references of a held instance needs no proof", "348:2,5,12"],
    ["two leaders agree about a held instance that was checked before it was ready", "363:3,5,8"],
    ["two leaders agree about an instance that was checked and paused before it was ready", "177:0,1,9,10,13"],
    ["a Secret that a new leader repairs makes no pod count as stale", "1827:7,13,16,19,20,21,22"],
    ["a restored child that gets its owner during an orphan deletion stays", "471:5,7,8,9,10"],
    ["a copy that is stalled gives its children its labels along with their owner", "544:0,8,10"],
  ] as const)("%s", async ([, history]) => {
    expect((await replay(history)).violation?.message).toBeUndefined();
  });

  const at = { namespace: "west", name: "b" };
  const order = ["order", { at, spec: { image: "web:1" } }, 6_000] as const;

  test.for([
    ["while an edit is planned", ["edit", { at, field: "image", value: "web:2" }, 0]],
    ["while an edit is written", ["edit", { at, field: "image", value: "web:2" }, 10]],
    ["that the controller sees late", ["lag", { kind: "App", ms: 3_000 }, 0]],
  ] as const)("an orphan deletion %s leaves the children of an instance without finalizers", async ([, step]) => {
    const { violation } = await play([order, step, ["delete", { at, how: "Orphan" }, 0]], 471);
    expect(violation?.message).toBeUndefined();
  });

  test("a new instance whose reads may vary keeps an orphan that it does not render, until an edit", async () => {
    const { trace, violation } = await play(
      [
        ["order", { at, spec: { image: "web:1", extra: true } }, 6_000],
        ["delete", { at, how: "Orphan" }, 300],
        ["publish", { release: 2 }, 6_000],
        order,
        ["rest", {}, 0],
        ["edit", { at, field: "note", value: "x" }, 0],
      ],
      471,
    );
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toMatch(/No longer wanted.*STEP edit.*delete ConfigMap west\/b-extra/s);
  });

  test("a copy that was always paused runs its delete hooks in a foreground deletion", async () => {
    const { trace, violation } = await play(
      [
        order,
        ["rest", {}, 0],
        ["pause", { at, isPaused: true }, 2_000],
        ["drill", { namespace: "west", keepsManagers: true }, 6_000],
        ["delete", { at: { ...at, namespace: "drill" }, how: "Foreground" }, 0],
      ],
      522,
    );
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toMatch(/the controller writes: \w+ Job drill/);
    expect(trace.join("\n")).not.toContain("Skipped");
    expect(trace.join("\n")).toContain("delete Secret drill/app-b-");
  });

  test.for([
    ["deletes the nested store that it drops", { store: false }, undefined, true],
    ["spares a nested store that a label drops meanwhile", { image: "web:2" }, "labels", false],
  ] as const)("an edit that waits for a hook %s", async ([, change, gate, goes]) => {
    const { trace, violation } = await play(
      [
        ["order", { at, spec: { image: "web:1", store: true, nested: true, gate } }, 0],
        ["rest", {}, 0],
        ["toggle", { nth: 0, change: { ...change, gigabytes: 2 } }, 500],
        ["toggle", { nth: 0, gate, change: {} }, 0],
      ],
      1022,
    );
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toMatch(/waiting for the pre-upgrade hook.*STEP toggle.*apply Vault/s);
    expect(trace.join("\n").includes("delete StatefulSet west/b-vault")).toBe(goes);
  });

  test.for([
    ["it is repaired", ["edit", { at, field: "image", value: "web:1" }, 0]],
    ["the rollout is resumed", ["resume", { skip: [] }, 0]],
  ] as const)("a later instance waits for a kind's only one, which never starts, until %s", async ([, step]) => {
    const { trace, violation } = await play(
      [
        ["offer an action", {}, 0],
        ["order", { at, spec: { image: "broken" } }, 2_500],
        ["order", { at: { ...at, name: "c" }, spec: { image: "web:1" } }, 0],
        ["rest", {}, 0],
        step,
      ],
      1398,
    );
    expect(violation?.message).toBeUndefined();
    const [before, after] = trace.join("\n").split(`STEP ${step[0]}`);
    expect(before).toMatch(/1 of 2 instances.*not ready: west\/b/);
    expect(before).not.toContain("2 of 2 instances");
    expect(after).toContain("True Ready: 2 of 2 instances");
  });

  test("a foreground deletion whose finalizers are stripped leaks nothing", async () => {
    const { trace, violation } = await replay("10:0,24,25,26");
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toContain("STEP strip finalizers");
  });

  test("a store that a label has dropped survives an edit, and a seed always takes the same course", async () => {
    const { trace, violation } = await replay("144:1,2,3");
    expect(violation?.message).toBeUndefined();
    expect(trace.join("\n")).toContain("the controller writes: apply Deployment");
    expect((await replay("144:1,2,3")).trace).toEqual(trace);
  });
});

if (SLIPWAY_HISTORY) {
  test(`history ${SLIPWAY_HISTORY} keeps the invariants`, async () => {
    const { violation, trace } = await replay(SLIPWAY_HISTORY);
    process.stdout.write(`${trace.join("\n")}\n`);
    expect(violation?.message).toBeUndefined();
  });
}
