import { aggregatedDialect, type Dialect } from "@slipway/apiserver/generic";
import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "@slipway/objects";
import { parseStructuralSchema, type StructuralSchema } from "@slipway/objects/schema";

export const conditionName = "io.k8s.apimachinery.pkg.apis.meta.v1.Condition";

const schemas = "#/components/schemas/";

/** OpenAPI 3.0 ignores siblings of `$ref`, hence the single-item `allOf`. */
export function reference(name: string): JsonObject {
  return { default: {}, allOf: [{ $ref: schemas + name }] };
}

/** Undoes {@link reference}. */
export function referredName({ allOf }: JsonObject): string | undefined {
  const [target] = isJsonArray(allOf) ? allOf : [];
  const address = isJsonObject(target) ? getMember(target, "$ref") : undefined;
  return typeof address === "string" ? address.slice(schemas.length) : undefined;
}

export const publishedCondition: JsonObject = {
  description: "Condition contains details for one aspect of the current state of this API Resource.",
  type: "object",
  required: ["type", "status", "lastTransitionTime", "reason", "message"],
  properties: {
    type: { description: "Type of the condition in CamelCase.", type: "string", default: "" },
    status: { description: "One of True, False, Unknown.", type: "string", default: "" },
    observedGeneration: { type: "integer", format: "int64" },
    lastTransitionTime: { description: "When the status last changed.", type: "string", format: "date-time" },
    reason: { description: "A machine-readable reason, in CamelCase.", type: "string", default: "" },
    message: { description: "A human-readable explanation.", type: "string", default: "" },
  },
};

/** Resolves the references in a published schema to get the schema for decoding bodies. */
export function readableSchema(
  published: JsonObject,
  definitions: Readonly<Record<string, JsonObject>> = {},
): StructuralSchema {
  const { schema, problems } = parseStructuralSchema(inline(published, definitions) as JsonObject, {
    rules: "lenient",
  });
  if (schema === undefined) throw new TypeError(`a schema that is published: ${problems.join("; ")}`);
  return schema;
}

function inline(value: JsonValue, definitions: Readonly<Record<string, JsonObject>>): JsonValue {
  if (isJsonArray(value)) return value.map((item) => inline(item, definitions));
  if (!isJsonObject(value)) return value;
  const referred = definitions[referredName(value) ?? ""];
  if (referred !== undefined) return inline(referred, definitions);
  return Object.fromEntries(
    Object.entries(value).map(([name, member]) => [name, member && inline(member, definitions)]),
  );
}

/** For kinds with a status. Go prints that struct even when it is empty, and so also in bookmarks. */
export const dialectWithStatus: Dialect = {
  ...aggregatedDialect,
  printBookmark: (type, metadata) => ({ ...aggregatedDialect.printBookmark(type, metadata), status: {} }),
};
