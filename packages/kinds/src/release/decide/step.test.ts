import { describe, expect, test } from "vitest";
import { decide, definitionOf, instance } from "../../../../../tests/support/one-kind.ts";
import { statusOf } from "../../definition/definition-status.ts";
import { kindStatusOf } from "../view/kind-status.ts";

const given = (instances: readonly string[], stored = {}) => ({
  definition: definitionOf(stored),
  instances: instances.map(instance),
});
const first = { isChecked: true, waves: 1, wave: ["a/x"], isWatched: true };
const second = { ...first, waves: 2, wave: ["a/y"] };
const stopped = { reason: "RolloutStopped", message: "a/x: RenderFailed: no" } as const;
const rejected = { reason: "RevisionRejected", message: "no" };

describe("minReadySeconds", () => {
  const at = (seconds: number) => new Date(seconds * 1000).toISOString();
  const settings = { minReadySeconds: 60 };
  const since = (seconds: number) => ({ ...first, readySince: at(seconds) });
  test.for([
    ["begins when the wave is seen ready", ["a/x new", "a/y"], first, {}, since(1000), 60_000],
    ["goes on from the stored time", ["a/x new", "a/y"], since(960), {}, since(960), 20_000],
    ["ends with the next wave", ["a/x new", "a/y"], since(940), {}, second, undefined],
    ["holds for the last wave too", ["a/x new"], since(960), {}, since(960), 20_000],
    ["ends the last wave", ["a/x new"], since(940), {}, {}, undefined],
    ["is forgotten while the wave is not ready", ["a/x new waiting", "a/y"], since(900), {}, first, undefined],
    [
      "begins anew after an unseen lapse",
      ["a/x new", "a/y"],
      since(900),
      { readySinceMs: 990_000 },
      since(990),
      50_000,
    ],
    ["waits for a new leader's first look", ["a/x new"], since(900), { informedMs: 1_003_000 }, since(900), 3_000],
  ] as const)("%s", ([, texts, rollout, times, status, delayMs]) => {
    const instances = texts.map((text) => ({ ...instance(text), ...times }));
    const clock = { nowMs: 1_000_000, informedMs: 0, ...times };
    const write = decide({ definition: definitionOf({ rollout, settings }), instances }, clock);
    expect(progressOf(write.status)).toEqual(status);
    if (delayMs !== undefined) expect(write.delayMs).toBe(delayMs);
  });
});

function progressOf({ revision: _, release: __, ...progress }: Record<string, unknown>) {
  return progress;
}

test.for([
  ["no instances", [], {}, "complete", {}],
  ["a new revision", ["a/x", "a/y new", "a/z fresh"], {}, "check a/x,a/z", {}],
  [
    "the rollout of another revision",
    ["a/x"],
    { rollout: { ...first, revision: "old" } },
    "check a/x",
    { interrupted: ["a/x"] },
  ],
  ["only paused instances lag", ["a/x new", "a/y paused"], { rollout: first }, "complete", {}],
  ["only held instances lag", ["a/x new", "bank/x"], { settings: { hold: ["bank"] } }, "complete", {}],
  ["a passed check", ["a/y", "a/x"], { rollout: { isChecked: true } }, "move", first],
  ["a wave that has not moved", ["a/x", "a/y"], { rollout: first }, "wait", first],
  ["a last wave that is not ready", ["a/x new waiting"], { rollout: first }, "wait", first],
  ["a wave that is ready", ["a/x new", "a/y"], { rollout: first }, "move", second],
  ["a wave that was paused", ["a/x paused", "a/y"], { rollout: first }, "move", { ...second, lost: ["a/x"] }],
  ["a wave that stalls", ["a/x new stalled", "a/y"], { rollout: first }, "stop", { ...first, down: ["a/x"], stopped }],
  [
    "a wave that was broken before",
    ["a/w new", "a/x new stalled WasNotReady"],
    { rollout: { ...first, isWatched: false } },
    "complete",
    {},
  ],
  [
    "a stop, even after an edit",
    ["a/x new"],
    { rollout: { ...first, stopped }, generation: 2 },
    "wait",
    { ...first, stopped },
  ],
  [
    "a restore's stop before the check, after an edit",
    ["a/x"],
    { rollout: { stopped }, generation: 2 },
    "wait",
    { stopped },
  ],
  ["a rejection", ["a/x"], { rollout: { stopped: rejected } }, "wait", { stopped: rejected }],
  ["a rejection, after an edit", ["a/x"], { rollout: { stopped: rejected }, generation: 2 }, "check a/x", {}],
  [
    "a skipped instance that returns",
    ["a/x new"],
    { rollout: { skipped: ["a/x"] } },
    "wait",
    { skipped: ["a/x"], wave: [] },
  ],
  [
    "a skipped instance that is back",
    ["a/x"],
    { rollout: { isChecked: true, skipped: ["a/x"] } },
    "complete",
    { skipped: ["a/x"] },
  ],
  ["an undo", ["a/x new", "a/y"], { rollout: { ...first, stopped }, withdrawn: "new" }, "complete", {}],
] as const)("the next step after %s", ([, instances, stored, action, progress]) => {
  const {
    status,
    scheduled: { step },
  } = decide(given(instances, stored));
  expect([step.do === "check" ? `check ${step.keys}` : step.do, progressOf(status)]).toEqual([action, progress]);
});

describe("earlier waves", () => {
  const moved = (count: number) => Array.from({ length: count }, (_, index) => `m/${index} new`);
  const [down, overdue] = ["a/x new waiting Changed", "a/x new waiting Changed overdue"];
  const again = { completedRevisions: ["old", "new"], rollout: { ...second, restartedAt: "then" } };
  const listing = (more: object) => ({ rollout: { ...second, ...more } });
  test.for([
    ["one is down", [down], {}, "waits"],
    ["one has stalled, and may still recover", ["a/x new stalled Changed"], {}, "waits"],
    ["one is down after a restore", ["a/x new waiting"], {}, "waits"],
    ["one has recovered", ["a/x new Changed"], listing({ down: ["a/x"] }), "goes on"],
    ["one is down beyond the deadline", [overdue], {}, "stops"],
    ["it is excused", [overdue], listing({ excused: ["a/x"] }), "goes on"],
    ["another is excused", [down], listing({ excused: ["a/y"] }), "waits"],
    ["it is paused", [`${down} paused`], {}, "goes on"],
    ["it was edited", ["a/x new stalled Edited"], {}, "goes on"],
    ["it was edited within its wave", ["a/x new stalled Edited"], listing({ wave: ["a/x"] }), "goes on"],
    ["it was not changed", ["a/x new stalled Unchanged"], {}, "goes on"],
    ["it was not ready", ["a/x new stalled WasNotReady"], {}, "goes on"],
    ["one of 99 is down", [down, ...moved(97)], {}, "waits"],
    ["one of 100 is down", [overdue, ...moved(98)], {}, "goes on"],
    ["a second of 199 has just gone down", [overdue, "a/w new waiting", ...moved(196)], {}, "waits"],
    ["two of 200 are down", [overdue, "a/w new waiting", ...moved(197)], {}, "goes on"],
    ["one of 100 has never recovered", ["a/x new waiting Recovering", ...moved(98)], {}, "waits"],
    ["a completed revision moved it long ago", [down], again, "goes on"],
    ["a completed revision has just moved it", [`${down} again`], again, "waits"],
  ] as const)("%s", ([, instances, more, verdict]) => {
    for (const lagging of [["a/z"], []]) {
      const write = decide(given([...instances, "a/y new", ...lagging], { rollout: second, ...more }));
      if (verdict === "goes on") {
        expect(write).toMatchObject(lagging.length > 0 ? { status: { waves: 3, wave: lagging } } : { isStable: true });
        expect(write.status.down).toBeUndefined();
        continue;
      }
      expect(write.status).toMatchObject({ ...second, down: expect.arrayContaining(["a/x"]) });
      expect(write).toMatchObject(
        verdict === "waits" ? { delayMs: 500_000 } : { status: { stopped: { reason: "RolloutStopped" } } },
      );
    }
  });

  test.for([[["a/z"]], [[]]])("a new leader looks at them before it goes on to %j", ([lagging = []]) => {
    const write = decide(given(["a/x new", "a/y new", ...lagging], { rollout: second }), { informedMs: 3_000 });
    expect(write).toMatchObject({ status: second, delayMs: 3_000, isStable: false });
  });

  test("the status lists only some of 10,000 that are down", () => {
    const instances = moved(10_000).map((each) => `${each} waiting`);
    expect(decide(given(instances, { rollout: second }))).toHaveProperty("status.down.length", 200);
  });
});

test.for([
  ["a/z bad stalled Changed", "a/z"],
  ["a/z bad waiting", "a/z"],
  ["a/z stalled Recovering", "a/z"],
  ["a/z bad stalled Edited", "a/x"],
  ["a/z bad stalled WasNotReady", "a/x"],
  ["a/z stalled Changed", "a/x"],
] as const)("with %s, a fix must first work for %s", ([other, key]) => {
  const step = decide(given(["a/x", other], { rollout: { isChecked: true } }));
  expect(step).toMatchObject({ status: { wave: [key], isWatched: true } });
});

describe("the waves that are announced are those that run", () => {
  const many = (count: number) => Array.from({ length: count }, (_, index) => `a/${index}`);
  test.for([
    ["doubling", many(10), {}, [1, 2, 4, 3]],
    ["maxWave", many(10), { maxWave: 3 }, [1, 2, 3, 3, 1]],
    ["the default of maxWave", many(170), {}, [1, 2, 4, 8, 16, 32, 50, 50, 7]],
    ["paused instances", [...many(3), "b/x paused", "b/y paused"], {}, [1, 2]],
    ["held instances", [...many(3), "bank/x"], { hold: ["bank"] }, [1, 2]],
    ["instances that are not ready", [...many(2), "b/x stalled WasNotReady", "b/y waiting WasNotReady"], {}, [1, 1, 2]],
  ] as const)("%s", ([, instances, settings, sizes]) => {
    let facts = given(instances, { settings, rollout: { isChecked: true } });
    for (const [index, size] of sizes.entries()) {
      const { status } = decide(facts);
      const definition = definitionOf({ settings, rollout: status });
      const conditions = [
        { type: "Ready", status: "False", reason: "RollingOut", observedGeneration: definition.metadata.generation },
      ];
      const reported = { ...definition, status: { ...statusOf(definition), conditions } };
      const { kind, scheduled } = decide({ definition: reported, instances: facts.instances });
      const { wave } = kindStatusOf(kind, scheduled);
      expect(wave).toMatchObject({ number: index + 1, of: sizes.length });
      expect(status.wave).toHaveLength(size);
      const moved = facts.instances.map((each) =>
        status.wave?.includes(each.key) ? { ...each, revision: "new" } : each,
      );
      facts = { definition, instances: moved };
    }
    expect(decide(facts).isStable).toBe(true);
  });
});

test("instances whose children change go first", () => {
  const facts = { ...given(["a/x", "a/y"], { rollout: { isChecked: true } }), unaffected: new Set(["a/x"]) };
  expect(decide(facts).status.wave).toEqual(["a/y"]);
});

test.for([
  [{ rollout: first }, "RollingOut", "wave 1: waiting for a/x (0 of 1 instances run revision new)"],
  [{ rollout: { ...first, stopped } }, "RolloutStopped", "a/x: RenderFailed: no (0 of 1 instances run revision new)."],
  [{ withdrawn: "new" }, "Withdrawn", "slipway kinds resume App"],
  [{ settings: { hold: ["a"] } }, "Ready", "0 of 1 instances run revision new"],
] as const)("the outcome of %j is %s", ([stored, reason, message]) => {
  expect(decide(given(["a/x"], stored)).outcome).toMatchObject({
    reason,
    message: expect.stringContaining(message),
  });
});

test("a check passes or rejects a revision", () => {
  expect(decide({ ...given(["a/x"]), check: { rejection: undefined } }).status).toMatchObject(first);
  expect(decide({ ...given(["a/x"]), check: { rejection: "no" } }).status.stopped).toEqual(rejected);
});

describe("a wave that runs out of time", () => {
  const after = (isWatched: boolean, mute: string, nowMs: number, watchingSinceMs = 0) => {
    const [instances, settings] = [["a/done new", "a/busy new waiting", mute], { progressDeadlineSeconds: 60 }];
    const rollout = decide(
      given(instances, { settings, rollout: { ...first, wave: ["a/done", "a/busy", "a/mute"], isWatched } }),
    ).status;
    return decide(given(instances, { settings, rollout }), { nowMs, watchingSinceMs }).status;
  };

  test("stops the rollout, and names who is late", () => {
    expect(after(true, "a/mute", 179_999).stopped).toBeUndefined();
    expect(after(true, "a/mute", 180_000).stopped?.message).toBe("a/busy, a/mute: not ready after 180 seconds");
  });

  test("does not count the time before the leader's watches have worked", () => {
    expect(after(true, "a/mute", 180_000, 1).stopped).toBeUndefined();
  });

  test("skips the instances that were down already, and have not moved", () => {
    expect(after(false, "a/mute waiting", 119_999).skipped).toBeUndefined();
    expect(after(false, "a/mute waiting", 120_000)).toMatchObject({ wave: ["a/done", "a/busy"], skipped: ["a/mute"] });
  });
});

describe("a new leader", () => {
  test.for([
    { title: "lags", other: "a/z" },
    { title: "is paused, and may be owed a proof", other: "a/z paused" },
  ])("checks an instance that $title before it goes on", ({ other }) => {
    const facts = { ...given(["a/x new Unchanged", other], { rollout: first }), isUnchecked: () => true };
    expect(decide(facts).scheduled.step).toMatchObject({ do: "check", keys: ["a/z"], mayReject: false });
  });

  test("checks who is due although the stage has its proof", () => {
    const facts = { ...given(["a/x new Changed", "a/z"], { rollout: first }), isUnchecked: () => true };
    expect(decide(facts).scheduled.step).toMatchObject({ do: "check", keys: ["a/z"] });
  });

  test("looks at the first wave too before it goes on", () => {
    const facts = given(["a/x new", "a/y"], { rollout: first });
    expect(decide(facts, { informedMs: 3_000 }).status.wave).toEqual(["a/x"]);
    expect(decide(facts, { informedMs: 3_000, nowMs: 3_000 }).status.wave).toEqual(["a/y"]);
  });
});
