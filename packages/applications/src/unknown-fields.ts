import { isJsonArray, isJsonObject, type JsonValue, type KubernetesObject } from "@slipway/objects";
import type { StructuralSchema } from "@slipway/objects/schema";
import type { Definition } from "./definition.ts";
import { completeSchema } from "./spec-schema.ts";
import { visibleValues } from "./values.ts";

/** Maximum number of paths to report. Each one can be very long. */
const maxTold = 100;

/**
 * Returns the paths of the first 100 unknown members in `value`, such as `spec.backup.enabeld`. `path` is the path of
 * `value`.
 *
 * An object is checked only if its schema declares some properties or forbids additional ones. It may hold anything if
 * it declares none, preserves unknown fields or allows `additionalProperties`.
 */
export function unknownFields(value: JsonValue, schema: StructuralSchema, path: string): string[] {
  const found: string[] = [];
  collect(value, schema, path, found);
  return found;
}

function collect(value: JsonValue, schema: StructuralSchema, path: string, found: string[]): void {
  if (isJsonArray(value)) {
    const { items } = schema;
    if (items === undefined) return;
    for (const [index, item] of value.entries()) collect(item, items, `${path}[${index}]`, found);
  }
  if (!isJsonObject(value)) return;
  const { properties, additionalProperties, preserveUnknownFields } = schema;
  const isOpen = additionalProperties === true || preserveUnknownFields;
  const namesMembers = properties.size > 0 || additionalProperties === false;
  for (const [name, member = null] of Object.entries(value)) {
    if (found.length === maxTold) return;
    const known = properties.get(name) ?? additionalProperties;
    if (typeof known === "object") collect(member, known, `${path}.${name}`, found);
    else if (!isOpen && namesMembers && !namesInJunctors(schema).has(name)) found.push(`${path}.${name}`);
  }
}

const junctorNames = new WeakMap<StructuralSchema, ReadonlySet<string>>();

/** The members that only `allOf`, `anyOf` and `oneOf` name. */
function namesInJunctors(schema: StructuralSchema): ReadonlySet<string> {
  const known = junctorNames.get(schema);
  if (known !== undefined) return known;
  const names = new Set<string>();
  for (const part of [...schema.allOf, ...schema.anyOf, ...schema.oneOf]) {
    for (const name of [...part.properties.keys(), ...namesInJunctors(part)]) names.add(name);
  }
  junctorNames.set(schema, names);
  return names;
}

/** The unknown fields of an application's spec. A partial schema knows of none. */
export function unknownFieldsOfSpec(definition: Definition, { spec }: KubernetesObject): string[] {
  const schema = completeSchema(definition);
  return schema === undefined ? [] : unknownFields(visibleValues(spec), schema, "spec");
}
