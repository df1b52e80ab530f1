import {
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
} from "../json/json.ts";
import { Budget } from "../meta/budget.ts";
import { memberSchema } from "./member-schema.ts";
import { rewriteItems, rewriteMembers } from "./rewrite.ts";
import type { StructuralSchema } from "./structural-schema.ts";

/**
 * Applies the defaults in `schema` to members that are absent, or null and not nullable.
 *
 * Nested defaults apply only if their parent exists or was defaulted; the root schema's own default is ignored.
 * Unchanged parts are shared with `value`. Defaults are shared with `schema`, which is safe because they are frozen.
 *
 * @param budget charged for the inserted defaults, which can be far larger than the value
 * @throws {ApiStatusError} `RequestEntityTooLarge` if the budget is exceeded
 */
export function applyDefaults(value: JsonValue, schema: StructuralSchema, budget: Budget = new Budget()): JsonValue {
  if (isJsonArray(value)) {
    const { items } = schema;
    return items === undefined ? value : rewriteItems(value, (item) => defaulted(item, items, budget));
  }
  if (!isJsonObject(value)) return value;
  const present = rewriteMembers(value, (name, member) => {
    const property = memberSchema(schema, name);
    return property === undefined ? member : defaulted(member, property, budget);
  });
  return withMissing(present, schema, budget);
}

function defaulted(value: JsonValue, schema: StructuralSchema, budget: Budget): JsonValue {
  const isUnset = value === null && !schema.nullable && schema.default !== undefined;
  return applyDefaults(isUnset ? (schema.default ?? null) : value, schema, budget);
}

function withMissing(object: JsonObject, schema: StructuralSchema, budget: Budget): JsonObject {
  let filled: MutableJsonObject | undefined;
  for (const { name, property, value, cost } of defaultsOf(schema)) {
    if (Object.hasOwn(object, name) && object[name] !== undefined) continue;
    budget.spend(cost);
    filled ??= { ...object };
    setMember(filled, name, applyDefaults(value, property, budget));
  }
  return filled ?? object;
}

interface Default {
  readonly name: string;
  readonly property: StructuralSchema;
  readonly value: JsonValue;
  /** In steps. */
  readonly cost: number;
}

/** The default budget allows eight million characters. */
const charactersPerStep = 4;
const known = new WeakMap<StructuralSchema, readonly Default[]>();

/** Returns the properties that have a default. Cached, because few do and defaulting runs on every read. */
function defaultsOf(schema: StructuralSchema): readonly Default[] {
  const present = known.get(schema);
  if (present !== undefined) return present;
  const defaults = [...schema.properties].flatMap(([name, property]): Default[] => {
    const { default: value } = property;
    if (value === undefined) return [];
    return [{ name, property, value, cost: 1 + formatJson(value).length / charactersPerStep }];
  });
  known.set(schema, defaults);
  return defaults;
}
