import type { JsonValue } from "../json/json.ts";
import type { StructuralSchema } from "../schema/structural-schema.ts";
import { findType, type KubernetesType, type TypeField } from "./types.ts";

const empty: StructuralSchema = {
  nullable: false,
  properties: new Map(),
  required: [],
  exclusiveMinimum: false,
  exclusiveMaximum: false,
  uniqueItems: false,
  allOf: [],
  anyOf: [],
  oneOf: [],
  preserveUnknownFields: false,
  intOrString: false,
  embeddedResource: false,
  listMapKeys: [],
  validations: [],
};
const text: StructuralSchema = { ...empty, type: "string" };
const time: StructuralSchema = { ...text, format: "date-time" };
const anything: StructuralSchema = { ...empty, preserveUnknownFields: true };

/** Schemas for scalars and for types with custom JSON marshalling. */
const simple: Readonly<Record<string, StructuralSchema>> = {
  string: text,
  // Base64, but without the `byte` format, which would reject a valid empty string.
  bytes: text,
  bool: { ...empty, type: "boolean" },
  int32: { ...empty, type: "integer", format: "int32" },
  int64: { ...empty, type: "integer", format: "int64" },
  float64: { ...empty, type: "number", format: "double" },
  Time: time,
  MicroTime: time,
  Quantity: { ...empty, anyOf: [text, { ...empty, type: "number" }] },
  IntOrString: { ...empty, intOrString: true },
  FieldsV1: { ...anything, type: "object" },
  RawExtension: { ...anything, type: "object", mapType: "atomic" },
  JSON: anything,
  JSONSchemaPropsOrArray: anything,
  JSONSchemaPropsOrBool: anything,
  JSONSchemaPropsOrStringArray: anything,
};

/** Go's zero value for each scalar type. */
const zeros: Readonly<Record<string, JsonValue>> = { string: "", bool: false, int32: 0, int64: 0, float64: 0 };

const schemas = new Map<string, StructuralSchema>();

/**
 * Returns a built-in type as a structural schema, so that built-in and custom kinds share one validator and apply
 * engine. Defaults are those published in OpenAPI, including Go's zero values; see `withKubernetesDefaults` for
 * server-side defaulting.
 *
 * Schemas expand lazily, and the CustomResourceDefinition schema is recursive, so traverse a value, not the schema.
 *
 * @param type the type's name, such as `apps.v1.Deployment`
 * @throws {TypeError} if there is no such type
 */
export function kubernetesSchema(type: string): StructuralSchema {
  let schema = schemas.get(type);
  if (schema === undefined) {
    const found = findType(type);
    if (found === undefined) throw new TypeError(`there is no type ${type}`);
    schema = schemaOfStruct(found);
    schemas.set(type, schema);
  }
  return schema;
}

function schemaOfStruct({ fields, isAtomic, isObject }: KubernetesType): StructuralSchema {
  let properties: ReadonlyMap<string, StructuralSchema> | undefined;
  return {
    ...empty,
    type: "object",
    required: [...fields].flatMap(([name, { isRequired }]) => (isRequired ? [name] : [])),
    ...(isAtomic ? { mapType: "atomic" } : {}),
    get properties() {
      properties ??= new Map([
        ...(isObject ? [["apiVersion", text] as const, ["kind", text] as const] : []),
        ...Array.from(fields, ([name, field]) => [name, schemaOfField(field)] as const),
      ]);
      return properties;
    },
  };
}

function schemaOfField(field: TypeField): StructuralSchema {
  const value = schemaOfValue(field.type);
  const { listMapKeys, listType, mapType } = field;
  const ownDefault = field.default ?? (field.form === "always" ? zeros[field.type] : undefined);
  if (field.form === "list") return { ...empty, type: "array", items: value, listMapKeys, listType };
  if (field.form === "map") return { ...empty, type: "object", additionalProperties: value, mapType };
  if (mapType === undefined && ownDefault === undefined) return value;
  return { ...value, ...(ownDefault !== undefined && { default: ownDefault }), ...(mapType && { mapType }) };
}

function schemaOfValue(type: string): StructuralSchema {
  if (type.startsWith("[]")) return { ...empty, type: "array", items: schemaOfValue(type.slice(2)) };
  return simple[type] ?? kubernetesSchema(type);
}
