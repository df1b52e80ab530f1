import { expect, test } from "vitest";
import type { JsonValue } from "../json/json.ts";
import { createFieldLocator, readManifests, readYaml } from "../yaml.ts";

const read = (text: string): JsonValue => readYaml(text, { source: "f" });

// The values are those that kubectl 1.34 reads.
test.for<[string, JsonValue]>([
  ['"one\ntwo"', "one two"],
  ["'one\n  two'", "one two"],
  ['"\none\n\n# two\n- three: 4\n"', " one\n# two - three: 4 "],
  ['"one\\\ntwo"', "onetwo"],
  ['"one\r\n\ttwo"', "one two"],
  ["'one''\n  - two'", "one' - two"],
  ["[one,\ntwo]", ["one", "two"]],
  ["[one\ntwo]", ["one two"]],
  ["[\n  one, # first\n  two\n]", ["one", "two"]],
  ['{\n"one": [\n1\n],\ntwo: "a\nb"\n}', { one: [1], two: "a b" }],
  ["&name [\none]", ["one"]],
  ['"one"# comment', "one"],
  ["[apply, -f, -]", ["apply", "-f", "-"]],
  ["\n  |\n    one\n    two", "one\ntwo\n"],
  ["\n  >-\n   one\n   two", "one two"],
  ["\n\n#comment\n  |2-\n     one\n    two", " one\ntwo"],
  ["&name\n  |+ # comment\n    one\n", "one\n\n"],
  ["\n  |-", ""],
  ["{file: -}", { file: "-" }],
  [String.raw`["it\'s", "\\'", '\']`, ["it's", "\\'", "\\"]],
])("%j is read, and so is what follows it", ([text, value]) => {
  expect(read(`a:\n  b: ${text}\n  c: |\n    "d\ne: 1\n`)).toEqual({ a: { b: value, c: '"d\n' }, e: 1 });
  expect(read(`a:\n  - ${text}\n  - c\n`)).toEqual({ a: [value, "c"] });
});

test.for([
  ['a: "one\nb: 2\nc: "three"\n', /^f:1:4: this quote is not closed/],
  ['? "a"\n  - b\n', /^f:2:3: this follows a key without a colon/],
  ["a: [one\nb: 2\nc: 3\n", /^f:2:1: .* end with a \]/],
  ['a: "one\n---\ntwo"\n', /^f:1:4: this quote is not closed/],
  ['a: "one\ntwo"\nb: "\\q"\n', /^f:3:5: invalid escape/],
  ["a: [\"\\'\\'\", *b]\n", /^f:1:13: there is no anchor/],
] as const)("the error in %j is reported at its cause", ([text, message]) => {
  expect(() => read(text)).toThrow(message);
});

test.for(["a: 1\n|\n  b\n", "a:\n  b:\n|\n    c\n", "- a\n|\n  b\n"])("the block in %j belongs to nothing", (text) => {
  expect(() => read(text)).toThrow(/^f:\d+:\d+: /);
});

test("fields after an unindented line are found at their place", () => {
  const text = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  finalizers: [\na]\n  name: y\n";
  expect(createFieldLocator(text)({ line: 1, field: "metadata.name" })).toEqual({ line: 6, column: 3 });
  expect(() => readManifests(text, { source: "f" })).toThrow("f:6:9: metadata.name");
});

test("unindented brackets count towards the depth until they are closed", () => {
  expect(() => read(`a: ${"[\n".repeat(50_000)}`)).toThrow("nests too deep");
  const entries = Array.from({ length: 2_000 }, (_, index) => `k${index}: [\na]\n`);
  expect(read(entries.join(""))).toHaveProperty("k1999", ["a"]);
});
