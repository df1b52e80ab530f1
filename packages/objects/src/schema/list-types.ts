import { itemPath } from "../json/field-path.ts";
import {
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
  sortMembers,
} from "../json/json.ts";
import type { FieldError } from "../meta/field-error.ts";
import { schemaPath } from "./embedded.ts";
import { memberSchema } from "./member-schema.ts";
import type { StructuralSchema } from "./structural-schema.ts";

/** Finds duplicate items in `set` lists and duplicate keys in `map` lists. `path` is the path of `value`. */
export function validateListTypes(value: JsonValue, schema: StructuralSchema, path: string): FieldError[] {
  if (isJsonArray(value)) {
    const { items } = schema;
    const errors = [...checkList(value, schema, path)];
    if (items === undefined) return errors;
    return [...errors, ...value.flatMap((item, index) => validateListTypes(item, items, itemPath(path, index)))];
  }
  if (!isJsonObject(value)) return [];
  return Object.entries(value).flatMap(([name, member]) => {
    const property = memberSchema(schema, name);
    if (member === undefined || property === undefined) return [];
    return validateListTypes(member, property, schemaPath(schema, path, name));
  });
}

function checkList(list: JsonArray, schema: StructuralSchema, path: string): FieldError[] {
  if (schema.listType === "set") return duplicates(list, path);
  if (schema.listType !== "map") return [];
  const wrong = list.findIndex((item) => item !== null && !isJsonObject(item));
  if (wrong !== -1) {
    const detail = "must be an object for an array of list-type map";
    return [{ type: "FieldValueInvalid", field: itemPath(path, wrong), value: list[wrong] ?? null, detail }];
  }
  const names = mapKeyNames(schema);
  return duplicates(
    list.map((item) => keysOf(isJsonObject(item) ? item : {}, names)),
    path,
  );
}

/** Returns the key fields of an item in a `map` list, in the order of `names`. */
export function keysOf(item: JsonObject, names: ReadonlyMap<string, number>): JsonObject {
  const keys: MutableJsonObject = {};
  // Iterate over the item's members: a schema may have thousands of key names, and a list many items.
  const present = Object.keys(item).filter((name) => names.has(name) && item[name] !== undefined);
  for (const name of present.sort((a, b) => (names.get(a) ?? 0) - (names.get(b) ?? 0))) {
    setMember(keys, name, item[name] ?? null);
  }
  return keys;
}

const known = new WeakMap<StructuralSchema, ReadonlyMap<string, number>>();

/** Returns the key names and positions for {@link keysOf}. Cached, because many lists can share a schema. */
export function mapKeyNames(schema: StructuralSchema): ReadonlyMap<string, number> {
  const names = known.get(schema) ?? new Map(schema.listMapKeys.map((name, index) => [name, index]));
  known.set(schema, names);
  return names;
}

/** The second appearance of every value that appears more than once. */
function duplicates(list: JsonArray, path: string): FieldError[] {
  const times = new Map<string, number>();
  return list.flatMap((value, index): FieldError[] => {
    const text = formatJson(sortMembers(value));
    const seen = times.get(text) ?? 0;
    times.set(text, seen + 1);
    return seen === 1 ? [{ type: "FieldValueDuplicate", field: itemPath(path, index), value }] : [];
  });
}
