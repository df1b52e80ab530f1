import { describe, expect, test } from "vitest";
import { type Rule, secondsAgo, stepIn } from "../../../../../tests/support/nested-kinds.ts";
import { decide, definitionOf, instance } from "../../../../../tests/support/one-kind.ts";
import { definitionStatusOf } from "../../definition/definition-status.ts";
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
    {
      title: "begins when the wave is seen ready",
      texts: ["a/x new", "a/y"],
      rollout: first,
      times: {},
      status: since(1000),
      delayMs: 60_000,
    },
    {
      title: "goes on from the stored time",
      texts: ["a/x new", "a/y"],
      rollout: since(960),
      times: {},
      status: since(960),
      delayMs: 20_000,
    },
    {
      title: "ends with the next wave",
      texts: ["a/x new", "a/y"],
      rollout: since(940),
      times: {},
      status: second,
      delayMs: undefined,
    },
    {
      title: "holds for the last wave too",
      texts: ["a/x new"],
      rollout: since(960),
      times: {},
      status: since(960),
      delayMs: 20_000,
    },
    { title: "ends the last wave", texts: ["a/x new"], rollout: since(940), times: {}, status: {}, delayMs: undefined },
    {
      title: "is forgotten while the wave is not ready",
      texts: ["a/x new waiting", "a/y"],
      rollout: since(900),
      times: {},
      status: first,
      delayMs: undefined,
    },
    {
      title: "begins anew after an unseen lapse",
      texts: ["a/x new", "a/y"],
      rollout: since(900),
      times: { readySinceMs: 990_000 },
      status: since(990),
      delayMs: 50_000,
    },
    {
      title: "waits for a new leader's first look",
      texts: ["a/x new"],
      rollout: since(900),
      times: { informedMs: 1_003_000 },
      status: since(900),
      delayMs: 3_000,
    },
  ] as const)("$title", ({ texts, rollout, times, status, delayMs }) => {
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
  { title: "no instances", instances: [], stored: {}, action: "complete", progress: {} },
  {
    title: "a new revision",
    instances: ["a/x", "a/y new", "a/z fresh"],
    stored: {},
    action: "check a/x,a/z",
    progress: {},
  },
  {
    title: "the rollout of another revision",
    instances: ["a/x"],
    stored: { rollout: { ...first, revision: "old" } },
    action: "check a/x",
    progress: { interrupted: ["a/x"] },
  },
  {
    title: "only paused instances lag",
    instances: ["a/x new", "a/y paused"],
    stored: { rollout: first },
    action: "complete",
    progress: {},
  },
  {
    title: "only held instances lag",
    instances: ["a/x new", "bank/x"],
    stored: { settings: { hold: ["bank"] } },
    action: "complete",
    progress: {},
  },
  {
    title: "a passed check",
    instances: ["a/y", "a/x"],
    stored: { rollout: { isChecked: true } },
    action: "move",
    progress: first,
  },
  {
    title: "a wave that has not moved",
    instances: ["a/x", "a/y"],
    stored: { rollout: first },
    action: "wait",
    progress: first,
  },
  {
    title: "a last wave that is not ready",
    instances: ["a/x new waiting"],
    stored: { rollout: first },
    action: "wait",
    progress: first,
  },
  {
    title: "a wave that is ready",
    instances: ["a/x new", "a/y"],
    stored: { rollout: first },
    action: "move",
    progress: second,
  },
  {
    title: "a wave that was paused",
    instances: ["a/x paused", "a/y"],
    stored: { rollout: first },
    action: "move",
    progress: { ...second, lost: ["a/x"] },
  },
  {
    title: "a wave that stalls",
    instances: ["a/x new stalled", "a/y"],
    stored: { rollout: first },
    action: "stop",
    progress: { ...first, down: ["a/x"], stopped },
  },
  {
    title: "a wave that was broken before",
    instances: ["a/w new", "a/x new stalled WasNotReady"],
    stored: { rollout: { ...first, isWatched: false } },
    action: "complete",
    progress: {},
  },
  {
    title: "a stop, even after an edit",
    instances: ["a/x new"],
    stored: { rollout: { ...first, stopped }, generation: 2 },
    action: "wait",
    progress: { ...first, stopped },
  },
  {
    title: "a restore's stop before the check, after an edit",
    instances: ["a/x"],
    stored: { rollout: { stopped }, generation: 2 },
    action: "wait",
    progress: { stopped },
  },
  {
    title: "a rejection",
    instances: ["a/x"],
    stored: { rollout: { stopped: rejected } },
    action: "wait",
    progress: { stopped: rejected },
  },
  {
    title: "a rejection, after an edit",
    instances: ["a/x"],
    stored: { rollout: { stopped: rejected }, generation: 2 },
    action: "check a/x",
    progress: {},
  },
  {
    title: "a skipped instance that returns",
    instances: ["a/x new"],
    stored: { rollout: { skipped: ["a/x"] } },
    action: "wait",
    progress: { skipped: ["a/x"], wave: [] },
  },
  {
    title: "a skipped instance that is back",
    instances: ["a/x"],
    stored: { rollout: { isChecked: true, skipped: ["a/x"] } },
    action: "complete",
    progress: { skipped: ["a/x"] },
  },
  {
    title: "an undo",
    instances: ["a/x new", "a/y"],
    stored: { rollout: { ...first, stopped }, withdrawn: "new" },
    action: "complete",
    progress: {},
  },
] as const)("the next step after $title", ({ instances, stored, action, progress }) => {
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
    { title: "one is down", instances: [down], more: {}, verdict: "waits" },
    {
      title: "one has stalled, and may still recover",
      instances: ["a/x new stalled Changed"],
      more: {},
      verdict: "waits",
    },
    { title: "one is down after a restore", instances: ["a/x new waiting"], more: {}, verdict: "waits" },
    {
      title: "one has recovered",
      instances: ["a/x new Changed"],
      more: listing({ down: ["a/x"] }),
      verdict: "goes on",
    },
    { title: "one is down beyond the deadline", instances: [overdue], more: {}, verdict: "stops" },
    { title: "it is excused", instances: [overdue], more: listing({ excused: ["a/x"] }), verdict: "goes on" },
    { title: "another is excused", instances: [down], more: listing({ excused: ["a/y"] }), verdict: "waits" },
    { title: "it is paused", instances: [`${down} paused`], more: {}, verdict: "goes on" },
    { title: "it was edited", instances: ["a/x new stalled Edited"], more: {}, verdict: "goes on" },
    {
      title: "it was edited within its wave",
      instances: ["a/x new stalled Edited"],
      more: listing({ wave: ["a/x"] }),
      verdict: "goes on",
    },
    { title: "it was not changed", instances: ["a/x new stalled Unchanged"], more: {}, verdict: "goes on" },
    { title: "it was not ready", instances: ["a/x new stalled WasNotReady"], more: {}, verdict: "goes on" },
    { title: "one of 99 is down", instances: [down, ...moved(97)], more: {}, verdict: "waits" },
    { title: "one of 100 is down", instances: [overdue, ...moved(98)], more: {}, verdict: "goes on" },
    {
      title: "a second of 199 has just gone down",
      instances: [overdue, "a/w new waiting", ...moved(196)],
      more: {},
      verdict: "waits",
    },
    {
      title: "two of 200 are down",
      instances: [overdue, "a/w new waiting", ...moved(197)],
      more: {},
      verdict: "goes on",
    },
    {
      title: "one of 100 has never recovered",
      instances: ["a/x new waiting Recovering", ...moved(98)],
      more: {},
      verdict: "waits",
    },
    { title: "a completed revision moved it long ago", instances: [down], more: again, verdict: "goes on" },
    { title: "a completed revision has just moved it", instances: [`${down} again`], more: again, verdict: "waits" },
  ] as const)("$title", ({ instances, more, verdict }) => {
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

  test.for([{ lagging: ["a/z"] }, { lagging: [] }])(
    "a new leader looks at them before it goes on to $lagging",
    ({ lagging }) => {
      const write = decide(given(["a/x new", "a/y new", ...lagging], { rollout: second }), { informedMs: 3_000 });
      expect(write).toMatchObject({ status: second, delayMs: 3_000, isStable: false });
    },
  );

  test("the status lists only some of 10,000 that are down", () => {
    const instances = moved(10_000).map((each) => `${each} waiting`);
    expect(decide(given(instances, { rollout: second }))).toHaveProperty("status.down.length", 200);
  });
});

test.for([
  { other: "a/z bad stalled Changed", key: "a/z" },
  { other: "a/z bad waiting", key: "a/z" },
  { other: "a/z stalled Recovering", key: "a/z" },
  { other: "a/z bad stalled Edited", key: "a/x" },
  { other: "a/z bad stalled WasNotReady", key: "a/x" },
  { other: "a/z stalled Changed", key: "a/x" },
] as const)("with $other, a fix must first work for $key", ({ other, key }) => {
  const step = decide(given(["a/x", other], { rollout: { isChecked: true } }));
  expect(step).toMatchObject({ status: { wave: [key], isWatched: true } });
});

describe("the waves that are announced are those that run", () => {
  const many = (count: number) => Array.from({ length: count }, (_, index) => `a/${index}`);
  test.for([
    { title: "doubling", instances: many(10), settings: {}, sizes: [1, 2, 4, 3] },
    { title: "maxWave", instances: many(10), settings: { maxWave: 3 }, sizes: [1, 2, 3, 3, 1] },
    { title: "the default of maxWave", instances: many(170), settings: {}, sizes: [1, 2, 4, 8, 16, 32, 50, 50, 7] },
    { title: "paused instances", instances: [...many(3), "b/x paused", "b/y paused"], settings: {}, sizes: [1, 2] },
    { title: "held instances", instances: [...many(3), "bank/x"], settings: { hold: ["bank"] }, sizes: [1, 2] },
    {
      title: "instances that are not ready",
      instances: [...many(2), "b/x stalled WasNotReady", "b/y waiting WasNotReady"],
      settings: {},
      sizes: [1, 1, 2],
    },
  ] as const)("$title", ({ instances, settings, sizes }) => {
    let facts = given(instances, { settings, rollout: { isChecked: true } });
    for (const [index, size] of sizes.entries()) {
      const { status } = decide(facts);
      const definition = definitionOf({ settings, rollout: status });
      const conditions = [
        { type: "Ready", status: "False", reason: "RollingOut", observedGeneration: definition.metadata.generation },
      ];
      const reported = { ...definition, status: { ...definitionStatusOf(definition), conditions } };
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
  {
    stored: { rollout: first },
    reason: "RollingOut",
    message: "wave 1: waiting for a/x (0 of 1 instances run revision new)",
  },
  {
    stored: { rollout: { ...first, stopped } },
    reason: "RolloutStopped",
    message: "a/x: RenderFailed: no. 0 of 1 instances run revision new.",
  },
  { stored: { withdrawn: "new" }, reason: "Withdrawn", message: "slipway kinds resume App" },
  { stored: { settings: { hold: ["a"] } }, reason: "Ready", message: "0 of 1 instances run revision new" },
] as const)("the outcome of $stored is $reason", ({ stored, reason, message }) => {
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

  test("checks the broken instances before it chooses one for a fix", () => {
    const facts = { ...given(["a/x bad stalled Changed"], { rollout: { isChecked: true } }), isUnchecked: () => true };
    expect(decide(facts).scheduled.step).toMatchObject({ do: "check", keys: ["a/x"] });
  });

  test("passes no stage whose minReadySeconds have run out unseen", () => {
    const settings = { minReadySeconds: 60, stages: [{ namespaceSelector: "tier=a" }, { approval: true }] };
    const facts = given(["a/x new Changed", "b/y"], {
      settings,
      rollout: { ...first, readySince: new Date(1_000).toISOString() },
    });
    const cluster = { nowMs: 100_000, findNamespace: (tier: string) => ({ labels: { tier } }) };
    expect(decide(facts, { ...cluster, informedMs: 103_000 }).status.passed).toEqual([]);
    expect(decide(facts, cluster).status.passed).toEqual(["tier=a"]);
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

test.for<Rule>([
  {
    title: "a halted release brings a fix before it runs its verifications",
    release: { kinds: ["shop"] },
    otherRelease: { kinds: ["store"], stopped, turn: { sinceMs: undefined } },
    instances: ["a/shop new wave verifies", "b/shop down", "b/store new wave throws"],
    step: "move b/shop",
  },
  {
    title: "the stop of another release lets a turn come to its end",
    release: { kinds: ["front", "shop"] },
    otherRelease: { kinds: ["store"], stopped, turn: { sinceMs: undefined } },
    instances: ["a/shop", "a/front new wave", "b/store new wave throws"],
    step: "move a/shop",
  },
  {
    title: "a paused release completes if nobody is left to move",
    release: { kinds: ["store"], paused: "store-new" },
    instances: ["a/store new wave"],
    step: "complete",
  },
  {
    // The mall is down because c/shop needs its new code.
    title: "a tree that waits only for a shared ancestor lets the rest of its turn go on",
    release: { kinds: ["store", "shop"] },
    instances: ["mall down", "a/shop new", "a/store new", "b/shop new wave", "c/shop down", "c/store new wave"],
    step: "move c/shop",
  },
  {
    title: "a tree that has reported a stall gets no time beyond the deadline",
    release: { kinds: ["store", "front"], turn: { sinceMs: secondsAgo(600) } },
    instances: ["a/shop stalled", "a/store new wave", "a/front new wave"],
    step: "stop: late",
  },
  {
    title: "instances that were down already do not wait for minReadySeconds",
    release: { kinds: ["store"], turn: { health: "down" } },
    store: { settings: { minReadySeconds: 60 } },
    instances: ["a/store new wave wasDown down", "b/store down"],
    step: "move b/store",
  },
  {
    title: "a new leader looks at an instance before it stops for its outage",
    release: { kinds: ["store"] },
    isLeaderNew: true,
    instances: ["a/store new stalled", "b/store new wave", "c/store"],
    step: "wait for outage",
  },
  {
    title: "a new leader leaves a release complete that only waits for a window",
    release: { kinds: ["store"], isStable: true },
    isLeaderNew: true,
    instances: ["a/store new", "shut/store"],
    step: "complete",
  },
  {
    title: "a proof in any stage clears an edit in a stage that has passed",
    release: { kinds: ["store"], passed: ["name=a"] },
    store: { settings: { stages: [{ namespaceSelector: "name=a" }] } },
    instances: ["a/store new edited stalled", "b/store new wave", "c/store"],
    step: "move c/store",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
