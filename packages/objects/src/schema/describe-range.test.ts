import { expect, test } from "vitest";
import type { JsonValue } from "../json/json.ts";
import { describeRange, type RangeKeywords } from "./describe-range.ts";

const replicas = { type: "integer", minimum: 1, maximum: 20 };
const share = { type: "number", minimum: 0, exclusiveMinimum: true, maximum: 1, exclusiveMaximum: true };
const int32 = { type: "integer", minimum: -(2 ** 31), maximum: 2 ** 31 - 1 };

test.for<[string | undefined, JsonValue | undefined, RangeKeywords]>([
  ["From 1 to 20.", undefined, replicas],
  ["From 1 to 20.", 1, replicas],
  ["From 1 to 20.", 20, replicas],
  ["From 1 to 20.", "many", replicas],
  ["Must be from 1 to 20.", 0, replicas],
  ["Must be from 1 to 20.", 9007199254740993n, replicas],
  ["More than 0 and less than 1.", 0.5, share],
  ["Must be more than 0 and less than 1.", 0, share],
  ["Must be more than 0 and less than 1.", 1, share],
  ["At least 0.", 0, { type: "integer", minimum: 0, maximum: Number.MAX_SAFE_INTEGER }],
  [undefined, 1, int32],
  ["Must be at most 2147483647.", 2 ** 31, int32],
  ["At most 1 character.", "🚢", { type: "string", minLength: 0, maxLength: 1 }],
  ["Must have exactly 2 characters.", "abc", { type: "string", minLength: 2, maxLength: 2 }],
  ["Must have at least 1 item.", [], { type: "array", minItems: 1 }],
  ["Must have at most 1 entry.", { a: 1, b: 2 }, { type: "object", maxProperties: 1 }],
])("the form says %s for %s", ([text, value, schema]) => {
  expect(describeRange(schema, value)).toEqual(text && { text, isOutside: text.startsWith("Must") });
});
