import type { StructuralSchema } from "@slipway/apiserver";
import { isJsonArray, isJsonObject, type JsonValue } from "@slipway/objects";

/**
 * A value that sets every field of a chart. The schemas are generated from the charts' `values.yaml`, whose values they carry
 * as defaults. Those are used; what a chart leaves out or empty gets a sample, including one entry in each list and map.
 */
export function fullExample(schema: StructuralSchema, value: JsonValue | undefined = schema.default): JsonValue {
  const { type, items, properties, additionalProperties } = schema;
  if (items !== undefined) {
    return isJsonArray(value) && value.length > 0
      ? value.map((item) => fullExample(items, item))
      : [fullExample(items)];
  }
  if (type === "object") {
    const given = isJsonObject(value) ? value : {};
    const entries =
      typeof additionalProperties === "object"
        ? [...Object.keys(given), "sample"].map((key) => [key, additionalProperties] as const)
        : [];
    return Object.fromEntries(
      [...properties, ...entries].map(([key, member]) => [key, fullExample(member, given[key])]),
    );
  }
  if (value !== undefined && value !== "") return value;
  if (schema.intOrString) return "2Gi";
  return schema.enum?.at(-1) ?? (type === "string" ? "sample" : type === "boolean" || 1);
}
