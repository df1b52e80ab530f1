import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";
import { mapSubschemas } from "./map-subschemas.ts";
import { embeddedProperties } from "./meta-schemas.ts";

/** Adds the implicit apiVersion, kind and metadata properties to every embedded resource in a schema. */
export function withEmbeddedProperties(schema: JsonObject): JsonObject {
  const mapped = mapSubschemas(schema, withEmbeddedProperties);
  if (getMember(schema, "x-kubernetes-embedded-resource") !== true) return mapped;
  const properties = getMember(mapped, "properties");
  return {
    ...mapped,
    properties: { ...(isJsonObject(properties) ? properties : {}), ...embeddedProperties },
    required: [...new Set([...listOf(getMember(mapped, "required")), "kind", "apiVersion"])],
  };
}

function listOf(value: JsonValue | undefined): readonly JsonValue[] {
  return isJsonArray(value) ? value : [];
}
