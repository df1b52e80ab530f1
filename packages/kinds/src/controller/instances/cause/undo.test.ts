import type { ObjectKey } from "@slipway/objects";
import { expect, test } from "vitest";
import { isUndo } from "./undo.ts";

test.for([
  ["a new revision", "stable", "new", { revision: "new" }, false],
  ["a rollback", "stable", "older", { revision: "older" }, true],
  ["the check of a reverted commit", "abandoned", "stable", { revision: "abandoned" }, true],
  ["its wave", "abandoned", "stable", { revision: "stable", isReturn: true }, true],
  ["an instance that catches up meanwhile", "older", "stable", { revision: "stable", isReturn: true }, false],
  ["a late move from an abandoned revision to its fix", "abandoned", "stable", { revision: "stable" }, false],
] as const)("%s", ([, from, name, rollout, expected]) => {
  const status = { revision: name, completedRevisions: ["older", "stable"], rollout };
  const kind = { state: { definition: { metadata: {}, spec: {}, status } } };
  const context = { parent: { object: { status: { revision: from } } }, revision: { name }, kind };
  expect(isUndo("child" as ObjectKey, context as never)).toBe(expected);
});
