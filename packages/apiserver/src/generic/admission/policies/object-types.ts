import { type DeclaredType, declareType } from "@slipway/cel/internal";
import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";
import { openApiName, openApiSchemas } from "@slipway/objects/kubernetes";
import { parseStructuralSchema } from "@slipway/objects/schema";
import type { ServedKind } from "../../kinds/kind.ts";

const declared = new WeakMap<ServedKind, { readonly type: DeclaredType | undefined }>();

/**
 * Returns the CEL type of a kind's objects, derived from its OpenAPI schema.
 *
 * @returns `undefined` if the schema does not determine a type
 */
export function typeOfObjects(kind: ServedKind): DeclaredType | undefined {
  const known = declared.get(kind);
  if (known !== undefined) return known.type;
  const { schema } = parseStructuralSchema(publishedSchema(kind), { rules: "lenient" });
  const name = [kind.group, kind.version, kind.names.kind].filter((part) => part !== "").join(".");
  const type = schema && declareType(schema, name, true);
  declared.set(kind, { type });
  return type;
}

const objectMeta = "meta.v1.ObjectMeta";

/** Returns the kind's schema with all references inlined. */
function publishedSchema({ openApi }: ServedKind): JsonObject {
  const isKubernetes = "type" in openApi;
  const schemas = new Map(openApiSchemas([isKubernetes ? openApi.type : objectMeta]));
  if (isKubernetes) return withoutReferences(refTo(openApi.schemaName), schemas);
  for (const [name, schema] of Object.entries(openApi.definitions ?? {})) schemas.set(name, schema);
  const properties = getMember(openApi.schema, "properties");
  const root = {
    ...openApi.schema,
    type: "object",
    properties: {
      ...(isJsonObject(properties) ? properties : {}),
      apiVersion: { type: "string" },
      kind: { type: "string" },
      metadata: refTo(openApiName(objectMeta)),
    },
  };
  return withoutReferences(root, schemas);
}

const prefix = "#/components/schemas/";

function refTo(name: string): JsonObject {
  return { $ref: prefix + name };
}

/** @param within the enclosing schemas; as in Kubernetes, a recursive reference becomes an object without fields */
function withoutReferences(
  schema: JsonObject,
  schemas: ReadonlyMap<string, JsonObject>,
  within: readonly string[] = [],
): JsonObject {
  const name = referenceOf(schema)?.slice(prefix.length);
  if (name !== undefined) {
    const referred = schemas.get(name);
    if (referred === undefined || within.includes(name)) return { type: "object" };
    return withoutReferences(referred, schemas, [...within, name]);
  }
  const inside = (value: JsonValue): JsonValue =>
    isJsonObject(value) ? withoutReferences(value, schemas, within) : value;
  const { properties, items, additionalProperties, format } = schema;
  return {
    ...schema,
    ...(isJsonObject(properties) && {
      properties: Object.fromEntries(
        Object.entries(properties).map(([key, value]) => [key, inside(value as JsonValue)]),
      ),
    }),
    ...(items !== undefined && { items: inside(items) }),
    ...(additionalProperties !== undefined && { additionalProperties: inside(additionalProperties) }),
    // Built-in kinds mark int-or-string with a format, while CRDs use an extension.
    ...(format === "int-or-string" && { "x-kubernetes-int-or-string": true }),
  };
}

/** A property with its own description wraps its `$ref` in `allOf`. */
function referenceOf({ $ref: reference, allOf }: JsonObject): string | undefined {
  if (typeof reference === "string") return reference;
  const [first] = isJsonArray(allOf) ? allOf : [];
  return isJsonObject(first) ? referenceOf(first) : undefined;
}
