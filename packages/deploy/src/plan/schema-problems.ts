import { formatFieldError, type JsonObject, type JsonValue } from "@slipway/objects";
import { applyDefaults, dropNulls, parseStructuralSchema, prune, validate } from "@slipway/objects/schema";

/** Finds unknown fields and invalid values in a custom object. CEL rules and faulty schemas are left to the server. */
export function findSchemaProblems(object: JsonObject, openApiSchema: JsonValue): readonly string[] {
  const { schema } = parseStructuralSchema(openApiSchema, { rules: "lenient" });
  if (schema === undefined) return [];
  const { value, unknown } = prune(object, schema, { isResourceRoot: true });
  const errors = validate(dropNulls(applyDefaults(value, schema), schema), schema, "");
  return [...unknown.map((field) => `.${field}: field not declared in schema`), ...errors.map(formatFieldError)];
}
