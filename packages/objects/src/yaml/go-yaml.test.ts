import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { JsonValue } from "../json/json.ts";
import { readYaml } from "../yaml.ts";
import { goYaml } from "./go-yaml.ts";

/** What go-yaml 2 prints for each text as a value. */
const texts: readonly (readonly [text: string, printed: string])[] = [
  ["", '""'],
  ["a", "a"],
  ["a b", "a b"],
  ["a:b", "a:b"],
  ["a: b", "'a: b'"],
  ["a #b", "'a #b'"],
  ["a#b", "a#b"],
  ["- a", "'- a'"],
  ["-", "'-'"],
  ["-a", "-a"],
  ["? a", "'? a'"],
  ["?a", "?a"],
  [":", "':'"],
  ["---", "'---'"],
  ["...", "'...'"],
  ["#a", "'#a'"],
  ["{}", "'{}'"],
  ["[a]", "'[a]'"],
  ["a,b", "a,b"],
  ["*a", "'*a'"],
  ["&a", "'&a'"],
  ["!a", "'!a'"],
  ["|", "'|'"],
  [">", "'>'"],
  ["%a", "'%a'"],
  ["@a", "'@a'"],
  ["`a", "'`a'"],
  ["it's", "it's"],
  ["'a'", "'''a'''"],
  ['"a"', "'\"a\"'"],
  ["a\\b", "a\\b"],
  [" a", "' a'"],
  ["a ", "'a '"],
  ["true", '"true"'],
  ["yes", '"yes"'],
  ["n", '"n"'],
  ["Off", '"Off"'],
  ["oFF", "oFF"],
  ["null", '"null"'],
  ["~", '"~"'],
  ["nUll", "nUll"],
  ["1", '"1"'],
  ["-1", '"-1"'],
  ["1.5", '"1.5"'],
  ["1e3", '"1e3"'],
  ["0x1F", '"0x1F"'],
  ["0o17", '"0o17"'],
  ["017", '"017"'],
  ["089", '"089"'],
  ["0b11", '"0b11"'],
  ["1_000", '"1_000"'],
  [".5", '".5"'],
  ["._5", "._5"],
  [".inf", '".inf"'],
  ["1.", '"1."'],
  ["18446744073709551616", '"18446744073709551616"'],
  ["1e400", "1e400"],
  ["12:30", '"12:30"'],
  ["12:30:45.5", '"12:30:45.5"'],
  ["12:60", "12:60"],
  ["1.2.3", "1.2.3"],
  ["2026-11-30", '"2026-11-30"'],
  ["2026-02-30", "2026-02-30"],
  ["2026-11-30T12:26:32Z", '"2026-11-30T12:26:32Z"'],
  ["2026-11-30T12:26:32.5+01:00", '"2026-11-30T12:26:32.5+01:00"'],
  ["2026-11-30 12:26:32", '"2026-11-30 12:26:32"'],
  ["2026-11-30T25:00:00Z", "2026-11-30T25:00:00Z"],
  ["é日", "é日"],
  ["😀", '"\\U0001F600"'],
  ["a\tb", '"a\\tb"'],
  ["a\rb", '"a\\rb"'],
  ["\u0000\u001b\u007f", '"\\0\\e\\x7F"'],
  ["\u0085\u00a0", '"\\N\u00a0"'],
  ["\ufeffa", '"\\uFEFF\\x61"'],
  ["\ufffe", '"\\uFFFE"'],
  ["a\n", "|\n  a"],
  ["a\nb", "|-\n  a\n  b"],
  ["a\n\n", "|+\n  a\n"],
  ["\n", "|2+\n"],
  ["\na", "|2-\n\n  a"],
  [" a\nb", "|2-\n   a\n  b"],
  ["a \nb", '"a \\nb"'],
  ["a\nb ", '"a\\nb "'],
];

test.for(texts)("the text %j", ([text, printed]) => {
  expect(goYaml({ k: text })).toBe(`k: ${printed}\n`);
});

const word = "word ".repeat(20);

test.for<{ what: string; value: JsonValue; printed: string }>([
  {
    what: "members sorted, blocks inside each other, lists to the left",
    value: { b: [{ d: 1, c: [] }, [1, [2]], "x"], a: { z: {}, k: null }, c: true },
    printed: "a:\n  k: null\n  z: {}\nb:\n- c: []\n  d: 1\n- - 1\n  - - 2\n- x\nc: true\n",
  },
  {
    what: "numbers in keys by their value, letters behind other characters",
    value: { a10: 1, a9: 1, a02: 1, a2: 1, aB: 1, "a-1": 1, a_b: 1, "f:x": 1, ".": 1, "1": 1, Z: 1 },
    printed: '.: 1\n"1": 1\nZ: 1\na-1: 1\na_b: 1\na2: 1\na02: 1\na9: 1\na10: 1\naB: 1\nf:x: 1\n',
  },
  {
    what: "numbers as Go has them",
    value: [0, -1, 1.5, 1e6, 1e20, 1e21, 1e-7, 123_456_789_012, 1_234_567.5, 18_446_744_073_709_551_615n],
    printed:
      "- 0\n- -1\n- 1.5\n- 1000000\n- 1e+20\n- 1e+21\n- 1e-07\n- 123456789012\n- 1.2345675e+06\n- 18446744073709551615\n",
  },
  { what: "an integer that Go has not keeps its digits", value: 10n ** 20n + 1n, printed: "100000000000000000001\n" },
  { what: "undefined is absent", value: { a: undefined, b: { c: undefined } }, printed: "b: {}\n" },
  {
    what: "long text goes on in the next line, at the first blank behind column 80",
    value: { k: `${word}${word}end` },
    printed: `k: ${"word ".repeat(15)}word\n  ${"word ".repeat(15)}word\n  ${"word ".repeat(8)}end\n`,
  },
  {
    what: "in quotes too, where a second blank needs a backslash",
    value: { k: `\t${"x".repeat(80)}  y z` },
    printed: `k: "\\t${"x".repeat(80)}\n  \\ y z"\n`,
  },
  {
    what: "long keys have a question mark",
    value: { [`${"k".repeat(128)}`]: 1, [`${"k".repeat(129)}`]: { a: 1 } },
    printed: `${"k".repeat(128)}: 1\n? ${"k".repeat(129)}\n: a: 1\n`,
  },
  { what: "keys of several lines", value: { "a\nb": [1] }, printed: "? |-\n  a\n  b\n: - 1\n" },
  { what: "a key that would merge is quoted, unlike Kubernetes'", value: { "<<": 1 }, printed: '"<<": 1\n' },
  { what: "line separators are escaped, unlike Kubernetes'", value: "a\u2028b", printed: '"a\\Lb"\n' },
])("$what", ({ value, printed }) => {
  expect(goYaml(value)).toBe(printed);
});

describe("answers of kube-apiserver 1.36", () => {
  const watchTypes = "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";

  test.for<{ what: string; value: JsonValue; printed: string }>([
    {
      what: "a Status whose message is folded",
      value: {
        kind: "Status",
        apiVersion: "v1",
        metadata: {},
        status: "Failure",
        message: `only the following media types are accepted: ${watchTypes}`,
        reason: "NotAcceptable",
        code: 406,
      },
      printed: `apiVersion: v1
code: 406
kind: Status
message: 'only the following media types are accepted: application/json;stream=watch,
  application/vnd.kubernetes.protobuf;stream=watch'
metadata: {}
reason: NotAcceptable
status: Failure
`,
    },
    {
      what: "a Status with quotes in its message",
      value: {
        status: "Failure",
        message: 'widgets.record.example.dev "missing" not found',
        details: { name: "missing", group: "record.example.dev", kind: "widgets" },
      },
      printed: `details:
  group: record.example.dev
  kind: widgets
  name: missing
message: widgets.record.example.dev "missing" not found
status: Failure
`,
    },
    {
      what: "metadata with managed fields",
      value: {
        metadata: {
          resourceVersion: "3477",
          creationTimestamp: "2026-11-30T12:26:32Z",
          managedFields: [{ fieldsV1: { "f:spec": { ".": {}, "f:mode": {} } }, time: "2026-11-30T12:26:32Z" }],
          continue: "",
        },
        spec: { note: "<é>" },
      },
      printed: `metadata:
  continue: ""
  creationTimestamp: "2026-11-30T12:26:32Z"
  managedFields:
  - fieldsV1:
      f:spec:
        .: {}
        f:mode: {}
    time: "2026-11-30T12:26:32Z"
  resourceVersion: "3477"
spec:
  note: <é>
`,
    },
    {
      what: "a Table",
      value: {
        columnDefinitions: [
          {
            name: "Name",
            description:
              "Name must be unique within a namespace. Is required when creating resources, although some resources may allow " +
              "a client to request the generation of an appropriate name automatically. Name is primarily intended for " +
              "creation idempotence and configuration definition. Cannot be updated. More info: " +
              "https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names",
          },
          {
            format: "",
            description:
              'Custom resource definition column (in JSONPath format): .status.conditions[?(@.type=="Ready")].status',
          },
        ],
        rows: [{ cells: ["b", 1, null, "0s"] }],
      },
      printed: `columnDefinitions:
- description: 'Name must be unique within a namespace. Is required when creating
    resources, although some resources may allow a client to request the generation
    of an appropriate name automatically. Name is primarily intended for creation
    idempotence and configuration definition. Cannot be updated. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names'
  name: Name
- description: 'Custom resource definition column (in JSONPath format): .status.conditions[?(@.type=="Ready")].status'
  format: ""
rows:
- cells:
  - b
  - 1
  - null
  - 0s
`,
    },
  ])("$what", ({ value, printed }) => {
    expect(goYaml(value)).toBe(printed);
  });
});

test("what is printed reads as the same value", () => {
  const pieces = fc.constantFrom(
    ..."ab1 .:-_#'\"\\{}[]?,&*!|>%@`~=<\n\n  ",
    "\t",
    "\r",
    "\u0085",
    "\u2028",
    "é",
    "😀",
    "\ufeff",
  );
  const text = fc.array(pieces, { maxLength: 12 }).map((parts) => parts.join(""));
  const words = fc
    .array(fc.constantFrom("word", "x:", "#", "", "'", "\\", "\t", "é"), { maxLength: 60 })
    .map((parts) => parts.join(" "));
  const value = fc.letrec<{ value: JsonValue }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      text,
      words,
      fc.constantFrom<JsonValue>(null, true, 0, -1, 1.5, 1e21, 12_345_678_901_234_567_890n),
      fc.array(tie("value"), { maxLength: 3 }),
      fc.dictionary(fc.oneof(text, words), tie("value"), { maxKeys: 3 }),
    ),
  })).value;
  fc.assert(
    fc.property(value, (written) => {
      const printed = goYaml({ written });
      fc.pre(!/\|2/.test(printed)); // there our reader refuses some of what the parser below it would lose
      expect(readYaml(printed, { source: "printed" })).toEqual({ written });
    }),
  );
});
