import { expect, test } from "vitest";
import { definitionOf, instance } from "../../../../../tests/support/one-kind.ts";
import { rolloutInstanceOf } from "../stored/instance.ts";
import { stateOf } from "../stored/report.ts";
import { afterResume } from "../stored/resume.ts";
import { assignmentOf } from "../stored/revisions.ts";
import { revisionFor } from "./assignment.ts";
import { returnProgressOf, withdrawnAfterUndo } from "./return.ts";

const first = { isChecked: true, waves: 1, wave: ["a/x"], isWatched: true };
const second = { ...first, waves: 2, wave: ["a/y"] };
const stopped = { reason: "RolloutStopped", message: "a/x: RenderFailed: no" } as const;

test("resume excuses only those that have stopped the rollout", () => {
  const status = { revision: "new", ...second, down: ["a/x"], excused: ["a/w"] };
  expect(afterResume({ ...status, stopped }, []).excused).toEqual(["a/w", "a/x"]);
  expect(afterResume(status, ["a/z"]).excused).toEqual(["a/w"]);
});

test.for([
  [["a/x", "a/y fresh"], ["new"]],
  [
    ["a/x new", "a/y bad"],
    ["bad", "new"],
  ],
  [["bank/x bad Changed"], ["bad", "new"]],
  [["bank/x bad", "a/x bad paused"], ["new"]],
] as const)("with %j, an undo withdraws %j", ([instances, withdrawn]) => {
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
  expect(afterResume({ ...status, ...first, stopped }, ["a/y"])).toEqual({
    ...status,
    ...first,
    wave: [],
    skipped: ["a/y"],
    excused: ["a/x"],
  });
});

test.for([
  ["is in the wave", "old", { rollout: first }, "new"],
  ["waits for its wave", "old", { rollout: second }, "old"],
  ["is ordered into a stopped wave", "", { rollout: { ...first, stopped } }, "old"],
  ["is new", "", {}, "old"],
  ["was skipped", "new", { rollout: { skipped: ["a/x"] } }, "old"],
  ["runs a withdrawn revision", "new", { rollout: first, withdrawn: "new" }, "old"],
] as const)("the revision of an instance that %s", ([, revision, stored, wanted]) => {
  const object = { apiVersion: "a/v1", kind: "App", metadata: { namespace: "a", name: "x" }, status: { revision } };
  expect(revisionFor(object, assignmentOf(definitionOf(stored), ["old", "new"]), ["old", "new"])).toBe(wanted);
});

test.for([
  [{}, { isActive: true, isReady: true }],
  [{ generation: 2 }, { isReady: false }],
  [{ annotations: { "slipway/paused": "true" } }, { isActive: false }],
  [{ annotations: { "slipway/paused": "false" } }, { isActive: true }],
  [{ deletionTimestamp: "2030-01-01T00:00:00Z" }, { isActive: false }],
] as const)("an instance with %j counts as %j", ([metadata, wanted]) => {
  const status = { conditions: [{ type: "Ready", status: "True", observedGeneration: 1 }] };
  expect(
    rolloutInstanceOf({ apiVersion: "a/v1", kind: "App", metadata: { generation: 1, ...metadata }, status }),
  ).toMatchObject(wanted);
});

test.for([
  ["RolloutStopped", { rollout: { stopped } }, "stalled"],
  ["RolloutStopped", {}, "unseen"],
  ["Withdrawn", { withdrawn: "new" }, "stalled"],
  ["Withdrawn", {}, "unseen"],
  ["NotOwned", { generation: 2 }, "unseen"],
] as const)("a reported %s with %j is %s", ([reason, stored, state]) => {
  const conditions = [
    { type: "Ready", status: "False", reason, observedGeneration: 1 },
    { type: "Stalled", status: "True", reason },
  ];
  expect(stateOf(definitionOf({ ...stored, conditions })).state).toBe(state);
});

test.for([
  [["a/x", "a/y waiting"], [], true],
  [["a/x waiting", "a/y new"], ["a/x", "a/y"], false],
  [["a/x", "a/y bad"], ["a/y"], false],
  [["a/x", "a/y stalled Recovering"], ["a/y"], true],
  [["a/x stalled", "a/y new paused"], ["a/x"], true],
] as const)("after an undo that a/x was part of, %j leaves %j pending", ([instances, pending, hasEnded]) => {
  expect(
    returnProgressOf({ stable: "old", withdrawn: ["bad", "new"] }, instances.map(instance), new Set(["a/x"])),
  ).toMatchObject({ pending, hasEnded });
});
