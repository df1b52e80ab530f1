import type { JsonObject, JsonValue } from "@slipway/objects";
import { parseStructuralSchema } from "@slipway/objects/schema";
import { expect, test } from "vitest";
import { unknownFields } from "./unknown-fields.ts";

const text = { type: "string" };

test.for<{ rule: string; schema: JsonObject; value: JsonValue; unknown: string[] }>([
  {
    rule: "a name beside those declared",
    schema: { properties: { a: text } },
    value: { a: "", b: 1 },
    unknown: ["s.b"],
  },
  {
    rule: "a name further down",
    schema: { properties: { a: { properties: { b: text } } } },
    value: { a: { b: "", c: { d: 1 } } },
    unknown: ["s.a.c"],
  },
  {
    rule: "a name in items and map values",
    schema: {
      properties: {
        list: { type: "array", items: { properties: { a: text } } },
        map: { type: "object", additionalProperties: { properties: { a: text } } },
      },
    },
    value: { list: [{ a: "" }, { b: 1 }], map: { any: { b: 1 } } },
    unknown: ["s.list[1].b", "s.map.any.b"],
  },
  { rule: "a closed object", schema: { additionalProperties: false }, value: { a: 1 }, unknown: ["s.a"] },
  { rule: "nothing declared", schema: { type: "object" }, value: { a: { b: 1 } }, unknown: [] },
  {
    rule: "an open object",
    schema: { properties: { a: text }, additionalProperties: true },
    value: { b: { c: 1 } },
    unknown: [],
  },
  {
    rule: "preserved fields",
    schema: { properties: { a: text }, "x-kubernetes-preserve-unknown-fields": true },
    value: { b: { c: 1 } },
    unknown: [],
  },
  {
    rule: "a name in one of several forms",
    schema: { properties: { a: text }, oneOf: [{ allOf: [{ properties: { b: text } }] }] },
    value: { b: 1, c: 1 },
    unknown: ["s.c"],
  },
  {
    rule: "a value of another type",
    schema: { properties: { a: { properties: { b: text } } } },
    value: { a: "" },
    unknown: [],
  },
  {
    rule: "more names than anybody reads",
    schema: { additionalProperties: false },
    value: Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`a${index}`, 1])),
    unknown: Array.from({ length: 100 }, (_, index) => `s.a${index}`),
  },
])("$rule", ({ schema, value, unknown }) => {
  const parsed = parseStructuralSchema(schema, { rules: "lenient" }).schema;
  if (parsed === undefined) throw new Error("no schema");
  expect(unknownFields(value, parsed, "s")).toEqual(unknown);
});
