import type { JsonObject, JsonValue, MutableJsonObject } from "../json/json.ts";
import { byCodeUnit } from "../util/order.ts";
import type { Descriptions } from "./descriptions.ts";
import { kubernetesKinds } from "./kinds.ts";
import { ownForms } from "./own-forms.ts";
import { findType, type KubernetesType, type TypeField } from "./types.ts";

const noDescriptions: Descriptions = { of: () => "", valuesOf: () => undefined };

/**
 * The OpenAPI v3 schemas of `types` and of all that they refer to, as Kubernetes publishes them, by their names below
 * `#/components/schemas/`.
 *
 * @param types names of types: `apps.v1.Deployment`
 * @param descriptions @default none
 */
export function openApiSchemas(
  types: Iterable<string>,
  descriptions: Descriptions = noDescriptions,
): ReadonlyMap<string, JsonObject> {
  const schemas = new Map<string, JsonObject>();
  const left = [...types];
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    const schemaName = openApiName(name);
    if (schemas.has(schemaName)) continue;
    const type = findType(name);
    if (type === undefined) {
      schemas.set(schemaName, { ...described(descriptions.of(name)), ...ownForms[name]?.openApiSchema });
      continue;
    }
    schemas.set(schemaName, schemaOfType(type, descriptions));
    for (const field of type.fields.values()) if (isReference(field.type)) left.push(field.type);
  }
  return schemas;
}

const modules: Readonly<Record<string, string>> = {
  meta: "io.k8s.apimachinery.pkg.apis",
  apiextensions: "io.k8s.apiextensions-apiserver.pkg.apis",
  apiregistration: "io.k8s.kube-aggregator.pkg.apis",
};

/** The name of a type below `#/components/schemas/`: `io.k8s.api.core.v1.PodSpec`. */
export function openApiName(type: string): string {
  return ownForms[type]?.openApiName ?? `${modules[type.split(".", 1)[0] ?? ""] ?? "io.k8s.api"}.${type}`;
}

const typeMeta: JsonObject = {
  apiVersion: {
    description:
      "APIVersion defines the versioned schema of this representation of an object. Servers should convert recognized schemas to the latest internal value, and may reject unrecognized values. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources",
    type: "string",
  },
  kind: {
    description:
      "Kind is a string value representing the REST resource this object represents. Servers may infer this from the endpoint the client submits requests to. Cannot be updated. In CamelCase. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds",
    type: "string",
  },
};

function schemaOfType(type: KubernetesType, descriptions: Descriptions): JsonObject {
  const properties = Object.entries(type.isObject ? typeMeta : {});
  for (const [name, field] of type.fields) {
    properties.push([
      name,
      propertySchema(field, descriptions.of(type.name, name), descriptions.valuesOf(type.name, name)),
    ]);
  }
  const required = [...type.fields].flatMap(([name, field]) => (field.isRequired ? [name] : []));
  return {
    ...described(descriptions.of(type.name)),
    ...(properties.length === 0
      ? {}
      : { properties: Object.fromEntries(properties.sort(([a], [b]) => byCodeUnit(a, b))) }),
    ...(required.length === 0 ? {} : { required }),
    type: "object",
    ...(type.isObject ? { "x-kubernetes-group-version-kind": [gvkOf(type.name)] } : {}),
    ...(type.isAtomic ? { "x-kubernetes-map-type": "atomic" } : {}),
    ...(type.unions === undefined ? {} : { "x-kubernetes-unions": type.unions }),
  };
}

function gvkOf(type: string): JsonObject {
  const [group = "", version = "", kind = ""] = type.split(".");
  const served = kubernetesKinds().find((each) => each.type.startsWith(`${group}.${version}.`));
  return { group: served?.group ?? "", kind, version };
}

function propertySchema(field: TypeField, description: string, values: readonly string[] | undefined): JsonObject {
  const schema: MutableJsonObject = { ...described(description) };
  const value: JsonObject = {
    ...valueSchema(field.type, field.form === "list" || field.form === "map" || field.form === "always"),
    ...(values && { enum: values }),
  };
  if (field.form === "list") Object.assign(schema, { items: value, type: "array" });
  else if (field.form === "map") Object.assign(schema, { additionalProperties: value, type: "object" });
  else if ("$ref" in value && description !== "") schema.allOf = [value];
  else Object.assign(schema, value);
  if (field.default !== undefined) schema.default = field.default;
  const traits = {
    "list-map-keys": field.listMapKeys.length === 0 ? undefined : field.listMapKeys,
    "list-type": field.listType,
    "map-type": field.mapType,
    "patch-merge-key": field.patchMergeKey,
    "patch-strategy": field.patchStrategy,
  };
  for (const [name, trait] of Object.entries(traits)) if (trait !== undefined) schema[`x-kubernetes-${name}`] = trait;
  return schema;
}

const scalars: Readonly<Record<string, readonly [schema: JsonObject, zero?: JsonValue]>> = {
  string: [{ type: "string" }, ""],
  bool: [{ type: "boolean" }, false],
  int32: [{ format: "int32", type: "integer" }, 0],
  int64: [{ format: "int64", type: "integer" }, 0],
  float64: [{ format: "double", type: "number" }, 0],
  bytes: [{ format: "byte", type: "string" }],
};

/** @param hasZero whether a value that is not given is Go's zero value, which OpenAPI calls a default. */
function valueSchema(type: string, hasZero: boolean): JsonObject {
  if (type.startsWith("[]")) return { items: valueSchema(type.slice(2), true), type: "array" };
  const [schema, zero] = scalars[type] ?? [];
  if (schema !== undefined) return hasZero && zero !== undefined ? { ...schema, default: zero } : schema;
  const reference = { $ref: `#/components/schemas/${openApiName(type)}` };
  return hasZero && !Object.hasOwn(ownForms, type) ? { allOf: [reference], default: {} } : reference;
}

function isReference(type: string): boolean {
  return !type.startsWith("[]") && !Object.hasOwn(scalars, type);
}

function described(description: string): JsonObject {
  return description === "" ? {} : { description };
}
