/** A structural schema has one type for each field, so unions and intersections become one schema. */
import {
  byCodeUnit,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  listAt,
  objectAt,
  textsAt,
  valueAt,
} from "@slipway/objects";

/** A schema that Kubernetes cannot express. */
export class Unsupported extends Error {}

const RULES = "x-kubernetes-validations";

/**
 * Makes one schema of the variants of a union.
 * @param all converted schemas, and `{ type: "null" }`
 */
export function mergeUnion(all: readonly JsonObject[]): JsonObject {
  const variants = all.filter(({ type }) => type !== "null");
  const merged = mergeValues(variants);
  if (variants.length === all.length) return merged;
  const { enum: values, ...rest } = merged;
  if (values === undefined) return { ...merged, nullable: true };
  // Kubernetes checks null against an enum and never finds it there. Rules skip null.
  const list = JSON.stringify(values);
  const longest = Math.max(...listAt(merged, "enum").map((value) => String(value).length));
  return mergeIntersection([
    { ...rest, nullable: true, ...(rest.type === "string" && { maxLength: longest }) },
    { [RULES]: [{ rule: `self in ${list}`, message: `must be null or one of ${list}` }] },
  ]);
}

function mergeValues(variants: readonly JsonObject[]): JsonObject {
  const [first] = variants;
  if (first === undefined) throw new Unsupported("a field needs a type other than null.");
  if (variants.length === 1) return first;
  const types = [...new Set(variants.map(({ type }) => String(type ?? "")))].sort(byCodeUnit).join();
  if (types === "object") return mergeTagged(variants);
  if (variants.every((variant) => variant.enum !== undefined) && /^(?:\w+|integer,number)$/.test(types)) {
    const values = [...new Set(variants.flatMap((variant) => listAt(variant, "enum")))];
    return { type: types.replace("integer,", ""), enum: values };
  }
  const isWhole = (variant: JsonObject): boolean =>
    variant.type === "integer" || (variant.enum !== undefined && listAt(variant, "enum").every(Number.isInteger));
  const [numbers, texts] = [variants.filter(isWhole), variants.filter(({ type }) => type === "string")];
  if (numbers.length > 0 && texts.length > 0 && numbers.length + texts.length === variants.length) {
    const { type: _, enum: numberValues, ...number } = mergeValues(numbers);
    const { type: __, enum: textValues, ...text } = mergeValues(texts);
    const either = { ...number, ...text, "x-kubernetes-int-or-string": true };
    if (numberValues === undefined) {
      const words = (textValues as string[] | undefined)?.map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
      return words === undefined ? either : { ...either, pattern: `^(?:${words.join("|")})$` };
    }
    if (textValues !== undefined) return { ...either, enum: [numberValues, textValues].flat() as JsonValue[] };
  }
  throw new Unsupported(
    "Kubernetes supports only unions of constants, of an integer and a string, and of objects with a tag. Use separate optional fields.",
  );
}

/** Merges objects that have a tag. The result has the fields of all variants, and rules for which of them each tag requires and allows. */
function mergeTagged(variants: readonly JsonObject[]): JsonObject {
  const fieldsOf = (variant: JsonObject): JsonObject => objectAt(variant, "properties");
  const names = [...new Set(variants.flatMap((variant) => Object.keys(fieldsOf(variant))))];
  const tagsOf = (some: readonly JsonObject[], name: string): JsonValue[] =>
    some.flatMap((variant) => listAt(variant, "properties", name, "enum"));
  const tag = names.find(
    (name) =>
      variants.every((variant) => tagsOf([variant], name).length > 0) &&
      new Set(tagsOf(variants, name)).size === tagsOf(variants, name).length,
  );
  if (tag === undefined) {
    throw new Unsupported(
      "a union of objects needs a tag: a field with a different constant in each. Use z.discriminatedUnion.",
    );
  }
  const rules: JsonObject[] = [];
  const isOneOf = (some: readonly JsonObject[]): string => `${celField(tag)} in ${JSON.stringify(tagsOf(some, tag))}`;
  const when = (some: readonly JsonObject[]): string => `when ${tag} is ${tagsOf(some, tag).join(" or ")}`;
  const required = [tag];
  const properties = names.map((name) => {
    const having = variants.filter((variant) => Object.hasOwn(fieldsOf(variant), name));
    const schemas = having.map((variant) => fieldsOf(variant)[name] as JsonObject);
    if (name === tag) return [name, { ...Object.assign({}, ...schemas), ...mergeValues(schemas) }];
    const schema = schemas[0] as JsonObject;
    if (!schemas.every((other) => jsonEquals({ ...other, description: "" }, { ...schema, description: "" }))) {
      throw new Unsupported(
        `the members of this union give ${name} different schemas. Use one schema, or different names.`,
      );
    }
    const requiring = having.filter((variant) => textsAt(variant, "required").includes(name));
    if (requiring.length === variants.length) required.push(name);
    else if (requiring.length > 0 && schema.nullable !== true) {
      rules.push({
        rule: `has(${celField(name)}) || !(${isOneOf(requiring)})`,
        message: `${name} is required ${when(requiring)}`,
      });
    }
    // The API server adds a default whatever the tag is.
    if (having.length < variants.length && schema.default === undefined) {
      rules.push({
        rule: `!has(${celField(name)}) || ${isOneOf(having)}`,
        message: `${name} is allowed only ${when(having)}`,
      });
    }
    return [name, schema];
  });
  for (const variant of variants) {
    for (const own of listAt(variant, RULES) as JsonObject[]) {
      rules.push({ ...own, rule: `!(${isOneOf([variant])}) || (${valueAt(own, "rule")})` });
    }
  }
  const isOpen = variants.some((variant) => variant["x-kubernetes-preserve-unknown-fields"] === true);
  return {
    type: "object",
    properties: Object.fromEntries(properties),
    required,
    ...(isOpen && { "x-kubernetes-preserve-unknown-fields": true }),
    ...(rules.length > 0 && { [RULES]: rules }),
  };
}

const reserved =
  /^(?:true|false|null|in|as|break|const|continue|else|for|function|if|import|let|loop|package|namespace|return|var|void|while)$/;
const escapes: Readonly<Record<string, string>> = { __: "underscores", ".": "dot", "-": "dash", "/": "slash" };

function celField(name: string): string {
  return `self.${reserved.test(name) ? `__${name}__` : name.replace(/__|[./-]/g, (text) => `__${escapes[text]}__`)}`;
}

export function mergeIntersection(parts: readonly JsonObject[]): JsonObject {
  const merged = new Map<string, JsonValue>();
  for (const [keyword, value] of parts.flatMap((part) => Object.entries(part))) {
    if (value === undefined) continue;
    const known = merged.get(keyword);
    if (known === undefined || jsonEquals(known, value) || /^(?:description|title|default)$/.test(keyword)) {
      merged.set(keyword, value);
    } else if (keyword === "required" || keyword === "allOf" || keyword === RULES) {
      merged.set(keyword, [...new Set([known, value].flat() as JsonValue[])]);
    } else if (keyword === "pattern") {
      merged.set("allOf", [...((merged.get("allOf") ?? []) as JsonValue[]), { pattern: value }]);
    } else if (keyword === "properties") {
      const fields = new Map(Object.entries(known as JsonObject));
      for (const [name, field] of Object.entries(value as JsonObject)) {
        fields.set(name, mergeIntersection([fields.get(name) ?? {}, field] as JsonObject[]));
      }
      merged.set(keyword, Object.fromEntries(fields));
    } else throw new Unsupported(`the parts of this intersection disagree about ${keyword}. Write it as one schema.`);
  }
  return Object.fromEntries(merged);
}
