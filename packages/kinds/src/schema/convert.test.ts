import { type JsonObject, type JsonValue, objectAt, objectsAt } from "@slipway/objects";
import { expect, test } from "vitest";
import * as z from "zod";
import type { Kind } from "../author/define-kind.ts";
import { instanceCrd } from "../definition/instance-crd.ts";
import type { KindSpec } from "../definition/kind-definition.ts";
import { describe } from "../guest/describe.ts";
import { admitMember } from "./admit.ts";
import { convertSchema } from "./convert.ts";

function convert(spec: object) {
  const { schemas, problems } = describe({ spec } as Kind);
  return schemas.spec === undefined ? { schema: {}, problems } : convertSchema(schemas.spec, "spec");
}

const storage = z.discriminatedUnion("type", [
  z.object({ type: z.literal("s3"), bucket: z.string(), "access-key": z.string().optional() }),
  z.object({ type: z.literal("disk"), size: z.int(), namespace: z.string().optional() }),
]);
const shared = z.string().min(2).meta({ id: "shared" });

const values: (JsonValue | undefined)[] = [
  ...[
    undefined,
    true,
    false,
    0,
    1,
    1.5,
    -1,
    80,
    "",
    "a",
    "ab",
    "b",
    "auto",
    "é",
    "a.example",
    "a@b.example",
    "10.0.0.1",
  ],
  ...[[], ["a"], [1], {}, { a: 1 }, { a: "a" }, { a: 1, b: 2 }],
  ...[
    { type: "s3" },
    { type: "s3", bucket: "b" },
    { type: "disk", size: 1, namespace: "n" },
    { type: "disk" },
    { type: "x" },
  ],
  [{ type: "disk", size: 1 }],
];

test.for(
  Object.entries({
    constant: z.literal("a"),
    constants: z.literal([1, 80]),
    "a union of constants": z.union([z.literal("a"), z.enum(["b", "auto"])]),
    "a nullable string": z.string().min(1).nullable(),
    "a nullable enum": z.enum(["a", "b"]).nullable(),
    "a nullable object": z.looseObject({ a: z.int() }).nullish(),
    "exclusive bounds": z.number().gt(0).lt(80),
    "a positive integer": z.int().positive(),
    "a map": z.record(z.string(), z.int()),
    "a map with known keys": z.record(z.enum(["a", "b"]), z.int()),
    "a closed object": z.strictObject({ a: z.int() }),
    "an unknown value": z.unknown().optional(),
    "an integer or a string": z.union([z.int().min(1), z.string().regex(/^a/)]),
    "an integer or a word": z.union([z.int(), z.literal("auto")]),
    "a tagged union": storage,
    "a list of tagged unions": z.array(storage),
    "two patterns": z.string().startsWith("a").endsWith("b"),
    "a Unicode escape": z.string().regex(/^\u00e9$/),
    email: z.email(),
    address: z.ipv4(),
    "a shared schema": shared,
    "an intersection": z.intersection(z.looseObject({ a: z.int() }), z.looseObject({ b: z.int() })),
    defaults: z.strictObject({ a: z.int().default(3) }).prefault({}),
  }),
)("%s: Kubernetes accepts and defaults what zod does", ([, field]) => {
  const spec = z.object({ field });
  const { schema, problems } = convert(spec);
  expect(problems).toEqual([]);
  const tried = field.safeParse(null).success ? [...values, null] : values; // otherwise Kubernetes drops a null
  const inputs = tried.map((value): JsonObject => (value === undefined ? {} : { field: value }));
  const ours = inputs
    .map((input) => admitMember("spec", input, schema))
    .map((it) => it.problems.length === 0 && it.value);
  expect(ours).toEqual(inputs.map((input) => spec.safeParse(input).data ?? false));
  expect(ours.some(Boolean)).toBe(true);
});

test("a tagged union refuses the fields of another member", () => {
  const { schema } = convert(z.object({ storage }));
  const { problems } = admitMember("spec", { storage: { type: "disk", size: 1, "access-key": "k" } }, schema);
  expect(problems).toEqual([expect.stringContaining("access-key is allowed only when type is s3")]);
});

test("a known format replaces a pattern that Go cannot compile", () => {
  expect(convert(z.object({ host: z.hostname() })).schema.properties).toEqual({
    host: { type: "string", format: "hostname" },
  });
});

test("a time keeps its format beside its pattern", () => {
  const { schema } = convert(z.object({ at: z.iso.datetime() }));
  expect(schema.properties).toEqual({ at: { type: "string", format: "date-time", pattern: expect.any(String) } });
});

test("a spec whose rules refuse an empty object is required, and gets no default", () => {
  const rules = [{ rule: "has(self.a)" }];
  const { schema } = convert(z.object({ a: z.int().optional() }).meta({ "x-kubernetes-validations": rules }));
  const crd = instanceCrd({ schema: { spec: schema } } as KindSpec);
  const [version] = objectsAt(crd, "spec", "versions");
  expect(objectAt(version, "schema", "openAPIV3Schema").required).toEqual(["spec"]);
  expect(objectAt(version, "schema", "openAPIV3Schema", "properties", "spec")).toEqual(schema);
});

test("whole constants are integers", () => {
  expect(convert(z.object({ a: z.literal([1, 2]) })).schema.properties).toEqual({
    a: { type: "integer", enum: [1, 2] },
  });
});

const tree: z.ZodType = z.object({ children: z.array(z.lazy(() => tree)) });

test.for([
  [z.tuple([z.string()]), "spec.field: Kubernetes has no tuples"],
  [z.date(), "spec.field: Kubernetes has no dates"],
  [tree, "spec.field.children[*]: a Kubernetes schema cannot be recursive"],
  [z.array(z.string().refine(Boolean)), "spec.field[*]: refine would be lost"],
  [z.string().transform(Number), "spec.field: transform or pipe would be lost"],
  [z.string().trim().optional(), "spec.field: trim"],
  [z.string().regex(/a/i), "spec.field: the flags of /a/i would be lost"],
  [z.coerce.number(), "spec.field: coerce"],
  [z.string().regex(/(?!a)/), "spec.field: Kubernetes cannot compile the pattern"],
  [z.union([z.boolean(), z.string()]), "spec.field: Kubernetes supports only unions"],
  [z.union([z.object({ a: z.int() }), z.object({ b: z.int() })]), "spec.field: a union of objects needs a tag"],
  [z.record(z.string().max(3), z.int()), "spec.field: a schema cannot restrict the keys"],
  [z.int().min(2).default(1), "spec.field: default: Invalid value"],
  [z.int().meta({ "x-kubernetes-validations": [{ rule: "self.x" }] }), "spec.field.x-kubernetes-validations[0].rule"],
] as const)("refused, naming the field: %#", ([field, problem]) => {
  expect(convert(z.object({ field })).problems).toEqual([expect.stringContaining(problem)]);
});

test("plain JSON Schema, as TypeBox writes it", () => {
  const { schema, problems } = convert({
    type: "object",
    properties: {
      size: {
        anyOf: [
          { const: "s", type: "string" },
          { const: "l", type: "string" },
        ],
        default: "s",
      },
      labels: { type: "object", patternProperties: { "^(.*)$": { type: "string" } } },
      tags: { type: "array", uniqueItems: true, items: { type: "string" } },
    },
  });
  expect(problems).toEqual([]);
  expect(schema.properties).toEqual({
    size: { type: "string", enum: ["s", "l"], default: "s" },
    labels: { type: "object", additionalProperties: { type: "string" } },
    tags: { type: "array", items: { type: "string" }, "x-kubernetes-list-type": "set" },
  });
});
