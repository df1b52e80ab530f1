import type { JsonObject } from "@slipway/objects";
import { parseStructuralSchema } from "@slipway/objects/schema";
import { expect, test } from "vitest";
import { widenSchema } from "./widen.ts";

const [text, count] = [{ type: "string" }, { type: "integer" }];
const any = { "x-kubernetes-preserve-unknown-fields": true };
const object = (properties: JsonObject, more = {}) => ({ type: "object", properties, ...more });
const list = (items: JsonObject, more = {}) => ({ type: "array", items, ...more });
const keyedBy = (key: string) =>
  list(object({ [key]: text }, { required: [key] }), {
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": [key],
  });
const rule = { "x-kubernetes-validations": [{ rule: "has(self.a)" }] };

test.for<[string, JsonObject, JsonObject, JsonObject]>([
  [
    "a renamed field that is required",
    object({ a: text, c: text }, { required: ["a", "c"] }),
    object({ b: text, c: text }, { required: ["b", "c"] }),
    object({ a: text, b: text, c: text }, { required: ["c"] }),
  ],
  ["the renamed key of a list", keyedBy("a"), keyedBy("b"), list(object({ a: text, b: text }))],
  ["a narrower field", { ...text, maxLength: 9, enum: ["a"] }, { ...text, maxLength: 9 }, { ...text, maxLength: 9 }],
  ["another type", object({ a: count }, rule), object({ a: text }, rule), object({ a: any })],
  ["a map that has become an object", object({ a: text }), { type: "object", additionalProperties: text }, any],
])("a schema has room for both sides of %s", ([, schema, earlier, both]) => {
  expect(widenSchema(schema, earlier)).toEqual(both);
  expect(widenSchema(schema, both)).toEqual(both);
  expect(parseStructuralSchema(object({ field: both }), { rules: "lenient" }).schema).toBeDefined();
});
