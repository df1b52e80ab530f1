/**
 * Turns a CRD's structural schema into a JSON Schema, draft 7. That refuses unknown fields, as kubectl does, and otherwise
 * leaves out a rule rather than refuse what a cluster accepts.
 */
import {
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  listAt,
  memberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  withValueAt,
} from "@slipway/objects";
import { instancesServedBy } from "../definition/instance-crd.ts";
import { requiredFieldsOf } from "../schema/example-value.ts";
import { keywordsTo, parsePath } from "../schema/field-paths.ts";
import { portablePattern } from "../schema/patterns.ts";
import { readSpecNames } from "../schema/served-schema.ts";
import { metadataSchema } from "./metadata-schema.ts";

const sharedKeywords: ReadonlySet<string> = new Set([
  "description",
  "type",
  "default",
  "enum",
  "multipleOf",
  "minLength",
  "maxLength",
  "minItems",
  "maxItems",
  "maxProperties",
  // These two are for the YAML language server.
  "deprecationMessage",
  "doNotSuggest",
]);

/**
 * The formats that mean the same everywhere. A `duration` is `1h` in a cluster and `PT1H` in a JSON Schema, and the YAML
 * language server refuses an `ipv6` such as `::ffff:192.0.2.1`.
 */
const sharedFormats: readonly string[] = ["date", "date-time", "ipv4"];

/** The schema of a whole instance, in one of the CRD's `versions`. */
export function jsonSchemaOf(crd: KubernetesObject, version: JsonObject): JsonObject {
  const { group, kind } = instancesServedBy(crd).kind;
  const root = objectAt(version, "schema", "openAPIV3Schema");
  const apiVersion = `${group}/${textAt(version, "name")}`;
  const whole = convert({
    ...root,
    required: ["apiVersion", "kind", "metadata", ...textsAt(root, "required")],
    properties: {
      apiVersion: { type: "string", enum: [apiVersion], deprecationMessage: version.deprecationWarning },
      kind: { type: "string", enum: [kind] },
      metadata: metadataSchema(root),
      spec: withDeprecations(objectAt(root, "properties", "spec")),
      status: { ...objectAt(root, "properties", "status"), default: undefined, nullable: true, doNotSuggest: true },
    },
  });
  return { $schema: "http://json-schema.org/draft-07/schema#", title: kind, ...whole };
}

function withDeprecations(spec: JsonObject): JsonObject {
  return readSpecNames(spec).renamed.reduce((schema, { from, to }) => {
    const path = keywordsTo(schema, parsePath(from));
    const former = memberAt(schema, ...path);
    if (!isJsonObject(former)) return schema;
    return withValueAt(schema, path, { ...former, deprecationMessage: `Use spec.${to}.`, doNotSuggest: true });
  }, spec);
}

function convert(node: JsonObject): JsonObject {
  const schema: JsonObject = {
    ...Object.fromEntries(Object.entries(node).filter(([keyword]) => sharedKeywords.has(keyword))),
    ...(node["x-kubernetes-int-or-string"] === true && { type: ["string", "integer"] }),
    [node.exclusiveMinimum === true ? "exclusiveMinimum" : "minimum"]: node.minimum,
    [node.exclusiveMaximum === true ? "exclusiveMaximum" : "maximum"]: node.maximum,
    ...(typeof node.pattern === "string" && { pattern: portablePattern(node.pattern) }),
    ...(sharedFormats.includes(textAt(node, "format")) && { format: node.format }),
    ...(node.example !== undefined && { examples: [node.example] }),
    ...(node["x-kubernetes-list-type"] === "set" && { uniqueItems: true }),
    ...(isJsonObject(node.items) && { items: convert(node.items) }),
    ...(node.allOf !== undefined && { allOf: objectsAt(node, "allOf").map(convert) }),
    ...(node.anyOf !== undefined && { anyOf: objectsAt(node, "anyOf").map(convert) }),
    ...convertMembers(node),
  };
  // The server puts a default in the place of null. Server-side apply refuses any other null.
  return node.nullable === true || node.default !== undefined ? orNull(schema) : schema;
}

/** The fields that an embedded resource has without declaring them. */
const resourceFields: JsonObject = {
  apiVersion: { type: "string" },
  kind: { type: "string" },
  metadata: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
};

function convertMembers(node: JsonObject): JsonObject {
  const fields = {
    ...objectAt(node, "properties"),
    ...(node["x-kubernetes-embedded-resource"] === true && resourceFields),
  };
  const names = Object.keys(fields);
  const required = requiredFieldsOf(node);
  const properties = names.map((name) => [name, convert(objectAt(fields, name))]);
  const isClosed = node.type === "object" && node["x-kubernetes-preserve-unknown-fields"] !== true;
  const hasDefaults = names.some((name) => memberAt(fields, name, "default") !== undefined);
  return {
    ...(required.length > 0 && { required }),
    ...(!hasDefaults && { minProperties: node.minProperties }),
    ...(names.length > 0 && { properties: Object.fromEntries(properties) }),
    ...(isClosed && { additionalProperties: false }),
    ...(isJsonObject(node.additionalProperties) && { additionalProperties: convert(node.additionalProperties) }),
  };
}

function orNull(schema: JsonObject): JsonObject {
  const types: readonly JsonValue[] = typeof schema.type === "string" ? [schema.type] : listAt(schema, "type");
  if (types.length === 0 || types.includes("null")) return schema;
  return {
    ...schema,
    type: [...types, "null"],
    ...(schema.enum !== undefined && { enum: [...new Set([...listAt(schema, "enum"), null])] }),
  };
}
