import { isJsonArray, isJsonObject, type JsonValue } from "../json/json.ts";
import { memberSchema } from "./member-schema.ts";
import { rewriteItems, rewriteMembers } from "./rewrite.ts";
import type { StructuralSchema } from "./structural-schema.ts";

/**
 * Removes null members whose schema is not nullable and has no default; there, null means absent.
 *
 * Nulls with a default are left for {@link applyDefaults} to replace. Null list items and members without a schema are
 * also kept. Unchanged parts are shared.
 */
export function dropNulls(value: JsonValue, schema: StructuralSchema): JsonValue {
  if (isJsonArray(value)) {
    const { items } = schema;
    return items === undefined ? value : rewriteItems(value, (item) => dropNulls(item, items));
  }
  if (!isJsonObject(value)) return value;
  return rewriteMembers(value, (name, member) => {
    const property = memberSchema(schema, name);
    if (property === undefined) return member;
    if (member === null && !property.nullable && property.default === undefined) return undefined;
    return dropNulls(member, property);
  });
}
