import {
  badRequest,
  byCodeUnit,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  type ObjectMeta,
  setMember,
} from "@slipway/objects";
import { goKind, readTime } from "@slipway/objects/go";
import { findType, type TypeField } from "@slipway/objects/kubernetes";
import { goTypeName } from "../go/typed-object.ts";

const fieldsOf = (type: string): ReadonlyMap<string, TypeField> => findType(type)?.fields ?? new Map();

export interface DecodedMetadata {
  readonly metadata: ObjectMeta;
  /** Paths of members that ObjectMeta does not have; they are dropped. */
  readonly unknown: readonly string[];
}

/**
 * Decodes `metadata` as Go decodes ObjectMeta: unknown fields are dropped, null and empty values count as absent, and a
 * null label or annotation value becomes `""`.
 *
 * @param path the path used in errors: `ObjectMeta` for custom resources, `ObjectMeta.metadata` for typed ones.
 * @param describe converts the decoder's message to the response message.
 * @param at the metadata's location in the object, for the paths of unknown fields.
 * @throws {ApiStatusError} `BadRequest` for a field of the wrong type.
 */
export function decodeMetadata(
  value: JsonValue | undefined,
  path: string,
  describe: (message: string) => string,
  at = "metadata",
): DecodedMetadata {
  if (value === undefined || value === null) return { metadata: {}, unknown: [] };
  const mismatch = (got: JsonValue, where: string, type: string): never => {
    const shown =
      type === "int64" && (typeof got === "number" || typeof got === "bigint") ? `number ${got}` : goKind(got);
    throw badRequest(describe(`json: cannot unmarshal ${shown} into Go ${where} of type ${type}`));
  };
  if (!isJsonObject(value)) {
    const where = path === "ObjectMeta" ? "value" : "struct field Application.metadata";
    return mismatch(value, where, "v1.ObjectMeta");
  }
  const fields = fieldsOf("meta.v1.ObjectMeta");
  const decoded: MutableJsonObject = {};
  const unknown: string[] = [];
  // Go holds custom resources as maps and reads them in key order.
  const names = path === "ObjectMeta" ? Object.keys(value).sort(byCodeUnit) : Object.keys(value);
  for (const name of names) {
    const member = value[name];
    const field = fields.get(name);
    if (field === undefined) {
      unknown.push(`${at}.${name}`);
      continue;
    }
    if (member === undefined || member === null || name === "selfLink") continue;
    const found: Mismatch = (got, type, below) => mismatch(got, structField(path, name, below), type);
    const refuseTime = (why: string): never => {
      throw badRequest(describe(why));
    };
    const read = decodeField(field, member, { mismatch: found, refuseTime, unknown });
    // Go leaves out lists and maps that are empty.
    if (typeof read !== "object" || read === null || Object.keys(read).length > 0) decoded[name] = read;
  }
  return { metadata: decoded, unknown };
}

/** Names a field as Go does: `ObjectMeta.name`. Inside a list of structs, Go uses that struct and the full path. */
function structField(path: string, name: string, below: string | undefined): string {
  if (below === undefined) return `struct field ${path}.${name}`;
  const [, ...outer] = path.split(".");
  return `struct field ${["OwnerReference", ...outer, name, below].join(".")}`;
}

/** @param below the member of an owner reference */
type Mismatch = (got: JsonValue, type: string, below?: string) => never;

interface Reading {
  readonly mismatch: Mismatch;
  readonly refuseTime: (why: string) => never;
  readonly unknown: string[];
}

function decodeField(field: TypeField, value: JsonValue, { mismatch, refuseTime, unknown }: Reading): JsonValue {
  const type = goTypeName(field);
  switch (field.form) {
    case "map":
      return isJsonObject(value) ? stringMap(value, mismatch) : mismatch(value, `map[string]${type}`);
    case "list":
      if (!isJsonArray(value)) return mismatch(value, `[]${type}`);
      if (type === "string") {
        return value.map((item) => (item === null ? "" : typeof item === "string" ? item : mismatch(item, type)));
      }
      if (type !== "v1.OwnerReference") return value;
      return value.map((item, index) => ownerReference(item, index, mismatch, unknown));
    default:
      if (field.type === "int64") return Number.isInteger(value) ? value : mismatch(value, type);
      if (typeof value !== "string") return mismatch(value, field.type === "Time" ? "string" : type);
      return field.type === "Time" ? readTime(value, "Time", refuseTime) : value;
  }
}

function stringMap(value: JsonObject, mismatch: Mismatch): JsonObject {
  const map: MutableJsonObject = {};
  for (const [key, item] of Object.entries(value)) {
    if (item === undefined) continue;
    setMember(map, key, item === null ? "" : typeof item === "string" ? item : mismatch(item, "string"));
  }
  return map;
}

function ownerReference(value: JsonValue, index: number, mismatch: Mismatch, unknown: string[]): JsonObject {
  if (value !== null && !isJsonObject(value)) return mismatch(value, "v1.OwnerReference");
  const fields = fieldsOf("meta.v1.OwnerReference");
  const reference: MutableJsonObject = { apiVersion: "", kind: "", name: "", uid: "" };
  for (const name of Object.keys(value ?? {})) {
    if (!fields.has(name)) unknown.push(`metadata.ownerReferences[${index}].${name}`);
  }
  for (const [name, field] of fields) {
    const member = getMember(value ?? {}, name);
    if (member === undefined || member === null) continue;
    const fits = field.type === "bool" ? typeof member === "boolean" : typeof member === "string";
    reference[name] = fits ? member : mismatch(member, goTypeName(field), name);
  }
  return reference;
}
