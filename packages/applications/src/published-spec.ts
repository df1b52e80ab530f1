import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonArray,
  type JsonObject,
  type JsonValue,
  type MutableJsonObject,
  setMember,
} from "@slipway/objects";

/**
 * Returns the spec schema to publish. A schema without properties is marked as preserving unknown fields, unless it has
 * its own rule for additional ones. Vendor extensions are kept.
 */
export function publishedSpec(rawSchema: JsonObject | undefined): JsonObject {
  const open = { "x-kubernetes-preserve-unknown-fields": true };
  if (rawSchema === undefined) return { type: "object", ...open };
  const schema = sanitize(rawSchema);
  const isOpen =
    getMember(rawSchema, "additionalProperties") === undefined && getMember(schema, "properties") === undefined;
  return isOpen ? { ...schema, ...open } : schema;
}

export const schemaTypes: readonly string[] = ["array", "boolean", "integer", "number", "object", "string"];

/** Returns the value to publish for a keyword, or `undefined` if clients could not parse it. */
type Publish = (value: JsonValue) => JsonValue | undefined;

const only =
  (isValid: (value: JsonValue) => boolean): Publish =>
  (value) =>
    isValid(value) ? value : undefined;
const isText = (value: JsonValue | undefined): boolean => typeof value === "string";
const subschema = (value: JsonValue | undefined): JsonObject => (isJsonObject(value) ? sanitize(value) : {});

function properties(value: JsonValue): JsonObject | undefined {
  const entries = Object.entries(isJsonObject(value) ? value : {});
  return entries.length === 0 ? undefined : Object.fromEntries(entries.map(([name, each]) => [name, subschema(each)]));
}

const keywordGroups: readonly (readonly [readonly string[], Publish])[] = [
  [["title", "description", "format", "pattern", "x-kubernetes-list-type", "x-kubernetes-map-type"], only(isText)],
  [
    [
      "nullable",
      "uniqueItems",
      "exclusiveMinimum",
      "exclusiveMaximum",
      "x-kubernetes-int-or-string",
      "x-kubernetes-embedded-resource",
    ],
    only((value) => typeof value === "boolean"),
  ],
  [["x-kubernetes-preserve-unknown-fields"], only((value) => value === true)],
  [["minimum", "maximum", "multipleOf"], only((value) => typeof value === "number" || typeof value === "bigint")],
  [["minLength", "maxLength", "minItems", "maxItems", "minProperties", "maxProperties"], only(Number.isSafeInteger)],
  [["required", "x-kubernetes-list-map-keys"], only((value) => isJsonArray(value) && value.every(isText))],
  [["enum"], only(isJsonArray)],
  [["x-kubernetes-validations"], (value) => (isJsonArray(value) ? value.filter(isJsonObject) : undefined)],
  [["externalDocs"], only((value) => isJsonObject(value) && isText(value.url) && Object.values(value).every(isText))],
  [["default", "example"], (value) => value],
  [["properties"], properties],
  [["items", "additionalProperties", "not"], (value) => (isJsonObject(value) ? sanitize(value) : undefined)],
  [["allOf", "anyOf", "oneOf"], (value) => (isJsonArray(value) ? value.map(subschema) : undefined)],
];

/** The keywords of Kubernetes' schemas, except `type`. */
export const schemaKeywords: ReadonlyMap<string, Publish> = new Map(
  keywordGroups.flatMap(([names, publish]) => names.map((name) => [name, publish])),
);

export function isVendorKeyword(keyword: string): boolean {
  return /^x-(?!kubernetes-)/.test(keyword);
}

/** These JSON Schema keywords define members. Without them, the published schema has to allow any. */
const openingKeywords = ["$ref", "additionalItems", "dependencies", "patternProperties"];

/**
 * Keeps only well-formed keywords that clients know. All kinds share one document, so a dangling reference or an unknown
 * type breaks kubectl for all of them, and a boolean `additionalProperties` crashes kube-controller-manager.
 */
function sanitize(schema: JsonObject): JsonObject {
  const result: MutableJsonObject = {};
  for (const [keyword, value = null] of Object.entries(schema)) {
    const published = isVendorKeyword(keyword) ? value : schemaKeywords.get(keyword)?.(value);
    if (published !== undefined) setMember(result, keyword, published);
    if (keyword === "type") Object.assign(result, oneType(isJsonArray(value) ? value : [value]));
  }
  // Next to `prefixItems`, `items` describes only the items that follow.
  if (schema.prefixItems !== undefined) result.items = { "x-kubernetes-preserve-unknown-fields": true };
  const allowsAny = schema.additionalProperties === true;
  if (allowsAny || isJsonArray(schema.items) || openingKeywords.some((keyword) => schema[keyword] !== undefined)) {
    result["x-kubernetes-preserve-unknown-fields"] = true;
  }
  if (allowsAny && schema.type === undefined) result.type = "object";
  return result;
}

/** `[string, null]` becomes a nullable string. An unknown type is omitted, and so are several. */
function oneType(types: JsonArray): JsonObject {
  const [type, ...others] = types.filter((each) => each !== "null");
  return {
    ...(schemaTypes.some((known) => known === type) && others.length === 0 ? { type } : {}),
    ...(types.includes("null") ? { nullable: true } : {}),
  };
}
