import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
} from "@slipway/objects";
import { memberSchema, type StructuralSchema } from "@slipway/objects/schema";

/**
 * Returns `values` with schema defaults applied, the way Cozystack does it and its charts expect.
 *
 * Unlike CustomResourceDefinition defaulting, a wrongly typed value in place of an object or list becomes its default
 * or empty, and so does null unless the schema is nullable. The root's default is ignored, and unknown members are
 * kept. The result is for responses only and is never stored. It shares data with `schema`.
 */
export function showDefaults(values: JsonValue | undefined, schema: StructuralSchema): JsonObject {
  return showObject(isJsonObject(values) ? values : {}, schema);
}

/**
 * Resolves the nulls that the schema does not allow, as validation does: one with a default becomes that default, and
 * any other member is removed. Helm would instead delete the chart's own default, or refuse the values.
 */
export function resolveNulls(value: JsonValue, schema: StructuralSchema): JsonValue {
  if (value === null) return schema.nullable ? null : (schema.default ?? null);
  const { items } = schema;
  if (isJsonArray(value)) return items === undefined ? value : value.map((item) => resolveNulls(item, items));
  if (!isJsonObject(value)) return value;
  const result: MutableJsonObject = {};
  for (const [name, member] of Object.entries(value)) {
    if (member === undefined) continue;
    const property = memberSchema(schema, name);
    const resolved = property === undefined ? member : resolveNulls(member, property);
    if (resolved !== null || property === undefined || property.nullable) setMember(result, name, resolved);
  }
  return result;
}

function show(value: JsonValue | undefined, schema: StructuralSchema): JsonValue {
  if (value === null && schema.nullable) return null;
  switch (effectiveType(schema)) {
    case "object": {
      const fallback = isJsonObject(schema.default) ? schema.default : {};
      return showObject(isJsonObject(value) ? value : fallback, schema);
    }
    case "array": {
      const fallback = isJsonArray(schema.default) ? schema.default : [];
      const list = isJsonArray(value) ? value : fallback;
      const { items } = schema;
      return items === undefined ? list : list.map((item) => show(item, items));
    }
    case "scalar":
      return value ?? schema.default ?? null;
  }
}

function showObject(value: JsonObject, schema: StructuralSchema): JsonObject {
  const result: MutableJsonObject = { ...value };
  for (const [name, property] of schema.properties) {
    const given = getMember(value, name);
    const present = given === undefined ? property.default : given;
    if (present !== undefined) setMember(result, name, show(present, property));
  }
  const { additionalProperties } = schema;
  if (typeof additionalProperties === "object") {
    for (const [name, member] of Object.entries(value)) {
      if (member !== undefined && !schema.properties.has(name)) {
        setMember(result, name, show(member, additionalProperties));
      }
    }
  }
  return result;
}

/** Infers the type from the keywords if the schema declares none. */
function effectiveType({
  type,
  properties,
  additionalProperties,
  items,
}: StructuralSchema): "object" | "array" | "scalar" {
  if (type === "object" || type === "array") return type;
  if (type !== undefined) return "scalar";
  if (properties.size > 0 || typeof additionalProperties === "object") return "object";
  return items === undefined ? "scalar" : "array";
}
