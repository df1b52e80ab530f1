import { expect, test } from "vitest";
import { type ReconcileOutcome, reconciling, stalled } from "../definition/outcome.ts";
import { conditionsFor } from "./conditions.ts";
import { findStatusTransition } from "./transition.ts";

const unseen = { apiVersion: "a/v1", kind: "App", metadata: { name: "a" } };
const at = (outcome: ReconcileOutcome, rest = {}) => ({
  ...unseen,
  status: { revision: "r1", conditions: conditionsFor(unseen, outcome, "2026-01-01T00:00:00Z"), ...rest },
});
const [waiting, rollingOut] = [reconciling("Waiting", "for a"), reconciling("RollingOut", "")];

test.for([
  ["a first report", unseen, at(waiting), "Reconciling"],
  ["a retry with another message", at(stalled("ApplyFailed", "1")), at(stalled("ApplyFailed", "2")), undefined],
  ["a wait that stalls", at(waiting), at(stalled("Waiting", "for a")), "Stalled"],
  ["another cause", at(stalled("ApplyFailed", "")), at(stalled("NotOwned", "")), "Stalled"],
  ["another revision", at(waiting), at(waiting, { revision: "r2" }), "Reconciling"],
  [
    "the next wave",
    at(rollingOut, { rollout: { waves: 1 } }),
    at(rollingOut, { rollout: { waves: 2 } }),
    "Reconciling",
  ],
  ["a pause", at(waiting), at({ state: "paused", reason: "Paused", message: "" }), "Paused"],
] as const)("%s", ([, before, after, state]) => {
  expect(findStatusTransition(before, after)?.state).toBe(state);
});
