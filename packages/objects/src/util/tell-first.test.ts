import { expect, test } from "vitest";
import { tellFirst } from "./tell-first.ts";

test("a hundred are told, the rest is counted", () => {
  const items = Array.from({ length: 103 }, (_, index) => index);
  const described: number[] = [];
  const texts = tellFirst(items, (item) => {
    described.push(item);
    return `item ${item}`;
  });
  expect(texts).toHaveLength(101);
  expect(texts.slice(99)).toEqual(["item 99", "3 more"]);
  expect(described).toHaveLength(100); // words cost more than a number
  expect(tellFirst(["a", "b"])).toEqual(["a", "b"]);
});
