import { expect, test } from "vitest";
import { type ChildWriteFacts, mayWriteChild } from "./may-write.ts";

const creation: ChildWriteFacts = {
  action: "create",
  recorded: undefined,
  waits: false,
  others: "accepted",
  deferredUses: [],
};
const using = (exists: boolean, isRefused: boolean) => ({ deferredUses: [{ exists, isRefused }] });

test.for<[string, Partial<ChildWriteFacts>, boolean]>([
  ["a new child", {}, true],
  ["a change that waits", { action: "change", waits: true }, false],
  ["a new child beside a refused one", { others: "refused" }, true],
  ["a new child while a name is taken", { others: "taken" }, false],
  ["a change while a name is taken", { action: "change", others: "taken" }, true],
  ["a repair while a name is taken", { recorded: {}, others: "taken" }, true],
  ["another run of a Job while a name is taken", { recorded: { isComplete: true }, others: "taken" }, false],
  ["a replacement", { action: "recreate" }, true],
  ["a replacement beside a refused child", { action: "recreate", others: "refused" }, false],
  ["a change whose settings are refused", { action: "change", recorded: {}, ...using(true, true) }, false],
  ["a repair with the old settings, as the new are refused", { recorded: {}, ...using(true, true) }, true],
  ["a repair whose settings are missing", { recorded: {}, ...using(false, true) }, false],
  ["a repair whose settings are about to change", { recorded: {}, ...using(true, false) }, false],
])("%s", ([, facts, expected]) => {
  expect(mayWriteChild({ ...creation, ...facts })).toBe(expected);
});
