import { type JsonObject, objectAt } from "@slipway/objects";
import { expect, test } from "vitest";
import { instanceCrd } from "../definition/instance-crd.ts";
import { portablePattern } from "../schema/patterns.ts";
import { code, plainText } from "./markdown.ts";
import { unknownActions } from "./offered-kind.ts";
import { tenantFiles } from "./tenant-files.ts";

const text = { type: "string" };
const names = { group: "acme.example", version: "v1", kind: "Thing", plural: "things" };
const thing = { ...names, format: 1, scope: "Namespaced", creates: [], bundle: "" } as const;
const rule = (rule: string): JsonObject => ({ "x-kubernetes-validations": [{ rule }] });

/** The files of a kind whose spec requires one field. */
function filesWith(field: JsonObject): { page: string; spec: JsonObject; warnings: string[] } {
  const spec = { type: "object", required: ["field"], properties: { field } };
  const crd = instanceCrd({ ...thing, schema: { spec } });
  const warnings: string[] = [];
  const [, page, schema] = tenantFiles({ crd, actions: unknownActions }, (message) => warnings.push(message));
  return { page: page?.text ?? "", spec: objectAt(JSON.parse(schema?.text ?? ""), "properties", "spec"), warnings };
}

test.for<JsonObject>([
  { ...text, pattern: "^arn:aws:iam::\\d{12}:role/[\\w+=,.@-]+$" },
  { ...text, pattern: "^(?:eu|us)-[A-Z]+$", minLength: 12 },
  { ...text, format: "date-time" },
  { ...text, ...rule("self.endsWith('.internal')"), example: "db.internal" },
  { type: "integer", minimum: 100, multipleOf: 64 },
  { type: "integer", maximum: -5 },
  { type: "number", minimum: 0, maximum: 1, exclusiveMinimum: true, exclusiveMaximum: true },
  { type: "array", minItems: 3, items: text, "x-kubernetes-list-type": "set" },
  { type: "object", minProperties: 2, additionalProperties: text },
  { type: "object", properties: { a: text, b: text }, ...rule("has(self.a) != has(self.b)") },
  { type: "object", required: ["a", "b"], properties: { a: text, b: text }, ...rule("self.a != self.b") },
])("the example is valid for %j", (field) => {
  expect(filesWith(field).warnings).toEqual([]);
});

test("if no valid example is found, the author and the reader are told", () => {
  const { page, warnings } = filesWith({ ...text, ...rule("self.endsWith('.internal')") });
  expect(warnings).toEqual([expect.stringMatching(/spec\.field: .*\.meta\(\{ example/)]);
  expect(page).toContain("The cluster refuses these made-up values");
});

test("a version and a rename that a cluster once served leave no trace", () => {
  const kind = { ...thing, schema: { spec: { type: "object", properties: { host: text } } } };
  const earlier = instanceCrd({ ...kind, version: "v1alpha1", renamed: [{ from: "hostname", to: "host" }] });
  const [ofCluster, ofProject] = [instanceCrd(kind, earlier), instanceCrd(kind)].map((crd) =>
    tenantFiles({ crd, actions: unknownActions }, () => {}),
  );
  expect(ofCluster).toEqual(ofProject);
});

test("a required field with a default may be left out", () => {
  expect(filesWith(text).spec.required).toEqual(["field"]);
  expect(filesWith({ ...text, default: "a" }).spec.required).toBeUndefined();
});

test("a format that means something else in JSON Schema is left out", () => {
  expect(filesWith({ ...text, format: "duration" }).spec.properties).toEqual({ field: text });
});

test.for([
  ["^\\p{L}+\\.\\d$", "^\\p{L}+\\.\\d$"],
  ["[\\x{0400}-\\x{04ff}\\x{2d}]", "[Ѐ-ӿ\\x2d]"],
  ["a\\-b", "a\\x2db"],
  ["(?i)abc", undefined],
  ["[[:alpha:]]", undefined],
  ["\\Aa\\z", undefined],
] as const)("the pattern %s becomes %s", ([pattern, portable]) => {
  expect(portablePattern(pattern)).toBe(portable);
});

test("an author's text stays text", () => {
  expect(plainText("1. ![a](b)\n\n<img> &amp; `c` _d_ DATABASE_URL")).toBe(
    "1\\. !\\[a\\](b) &lt;img&gt; &amp;amp; \\`c\\` \\_d\\_ DATABASE_URL",
  );
  expect(code("a`<b>")).toBe("`` a`<b> ``");
});
