import { extendPath, itemPath, memberPath } from "../json/field-path.ts";
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
} from "../json/json.ts";
import { type FieldError, formatFieldError, formatFieldErrorBody } from "../meta/field-error.ts";
import { tellFirst } from "../util/tell-first.ts";
import { createPatternCompiler, type PatternCompiler } from "./pattern.ts";
import { structuralErrors } from "./structural-rules.ts";
import { listTypes, mapTypes, type StructuralSchema, schemaTypes } from "./structural-schema.ts";

export interface ParsedSchema {
  /** Absent when there are problems. */
  readonly schema?: StructuralSchema | undefined;
  /** Each names its path: `properties[spec].type: Required value: must not be empty for specified object fields`. */
  readonly problems: readonly string[];
  /** The same problems as structured field errors. */
  readonly errors: readonly FieldError[];
}

export interface ParseSchemaOptions {
  /**
   * `structural` also enforces what Kubernetes asks of the schema of a CustomResourceDefinition. `lenient` refuses only
   * what cannot be read: a `type`, list type or map type it does not know counts as absent, and a `pattern` that
   * cannot be compiled matches nothing.
   * @default "structural"
   */
  readonly rules?: "structural" | "lenient" | undefined;
  /** The schema's path, used as the prefix in `problems`. @default "" (paths are relative to the schema) */
  readonly path?: string | undefined;
}

/** Maximum JSON depth. Each property takes two levels, so schemas can nest about a hundred deep. */
const MAX_DEPTH = 200;
/** Maximum number of JSON values in a schema. The largest published definitions use about a fifth of this. */
const MAX_VALUES = 200_000;

/**
 * Reads an apiextensions v1 `JSONSchemaProps`. Members that it does not define are ignored.
 *
 * Never throws: `raw` may be anything at all, and is not changed.
 */
export function parseStructuralSchema(raw: JsonValue, options: ParseSchemaOptions = {}): ParsedSchema {
  const rules = options.rules ?? "structural";
  const path = options.path ?? "";
  const tooLarge = findExcess(raw);
  if (tooLarge !== undefined) return refused([{ type: "FieldValueForbidden", field: path, detail: tooLarge }]);
  const strict = rules === "structural";
  const unreadable: FieldError[] = [];
  const schema = readSchema(raw, path, { errors: unreadable, strict, pattern: createPatternCompiler() });
  // As in Kubernetes, parse errors are reported alone, because they would cause spurious structural errors.
  const errors = unreadable.length === 0 && strict ? structuralErrors(schema, path) : unreadable;
  return errors.length === 0 ? { schema, problems: [], errors } : refused(errors);
}

function refused(errors: readonly FieldError[]): ParsedSchema {
  const problemOf = (error: FieldError): string =>
    error.field === "" ? formatFieldErrorBody(error) : formatFieldError(error);
  return { problems: tellFirst(errors, problemOf), errors };
}

/** `undefined` when `raw` keeps to the bounds. Walks without recursion. */
function findExcess(raw: JsonValue): string | undefined {
  const left: { readonly value: JsonValue; readonly depth: number }[] = [{ value: raw, depth: 0 }];
  let count = 0;
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    count += 1;
    if (next.depth > MAX_DEPTH) return `must not nest deeper than ${MAX_DEPTH} levels of JSON`;
    if (count > MAX_VALUES) return `must not have more than ${MAX_VALUES} values`;
    if (typeof next.value !== "object" || next.value === null) continue;
    for (const value of Object.values(next.value)) {
      if (value !== undefined) left.push({ value, depth: next.depth + 1 });
    }
  }
  return undefined;
}

interface Reading {
  readonly errors: FieldError[];
  /** Whether to report values that lenient parsing treats as absent. */
  readonly strict: boolean;
  readonly pattern: PatternCompiler;
}

/** Not supported by apiextensions, whatever the rules. They count as absent when they are empty. */
const forbidden = [
  "id",
  "$schema",
  "$ref",
  "patternProperties",
  "dependencies",
  "additionalItems",
  "definitions",
] as const;

function readSchema(raw: JsonValue, path: string, reading: Reading): StructuralSchema {
  if (!isJsonObject(raw)) {
    reading.errors.push(wrongType(path, raw, "must be an object"));
    return readSchema({}, path, reading);
  }
  const from = new Keywords(raw, path, reading);
  for (const name of forbidden) from.forbid(name);
  const values = from.list("enum");
  const pattern = from.text("pattern");
  return Object.freeze({
    type: from.choice("type", schemaTypes),
    format: from.text("format"),
    title: from.text("title"),
    description: from.text("description"),
    nullable: from.flag("nullable"),
    default: from.value("default"),
    properties: from.properties(),
    additionalProperties: from.additionalProperties(),
    items: from.items(),
    required: from.names("required"),
    enum: values.length === 0 ? undefined : values,
    pattern: pattern === undefined ? undefined : reading.pattern(pattern),
    minimum: from.number("minimum"),
    exclusiveMinimum: from.flag("exclusiveMinimum"),
    maximum: from.number("maximum"),
    exclusiveMaximum: from.flag("exclusiveMaximum"),
    multipleOf: from.number("multipleOf"),
    minLength: from.count("minLength"),
    maxLength: from.count("maxLength"),
    minItems: from.count("minItems"),
    maxItems: from.count("maxItems"),
    minProperties: from.count("minProperties"),
    maxProperties: from.count("maxProperties"),
    uniqueItems: from.flag("uniqueItems"),
    allOf: from.schemas("allOf"),
    anyOf: from.schemas("anyOf"),
    oneOf: from.schemas("oneOf"),
    not: from.schema("not"),
    preserveUnknownFields: from.preserveUnknownFields(),
    intOrString: from.flag("x-kubernetes-int-or-string"),
    embeddedResource: from.flag("x-kubernetes-embedded-resource"),
    listType: from.choice("x-kubernetes-list-type", listTypes),
    listMapKeys: from.names("x-kubernetes-list-map-keys"),
    mapType: from.choice("x-kubernetes-map-type", mapTypes),
    validations: from.objects("x-kubernetes-validations"),
  });
}

/** Reads one schema's keywords. Values of the wrong JSON type are reported and ignored. Null counts as absent. */
class Keywords {
  readonly #raw: JsonObject;
  readonly #path: string;
  readonly #reading: Reading;

  constructor(raw: JsonObject, path: string, reading: Reading) {
    this.#raw = raw;
    this.#path = path;
    this.#reading = reading;
  }

  value(name: string): JsonValue | undefined {
    const value = this.#get(name);
    return value === undefined ? undefined : frozenCopy(value);
  }

  text(name: string): string | undefined {
    const value = this.#get(name);
    if (typeof value === "string") return value === "" ? undefined : value;
    this.#malformed(name, value, "must be a string");
    return undefined;
  }

  flag(name: string): boolean {
    const value = this.#get(name);
    if (typeof value === "boolean") return value;
    this.#malformed(name, value, "must be true or false");
    return false;
  }

  number(name: string): number | bigint | undefined {
    const value = this.#get(name);
    if (typeof value === "number" || typeof value === "bigint") return value;
    this.#malformed(name, value, "must be a number");
    return undefined;
  }

  count(name: string): number | undefined {
    const value = this.#get(name);
    if (typeof value === "number" && Number.isSafeInteger(value)) return value;
    this.#malformed(name, value, "must be an integer");
    return undefined;
  }

  choice<Word extends string>(name: string, words: readonly Word[]): Word | undefined {
    const text = this.text(name);
    const word = words.find((known) => known === text);
    if (word === undefined && text !== undefined && this.#reading.strict) {
      const detail = `supported values: ${words.map((known) => `"${known}"`).join(", ")}`;
      this.#report({ type: "FieldValueNotSupported", field: name, value: text, detail });
    }
    return word;
  }

  list(name: string): JsonArray {
    const value = this.#get(name);
    if (isJsonArray(value)) return Object.freeze(value.map(frozenCopy));
    this.#malformed(name, value, "must be a list");
    return [];
  }

  names(name: string): readonly string[] {
    const list = this.list(name);
    const names = list.filter((item) => typeof item === "string");
    if (names.length !== list.length) this.#malformed(name, list, "must be a list of strings");
    return Object.freeze(names);
  }

  objects(name: string): readonly JsonObject[] {
    const list = this.list(name);
    const objects = list.filter(isJsonObject);
    if (objects.length !== list.length) this.#malformed(name, list, "must be a list of objects");
    return Object.freeze(objects);
  }

  schema(name: string): StructuralSchema | undefined {
    const value = this.#get(name);
    return value === undefined ? undefined : readSchema(value, memberPath(this.#path, name), this.#reading);
  }

  schemas(name: string): readonly StructuralSchema[] {
    const value = this.#get(name);
    if (!isJsonArray(value)) {
      this.#malformed(name, value, "must be a list of schemas");
      return [];
    }
    const path = memberPath(this.#path, name);
    return Object.freeze(value.map((item, index) => readSchema(item, itemPath(path, index), this.#reading)));
  }

  properties(): ReadonlyMap<string, StructuralSchema> {
    const value = this.#get("properties");
    const schemas = new Map<string, StructuralSchema>();
    if (!isJsonObject(value)) {
      this.#malformed("properties", value, "must be an object");
      return schemas;
    }
    const path = memberPath(this.#path, "properties");
    for (const [name, property] of Object.entries(value)) {
      if (property !== undefined)
        schemas.set(name, readSchema(property ?? {}, extendPath(path, `[${name}]`), this.#reading));
    }
    return schemas;
  }

  additionalProperties(): StructuralSchema | boolean | undefined {
    const value = this.#get("additionalProperties");
    return typeof value === "boolean" ? value : this.schema("additionalProperties");
  }

  items(): StructuralSchema | undefined {
    if (!isJsonArray(this.#get("items"))) return this.schema("items");
    this.#report({
      type: "FieldValueForbidden",
      field: "items",
      detail: "items must be a schema object and not an array",
    });
    return undefined;
  }

  preserveUnknownFields(): boolean {
    const name = "x-kubernetes-preserve-unknown-fields";
    const value = this.flag(name);
    if (this.#get(name) === false) {
      this.#report({ type: "FieldValueInvalid", field: name, value: false, detail: "must be true or undefined" });
    }
    return value;
  }

  forbid(name: (typeof forbidden)[number]): void {
    const value = this.#get(name);
    const isEmpty =
      value === undefined ||
      value === "" ||
      (name !== "additionalItems" && isJsonObject(value) && Object.keys(value).length === 0);
    if (!isEmpty) this.#report({ type: "FieldValueForbidden", field: name, detail: `${name} is not supported` });
  }

  #get(name: string): JsonValue | undefined {
    return getMember(this.#raw, name) ?? undefined;
  }

  #malformed(name: string, value: JsonValue | undefined, rule: string): void {
    if (value !== undefined) this.#report(wrongType(name, value, rule));
  }

  /** @param error whose field is the name of the keyword */
  #report(error: FieldError): void {
    this.#reading.errors.push({ ...error, field: memberPath(this.#path, error.field) });
  }
}

/** Reports the actual type, as Kubernetes does. */
function wrongType(field: string, value: JsonValue, detail: string): FieldError {
  const type = isJsonArray(value) ? "array" : value === null ? "null" : typeof value;
  return { type: "FieldValueInvalid", field, value: type, detail };
}

/** Depth is bounded by {@link findExcess}. */
function frozenCopy(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return Object.freeze(value.map(frozenCopy));
  if (!isJsonObject(value)) return value;
  const copy: MutableJsonObject = {};
  for (const [name, member] of Object.entries(value)) {
    if (member !== undefined) setMember(copy, name, frozenCopy(member));
  }
  return Object.freeze(copy);
}
