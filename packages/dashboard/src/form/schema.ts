import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue, jsonEquals } from "@slipway/objects";
import type { RangeKeywords } from "@slipway/objects/facts";

/** The keywords of an OpenAPI schema that decide what a form shows. */
export interface Schema extends RangeKeywords {
  readonly description?: string;
  readonly format?: string;
  readonly default?: JsonValue;
  readonly enum?: readonly JsonValue[];
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly "x-kubernetes-int-or-string"?: boolean;
  readonly "x-kubernetes-validations"?: readonly { readonly rule: string }[];
  readonly "x-cozystack-options"?: { readonly source?: string };
}

export type Control = "group" | "map" | "list" | "choice" | "switch" | "number" | "quantity" | "text" | "yaml";

/** A value of another type than the schema's is edited as YAML, so that it is neither hidden nor lost. */
export function controlFor(schema: Schema, value: JsonValue | undefined): Control {
  const isUnset = value === undefined || value === null;
  if (schema.type === "array") return schema.items !== undefined && (isUnset || isJsonArray(value)) ? "list" : "yaml";
  if (Object.keys(schema.properties ?? {}).length > 0) return isUnset || isJsonObject(value) ? "group" : "yaml";
  if (typeof schema.additionalProperties === "object") return isUnset || isJsonObject(value) ? "map" : "yaml";
  if (!isUnset && typeof value === "object") return "yaml";
  if (schema.enum !== undefined) return "choice";
  if (schema["x-kubernetes-int-or-string"] === true) return "quantity";
  if (schema.type === "integer" || schema.type === "number") return "number";
  if (schema.type === "boolean") return isUnset || typeof value === "boolean" ? "switch" : "yaml";
  return schema.type === "string" ? "text" : "yaml";
}

/** The schema of an object's member. */
export function memberSchema({ properties = {}, additionalProperties }: Schema, name: string): Schema | undefined {
  if (Object.hasOwn(properties, name)) return properties[name];
  return typeof additionalProperties === "object" ? additionalProperties : undefined;
}

/**
 * The declared fields of an object, as a form shows them: simple ones before sections. Within each, those in `first` lead, then
 * those that need a value. Without `first`, a section that needs a value comes before all that is optional.
 */
export function orderedMembers(schema: Schema, first: readonly string[]): [string, Schema][] {
  const rankOf = ([name, own]: [string, Schema]): number => {
    const isSection = ["group", "map", "list"].includes(controlFor(own, undefined));
    const needsValue = schema.required?.includes(name) === true && own.default === undefined;
    if (first.length === 0) return (needsValue ? 0 : 2) + (isSection ? 1 : 0);
    const rank = first.includes(name) ? first.indexOf(name) : first.length + (needsValue ? 0 : 1);
    return (isSection ? first.length + 2 : 0) + rank;
  };
  return Object.entries(schema.properties ?? {}).sort((a, b) => rankOf(a) - rankOf(b));
}

export function isImmutable(schema: Schema): boolean {
  const rules = schema["x-kubernetes-validations"] ?? [];
  return rules.some(({ rule }) => /^(?:self==oldSelf|oldSelf==self)$/.test(rule.replace(/\s/g, "")));
}

/** `value` as the server would show it. */
export function withDefaults(given: JsonValue | undefined, schema: Schema): JsonValue | undefined {
  const value = given === undefined ? schema.default : given;
  const { items } = schema;
  if (isJsonArray(value) && items !== undefined) return value.map((item) => withDefaults(item, items) ?? null);
  if (!isJsonObject(value)) return value;
  const names = new Set([...Object.keys(schema.properties ?? {}), ...Object.keys(value)]);
  return Object.fromEntries(
    [...names].flatMap((name) => {
      const member = withDefaults(getMember(value, name), memberSchema(schema, name) ?? {});
      return member === undefined ? [] : [[name, member]];
    }),
  );
}

/** `value` without the fields that the server fills in by itself, so that they keep following their defaults. */
export function withoutDefaults(value: JsonObject, schema: Schema): JsonObject {
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, member]) => {
      const own = memberSchema(schema, name) ?? {};
      const fallback = Object.hasOwn(schema.properties ?? {}, name) ? withDefaults(undefined, own) : undefined;
      if (member === undefined || (fallback !== undefined && jsonEquals(member, fallback))) return [];
      return [[name, isJsonObject(member) ? withoutDefaults(member, own) : member]];
    }),
  );
}

/** The value of a new list item or map entry. */
export function blankValue(schema: Schema): JsonValue {
  const blanks: Partial<Record<Control, JsonValue>> = {
    group: {},
    map: {},
    list: [],
    switch: false,
    number: 0,
    yaml: {},
  };
  const blank = schema.default ?? schema.enum?.[0] ?? blanks[controlFor(schema, undefined)] ?? "";
  return withDefaults(blank, schema) ?? blank;
}
