import { expect, test } from "vitest";
import { type BeginFacts, mayBegin } from "./job-turns.ts";

const changing = { isHookBusy: false, pending: [], isTaken: false, isChanging: true, isStuck: false, isNested: false };

test.each<[string, Partial<BeginFacts>, boolean]>([
  ["at rest", { isChanging: false }, true],
  ["during a change", {}, false],
  ["after a failed change", { isStuck: true }, true],
  ["after a failed upgrade hook", { isStuck: true, pending: ["pre-upgrade"] }, true],
  ["after a failed install hook", { isStuck: true, pending: ["post-install"] }, false],
  ["beside an overdue hook", { isStuck: true, isHookBusy: true }, false],
  ["among another's objects", { isStuck: true, isTaken: true }, false],
  ["below a parent that changes", { isNested: true }, true],
  ["below a parent whose hook is still to come", { isNested: true, pending: ["post-upgrade"] }, false],
])("whether an action begins %s", (_, facts, expected) => {
  expect(mayBegin({ ...changing, ...facts })).toBe(expected);
});
