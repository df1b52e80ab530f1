import {
  byCodeUnit,
  formatQuantity,
  isJsonArray,
  isJsonObject,
  itemPath,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  memberPath,
  parseQuantity,
  SlipwayError,
  setMember,
} from "@slipway/objects";
import { firstWrongInBase64, goKind, goType, readTime } from "@slipway/objects/go";
import { findType, type TypeField } from "@slipway/objects/kubernetes";
import { zeroOf } from "./protobuf/zero.ts";

interface TypedObjectErrorOptions extends ErrorOptions {
  readonly isTold?: boolean;
}

/** A value is invalid for its field's type. Messages match Go's decoder. */
export class TypedObjectError extends Error {
  override readonly name: string = "TypedObjectError";
  /** Whether decoding stops immediately, as for an invalid time. Go reports type mismatches only at the end. */
  readonly isTold: boolean;

  constructor(message: string, { isTold = true, cause }: TypedObjectErrorOptions = {}) {
    super(message, { cause });
    this.isTold = isTold;
  }
}

export interface TypedObject {
  readonly object: JsonObject;
  /** Paths of unknown fields, such as `spec.ports[0].nope`. They are dropped from `object`. */
  readonly unknown: readonly string[];
}

/** Kubernetes decodes request bodies and strategic merge patch results with different error messages. */
export type TypedSource = "body" | "patch";

/**
 * Normalizes a built-in object as a round trip through its Go type would. Values of the wrong type are rejected, null
 * means unset, empty fields follow `omitempty`, times become UTC, and fields are in struct order. `apiVersion` and
 * `kind` are not checked.
 *
 * @param message the name of its type: `apps.v1.Deployment`
 * @throws {TypedObjectError}
 */
export function readTypedObject(value: JsonObject, message: string, source: TypedSource): TypedObject {
  const reader = new TypedReader(source);
  const { apiVersion, kind, ...rest } = value;
  const object = reader.struct(rest, message);
  reader.tell();
  return {
    object: { ...(apiVersion === undefined ? {} : { apiVersion }), ...(kind === undefined ? {} : { kind }), ...object },
    unknown: source === "patch" ? reader.unknown.sort(byCodeUnit) : reader.unknown,
  };
}

/**
 * Returns the object as Go would marshal it: fields in struct order, map keys sorted, and null for zero times.
 *
 * @throws {TypedObjectError} if the object does not match the type
 */
export function printTypedObject(value: JsonObject, message: string): JsonObject {
  const reader = new TypedReader("body", true);
  const printed = reader.struct(value, message);
  reader.tell();
  return printed;
}

/**
 * Remembers already printed values in the top two levels of an object. A write prints the object three times with few
 * changes in between.
 */
const printedBefore = new WeakMap<JsonValue & object, TypeField>();

/** The location of a value. Paths are only built from it for error messages. */
interface Place {
  readonly field: TypeField;
  /** A field name, or an index in a list. */
  readonly step: string | number;
  /** The type of the struct that has the field. */
  readonly owner: string;
  readonly parent: Place | undefined;
}

/** Formats a path such as `spec.ports[0]`. */
function shownPath(place: Place | undefined): string {
  if (place === undefined) return "";
  const { parent, step } = place;
  return typeof step === "number" ? itemPath(shownPath(parent), step) : memberPath(shownPath(parent), step);
}

/** The path in Go's errors: without indexes, with the names of embedded structs. */
function goPath(place: Place | undefined): string[] {
  if (place === undefined) return [];
  const { parent, step, field } = place;
  return typeof step === "number" ? goPath(parent) : [...goPath(parent), ...field.embedded, step];
}

class TypedReader {
  readonly unknown: string[] = [];
  readonly #source: TypedSource;
  readonly #prints: boolean;
  #untold: TypedObjectError | undefined;

  constructor(source: TypedSource, prints = false) {
    this.#source = source;
    this.#prints = prints;
  }

  struct(value: JsonObject, type: string, parent?: Place): JsonObject {
    const layout = layoutOf(type, parent !== undefined);
    const members = new Array<JsonValue | undefined>(layout.slots.length);
    for (const name of this.#inTurn(value, layout)) {
      const slot = layout.byName.get(name);
      const member = value[name] ?? null;
      if (slot === undefined) this.unknown.push(memberPath(shownPath(parent), name));
      else if (member !== null) {
        members[slot.index] = this.#member(member, { field: slot.field, step: name, owner: type, parent });
      }
    }
    const object: MutableJsonObject = {};
    for (const { name, field, index, isAlwaysPrinted } of layout.slots) {
      if (members[index] === undefined && !isAlwaysPrinted) continue;
      const member = members[index] ?? (field.form === "always" ? this.#zero(field.type) : null);
      if (member !== null && !this.#isOmitted(field, member)) object[name] = member;
      else if (this.#prints && isAlwaysPrinted) object[name] = null;
    }
    return object;
  }

  #member(member: JsonValue & {}, place: Place): JsonValue | undefined {
    const isRemembered = this.#prints && typeof member === "object" && place.parent?.parent === undefined;
    if (isRemembered && printedBefore.get(member) === place.field) return member;
    const value = this.#tryValue(member, place);
    if (isRemembered && typeof value === "object" && value !== null) printedBefore.set(value, place.field);
    return value;
  }

  /** An empty list without `omitempty` survives decoding, and becomes null when it is stored. */
  #isOmitted({ form, printsNull }: TypeField, value: JsonValue): boolean {
    if (form === "value") return value === "" || value === 0 || value === false;
    if (form === "list") return isJsonArray(value) && value.length === 0 && (this.#prints || !printsNull);
    return form === "map" && isJsonObject(value) && Object.keys(value).length === 0;
  }

  /** Zero values include nulls only when printing. */
  #zero(type: string): JsonValue {
    return this.#prints ? zeroOf(type) : zeroValue(type);
  }

  /** Orders fields so that the first error matches Go's: document order for a body, struct order for a patch. */
  #inTurn(value: JsonObject, { byName }: Layout): string[] {
    const names = Object.keys(value);
    if (this.#source === "body") return names;
    const turnOf = (name: string): number => byName.get(name)?.index ?? byName.size;
    return names.sort((a, b) => turnOf(a) - turnOf(b));
  }

  /** @throws {TypedObjectError} the first deferred error, if any */
  tell(): void {
    if (this.#untold !== undefined) throw this.#untold;
  }

  #tryValue(value: JsonValue, place: Place): JsonValue | undefined {
    try {
      return this.#value(value, place);
    } catch (error) {
      if (!(error instanceof TypedObjectError) || error.isTold) throw error;
      this.#untold ??= error;
      return undefined;
    }
  }

  #value(value: JsonValue, place: Place): JsonValue {
    switch (place.field.form) {
      case "list":
        return this.#list(value, place);
      case "map":
        return this.#map(value, place);
      default:
        return this.#single(value, place);
    }
  }

  #list(value: JsonValue, place: Place): JsonArray {
    if (!isJsonArray(value)) throw this.#mismatch(value, "slice", `[]${goTypeName(place.field)}`, place);
    return value.map((item, index) => {
      const itemPlace = { field: place.field, step: index, owner: place.owner, parent: place };
      return item === null ? this.#zero(place.field.type) : this.#single(item, itemPlace);
    });
  }

  #map(value: JsonValue, place: Place): JsonObject {
    if (!isJsonObject(value)) throw this.#mismatch(value, "map", mapTypeName(place.field), place);
    const object: MutableJsonObject = {};
    const keys = this.#prints ? Object.keys(value).sort(byCodeUnit) : Object.keys(value);
    for (const key of keys) {
      const member = value[key] ?? null;
      setMember(object, key, member === null ? this.#zero(place.field.type) : this.#single(member, place));
    }
    return object;
  }

  #single(value: JsonValue, place: Place): JsonValue {
    const { field } = place;
    switch (field.type) {
      case "string":
        return typeof value === "string" ? value : this.#refuse(value, "string", place);
      case "bool":
        return typeof value === "boolean" ? value : this.#refuse(value, "bool", place);
      case "int32":
      case "int64":
        return isInteger(value, field.type === "int32" ? 32 : 64) ? value : this.#refuse(value, field.type, place);
      case "bytes":
        return this.#bytes(value, place);
      case "IntOrString":
        if (typeof value === "string" || isInteger(value, 32)) return value;
        throw this.#customMismatch(value, "int32", place);
      case "Time":
      case "MicroTime":
        return this.#time(value, place);
      case "FieldsV1":
      case "JSON":
      case "RawExtension":
        return value;
      case "float64":
        return typeof value === "number" || typeof value === "bigint" ? value : this.#refuse(value, "float64", place);
      case "Quantity":
        return readQuantity(value);
      case "[]string":
        return this.#list(value, { ...place, field: { ...field, form: "list", type: "string" } });
      case "JSONSchemaPropsOrArray":
      case "JSONSchemaPropsOrStringArray":
        return isJsonArray(value) ? value : this.#schema(value, place);
      case "JSONSchemaPropsOrBool":
        if (typeof value === "boolean" || isJsonObject(value)) return this.#schema(value, place);
        throw new TypedObjectError("boolean or JSON schema expected");
      default:
        if (isJsonObject(value)) return this.struct(value, field.type, place);
        throw this.#mismatch(value, "struct", goTypeName(field), place);
    }
  }

  /** Decodes an object as a schema and passes other values through. */
  #schema(value: JsonValue, place: Place): JsonValue {
    return isJsonObject(value) ? this.struct(value, "apiextensions.v1.JSONSchemaProps", place) : value;
  }

  #bytes(value: JsonValue, place: Place): string {
    if (typeof value !== "string") throw this.#mismatch(value, "slice", "[]uint8", place);
    const wrong = firstWrongInBase64(value);
    if (wrong === undefined) return value.replace(/[\r\n]/g, "");
    const problem = `illegal base64 data at input byte ${wrong}`;
    if (this.#source === "body") throw new TypedObjectError(problem, { isTold: false });
    throw new TypedObjectError(`error decoding from json: ${problem}`);
  }

  #time(value: JsonValue, place: Place): string {
    if (typeof value !== "string") throw this.#customMismatch(value, "string", place);
    return readTime(value, place.field.type === "MicroTime" ? "MicroTime" : "Time", (why) => {
      throw new TypedObjectError(why);
    });
  }

  #refuse(value: JsonValue, kind: string, place: Place): never {
    throw this.#mismatch(value, kind, goTypeName(place.field), place);
  }

  /** @param kind the `reflect.Kind` of the expected Go type */
  #mismatch(value: JsonValue, kind: string, type: string, place: Place): TypedObjectError {
    return this.#source === "body" ? unmarshalError(value, type, place) : convertError(value, kind, type);
  }

  /** The mismatch error for types with a custom `UnmarshalJSON`. */
  #customMismatch(value: JsonValue, type: string, place: Place): TypedObjectError {
    if (this.#source === "body") return unmarshalError(value, type, place);
    return new TypedObjectError(`json: cannot unmarshal ${describe(value, type)} into Go value of type ${type}`);
  }
}

function unmarshalError(value: JsonValue, type: string, place: Place): TypedObjectError {
  const owner = place.field.embedded.at(-1) ?? place.owner.slice(place.owner.lastIndexOf(".") + 1);
  const where = `Go struct field ${owner}.${goPath(place).join(".")} of type ${type}`;
  return new TypedObjectError(`json: cannot unmarshal ${describe(value, type)} into ${where}`, { isTold: false });
}

/** Go's error includes the value when a number does not fit an integer field. */
function describe(value: JsonValue, type: string): string {
  const isNumber = typeof value === "number" || typeof value === "bigint";
  return isNumber && (type === "int32" || type === "int64") ? `number ${value}` : goKind(value);
}

function convertError(value: JsonValue, kind: string, type: string): TypedObjectError {
  const got = goType(value);
  const gotKind = got === "[]interface {}" ? "slice" : got === "map[string]interface {}" ? "map" : got;
  if (kind === "struct") return new TypedObjectError(`cannot restore struct from: ${gotKind}`);
  if (kind === "map" || kind === "slice") return new TypedObjectError(`cannot restore ${kind} from ${gotKind}`);
  // Go considers numeric types convertible to each other, and integers convertible to strings.
  const converts = got === "int64" || (got === "float64" && kind !== "string");
  return new TypedObjectError(
    converts && kind !== "bool" ? `cannot convert ${got} to ${type}` : `unrecognized type: ${kind}`,
  );
}

const goNames: Readonly<Record<string, string>> = {
  bytes: "[]uint8",
  IntOrString: "intstr.IntOrString",
  Quantity: "resource.Quantity",
  "[]string": "[]string",
};

/** Returns the name that Go's errors use for a field's type or element type. */
export function goTypeName({ type, goName }: TypeField): string {
  return goName ?? goNames[type] ?? (type.includes(".") ? type.slice(type.indexOf(".") + 1) : type);
}

function mapTypeName(field: TypeField): string {
  return field.type === "Quantity" ? "v1.ResourceList" : `map[string]${goTypeName(field)}`;
}

/** Parses a quantity from a string or number, and returns its canonical form. */
function readQuantity(value: JsonValue): string {
  try {
    const text = typeof value === "string" ? value.trim() : JSON.stringify(value, bigintAsText);
    const canonical = formatQuantity(parseQuantity(text));
    if (canonical !== text) parseQuantity(canonical); // it may have more digits or a larger exponent than can be read again
    return canonical;
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    throw new TypedObjectError(error.message, { cause: error });
  }
}

const bigintAsText = (_name: string, value: unknown): unknown => (typeof value === "bigint" ? value.toString() : value);

const typeMeta: readonly (readonly [name: string, field: TypeField])[] = ["kind", "apiVersion"].map((name) => [
  name,
  {
    numbers: [],
    embedded: ["TypeMeta"],
    form: "value",
    printsNull: false,
    type: "string",
    isRequired: false,
    listMapKeys: [],
  },
]);

interface Slot {
  readonly name: string;
  readonly field: TypeField;
  readonly index: number;
  readonly isAlwaysPrinted: boolean;
}

/** The fields of a struct, in order and by name. */
interface Layout {
  readonly slots: readonly Slot[];
  readonly byName: ReadonlyMap<string, Slot>;
}

const layouts = { inner: new Map<string, Layout>(), root: new Map<string, Layout>() };

/** @param isInner whether the object is nested in another one: then kind and apiVersion are ordinary fields */
function layoutOf(typeName: string, isInner: boolean): Layout {
  const known = isInner ? layouts.inner : layouts.root;
  let layout = known.get(typeName);
  if (layout === undefined) {
    const type = findType(typeName);
    const fields = [...(isInner && type?.isObject ? typeMeta : []), ...(type?.fields ?? [])];
    const slots = fields.map(([name, field], index) => {
      return { name, field, index, isAlwaysPrinted: field.printsNull || field.form === "always" };
    });
    layout = { slots, byName: new Map(slots.map((slot) => [slot.name, slot])) };
    known.set(typeName, layout);
  }
  return layout;
}

function isInteger(value: JsonValue, bits: 32 | 64): value is number | bigint {
  if (typeof value === "bigint") return bits === 64 && BigInt.asIntN(64, value) === value;
  return typeof value === "number" && Number.isSafeInteger(value) && (bits === 64 || (value | 0) === value);
}

const zeros = new Map<string, JsonValue>();

/** Like `zeroOf`, but without null fields. */
function zeroValue(type: string): JsonValue {
  let zero = zeros.get(type);
  if (zero === undefined) {
    zero = findType(type) === undefined ? zeroOf(type) : new TypedReader("body").struct({}, type);
    zeros.set(type, zero);
  }
  return zero;
}
