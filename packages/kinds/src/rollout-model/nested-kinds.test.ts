import { expect, test } from "vitest";
import { deferRejection, findNestedWait, nestedKinds, reconsiderRejection, spreadsRevision } from "./nested-kinds.ts";

test("nested kinds are found at any depth, also in a circle", () => {
  const all = ["ab", "bc", "ca", "da"].map(([name, inner]) => ({ metadata: { name }, spec: { creates: [inner] } }));
  expect(nestedKinds(all[0] as never, all as never)).toEqual([all[1], all[2]]);
});

test.for([
  ["Ready", "Ready", "inner", undefined],
  ["Reconciling", "RollingOut", undefined, "RollingOut"],
  ["Reconciling", "Waiting", undefined, "RollingOut"],
  ["Reconciling", "Deleting", "inner", undefined],
  ["Stalled", "RolloutStopped", undefined, "RolloutStopped"],
  ["Stalled", "IncompatibleSchema", undefined, "RolloutStopped"],
  ["Stalled", "Withdrawn", "inner", "RolloutStopped"],
  ["Stalled", "Withdrawn", undefined, undefined],
])("an inner kind that is %s with %s, while the outer waits for %s: %s", ([type, reason, waitsFor, expected]) => {
  const conditions = [
    { type, status: "True", reason },
    ...(type === "Ready" ? [] : [{ type: "Ready", status: "False", reason }]),
  ];
  const metadata = { name: "inner", annotations: { "slipway/withdrawn": "a" } };
  const inner = { metadata, spec: { kind: "Inner" }, status: { revision: "a", rollout: { stopped: {} }, conditions } };
  expect(findNestedWait("Outer", { revision: "b", waitsFor }, [inner as never])?.outcome.reason).toBe(expected);
});

test.for([
  ["removes a used field", true, "", false],
  ["has another misfit", false, 'the value "it would be removed" is too long', true],
  ["removes a used field, as an earlier release has stored it", undefined, "a/b: spec.size would be removed", false],
] as const)("whether an outer kind waits for an inner schema that %s", ([, removesUsedField, message, waits]) => {
  const conditions = [
    { type: "Stalled", status: "True" },
    { type: "Ready", status: "False", reason: "IncompatibleSchema", message },
  ];
  const inner = { metadata: {}, spec: {}, status: { revision: "a", removesUsedField, conditions } };
  expect(findNestedWait("Outer", { revision: "b" }, [inner as never]) !== undefined).toBe(waits);
});

test.for([
  ["a new wave", 1, 2, false, ["a"], true],
  ["a wave that goes on", 1, 1, false, ["a"], false],
  ["the end of the last wave", 1, 1, true, ["a"], false],
  ["a revision without instances", 0, 0, true, ["a"], true],
  ["the first revision", 0, 0, true, [], false],
  ["a completed revision", 0, 0, true, ["b"], false],
] as const)("whether %s waits for nested kinds", ([, before, after, isComplete, completed, waits]) => {
  const at = (waves: number) => ({ revision: "b", waves });
  expect(spreadsRevision(at(before), at(after), isComplete, completed)).toBe(waits);
});

test.for([
  ["the same inner kind, soon", [1], 2_000, 3_000, true],
  ["the same inner kind, later", [1], 6_000, 0, true],
  ["a changed inner kind", [2], 6_000, 5_000, false],
  ["no inner kind", [], 0, 0, true],
] as const)("a failed check with %s", ([, generations, nowMs, delayMs, staysRejected]) => {
  const inner = (generation: number) => ({ metadata: { uid: "1", generation } }) as never;
  const status = { revision: "b", stopped: { reason: "RevisionRejected", message: "" } } as const;
  const { failed } = deferRejection(status, [inner(1)], undefined, 0);
  expect(deferRejection(status, generations.map(inner), failed, nowMs).delayMs).toBe(delayMs);
  expect(reconsiderRejection(status, generations.map(inner), failed).status.stopped !== undefined).toBe(staysRejected);
});
