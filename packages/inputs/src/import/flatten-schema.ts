import { isJsonObject, type JsonObject, type JsonValue, objectAt, objectsAt, textsAt, valueAt } from "@slipway/objects";

/** Merges what `$ref` and `allOf` point to into one schema. References to other files are not followed. */
export function flatten(schema: JsonValue | undefined, root: JsonObject, depth: number): JsonObject {
  if (!isJsonObject(schema) || depth > 5) return {};
  const { $ref } = schema;
  const steps = typeof $ref === "string" && /^#(?:\/|$)/.test($ref) ? $ref.split("/").slice(1) : undefined;
  const target = steps && valueAt(root, ...steps.map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~")));
  const parts = [...[target, ...objectsAt(schema, "allOf")].map((part) => flatten(part, root, depth + 1)), schema];
  return {
    ...Object.fromEntries(parts.flatMap((part) => Object.entries(part))),
    properties: Object.fromEntries(parts.flatMap((part) => Object.entries(objectAt(part, "properties")))),
    required: [...new Set(parts.flatMap((part) => textsAt(part, "required")))],
  };
}
