import { parseStructuralSchema, type StructuralSchema } from "@slipway/objects/schema";
import type { StructTypes } from "./environment.ts";
import { escapeFieldName, isReservedWord } from "./field-name.ts";
import { listOf, mapOf, structType, type Type, types } from "./type.ts";

/** A type derived from a schema, with the schema's size limits. */
export interface DeclaredType {
  readonly type: Type;
  /** The maximum length of a string, list or map; 0 for types without a length. */
  readonly maxElements: number;
  /** The minimum size of a value as JSON, in bytes. */
  readonly minSize: number;
  /** The fields of a struct, by escaped name. */
  readonly fields?: ReadonlyMap<string, DeclaredType> | undefined;
  /** The key type of a map. */
  readonly key?: DeclaredType | undefined;
  /** The item type of a list, or the value type of a map. */
  readonly item?: DeclaredType | undefined;
}

/** The maximum request size in bytes. Kubernetes uses it to estimate sizes that a schema leaves unbounded. */
export const MAX_REQUEST_SIZE: number = 3 * 1024 * 1024;

const MAX_TEXT = MAX_REQUEST_SIZE - 2;

/** Properties that every resource has, regardless of its schema. */
const resourceProperties = parseStructuralSchema(
  {
    type: "object",
    properties: {
      kind: { type: "string" },
      apiVersion: { type: "string" },
      metadata: { type: "object", properties: { name: { type: "string" }, generateName: { type: "string" } } },
    },
  },
  { rules: "lenient" },
).schema?.properties;

/** Ensures that a resource's schema exposes `apiVersion`, `kind`, `metadata.name` and `metadata.generateName`. */
export function asResource(schema: StructuralSchema): StructuralSchema {
  const metadata = schema.properties.get("metadata");
  const texts = [
    ...["kind", "apiVersion"].map((name) => schema.properties.get(name)),
    ...["name", "generateName"].map((name) => metadata?.properties.get(name)),
  ];
  if (metadata?.type === "object" && texts.every((each) => each?.type === "string")) return schema;
  return { ...schema, properties: new Map([...schema.properties, ...(resourceProperties ?? [])]) };
}

/**
 * Returns the CEL type of a schema; `undefined` if the schema is untyped, which hides its values from expressions.
 *
 * @param name the type name for a struct, and the prefix for nested structs
 */
export function declareType(schema: StructuralSchema, name: string, isResource: boolean): DeclaredType | undefined {
  if (schema.intOrString) return { type: types.dyn, maxElements: maxTextLength(schema), minSize: 1 };
  if (isResource) return declareObject(asResource(schema), name);
  switch (schema.type) {
    case "array":
      return declareList(schema, name);
    case "object":
      return declareObject(schema, name);
    case "string":
      return declareText(schema);
    case "boolean":
      return { type: types.bool, maxElements: 0, minSize: 4 };
    case "number":
      return { type: types.double, maxElements: 0, minSize: 1 };
    case "integer":
      return { type: types.int, maxElements: 0, minSize: 1 };
    default:
      return undefined;
  }
}

function declareList({ items, maxItems }: StructuralSchema, name: string): DeclaredType | undefined {
  const item = items && declareType(items, `${name}.@idx`, items.embeddedResource);
  if (item === undefined) return undefined;
  const possible = Math.floor((MAX_REQUEST_SIZE - 2) / (item.minSize + 1));
  return { type: listOf(item.type), maxElements: Math.max(maxItems ?? possible, 0), minSize: 2, item };
}

const key: DeclaredType = { type: types.string, maxElements: 0, minSize: 2 };

function declareObject(schema: StructuralSchema, name: string): DeclaredType | undefined {
  const { additionalProperties, maxProperties, properties, required } = schema;
  if (typeof additionalProperties === "object") {
    const item = declareType(additionalProperties, `${name}.@elem`, additionalProperties.embeddedResource);
    if (item === undefined) return undefined;
    const possible = Math.floor((MAX_REQUEST_SIZE - 2) / (item.minSize + 6));
    const maxElements = Math.max(maxProperties ?? possible, 0);
    return { type: mapOf(types.string, item.type), maxElements, minSize: 2, key, item };
  }
  const fields = new Map<string, DeclaredType>();
  let minSize = 2;
  for (const [property, propertySchema] of properties) {
    const field = escapeFieldName(property);
    const type = declareType(propertySchema, `${name}.${field}`, propertySchema.embeddedResource);
    if (type === undefined) continue;
    if (field !== undefined) fields.set(field, type);
    const isSent = required.includes(property) && propertySchema.default === undefined;
    if (isSent) minSize += new TextEncoder().encode(property).length + type.minSize + 4;
  }
  return { type: structType(name), maxElements: 0, minSize, fields };
}

function declareText(schema: StructuralSchema): DeclaredType {
  switch (schema.format) {
    case "byte":
      return { type: types.bytes, maxElements: Math.max(schema.maxLength ?? MAX_TEXT, 0), minSize: 2 };
    case "duration":
      return { type: types.duration, maxElements: 32, minSize: 3 };
    case "date":
      return { type: types.timestamp, maxElements: 12, minSize: 12 };
    case "date-time":
      return { type: types.timestamp, maxElements: 32, minSize: 21 };
    default:
      return { type: types.string, maxElements: maxTextLength(schema), minSize: 2 };
  }
}

/** Returns the maximum length in bytes, assuming four bytes per character. */
function maxTextLength({ maxLength, enum: values, intOrString }: StructuralSchema): number {
  if (maxLength !== undefined) return Math.max(maxLength, 0) * 4;
  if (values === undefined || intOrString) return MAX_TEXT;
  const lengths = values.map((value) => (typeof value === "string" ? new TextEncoder().encode(value).length : 0));
  return Math.max(...lengths);
}

/** The structs in `root`, by name. */
export function structsIn(root: DeclaredType): StructTypes {
  const structs = new Map<string, ReadonlyMap<string, DeclaredType>>();
  const collect = ({ type, fields, item }: DeclaredType): void => {
    if (item !== undefined) collect(item);
    if (fields === undefined) return;
    structs.set(type.name, fields);
    for (const field of fields.values()) collect(field);
  };
  collect(root);
  return {
    fieldsOf(typeName) {
      const fields = structs.get(typeName);
      if (fields === undefined) return undefined;
      // After a dot, a reserved word is an ordinary name.
      return {
        typeOf: (field) =>
          (fields.get(field) ?? (isReservedWord(field) ? fields.get(`__${field}__`) : undefined))?.type,
      };
    },
  };
}
