import { findRuleProblems } from "@slipway/cel";
import {
  formatFieldError,
  formatJson,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  type MutableJsonObject,
  objectAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { parseStructuralSchema, stringFormat } from "@slipway/objects/schema";
import { admit } from "./admit.ts";
import { mergeIntersection, mergeUnion, Unsupported } from "./merge.ts";

const copied = new Set(
  `type description title default nullable minimum maximum multipleOf minLength maxLength minItems maxItems
  minProperties maxProperties required enum example`.split(/\s+/),
);
const rewritten = new Set(
  `const exclusiveMinimum exclusiveMaximum pattern format properties additionalProperties patternProperties propertyNames
  items uniqueItems`.split(/\s+/),
);
/** The keywords that describe a value without restricting it. */
const dropped = new Set(
  `$schema $id id $defs definitions $comment examples deprecated readOnly writeOnly contentEncoding contentMediaType
  discriminator`.split(/\s+/),
);

const anything = { nullable: true, "x-kubernetes-preserve-unknown-fields": true };

export interface Converted {
  readonly schema: JsonObject;
  /** What Kubernetes cannot express. Each starts with the path of its field. */
  readonly problems: readonly string[];
}

const examples = {
  object: "an object, such as z.object({ … })",
  string: "a string, such as z.string().max(40)",
} as const;

/** Converts a JSON Schema to a structural schema that accepts the same values, or says why there is none. */
export function convertSchema(root: JsonObject, path: string, type: keyof typeof examples = "object"): Converted {
  const problems: string[] = [];
  const convert = (node: JsonValue, at: string, refs: readonly string[]): JsonObject => {
    try {
      const schema = convertNode(node, { root, path: at, refs, convert });
      if (problems.length === 0) problems.push(...findDefaultProblems(schema, at));
      return schema;
    } catch (error) {
      if (!(error instanceof Unsupported)) throw error;
      problems.push(`${at}: ${error.message}`);
      return { type: "string" };
    }
  };
  const { "~structural": isExact, ...given } = root;
  const converted = isExact === true ? given : convert(root, path, ["#"]);
  // The schema of a CRD may have rules, such as `oneOf` beside `properties`, that need no conversion.
  if (problems.length > 0 && !isStructural(given)) return { schema: converted, problems };
  const schema = problems.length > 0 ? given : converted;
  if (schema.type !== type) return { schema, problems: [`${path}: must be ${examples[type]}.`] };
  const parsed = parseStructuralSchema({ type: "object", properties: { [path]: schema } });
  const errors = parsed.schema === undefined ? parsed.errors : findRuleProblems(parsed.schema, "");
  const plain = (field: string): string => field.replace(/properties\[([^\]]*)\]/g, "$1").replace(/^\./, "") || path;
  return { schema, problems: errors.map((error) => formatFieldError({ ...error, field: plain(error.field) })) };
}

function isStructural(schema: JsonObject): boolean {
  const hasJunctor = /"(?:oneOf|anyOf|not)":/.test(formatJson(schema));
  return hasJunctor && parseStructuralSchema({ type: "object", properties: { schema } }).schema !== undefined;
}

interface Place {
  readonly root: JsonObject;
  readonly path: string;
  /** The references being expanded. */
  readonly refs: readonly string[];
  convert(node: JsonValue, path: string, refs: readonly string[]): JsonObject;
}

function convertNode(node: JsonValue, place: Place): JsonObject {
  if (node === true) return anything;
  if (!isJsonObject(node)) throw new Unsupported("expected a schema.");
  const { $ref, anyOf, oneOf, allOf, ...rest } = node;
  if (typeof $ref === "string") {
    if (place.refs.includes($ref))
      throw new Unsupported("a Kubernetes schema cannot be recursive. Leave the nested part unknown.");
    const steps = $ref.split("/").slice(1);
    const target = valueAt(place.root, ...steps.map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~")));
    if (!$ref.startsWith("#/") || target === undefined || !isJsonObject(target)) {
      throw new Unsupported(
        `the reference ${$ref} is recursive or leads outside the schema. Write the schema in place.`,
      );
    }
    const { $ref: _, ...beside } = node;
    return convertNode({ ...target, ...beside }, { ...place, refs: [...place.refs, $ref] });
  }
  if (node["x-kubernetes-int-or-string"] === true && node.type === undefined) return convertPlain(rest, place);
  const variants = anyOf ?? oneOf;
  if (variants !== undefined && isJsonArray(variants)) {
    if (allOf !== undefined || (anyOf && oneOf) || rest.properties !== undefined) {
      throw new Unsupported("a union cannot be combined with other fields here. Add them to each of its members.");
    }
    const union = mergeUnion(variants.map((variant) => convertNode(variant, place)));
    return mergeIntersection([union, keywordsOf(rest)]);
  }
  if (rest.type !== undefined && isJsonArray(rest.type)) {
    const { type: types, default: value, ...shared } = rest;
    const alternatives = (types as JsonValue[]).map((type) =>
      convertPlain(type === "null" ? { type } : { ...shared, type }, place),
    );
    return { ...mergeUnion(alternatives), ...(value === undefined || value === null ? {} : { default: value }) };
  }
  if (allOf === undefined || !isJsonArray(allOf)) return convertPlain(rest, place);
  const type = rest.type === undefined ? {} : { type: rest.type };
  const parts = allOf.map((part) => convertNode(isJsonObject(part) ? { ...type, ...part } : part, place));
  // zod names the last of several patterns as the format.
  if (rest.format !== undefined && parts.some(({ pattern }) => pattern !== undefined)) {
    const { format: _, ...unformatted } = rest;
    return mergeIntersection([convertPlain(unformatted, place), ...parts]);
  }
  const isBare = rest.type === undefined || (rest.type === "object" && rest.properties === undefined);
  return mergeIntersection([isBare ? keywordsOf(rest) : convertPlain(rest, place), ...parts]);
}

/** The keywords that Kubernetes takes as they are. */
function keywordsOf(node: JsonObject): MutableJsonObject {
  const schema: MutableJsonObject = {};
  for (const [keyword, value] of Object.entries(node)) {
    if (keyword === "prefixItems" || keyword === "additionalItems") {
      throw new Unsupported("Kubernetes has no tuples. Use an object, or a list with one type of item.");
    }
    if (copied.has(keyword) || keyword.startsWith("x-kubernetes-")) {
      if (value !== null) schema[keyword] = value;
    } else if (!rewritten.has(keyword) && !dropped.has(keyword) && !/^(?:x-|~)/.test(keyword)) {
      throw new Unsupported(
        `Kubernetes has nothing like "${keyword}". Remove it, or write the rule in CEL, in x-kubernetes-validations.`,
      );
    }
  }
  return schema;
}

function convertPlain(node: JsonObject, place: Place): JsonObject {
  const schema = keywordsOf(node);
  if (node.const !== undefined) schema.enum = [node.const];
  if (schema.enum !== undefined && schema.type === undefined && !node["x-kubernetes-int-or-string"]) {
    const { enum: _, ...rest } = schema;
    const alternatives = listAt(schema, "enum").map((value) => ({ type: typeOf(value), enum: [value] }));
    return { ...mergeUnion(alternatives), ...rest };
  }
  // With the type number, Kubernetes would take 1.5 for the constant 1.
  if (schema.type === "number" && schema.enum !== undefined && listAt(schema, "enum").every(Number.isInteger)) {
    schema.type = "integer";
  }
  for (const [exclusive, bound, sign] of [
    ["exclusiveMinimum", "minimum", 1],
    ["exclusiveMaximum", "maximum", -1],
  ] as const) {
    const [value, inclusive] = [node[exclusive], node[bound]];
    if (value === true) schema[exclusive] = true;
    if (typeof value !== "number" || (typeof inclusive === "number" && inclusive * sign > value * sign)) continue;
    Object.assign(schema, { [bound]: value, [exclusive]: true });
  }
  Object.assign(schema, convertText(node));
  if (node.type === "array") Object.assign(schema, convertList(node, place));
  else if (node.type === "object" || node.properties !== undefined) Object.assign(schema, convertObject(node, place));
  else if (node.type === undefined && !node["x-kubernetes-int-or-string"]) {
    Object.assign(schema, anything);
  } else if (node.type === "Date") throw new Unsupported("Kubernetes has no dates. Use a string of format date-time.");
  return schema;
}

function typeOf(value: JsonValue): string {
  if (typeof value === "number") return Number.isInteger(value) ? "integer" : "number";
  return value === null ? "null" : isJsonArray(value) ? "array" : typeof value;
}

function convertText({ pattern, format, type }: JsonObject): JsonObject {
  const name = format === "url" ? "uri" : format;
  const isKnown = typeof name === "string" && (type !== "string" || stringFormat(name) !== undefined);
  const known = isKnown ? { format: name } : {};
  if (typeof pattern !== "string") {
    if (format === undefined || isKnown) return known;
    throw new Unsupported(`Kubernetes does not check the format ${String(format)}. Use a pattern.`);
  }
  const source = pattern.replace(/\\(?:u([0-9a-fA-F]{4})|u\{([0-9a-fA-F]+)\}|.)/g, (all, short, long) =>
    (short ?? long) === undefined ? all : `\\x{${short ?? long}}`,
  );
  if (parseStructuralSchema({ type: "object", properties: { text: { type: "string", pattern: source } } }).schema) {
    // The pattern is the more exact. The formats of times stay, since CEL and kubectl treat such fields as times.
    return { ...(/^date/.test(String(name)) && known), pattern: source };
  }
  if (isKnown) return known;
  throw new Unsupported(
    `Kubernetes cannot compile the pattern ${pattern}. Write it without lookarounds and backreferences.`,
  );
}

function convertList({ items = true, uniqueItems }: JsonObject, { path, refs, convert }: Place): JsonObject {
  if (isJsonArray(items))
    throw new Unsupported("Kubernetes has no tuples. Use an object, or a list with one type of item.");
  return {
    items: convert(items, `${path}[*]`, refs),
    ...(uniqueItems === true && { "x-kubernetes-list-type": "set" }),
  };
}

function convertObject(node: JsonObject, { path, refs, convert }: Place): JsonObject {
  const patterns = Object.entries(objectAt(node, "patternProperties"));
  const { type: _, enum: keys, ...keyRules } = objectAt(node, "propertyNames");
  if (Object.keys(keyRules).length > 0 || patterns.some(([pattern]) => !/^\^?\(?\.\*\)?\$?$/.test(pattern))) {
    throw new Unsupported(
      "a schema cannot restrict the keys of a map. Allow any string, and write the rule in CEL, in x-kubernetes-validations.",
    );
  }
  const values = patterns[0]?.[1] ?? node.additionalProperties;
  const declared =
    keys === undefined
      ? Object.entries(objectAt(node, "properties"))
      : textsAt(node, "propertyNames", "enum").map((key) => [key, values ?? true] as const);
  const fields = declared.map(([name, field]) => [name, convert(field ?? true, `${path}.${name}`, refs)] as const);
  const object = { type: "object", ...(fields.length > 0 && { properties: Object.fromEntries(fields) }) };
  // The API server prunes unknown fields, and kubectl refuses them.
  if (keys !== undefined || values === false || (values === undefined && node.properties !== undefined)) return object;
  if (values === undefined || values === true || Object.keys(values ?? {}).length === 0) {
    return { ...object, "x-kubernetes-preserve-unknown-fields": true };
  }
  if (fields.length > 0)
    throw new Unsupported("an object cannot have both fields and a map's entries. Move the entries into a field.");
  return { ...object, additionalProperties: convert(values, `${path}[*]`, refs) };
}

function findDefaultProblems(schema: JsonObject, path: string): readonly string[] {
  if (schema.default === undefined) return [];
  const { problems } = admit({ default: schema.default }, { type: "object", properties: { default: schema } });
  return problems.map((problem) => `${path}: ${problem}`);
}
