import { expect, test } from "vitest";
import { type Rule, secondsAgo, stepIn } from "../../../../../tests/support/nested-kinds.ts";
import { decide, definitionOf } from "../../../../../tests/support/one-kind.ts";
import { nextApproval } from "../../operations/next-approval.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import type { KindFacts } from "../stored/kind.ts";
import { statusAfterResume } from "../stored/resume.ts";
import { describeDueTimes, findUnprovableStages } from "../view/forecast.ts";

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
  { title: "a proof widens", instances: "a/1 new, a/2, a/3", status: after("a/1"), expected: "a/2,a/3" },
  { title: "a deleted canary does not", instances: "a/2, a/3", status: after("a/1"), expected: "a/2" },
  { title: "nor a paused one", instances: "a/1 new paused, a/2, a/3", status: after("a/1"), expected: "a/2" },
  { title: "nor a held one", instances: "held/1 new down, a/2, a/3", status: after("held/1"), expected: "a/2" },
  { title: "nor an unchanged one", instances: "a/1 new Unchanged, a/2, a/3", status: after("a/1"), expected: "a/2" },
  {
    title: "nor a later wave that was deleted",
    instances: "a/1 new, a/4, a/5",
    status: after("a/2", "a/3"),
    expected: "a/4",
  },
  {
    title: "without a change, waves widen",
    instances: "a/1 new Unchanged, a/2 same, a/3 same",
    status: after("a/1"),
    expected: "a/2,a/3",
  },
  {
    title: "an edit does not clear the canary",
    instances: "a/1 new down Edited, a/2",
    status: after("a/1"),
    expected: "holds",
  },
  { title: "the only instance is deleted", instances: "", status: after("a/1"), expected: "stops" },
  {
    title: "the only changed one was deleted",
    instances: "a/2 new Unchanged",
    status: { ...after("a/2"), lost: ["a/1"] },
    expected: "stops",
  },
  { title: "that is resumed", instances: "", status: { lost: ["a/1"], excused: ["a/1"] }, expected: "stable" },
  {
    title: "the canary comes back",
    instances: "a/1 new",
    status: { stopped: { lacksProof: true } },
    expected: "stable",
  },
  { title: "it is owed to a held instance", instances: "held/1", status: {}, expected: "Proof" },
  { title: "it would not change that", instances: "held/1 same", status: {}, expected: "stable" },
  {
    title: "it was tried on one that stays down",
    instances: "a/1 new down WasNotReady",
    status: {},
    expected: "Proof",
  },
  {
    title: "it changes nobody who can be rendered",
    instances: "a/1 new down WasNotReady throws, a/2 new Unchanged",
    status: {},
    expected: "stable",
  },
  { title: "that one is deleted", instances: "", status: tried(false), expected: "Proof" },
  {
    title: "a newcomer takes its place",
    instances: "a/1 new down WasNotReady, a/2",
    status: tried(false),
    expected: "a/2",
  },
  {
    title: "unless it was just starting",
    instances: "a/1 new down WasNotReady, a/2",
    status: tried(true),
    expected: "Proof",
  },
  {
    title: "which holds up no fix",
    instances: "a/1 new down WasNotReady, a/2, a/3 down stalled",
    status: tried(true),
    expected: "a/3",
  },
  {
    title: "and ends with resume",
    instances: "a/1 new down WasNotReady, a/2",
    status: { ...tried(true), excused: ["a/1"] },
    expected: "a/2",
  },
  { title: "instances are starting", instances: "a/1 starting, a/2 starting", status: {}, expected: "Settling" },
  { title: "instances are down", instances: "a/1 down, a/2 down", status: {}, expected: "a/1" },
] as const)("evidence: $title", ({ instances, status, expected }) => {
  expect(next(given(instances, status, { hold: ["held"] }))).toBe(expected);
});

test.for([
  { title: "an empty stage is passed over", instances: "b/1, c/1", status: {}, expected: "b/1" },
  { title: "a stage is watched", instances: "a/1 new, b/1", status: watched(59), expected: "Wait" },
  {
    title: "the next begins with one",
    instances: "a/1 new, b/1, b/2",
    status: { ...after("a/1"), ...watched(60) },
    expected: "b/1",
  },
  { title: "a failure in that time holds", instances: "a/1 new down, b/1", status: watched(60), expected: "holds" },
  {
    title: "an edit does not end that time",
    instances: "a/1 new down Edited, b/1, c/1 new",
    status: watched(1),
    expected: "holds",
  },
  { title: "a stage needs approval", instances: "b/1 new, c/1", status: {}, expected: "Approval" },
  { title: "it has it", instances: "b/1 new, c/1", status: { approved: ["*"] }, expected: "c/1" },
  {
    title: "--now skips waits and windows",
    instances: "a/1 new, b-odd/1",
    status: { isHurried: true },
    expected: "b-odd/1",
  },
  { title: "but no approval", instances: "c/1", status: { isHurried: true }, expected: "Approval" },
  { title: "an unproved stage waits for its window", instances: "a-shut/1, b/1", status: {}, expected: "Window" },
  { title: "an unreadable window holds", instances: "a-odd/1", status: {}, expected: "Window" },
  {
    title: "a proved stage does not",
    instances: "b-shut/1, b/1 new, c/1",
    status: { approved: ["*"] },
    expected: "c/1",
  },
  { title: "nor do new instances", instances: "b-shut/1, b/1 new", status: {}, expected: "Window, stable" },
  { title: "an instance counts after its window", instances: "b-shut/1 new down, b/1", status: {}, expected: "holds" },
  {
    title: "a fix passes every gate",
    instances: "a/1, c-shut/1 bad down",
    status: { paused: "bad" },
    expected: "c-shut/1",
  },
  {
    title: "but no approval while its instance may only be restarting",
    instances: "a/1, c/1 bad starting",
    status: {},
    expected: "Settling",
  },
  { title: "nor a window", instances: "a/1, b-shut/1 bad starting", status: {}, expected: "Settling" },
  { title: "unless that has stalled", instances: "a/1, c/1 bad starting stalled", status: {}, expected: "c/1" },
  { title: "or needs none", instances: "a/1, b/1 bad starting", status: {}, expected: "b/1" },
  {
    title: "a stalled instance passes its window",
    instances: "a-shut/1 down stalled",
    status: {},
    expected: "a-shut/1",
  },
  {
    title: "a fix reaches whom the stable revision broke",
    instances: "a/1, c-shut/1 down",
    status: { revision: "old", ...after("c-shut/1") },
    expected: "c-shut/1",
  },
  { title: "a pause holds", instances: "a/1", status: { paused: "new" }, expected: "Paused" },
  { title: "and is inherited", instances: "a/1", status: { revision: "bad", paused: "bad" }, expected: "Paused" },
  { title: "an approval is not", instances: "c/1", status: { revision: "bad", approved: ["*"] }, expected: "Approval" },
] as const)("stages: $title", ({ instances, status, expected }) => {
  expect(next(given(instances, status))).toBe(expected);
});

test.for([
  { title: "earlier waves still count", instances: "b/1 new down, b/2", status: after(), expected: "holds" },
  { title: "a window begins with one", instances: "b/1 new, b/2, b/3", status: after(), expected: "b/2" },
  {
    title: "publishing it again is an undo",
    instances: "c-shut/1 bad",
    status: { revision: "bad" },
    expected: "c-shut/1",
  },
] as const)("once the revision is stable, $title", ({ instances, status, expected }) => {
  expect(next(given(instances, status, { stages }, ["old", "new"]))).toBe(expected);
});

test("a canary that returns to a passed stage has to stay ready", () => {
  const rollout = given("b/1 new", { passed: ["tier in (a,b)"] }, { stages, minReadySeconds: 20 });
  const instances = rollout.instances.map((each) => ({ ...each, readySinceMs: nowMs }));
  expect(next({ ...rollout, instances })).toBe("Settling");
});

test.for([
  { instances: "a/1 new, c/1", expected: "at once, which also counts as an approval:" },
  { instances: "a-shut/1, c/1", expected: "at once, which also counts as an approval:" },
  { instances: "a/1 new, b/1", expected: "at once:" },
] as const)("the advice to go on at once says whether it approves: $instances", ({ instances, expected }) => {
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
    expect(next(given(instances, statusAfterResume(status, [], true)))).toBe("b/1");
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
  expect(Object.fromEntries(describeDueTimes(kind, status, scheduled))).toEqual({
    "a-shut/1": "The update is due in the maintenance window of Namespace a-shut, which opens at 2027-01-02T02:00:00Z",
    "c/1": "The update is due in stage 3, after an approval",
  });
});

test.for([
  { title: "paused", instances: "a/1 paused, b/1", warnings: 1 },
  { title: "down", instances: "a/1 down, b/1", warnings: 1 },
  { title: "left unchanged", instances: "a/1 same, b/1", warnings: 1 },
  { title: "able to prove it", instances: "a/1 paused, a/2, b/1", warnings: 0 },
  { title: "broken, and get it as a fix", instances: "a/1 bad down, b/1", warnings: 0 },
  { title: "absent", instances: "b/1", warnings: 0 },
  { title: "followed by no stage that it changes", instances: "a/1 paused, b/1 same", warnings: 0 },
] as const)("the plan warns of a stage that proves nothing: its instances are $title", ({ instances, warnings }) => {
  const { kind, scheduled } = write(given(instances));
  expect(findUnprovableStages(kind, scheduled)).toEqual(Array(warnings).fill(expect.stringContaining("stage 1")));
});

test.for<Rule>([
  {
    title: "a first instance whose render fails holds up no newcomer",
    release: { kinds: ["store"], firstTriedWhileDown: { key: "a/store", wasSettling: true } },
    instances: ["a/store new wasDown throws", "b/store"],
    step: "move b/store",
  },
  {
    title: "a first instance that moved while it was starting has to stay ready before a second moves",
    release: { kinds: ["store"], firstTriedWhileDown: { key: "a/store", wasSettling: true } },
    store: { settings: { minReadySeconds: 60 } },
    instances: ["a/store new wasDown justReady", "b/store"],
    step: "wait for settling",
  },
  {
    title: "an instance that recovers with the revision has to stay ready before the next stage",
    release: { kinds: ["store"], turn: { health: "down" } },
    store: { settings: { minReadySeconds: 60, stages: [{ namespaceSelector: "name=a" }] } },
    instances: ["a/store new wave wasDown justReady", "b/store"],
    step: "wait for settling",
  },
  {
    // The release was paused during its first turn, and has just been resumed.
    title: "a stage is not passed over while another release restarts its only proof",
    release: { kinds: ["store"] },
    otherRelease: { kinds: ["front"] },
    shop: { settings: { stages: [{ namespaceSelector: "name=a", waitSeconds: 600 }] } },
    instances: ["a/shop starting", "a/store new", "a/front new wave starting", "b/shop", "b/store"],
    step: "wait for settling",
  },
  {
    // The shop of the first stage was deleted, and a/store was ordered directly.
    title: "the wait of a stage outlasts the tree that has asked for it",
    release: { kinds: ["store"], watched: { stage: "name=a", since: new Date(secondsAgo(10)).toISOString() } },
    shop: { settings: { stages: [{ namespaceSelector: "name=a", waitSeconds: 600 }] } },
    instances: ["a/store new", "b/shop", "b/store"],
    step: "wait for watch",
  },
  {
    title: "an inner release that nobody can prove does not hold up the outer one",
    release: { kinds: ["shop"], follows: ["store"] },
    otherRelease: { kinds: ["store"], awaitsProof: true },
    instances: ["a/shop new wave", "b/store paused"],
    step: "complete",
  },
  {
    title: "a release that has lost its proofs waits for an instance whose window is closed",
    release: { kinds: ["store"], passed: ["name in (a,shut)"] },
    store: { settings: { stages: [{ namespaceSelector: "name in (a,shut)" }] } },
    instances: ["a/store new paused", "shut/store", "b/store new wave paused"],
    step: "wait for gates",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
