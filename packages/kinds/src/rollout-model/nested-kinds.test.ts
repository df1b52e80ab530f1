import { expect, test } from "vitest";
import { findNestedWait, nestedKinds } from "./nested-kinds.ts";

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
