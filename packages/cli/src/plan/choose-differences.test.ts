import type { Difference, JsonValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { chooseDifferences } from "./choose-differences.ts";

const plain = [..."abcde"].map((name): Difference => ({ change: "added", path: `spec.${name}`, after: 1 }));

test("a single difference is never only counted", () => {
  expect(chooseDifferences(plain.slice(1))).toHaveLength(4);
  expect(chooseDifferences(plain)).toHaveLength(3);
});

test.for<[JsonValue, boolean]>([
  [{ image: "backup:2" }, true],
  [{ steps: [{ run: { command: ["sh"] } }] }, true],
  [{ labels: { image: "x" }, readinessProbe: { exec: { command: ["true"] } } }, false],
])("the whole block %j is shown: %s", ([value, isShown]) => {
  const blocks: Difference[] = [
    { change: "added", path: "spec.backup", after: value },
    { change: "removed", path: "spec.backup", before: value },
  ];
  for (const block of blocks) expect(chooseDifferences([...plain, block]).includes(block)).toBe(isShown);
});
