import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { formatJson } from "../json/json.ts";
import { readYamlDocuments } from "../yaml.ts";
import { readSimpleYaml } from "./yaml-simple.ts";

test.for([
  {
    rule: "what kubectl prints",
    text: "a:\n  b: 1\n  c:\n  - d: x\n    e: \"y\"\n  - - f\n    - ''\n  g: []\n  h: {}\n",
  },
  { rule: "what people write", text: "# c\na: b # d\n\ne:\n  - 1\n  # f\n  -\n    g: h\n  -\ni:\n" },
  { rule: "lists in brackets", text: 'a: [b, yes]\nc: [["d"], ["e", "f, [g]"]]\n' },
  { rule: "mappings in braces", text: `a: {b: 1, c: [d e, {f: 'g'}]}\nh:\n- { "i": .j }\n` },
  { rule: "wrapped scalars", text: "a: b\n  c\nd: \"e\n  \\ f\"\ng:\n- 'h\n  i'\n" },
  { rule: "blocks", text: "a: |\n  x\n\n    y\n\nb: |-\n  z\nc:\n- |\n  w\n- v\n" },
])("it reads $rule", ({ text }) => {
  expect(readSimpleYaml(text)).toBeDefined();
});

test.for(
  [
    "a: [b: c]\n",
    "a: {b}\n",
    "a: {b: 1, b: 2}\n",
    "a: {__proto__: 1}\n",
    "a: [b,\n  c]\n",
    `a: ${"[".repeat(200)}${"]".repeat(200)}\n`,
    'a: ["b",]\n',
    "a: b\n\n  c\n",
    "a: &b c\n",
    "a: 1\na: 2\n",
    "y: 1\n",
    "a: >\n  b\n",
    "a: |+\n  b\n",
    "a: |2\n  b\n",
    "a\n",
    "- a\n",
    " a: b\n",
    "a: b: c\n",
    "a: .inf\n",
    "a:\tb\n",
    '"a\\n": b\n',
    "__proto__: 1\n",
    "...\n",
    "",
  ].map((text) => ({ text })),
)("it leaves $text to the parser", ({ text }) => {
  expect(readSimpleYaml(text)).toBeUndefined();
});

describe("whatever it reads, the parser reads it as the same", () => {
  /** A tab in a comment of its own is not simple, and changes nothing. */
  const byParser = (text: string): string =>
    formatJson(readYamlDocuments(`#\t\n${text}`, { source: "f" }).map(({ value }) => value));

  const start = fc.constantFrom("", "", "", "  ", "  ", "    ", " ", "- ", "- - ", "  - ", "-   ", "    - ", "# ", "-");
  const key = fc.constantFrom(
    "a: ",
    "b:",
    "c: ",
    "k:  ",
    "a/b.c: ",
    '"q r": ',
    '"": ',
    "e5: ",
    "d:x",
    "_: ",
    "",
    "on: ",
  );
  const end = fc.constantFrom(
    ...[
      "",
      "",
      "1",
      "x",
      "x y",
      "-1",
      "--p=1",
      "-",
      "- x",
      "|",
      "|-",
      "[]",
      "{}",
      "''",
      "'it''s'",
      '"a\\nb"',
      '"a\\\\"',
    ],
    ...[
      ' "',
      "x # c",
      "x #c",
      "x#c",
      "# c",
      "a: b",
      "a:b",
      "a:",
      ":a",
      "~",
      "null",
      "yes",
      "0777",
      "1e3",
      ".5",
      "<<",
      "=",
    ],
    ...[
      "'x' # c",
      "'x",
      '"x',
      "x'",
      "[a]",
      "*a",
      "&a",
      "!a",
      "%a",
      "@a",
      "?",
      "? a",
      "é",
      "x  ",
      "|  ",
      "---",
      "...",
      "| # c",
    ],
  );
  const line = fc.tuple(start, key, end).map((parts) => parts.join(""));
  const blockLine = fc.tuple(
    fc.constantFrom("  ", "    ", " ", ""),
    fc.constantFrom("x", "", "# c", "- y", "a: b", "z'", '\\ z"', "z\\", "z # c"),
  );
  const lines = fc.array(
    fc.oneof(
      { arbitrary: line, weight: 4 },
      blockLine.map((parts) => parts.join("")),
    ),
    {
      minLength: 1,
      maxLength: 8,
    },
  );

  test("random lines", () => {
    let simple = 0;
    fc.assert(
      fc.property(lines, (texts) => {
        const text = `a: 0\n${texts.join("\n")}\n`.replace(/^---/gm, "x");
        const read = readSimpleYaml(text);
        if (read === undefined) return;
        simple += 1;
        expect(byParser(text)).toBe(formatJson([read.value]));
      }),
      { numRuns: 20_000 },
    );
    expect(simple).toBeGreaterThan(200);
  });

  test("random flow collections", () => {
    const word = fc.constantFrom(
      ...["x", "x y", "x -y", "1", "-1", "0777", "1e3", "1_0", ".5", ".a.b", "a/b", "yes", "null", "2001-01-01", "--p"],
      ...["''", "'it''s'", "'a, b]'", '"a\\n}"', '"a\\""', "", "-", "- x", "...", "a:b", "a: b", "x # c", "*a", "'x"],
    );
    const comma = fc.constantFrom(", ", ", ", ",", " , ", " ", ",\n  ");
    const name = fc.constantFrom("a: ", "b: ", "c:  ", "d/e: ", '"f g": ', "on: ", "h:", "");
    const { flow } = fc.letrec<{ flow: string; value: string }>((tie) => ({
      value: fc.oneof({ maxDepth: 3 }, word, tie("flow")),
      flow: fc
        .tuple(fc.boolean(), fc.array(fc.tuple(name, tie("value")), { maxLength: 3 }), comma, fc.constantFrom("", " "))
        .map(([isList, members, between, pad]) => {
          const inside = pad + members.map(([key, value]) => (isList ? value : key + value)).join(between) + pad;
          return isList ? `[${inside}]` : `{${inside}}`;
        }),
    }));
    const before = fc.constantFrom("a: ", "a:\n- ", "a:\n  - b: ");
    const after = fc.constantFrom("", "", "\nz: 1", "\n  z: 1", "\n   z", " z", ": z", " # c");
    let simple = 0;
    fc.assert(
      fc.property(before, flow, after, (...parts) => {
        const text = `${parts.join("")}\n`;
        const read = readSimpleYaml(text);
        if (read === undefined) return;
        simple += 1;
        expect(byParser(text)).toBe(formatJson([read.value]));
      }),
      { numRuns: 5_000, seed: 1 },
    );
    expect(simple).toBeGreaterThan(500);
  });
});
