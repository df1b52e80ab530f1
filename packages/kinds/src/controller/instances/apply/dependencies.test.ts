import { expect, test } from "vitest";
import { waitsFor } from "./dependencies.ts";

test.each([
  ["change", "indirect", true, true],
  ["repair", "indirect", false, false],
  ["repair", "direct", true, true],
  ["fix", "direct", true, false],
  ["fix", "Job", true, true],
  ["undo", "Job", true, false],
  ["undo", "direct", false, true],
] as const)("%s, %s dependency, child exists: %s, waits: %s", (purpose, sort, exists, waits) => {
  expect(waitsFor({ isDirect: sort !== "indirect", isJob: sort === "Job" }, purpose, exists)).toBe(waits);
});
