/** Makes up a value that a schema accepts: the first of its candidates that passes. */
import {
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  memberAt,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
} from "@slipway/objects";
import { admit } from "./admit.ts";
import { textMatching } from "./patterns.ts";
import { sampleSpec, sampleTexts } from "./sample-spec.ts";

/** @param index which of the valid candidates to take, so that the items of a list differ */
export function exampleOf(node: JsonObject, index = 0): JsonValue {
  const valid: JsonValue[] = [];
  let first: JsonValue | undefined;
  for (const value of candidatesOf(node, index)) {
    first ??= value;
    if (valid.includes(value) || admit({ value }, { type: "object", properties: { value: node } }).problems.length > 0)
      continue;
    valid.push(value);
    if (typeof value === "object" || valid.length > index) return value;
  }
  return valid[0] ?? first ?? null;
}

function* candidatesOf(node: JsonObject, index: number): Generator<JsonValue> {
  if (node.example !== undefined) yield node.example;
  if (node.type === "object") return yield* objectsOf(node, index);
  if (node.default !== undefined) yield node.default;
  yield* listAt(node, "enum");
  if (node.type === "array") {
    const length = numberAt(node, "minItems") || 1;
    yield Array.from({ length }, (_, position) => exampleOf(objectAt(node, "items"), position));
    yield [];
  } else if (node.type === "boolean") yield* [false, true];
  else if (node.type === "integer" || node.type === "number") yield* numbersOf(node);
  else yield* [...textsOf(node), ...numbersOf(node)];
  if (node.nullable === true) yield null;
}

/** First the fields that are required or have an example. A rule may ask for more, or for another value of one field. */
function* objectsOf(node: JsonObject, index: number): Generator<JsonObject> {
  const fields = objectAt(node, "properties");
  const names = Object.keys(fields);
  const having = (some: readonly string[], choice = index): JsonObject =>
    Object.fromEntries(some.map((name) => [name, exampleOf(objectAt(fields, name), choice)]));
  const least = having(requiredFieldsOf(node));
  yield { ...least, ...having(names.filter((name) => objectAt(fields, name).example !== undefined)) };
  yield least;
  for (const name of names) yield { ...least, ...having([name], Object.hasOwn(least, name) ? index + 1 : index) };
  for (const [position, name] of names.entries())
    for (const other of names.slice(position + 1, position + maxPairs)) yield { ...least, ...having([name, other]) };
  yield having(names);
  if (!isJsonObject(node.additionalProperties)) return;
  const value = exampleOf(node.additionalProperties);
  const length = numberAt(node, "minProperties") || 1;
  yield Object.fromEntries(Array.from({ length }, (_, position) => [`key${position + 1}`, value]));
}

/** With how many other fields each field is tried. */
const maxPairs = 8;

function numbersOf(node: JsonObject): readonly number[] {
  const [least = 0, most = 0, step = 1] = ["minimum", "maximum", "multipleOf"].map((name) => numberAt(node, name));
  const lowest = Math.ceil(least / step) * step;
  const isNegative = most <= 0;
  return [
    step,
    2 * step,
    3 * step,
    ...(isNegative ? [most, most - step] : []),
    lowest,
    lowest + step,
    (least + most) / 2,
  ];
}

function textsOf(node: JsonObject): readonly JsonValue[] {
  const patterns = [node, ...objectsAt(node, "allOf")].map((each) => textAt(each, "pattern")).filter(Boolean);
  const matching = patterns.flatMap((pattern) => {
    const shortest = textMatching(pattern);
    return [shortest, textMatching(pattern, Math.max((numberAt(node, "minLength") ?? 0) - shortest.length, 1))];
  });
  const { usual = "" } = sampleSpec({ type: "object", properties: { usual: node } }, 0, { isValid: true }).spec;
  return ["example", "example-2", usual, ...matching, ...sampleTexts];
}

/** The fields that a tenant has to write. The server fills in defaults before it looks for required fields. */
export function requiredFieldsOf(node: JsonObject): readonly string[] {
  return textsAt(node, "required").filter((name) => memberAt(node, "properties", name, "default") === undefined);
}
