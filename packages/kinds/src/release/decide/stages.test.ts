import { expect, test } from "vitest";
import { decide, definitionOf } from "../../../../../tests/support/one-kind.ts";
import { nextApproval } from "../../operations/next-approval.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import type { KindFacts } from "../stored/kind.ts";
import { afterResume } from "../stored/resume.ts";
import { dueTimes, findUnprovable } from "../view/forecast.ts";

const nowMs = Date.parse("2027-01-01T12:00Z");
const stages = [
  { namespaceSelector: "tier=a", waitSeconds: 60 },
  { namespaceSelector: "tier in (a,b)" },
  { approval: true },
];
const windows: Record<string, string> = { shut: "Sat 02:00-04:00 UTC", odd: "soon" };

/** The namespace `a-shut` has the tier `a` and a closed window. */
function findNamespace(name: string) {
  const [tier = "", window = ""] = name.split("-");
  return { labels: { tier }, annotations: windows[window] ? { "slipway/maintenance-window": windows[window] } : {} };
}

function instance(text: string): RolloutInstance {
  const [key = "", ...traits] = text.split(" ");
  const has = (trait: string) => traits.includes(trait);
  return {
    key,
    namespace: key.split("/")[0] ?? "",
    revision: ["new", "bad"].find(has) ?? "old",
    change: { state: (["Unchanged", "Edited", "WasNotReady"] as const).find(has) ?? "Changed" },
    isActive: !has("paused"),
    isReady: !has("down") && !has("starting"),
    downSinceMs: nowMs - (has("down") ? 100_000 : 0),
    trouble: has("throws") ? { reason: "RenderFailed", message: "", isStalled: true } : undefined,
    stall: has("stalled") ? "Waiting" : undefined,
  };
}

function given(texts: string, status: object = {}, settings: object = { stages }, completedRevisions = ["old"]) {
  const definition = definitionOf({ settings, completedRevisions, rollout: { isChecked: true, ...status } });
  const all = texts.split(", ").filter(Boolean);
  const unaffected = new Set(all.filter((each) => each.includes("same")).map((each) => instance(each).key));
  return { definition, instances: all.map(instance), unaffected, check: { rejection: undefined } };
}

const write = (facts: KindFacts) => decide(facts, { nowMs, findNamespace });

function next(facts: KindFacts): string {
  const { status, isStable } = write(facts);
  if (status.gate) return `${status.gate.reason}${isStable ? ", stable" : ""}`;
  return status.stopped ? "stops" : status.down ? "holds" : isStable ? "stable" : `${status.wave}`;
}

const after = (...wave: string[]) => ({ waves: 1, wave, isWatched: true });
const tried = (wasSettling: boolean) => ({ waves: 1, tried: { key: "a/1", wasSettling } });
const watched = (seconds: number) => ({
  watched: { stage: "tier=a", since: new Date(nowMs - seconds * 1000).toISOString() },
});

test.for([
  ["a proof widens", "a/1 new, a/2, a/3", after("a/1"), "a/2,a/3"],
  ["a deleted canary does not", "a/2, a/3", after("a/1"), "a/2"],
  ["nor a paused one", "a/1 new paused, a/2, a/3", after("a/1"), "a/2"],
  ["nor a held one", "held/1 new down, a/2, a/3", after("held/1"), "a/2"],
  ["nor an unchanged one", "a/1 new Unchanged, a/2, a/3", after("a/1"), "a/2"],
  ["nor a later wave that was deleted", "a/1 new, a/4, a/5", after("a/2", "a/3"), "a/4"],
  ["without a change, waves widen", "a/1 new Unchanged, a/2 same, a/3 same", after("a/1"), "a/2,a/3"],
  ["an edit does not clear the canary", "a/1 new down Edited, a/2", after("a/1"), "holds"],
  ["the only instance is deleted", "", after("a/1"), "stops"],
  ["the only changed one was deleted", "a/2 new Unchanged", { ...after("a/2"), lost: ["a/1"] }, "stops"],
  ["that is resumed", "", { lost: ["a/1"], excused: ["a/1"] }, "stable"],
  ["the canary comes back", "a/1 new", { stopped: { lacksProof: true } }, "stable"],
  ["it is owed to a held instance", "held/1", {}, "Proof"],
  ["it would not change that", "held/1 same", {}, "stable"],
  ["it was tried on one that stays down", "a/1 new down WasNotReady", {}, "Proof"],
  ["it changes nobody who can be rendered", "a/1 new down WasNotReady throws, a/2 new Unchanged", {}, "stable"],
  ["that one is deleted", "", tried(false), "Proof"],
  ["a newcomer takes its place", "a/1 new down WasNotReady, a/2", tried(false), "a/2"],
  ["unless it was just starting", "a/1 new down WasNotReady, a/2", tried(true), "Proof"],
  ["which holds up no fix", "a/1 new down WasNotReady, a/2, a/3 down stalled", tried(true), "a/3"],
  ["and ends with resume", "a/1 new down WasNotReady, a/2", { ...tried(true), excused: ["a/1"] }, "a/2"],
  ["instances are starting", "a/1 starting, a/2 starting", {}, "Settling"],
  ["instances are down", "a/1 down, a/2 down", {}, "a/1"],
] as const)("evidence: %s", ([, instances, status, expected]) => {
  expect(next(given(instances, status, { hold: ["held"] }))).toBe(expected);
});

test.for([
  ["an empty stage is passed over", "b/1, c/1", {}, "b/1"],
  ["a stage is watched", "a/1 new, b/1", watched(59), "Wait"],
  ["the next begins with one", "a/1 new, b/1, b/2", { ...after("a/1"), ...watched(60) }, "b/1"],
  ["a failure in that time holds", "a/1 new down, b/1", watched(60), "holds"],
  ["an edit does not end that time", "a/1 new down Edited, b/1, c/1 new", watched(1), "holds"],
  ["a stage needs approval", "b/1 new, c/1", {}, "Approval"],
  ["it has it", "b/1 new, c/1", { approved: ["*"] }, "c/1"],
  ["--now skips waits and windows", "a/1 new, b-odd/1", { isHurried: true }, "b-odd/1"],
  ["but no approval", "c/1", { isHurried: true }, "Approval"],
  ["an unproved stage waits for its window", "a-shut/1, b/1", {}, "Window"],
  ["an unreadable window holds", "a-odd/1", {}, "Window"],
  ["a proved stage does not", "b-shut/1, b/1 new, c/1", { approved: ["*"] }, "c/1"],
  ["nor do new instances", "b-shut/1, b/1 new", {}, "Window, stable"],
  ["an instance counts after its window", "b-shut/1 new down, b/1", {}, "holds"],
  ["a fix passes every gate", "a/1, c-shut/1 bad down", { paused: "bad" }, "c-shut/1"],
  ["but no approval while its instance may only be restarting", "a/1, c/1 bad starting", {}, "Settling"],
  ["nor a window", "a/1, b-shut/1 bad starting", {}, "Settling"],
  ["unless that has stalled", "a/1, c/1 bad starting stalled", {}, "c/1"],
  ["or needs none", "a/1, b/1 bad starting", {}, "b/1"],
  ["a stalled instance passes its window", "a-shut/1 down stalled", {}, "a-shut/1"],
  [
    "a fix reaches whom the stable revision broke",
    "a/1, c-shut/1 down",
    { revision: "old", ...after("c-shut/1") },
    "c-shut/1",
  ],
  ["a pause holds", "a/1", { paused: "new" }, "Paused"],
  ["and is inherited", "a/1", { revision: "bad", paused: "bad" }, "Paused"],
  ["an approval is not", "c/1", { revision: "bad", approved: ["*"] }, "Approval"],
] as const)("stages: %s", ([, instances, status, expected]) => {
  expect(next(given(instances, status))).toBe(expected);
});

test.for([
  ["earlier waves still count", "b/1 new down, b/2", after(), "holds"],
  ["a window begins with one", "b/1 new, b/2, b/3", after(), "b/2"],
  ["publishing it again is an undo", "c-shut/1 bad", { revision: "bad" }, "c-shut/1"],
] as const)("once the revision is stable, %s", ([, instances, status, expected]) => {
  expect(next(given(instances, status, { stages }, ["old", "new"]))).toBe(expected);
});

test("a canary that returns to a passed stage has to stay ready", () => {
  const rollout = given("b/1 new", { passed: ["tier in (a,b)"] }, { stages, minReadySeconds: 20 });
  const instances = rollout.instances.map((each) => ({ ...each, readySinceMs: nowMs }));
  expect(next({ ...rollout, instances })).toBe("Settling");
});

test.for([
  ["a/1 new, c/1", "at once, which also counts as an approval:"],
  ["a-shut/1, c/1", "at once, which also counts as an approval:"],
  ["a/1 new, b/1", "at once:"],
] as const)("the advice to go on at once says whether it approves: %s", ([instances, expected]) => {
  expect(write(given(instances)).status.gate?.message).toContain(expected);
});

test.for(["a/1 new paused, b/1", "b/1"])(
  "a stage that loses its only witness counts no time until resume: %s",
  (instances) => {
    const { status, outcome } = write(given(instances, watched(600)));
    expect([status.gate?.reason, outcome.state]).toEqual(["Proof", "ready"]);
    expect(next(given(`a/2, ${instances}`, status))).toBe("a/2");
    expect(write(given("a/1 new, b/1", status)).delayMs).toBe(60_000);
    expect(next(given("a/1 new, b/1", status))).toBe("Wait");
    expect(next(given(instances, afterResume(status, [], true)))).toBe("b/1");
  },
);

test("a save passes every gate", () => {
  expect(
    next({
      ...given("c-shut/1"),
      definition: definitionOf({ settings: { stages }, rollout: { paused: "old" }, saved: "new" }),
    }),
  ).toBe("c-shut/1");
});

test("approving twice does not open a second stage", () => {
  const two = { stages: stages.slice(1).map((each) => ({ ...each, approval: true })) };
  const approved = ["tier in (a,b)"];
  expect(nextApproval(given("", { approved }, two).definition)?.id).toBe(approved[0]);
  expect(nextApproval(given("", { approved, passed: approved }, two).definition)?.id).toBe("*");
});

test("an instance says when it is due", () => {
  const { kind, status, scheduled } = write(given("a/1, a-shut/1, c/1", { stage: 1 }));
  expect(Object.fromEntries(dueTimes(kind, status, scheduled))).toEqual({
    "a-shut/1": "The update is due in the maintenance window of Namespace a-shut, which opens at 2027-01-02T02:00:00Z",
    "c/1": "The update is due in stage 3, after an approval",
  });
});

test.for([
  ["paused", "a/1 paused, b/1", 1],
  ["down", "a/1 down, b/1", 1],
  ["left unchanged", "a/1 same, b/1", 1],
  ["able to prove it", "a/1 paused, a/2, b/1", 0],
  ["absent", "b/1", 0],
  ["followed by no stage that it changes", "a/1 paused, b/1 same", 0],
] as const)("the plan warns of a stage that proves nothing: its instances are %s", ([, instances, warnings]) => {
  const { kind, scheduled } = write(given(instances));
  expect(findUnprovable(kind, scheduled)).toEqual(Array(warnings).fill(expect.stringContaining("stage 1")));
});
