import { expect, test } from "vitest";
import { definitionOf, instance } from "../../../../../tests/support/one-kind.ts";
import { rolloutInstanceOf } from "../stored/instance.ts";
import { stateOf } from "../stored/report.ts";
import { statusAfterResume } from "../stored/resume.ts";
import { revisionAssignmentOf } from "../stored/revisions.ts";
import { assignedRevisionOf } from "./assignment.ts";
import { returnProgressOf, withdrawnAfterUndo } from "./return.ts";

const first = { isChecked: true, waves: 1, wave: ["a/x"], isWatched: true };
const second = { ...first, waves: 2, wave: ["a/y"] };
const stopped = { reason: "RolloutStopped", message: "a/x: RenderFailed: no" } as const;

test("resume excuses only those that have stopped the rollout", () => {
  const status = { revision: "new", ...second, down: ["a/x"], excused: ["a/w"] };
  expect(statusAfterResume({ ...status, stopped }, []).excused).toEqual(["a/w", "a/x"]);
  expect(statusAfterResume(status, ["a/z"]).excused).toEqual(["a/w"]);
});

test.for([
  { instances: ["a/x", "a/y fresh"], withdrawn: ["new"] },
  { instances: ["a/x new", "a/y bad"], withdrawn: ["bad", "new"] },
  { instances: ["bank/x bad Changed"], withdrawn: ["bad", "new"] },
  { instances: ["bank/x bad", "a/x bad paused"], withdrawn: ["new"] },
] as const)("with $instances, an undo withdraws $withdrawn", ({ instances, withdrawn }) => {
  expect(withdrawnAfterUndo(definitionOf({ settings: { hold: ["bank"] } }), instances.map(instance))).toEqual(
    withdrawn,
  );
});

test("an undo withdraws any number of attempts", () => {
  const instances = Array.from({ length: 15 }, (_, index) => ({ ...instance("a/x"), revision: `attempt-${index}` }));
  expect(withdrawnAfterUndo(definitionOf({}), instances)).toHaveLength(16);
});

test("resuming ends a stop", () => {
  const status = { revision: "new" };
  expect(statusAfterResume({ ...status, ...first, stopped }, ["a/y"])).toEqual({
    ...status,
    ...first,
    wave: [],
    skipped: ["a/y"],
    excused: ["a/x"],
  });
});

test.for([
  { title: "is in the wave", revision: "old", stored: { rollout: first }, wanted: "new" },
  { title: "waits for its wave", revision: "old", stored: { rollout: second }, wanted: "old" },
  { title: "is ordered into a stopped wave", revision: "", stored: { rollout: { ...first, stopped } }, wanted: "old" },
  { title: "is new", revision: "", stored: {}, wanted: "old" },
  { title: "was skipped", revision: "new", stored: { rollout: { skipped: ["a/x"] } }, wanted: "old" },
  { title: "runs a withdrawn revision", revision: "new", stored: { rollout: first, withdrawn: "new" }, wanted: "old" },
] as const)("the revision of an instance that $title", ({ revision, stored, wanted }) => {
  const object = { apiVersion: "a/v1", kind: "App", metadata: { namespace: "a", name: "x" }, status: { revision } };
  expect(assignedRevisionOf(object, revisionAssignmentOf(definitionOf(stored), ["old", "new"]), ["old", "new"])).toBe(
    wanted,
  );
});

test.for([
  { metadata: {}, wanted: { isActive: true, isReady: true } },
  { metadata: { generation: 2 }, wanted: { isReady: false } },
  { metadata: { annotations: { "slipway/paused": "true" } }, wanted: { isActive: false } },
  { metadata: { annotations: { "slipway/paused": "false" } }, wanted: { isActive: true } },
  { metadata: { deletionTimestamp: "2030-01-01T00:00:00Z" }, wanted: { isActive: false } },
] as const)("an instance with $metadata counts as $wanted", ({ metadata, wanted }) => {
  const status = { conditions: [{ type: "Ready", status: "True", observedGeneration: 1 }] };
  expect(
    rolloutInstanceOf({ apiVersion: "a/v1", kind: "App", metadata: { generation: 1, ...metadata }, status }),
  ).toMatchObject(wanted);
});

test.for([
  { reason: "RolloutStopped", stored: { rollout: { stopped } }, state: "stalled" },
  { reason: "RolloutStopped", stored: {}, state: "unseen" },
  { reason: "Withdrawn", stored: { withdrawn: "new" }, state: "stalled" },
  { reason: "Withdrawn", stored: {}, state: "unseen" },
  { reason: "NotOwned", stored: { generation: 2 }, state: "unseen" },
] as const)("a reported $reason with $stored is $state", ({ reason, stored, state }) => {
  const conditions = [
    { type: "Ready", status: "False", reason, observedGeneration: 1 },
    { type: "Stalled", status: "True", reason },
  ];
  expect(stateOf(definitionOf({ ...stored, conditions })).state).toBe(state);
});

test.for([
  { instances: ["a/x", "a/y waiting"], pending: [], hasEnded: true },
  { instances: ["a/x waiting", "a/y new"], pending: ["a/x", "a/y"], hasEnded: false },
  { instances: ["a/x", "a/y bad"], pending: ["a/y"], hasEnded: false },
  { instances: ["a/x", "a/y stalled Recovering"], pending: ["a/y"], hasEnded: true },
  { instances: ["a/x stalled", "a/y new paused"], pending: ["a/x"], hasEnded: true },
] as const)(
  "after an undo that a/x was part of, $instances leaves $pending pending",
  ({ instances, pending, hasEnded }) => {
    expect(
      returnProgressOf({ stable: "old", withdrawn: ["bad", "new"] }, instances.map(instance), new Set(["a/x"])),
    ).toMatchObject({ pending, hasEnded });
  },
);
