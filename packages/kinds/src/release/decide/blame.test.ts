import { expect, test } from "vitest";
import { isAffected } from "./blame.ts";

test.for([
  [{ state: "Changed" }, true],
  [{ state: "Unchanged" }, false],
  [{ state: "Edited" }, true],
  [{ state: "Edited", tree: { state: "Changed" } }, true],
  [{ state: "Edited", tree: { state: "Unchanged" } }, false],
] as const)("a leader that has made no check reads %j as affected: %s", ([change, expected]) => {
  const instance = { key: "a/x", revision: "new", change };
  expect(isAffected({ instance, kind: { latest: "new" } } as never)).toBe(expected);
});
