import { extendPath, itemPath, memberPath } from "../json/field-path.ts";
import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import type { FieldError } from "../meta/field-error.ts";
import { dns1035Label } from "../meta/names.ts";
import { memberSchema } from "./member-schema.ts";
import type { StructuralSchema } from "./structural-schema.ts";

/** Validates the metadata of an embedded resource at `field`. */
export type MetadataCheck = (metadata: JsonValue, field: string) => readonly FieldError[];

/** Validates the apiVersion, kind and metadata of resources embedded in `value`, which is at `path`. */
export function validateEmbedded(
  value: JsonValue,
  schema: StructuralSchema,
  path: string,
  checkMetadata: MetadataCheck,
): FieldError[] {
  if (isJsonArray(value)) {
    const { items } = schema;
    if (items === undefined) return [];
    return value.flatMap((item, index) => validateEmbedded(item, items, itemPath(path, index), checkMetadata));
  }
  if (!isJsonObject(value)) return [];
  const errors = schema.embeddedResource ? checkResource(value, path, checkMetadata) : [];
  for (const [name, member] of Object.entries(value)) {
    const property = memberSchema(schema, name);
    if (member === undefined || property === undefined) continue;
    for (const error of validateEmbedded(member, property, schemaPath(schema, path, name), checkMetadata)) {
      errors.push(error);
    }
  }
  return errors;
}

function checkResource(resource: JsonObject, path: string, checkMetadata: MetadataCheck): FieldError[] {
  const metadata = getMember(resource, "metadata");
  return [
    ...checkName(getMember(resource, "apiVersion"), memberPath(path, "apiVersion"), apiVersionProblem),
    ...checkName(getMember(resource, "kind"), memberPath(path, "kind"), kindProblem),
    ...(metadata === undefined ? [] : checkMetadata(metadata, memberPath(path, "metadata"))),
  ];
}

function checkName(
  value: JsonValue | undefined,
  field: string,
  problemOf: (text: string) => string | undefined,
): FieldError[] {
  if (value === undefined) return [{ type: "FieldValueRequired", field }];
  if (value === "") return [{ type: "FieldValueInvalid", field, value, detail: "must not be empty" }];
  const detail = typeof value === "string" ? problemOf(value) : "must be a string";
  return detail === undefined ? [] : [{ type: "FieldValueInvalid", field, value, detail }];
}

function apiVersionProblem(apiVersion: string): string | undefined {
  return apiVersion.split("/", 3).length > 2 ? `unexpected GroupVersion string: ${apiVersion}` : undefined;
}

function kindProblem(kind: string): string | undefined {
  const problems = dns1035Label(kind.toLowerCase());
  return problems.length === 0 ? undefined : `may have mixed case, but should otherwise match: ${problems.join(",")}`;
}

/** Fields are joined with dots; map keys use brackets. */
export function schemaPath(schema: StructuralSchema, path: string, name: string): string {
  return schema.properties.has(name) ? memberPath(path, name) : extendPath(path, `[${name}]`);
}
