import { expect, test } from "vitest";
import { IndexSet } from "./indexes.ts";

test.for([
  ["", []],
  ["3", [3]],
  ["0,1", [0, 1]],
  ["0-2,5,7-9", [0, 1, 2, 5, 7, 8, 9]],
] as const)("%j", ([text, indexes]) => {
  expect(`${IndexSet.of(indexes)}`).toBe(text);
  expect([...Array(10).keys()].filter((index) => IndexSet.parse(text, 10).has(index))).toEqual(indexes);
});

test("a huge range is not expanded, and ends at the number of completions", () => {
  expect([...IndexSet.parse("1-2000000000", 2_000_000_002).missing(2_000_000_002)]).toEqual([0, 2_000_000_001]);
  expect(IndexSet.parse("0-2000000000", 2).size).toBe(2);
});
