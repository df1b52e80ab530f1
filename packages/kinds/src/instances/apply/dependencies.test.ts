import { expect, test } from "vitest";
import { mustAwaitDependency, writePurposeOf } from "./dependencies.ts";

test.each([
  ["change", "indirect", true, true],
  ["repair", "indirect", false, false],
  ["repair", "direct", true, true],
  ["fix", "direct", true, false],
  ["fix", "Job", true, true],
  ["undo", "Job", true, false],
  ["undo", "direct", false, true],
] as const)("%s, %s dependency, child exists: %s, waits: %s", (purpose, sort, exists, waits) => {
  expect(mustAwaitDependency({ isDirect: sort !== "indirect", isJob: sort === "Job" }, purpose, exists)).toBe(waits);
});

test.each([
  ["forward", false, "ready", "change"],
  ["rollback", false, "ready", "change"],
  ["rollback", "broken", "waiting", "fix"],
  ["undo", "already", "waiting", "undo"],
  ["forward", "broken", "new", "fix"],
  ["forward", "already", "ready", "repair"],
  ["forward", "already", "new", "change"],
  ["forward", "settling", "ready", "change"],
  ["forward", "settling", "failed", "repair"],
  ["forward", false, "deleted", "repair"],
] as const)("%s, was down: %s, the child is %s: it is a %s", (direction, wasDown, child, purpose) => {
  expect(writePurposeOf(direction, wasDown, child)).toBe(purpose);
});
