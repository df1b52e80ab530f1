import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from "@slipway/objects";
import { firstWrongInBase64, goType, timeProblem } from "@slipway/objects/go";
import { memberSchema, type StructuralSchema } from "@slipway/objects/schema";
import { asResource } from "./declared-type.ts";
import { escapeFieldName, unescapeFieldName } from "./field-name.ts";
import { parseDuration, parseTimestamp } from "./time.ts";
import { opaqueType, type Type } from "./type.ts";
import {
  Duration,
  EntryMap,
  EvaluationError,
  equal,
  formatValue,
  isError,
  List,
  Mapping,
  noSuchOverload,
  Opaque,
  type Result,
  type Value,
} from "./value.ts";

/** Converts JSON to a CEL value using its schema. For example, a string with `format: duration` becomes a duration. */
export function typedValue(json: JsonValue, schema: StructuralSchema): Result {
  if (json === null) return schema.nullable ? null : invalid("got null for schema with nullable=false");
  if (schema.intOrString) {
    if (typeof json === "string") return json;
    return integerOf(json) ?? invalid("expected XIntOrString value to be either a string or integer");
  }
  switch (schema.type) {
    case "object":
      if (!isJsonObject(json)) return invalid("expected a map for the provided schema with type=object");
      return new TypedObject(json, schema.embeddedResource ? asResource(schema) : schema);
    case "array":
      if (!isJsonArray(json)) return invalid("expected an array for the provided schema with type=array");
      return typedList(json, schema);
    case "string":
      return typeof json === "string" ? typedText(json, schema.format) : wrongType("string", json);
    case "number":
      return typeof json === "number" || typeof json === "bigint" ? Number(json) : wrongType("float", json);
    case "integer":
      return integerOf(json) ?? wrongType("int", json);
    case "boolean":
      return typeof json === "boolean" ? json : wrongType("bool", json);
    default:
      return new PreservedValue(json);
  }
}

function invalid(why: string): EvaluationError {
  return new EvaluationError(`invalid data, ${why}`);
}

function wrongType(expected: string, found: JsonValue): EvaluationError {
  return invalid(`expected ${expected}, got ${goType(found)}`);
}

function integerOf(json: JsonValue): bigint | undefined {
  return typeof json === "bigint" || Number.isInteger(json) ? BigInt(json as bigint | number) : undefined;
}

function typedText(text: string, format: string | undefined): Result {
  switch (format) {
    case "duration":
      return (
        parseLooseDuration(text) ?? new EvaluationError(`Invalid duration ${text}: unable to parse ${text} as duration`)
      );
    case "date":
      return (
        parseTimestamp(`${text}T00:00:00Z`) ??
        new EvaluationError(`Invalid date formatted string ${text}: ${timeProblem(text, "Date")}`)
      );
    case "date-time":
      return (
        parseTimestamp(text === "" ? "1970-01-01T00:00:00Z" : text) ??
        parseTimestamp(`${text}Z`) ??
        new EvaluationError(`Invalid date-time formatted string ${text}: ${timeProblem(text, "LocalTime")}`)
      );
    case "byte":
      return bytesFrom(text);
    default:
      return text;
  }
}

/** Accepts only the URL-safe base64 alphabet. */
function bytesFrom(text: string): Result {
  const standard = text.replace(/[+/]/g, "!").replaceAll("-", "+").replaceAll("_", "/");
  const wrong = firstWrongInBase64(standard);
  if (wrong === undefined) return Uint8Array.from(atob(standard), (character) => character.charCodeAt(0));
  return new EvaluationError(`Invalid byte formatted string ${text}: illegal base64 data at input byte ${wrong}`);
}

const MINUTE = 60_000_000_000n;
/** Units are matched by abbreviation or by prefix. */
const looseUnits: readonly (readonly [RegExp, bigint])[] = [
  [/^(?:ns$|nano)/, 1n],
  [/^(?:us$|µs$|micro)/, 1_000n],
  [/^(?:ms$|milli)/, 1_000_000n],
  [/^(?:s$|sec)/, 1_000_000_000n],
  [/^(?:m$|min)/, MINUTE],
  [/^(?:h$|hr$|hour)/, 60n * MINUTE],
  [/^(?:d$|day)/, 24n * 60n * MINUTE],
  [/^(?:w$|wk$|week)/, 7n * 24n * 60n * MINUTE],
];

/** Parses the OpenAPI `duration` format, which also accepts `1 day` and `2 weeks`. */
function parseLooseDuration(text: string): Duration | undefined {
  const exact = parseDuration(text);
  if (exact !== undefined) return exact;
  let total: bigint | undefined;
  for (const [, count = "0", unit = ""] of text.matchAll(/(\d+)\s*([A-Za-zµ]+)/g)) {
    const factor = looseUnits.find(([pattern]) => pattern.test(unit.toLowerCase()))?.[1];
    if (factor !== undefined) total = (total ?? 0n) + BigInt(count.slice(0, 20)) * factor;
  }
  return total === undefined ? undefined : new Duration(BigInt.asIntN(64, total));
}

/** A preserved unknown field. It supports only equality. */
class PreservedValue extends Opaque {
  readonly type: Type = opaqueType("unknown");
  readonly json: JsonValue;

  constructor(json: JsonValue) {
    super();
    this.json = json;
  }

  equals({ json }: PreservedValue): boolean {
    return jsonEquals(this.json, json);
  }
}

/** An object or a map. Properties are looked up by their escaped names. */
class TypedObject extends Mapping {
  readonly #json: JsonObject;
  readonly #schema: StructuralSchema;
  readonly #hasProperties: boolean;
  readonly #members = new Map<string, Result>();
  #size: number | undefined;

  constructor(json: JsonObject, schema: StructuralSchema) {
    super();
    this.#json = json;
    this.#schema = schema;
    this.#hasProperties = schema.properties.size > 0;
  }

  get size(): number {
    this.#size ??= Object.keys(this.#json).length;
    return this.#size;
  }

  *keys(): Generator<string> {
    for (const name of Object.keys(this.#json)) {
      if (memberSchema(this.#schema, name) === undefined) continue;
      yield this.#hasProperties ? (escapeFieldName(name) ?? name) : name;
    }
  }

  /** Caches converted values, so repeated lookups are cheap. */
  find(key: Value): Result | undefined {
    if (typeof key !== "string") return noSuchOverload;
    const value = this.#members.get(key) ?? this.#read(key);
    if (value !== undefined) this.#members.set(key, value);
    return value;
  }

  #read(key: string): Result | undefined {
    const name = this.#hasProperties ? unescapeFieldName(key) : key;
    const value = name === undefined ? undefined : getMember(this.#json, name);
    if (name === undefined || value === undefined || (value === null && this.#hasProperties)) return undefined;
    const schema = memberSchema(this.#schema, name);
    return schema && typedValue(value, schema);
  }

  override equals(other: Value): Result {
    if (!(other instanceof Mapping)) return noSuchOverload;
    if (other.size !== this.size) return false;
    for (const [name, value] of Object.entries(this.#json)) {
      const result = this.#memberEquals(name, value ?? null, other);
      if (result !== true) return result;
    }
    return true;
  }

  #memberEquals(name: string, value: JsonValue, other: Mapping): Result {
    if (memberSchema(this.#schema, name) !== undefined) {
      const key = this.#hasProperties ? (escapeFieldName(name) ?? name) : name;
      const [mine, theirs] = [this.find(key), other.find(key)];
      return mine === undefined || theirs === undefined ? mine === theirs : equal(mine, theirs);
    }
    if (!(other instanceof TypedObject)) return noSuchOverload;
    const theirs = getMember(other.#json, name);
    return theirs === undefined || jsonEquals(value, theirs);
  }
}

function typedList(json: JsonArray, schema: StructuralSchema): Result {
  const { items, listType, listMapKeys } = schema;
  if (items === undefined) return new EvaluationError("invalid array type, expected Items with a non-empty Schema");
  const read = (index: number): Result => typedValue(json[index] ?? null, items);
  if (listType === "map") return new KeyedList(json.length, read, mapKeys(listMapKeys));
  return listType === "set" ? new KeyedList(json.length, read, formatValue) : new TypedList(json.length, read);
}

/** Converts items lazily and caches them. */
class TypedList extends List {
  readonly size: number;
  readonly #read: (index: number) => Result;
  readonly #items: Result[] = [];

  constructor(size: number, read: (index: number) => Result) {
    super();
    this.size = size;
    this.#read = read;
  }

  at(index: number): Result {
    const known = this.#items[index];
    if (known !== undefined) return known;
    const item = this.#read(index);
    this.#items[index] = item;
    return item;
  }

  override equals(other: Value): Result {
    return other instanceof List ? super.equals(other) : noSuchOverload;
  }
}

/** Serializes an item's `x-kubernetes-list-map-keys` values into one string. */
function mapKeys(names: readonly string[]): (item: Result) => string {
  const keys = names.map((name) => escapeFieldName(name) ?? name);
  return (item) =>
    JSON.stringify(keys.map((key) => (item instanceof Mapping ? formatValue(item.find(key) ?? null) : "")));
}

/** A list of type `set` or `map`. Equality ignores order, and concatenation replaces items with the same key. */
class KeyedList extends TypedList {
  readonly #keyOf: (item: Result) => string;
  #byKey: EntryMap | undefined;

  constructor(size: number, read: (index: number) => Result, keyOf: (item: Result) => string) {
    super(size, read);
    this.#keyOf = keyOf;
  }

  override equals(other: Value): Result {
    if (!(other instanceof List)) return noSuchOverload;
    if (other.size !== this.size) return false;
    this.#byKey ??= new EntryMap(Array.from(this, (item) => [this.#keyOf(item), item] as const));
    for (const item of other) {
      const mine = this.#byKey.find(this.#keyOf(item));
      const result = mine === undefined ? false : equal(mine, item);
      if (result !== true) return result;
    }
    return true;
  }

  override plus(other: List): Result {
    const items = new Map<string, Result>();
    for (const item of [...this, ...other]) items.set(this.#keyOf(item), item);
    const all = [...items.values()];
    return all.find(isError) ?? new KeyedList(all.length, (index) => all[index] ?? null, this.#keyOf);
  }
}
