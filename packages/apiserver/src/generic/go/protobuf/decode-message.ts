import {
  formatQuantity,
  type JsonArray,
  type JsonObject,
  JsonSyntaxError,
  type JsonValue,
  type MutableJsonObject,
  parseJson,
  parseQuantity,
  SlipwayError,
  setMember,
} from "@slipway/objects";
import { findType } from "@slipway/objects/kubernetes";
import {
  layoutOf,
  type MessageLayout,
  ProtobufError,
  readText,
  readWire,
  type WireField,
  type WireValue,
} from "./wire.ts";
import { zeroOf } from "./zero.ts";

/** Maximum nesting of JSON embedded in a message. */
const maxJsonDepth = 512;
/** Maximum nesting of messages. Only schemas, which are recursive, can come close. */
const maxDepth = 200;

const layouts = new Map<string, MessageLayout>();

function messageLayout(message: string): MessageLayout {
  let layout = layouts.get(message);
  if (layout === undefined) {
    const type = findType(message);
    if (type === undefined) throw new TypeError(`there is no message ${message}`);
    layout = layoutOf(type.fields);
    layouts.set(message, layout);
  }
  return layout;
}

/**
 * Decodes a message into Go's JSON form: bytes are base64, times are RFC 3339, and empty `omitempty` fields are absent.
 * Unknown fields are dropped.
 *
 * @param message the name of a type of `@slipway/objects/kubernetes`
 * @throws {ProtobufError}
 */
export function decodeMessage(bytes: Uint8Array, message: string): JsonObject {
  return decodeFields(bytes, messageLayout(message), 0);
}

/** @throws {ProtobufError} */
export function decodeFields(bytes: Uint8Array, layout: MessageLayout, depth: number): JsonObject {
  if (depth > maxDepth) throw new ProtobufError(`proto: messages are nested more than ${maxDepth} levels deep`);
  const wire = readWire(bytes, layout);
  const object: MutableJsonObject = {};
  for (const { name, field, index } of layout.fields) {
    const value = fieldValue(field, wire[index], depth);
    if (value !== undefined) object[name] = value;
  }
  return object;
}

/** `undefined` when JSON leaves the field out. */
function fieldValue(
  { form, printsNull = false, type }: WireField,
  values: readonly WireValue[] | undefined,
  depth: number,
): JsonValue | undefined {
  const absent = printsNull ? null : undefined;
  switch (form) {
    case "list":
      return values?.map((value) => decodeValue(value, type, depth)) ?? absent;
    case "map":
      return values === undefined ? absent : mapOf(values, type, depth);
    case "pointer":
      return values === undefined ? absent : singleValue(values, type, depth);
    case "always":
      return values === undefined ? zeroOf(type) : singleValue(values, type, depth);
    case "value": {
      const value = values === undefined ? null : singleValue(values, type, depth);
      return value === null || value === "" || value === 0 || value === false ? undefined : value;
    }
    default:
      throw new TypeError(`unhandled form ${form satisfies never}`);
  }
}

/** If a singular field occurs more than once, the last scalar wins and messages are merged, as protobuf specifies. */
function singleValue(values: readonly WireValue[], type: string, depth: number): JsonValue {
  const last = values.at(-1);
  if (last === undefined) return zeroOf(type);
  if (values.length === 1 || findType(type) === undefined) return decodeValue(last, type, depth);
  return decodeValue(concatenate(values.filter((value) => value instanceof Uint8Array)), type, depth);
}

function concatenate(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((length, part) => length + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}

const entries = new Map<string, MessageLayout>();

function entryLayout(type: string): MessageLayout {
  let layout = entries.get(type);
  if (layout === undefined) {
    layout = layoutOf([
      ["key", { numbers: [1], form: "always", type: "string" }],
      ["value", { numbers: [2], form: "always", type }],
    ]);
    entries.set(type, layout);
  }
  return layout;
}

function mapOf(values: readonly WireValue[], type: string, depth: number): JsonObject {
  const object: MutableJsonObject = {};
  for (const entry of values) {
    const { key, value = null } = decodeFields(entry as Uint8Array, entryLayout(type), depth + 1);
    setMember(object, key as string, value);
  }
  return object;
}

const numbers: ReadonlyMap<string, (value: bigint) => JsonValue> = new Map([
  ["bool", (value: bigint): JsonValue => value !== 0n],
  ["int32", (value: bigint): JsonValue => Number(BigInt.asIntN(32, value))],
  ["int64", (value: bigint): JsonValue => (Number.isSafeInteger(Number(value)) ? Number(value) : value)],
]);

type ReadForm = (bytes: Uint8Array, depth: number) => JsonValue;

/** Decoders for strings, bytes and types with a custom JSON form. */
const forms: ReadonlyMap<string, ReadForm> = new Map<string, ReadForm>([
  ["bytes", toBase64],
  ["string", readText],
  ["[]string", texts],
  ["FieldsV1", embeddedJson],
  ["RawExtension", embeddedJson],
  ["JSON", embeddedJson],
  ["IntOrString", intOrString],
  ["Quantity", quantity],
  ["MicroTime", (bytes) => time(bytes, "microseconds")],
  ["Time", (bytes) => time(bytes, "seconds")],
  ["JSONSchemaPropsOrArray", schemaOrArray],
  ["JSONSchemaPropsOrBool", schemaOrBool],
  ["JSONSchemaPropsOrStringArray", schemaOrTexts],
]);

function decodeValue(value: WireValue, type: string, depth: number): JsonValue {
  if (typeof value === "number") return value;
  if (typeof value === "bigint") return numbers.get(type)?.(value) ?? null;
  const read = forms.get(type);
  if (read !== undefined) return read(value, depth);
  return value.length === 0 ? zeroOf(type) : decodeFields(value, messageLayout(type), depth + 1);
}

function toBase64(bytes: Uint8Array): string {
  let binary = "";
  const step = 0x8000; // more arguments at once would overflow the stack
  for (let start = 0; start < bytes.length; start += step) {
    binary += String.fromCharCode(...bytes.subarray(start, start + step));
  }
  return btoa(binary);
}

const textsLayout = layoutOf([["items", { numbers: [1], form: "list", type: "string" }]]);

function texts(bytes: Uint8Array, depth: number): JsonValue {
  return decodeFields(bytes, textsLayout, depth).items ?? [];
}

const rawLayout = layoutOf([["raw", { numbers: [1], form: "always", type: "string" }]]);

/** Decodes a message that wraps raw JSON. */
function embeddedJson(bytes: Uint8Array, depth: number): JsonValue {
  const { raw } = decodeFields(bytes, rawLayout, depth);
  if (typeof raw !== "string" || raw === "") return null;
  try {
    return parseJson(raw, { maxDepth: maxJsonDepth });
  } catch (cause) {
    if (!(cause instanceof JsonSyntaxError)) throw cause;
    throw new ProtobufError(`json: ${cause.reason}`, { cause });
  }
}

const quantityLayout = layoutOf([["text", { numbers: [1], form: "always", type: "string" }]]);

function quantity(bytes: Uint8Array, depth: number): JsonValue {
  const { text = "" } = decodeFields(bytes, quantityLayout, depth);
  try {
    return text === "" ? "0" : formatQuantity(parseQuantity(String(text)));
  } catch (cause) {
    if (!SlipwayError.isSlipwayError(cause)) throw cause;
    throw new ProtobufError(cause.message, { cause });
  }
}

const intOrStringLayout = layoutOf([
  ["type", { numbers: [1], form: "always", type: "int64" }],
  ["intVal", { numbers: [2], form: "always", type: "int32" }],
  ["strVal", { numbers: [3], form: "always", type: "string" }],
]);

function intOrString(bytes: Uint8Array, depth: number): JsonValue {
  const { type, intVal = 0, strVal = "" } = decodeFields(bytes, intOrStringLayout, depth);
  if (type === 0) return intVal;
  if (type === 1) return strVal;
  throw new ProtobufError(`impossible IntOrString.Type ${type}`);
}

const schemaType = "apiextensions.v1.JSONSchemaProps";

const schemaOrArrayLayout = layoutOf([
  ["schema", { numbers: [1], form: "pointer", type: schemaType }],
  ["schemas", { numbers: [2], form: "list", type: schemaType }],
]);

function schemaOrArray(bytes: Uint8Array, depth: number): JsonValue {
  const { schema, schemas } = decodeFields(bytes, schemaOrArrayLayout, depth);
  return (schemas as JsonArray | undefined) ?? schema ?? null;
}

const schemaOrBoolLayout = layoutOf([
  ["allows", { numbers: [1], form: "always", type: "bool" }],
  ["schema", { numbers: [2], form: "pointer", type: schemaType }],
]);

function schemaOrBool(bytes: Uint8Array, depth: number): JsonValue {
  const { allows = false, schema } = decodeFields(bytes, schemaOrBoolLayout, depth);
  return schema ?? allows;
}

const schemaOrTextsLayout = layoutOf([
  ["schema", { numbers: [1], form: "pointer", type: schemaType }],
  ["property", { numbers: [2], form: "list", type: "string" }],
]);

function schemaOrTexts(bytes: Uint8Array, depth: number): JsonValue {
  const { schema, property } = decodeFields(bytes, schemaOrTextsLayout, depth);
  return (property as JsonArray | undefined) ?? schema ?? null;
}

const timestampLayout = layoutOf([
  ["seconds", { numbers: [1], form: "always", type: "int64" }],
  ["nanos", { numbers: [2], form: "always", type: "int32" }],
]);

/** Go's zero time (year 1) in Unix seconds. Valid times run from here to the end of year 9999. */
const zeroTime = -62_135_596_800;
const endOfTime = 253_402_300_800;

/** Returns RFC 3339 in UTC, or `null` for Go's zero time, which is encoded as an empty message. */
function time(bytes: Uint8Array, precision: "seconds" | "microseconds"): JsonValue {
  if (bytes.length === 0) return null;
  const { seconds, nanos } = decodeFields(bytes, timestampLayout, 0);
  const inRange = typeof seconds === "number" && seconds >= zeroTime && seconds < endOfTime;
  if (!inRange || typeof nanos !== "number" || nanos < 0 || nanos >= 1_000_000_000) {
    throw new ProtobufError(`a time is out of range: ${seconds} seconds and ${nanos} nanoseconds after 1970`);
  }
  if (seconds === zeroTime && nanos === 0) return null;
  const date = new Date(seconds * 1000).toISOString().slice(0, 19);
  return precision === "seconds" ? `${date}Z` : `${date}.${String(Math.floor(nanos / 1000)).padStart(6, "0")}Z`;
}
