import { expect, test } from "vitest";
import { diffWithoutPasswords } from "../secrets/passwords.ts";
import { formatDifference } from "./diff.ts";

const list = (letters: string) => ({ rules: [...letters].map((id) => ({ id })) });

test.for<[string, string, string[]]>([
  ["abc", "axbc", ['rules[1]: added {"id":"x"}']],
  ["abc", "bc", ['rules[0]: removed {"id":"a"}']],
  ["abcd", "xabyd", ['rules[0]: added {"id":"x"}', 'rules[3].id: "c" → "y"']],
  ["abcd", "dabc", ['rules[0]: added {"id":"d"}', 'rules[3]: removed {"id":"d"}']],
  ["aab", "xab", ['rules[0].id: "a" → "x"']],
  ["ab", "ba", ['rules[0].id: "a" → "b"', 'rules[1].id: "b" → "a"']],
])("a plan aligns the items %s with %s", ([before, after, lines]) => {
  expect(diffWithoutPasswords(list(before), list(after), true).map(formatDifference)).toEqual(lines);
});
