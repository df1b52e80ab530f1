import { expect, test } from "vitest";
import { lackAfterTry } from "./missing-inputs.ts";

const passed = { revisions: "r1", target: ["r2"] };
const failed = { failure: "it answers 503" };
const begun = { revisions: "r2", untilMs: 5 };
const stopped = { stopped: { reason: "RolloutStopped" } };

test.for([
  { title: "has passed before the move", stored: { before: passed }, untilMs: 61_000 },
  { title: "runs again after a stop", stored: { before: passed }, when: "again", rollout: stopped, untilMs: 61_000 },
  { title: "has lacked it before", stored: { before: passed, postponed: { lack: begun } }, untilMs: 5 },
  {
    title: "has lacked it with other code",
    stored: { before: passed, postponed: { lack: { ...begun, revisions: "r0" } } },
    untilMs: 61_000,
  },
  { title: "is still broken after a fix", stored: { before: { target: ["r1"] }, after: failed }, untilMs: 61_000 },
  { title: "runs before the move", stored: { before: passed }, when: "before" },
  { title: "has failed before the move", stored: { before: { ...passed, ...failed } } },
  { title: "has not run before the move", stored: {} },
  { title: "has passed only before an earlier move", stored: { before: { target: ["r1"] } } },
  {
    title: "could not start under an earlier controller, in a release that has stopped",
    stored: { before: passed, postponed: { cannotStart: true } },
    rollout: stopped,
  },
])("the lack of a verification that $title ends at $untilMs", ({ stored, when = "after", rollout = {}, untilMs }) => {
  const context = {
    parent: { object: { status: { reconciled: { actions: { verifications: [{ name: "verify.a", ...stored }] } } } } },
    verifying: { request: { when, subject: { revisions: "r2" } } },
    kind: { state: { definition: { status: { rollout } } } },
    host: { now: () => new Date(1_000) },
  };
  expect(lackAfterTry("verify.a", context as never)?.untilMs).toBe(untilMs);
});
