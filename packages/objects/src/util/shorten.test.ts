import { expect, test } from "vitest";
import { shorten } from "./shorten.ts";

test.for([
  ["", 4, ""],
  ["abcd", 4, "abcd"],
  ["abcdefgh", 4, "ab… (4 characters left out) …gh"],
  ["a😀😀b", 4, "a\ufffd… (2 characters left out) …\ufffdb"],
  ["abcdefghi", 5, "ab… (5 characters left out) …hi"],
] as const)("%s in %i", ([text, maxLength, shown]) => {
  expect(shorten(text, maxLength)).toBe(shown);
});
