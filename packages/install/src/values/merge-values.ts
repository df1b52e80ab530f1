import { isJsonObject, type JsonObject, mergePatch, objectAt } from "@slipway/objects";
import { defaultsOf, type Schema } from "./schema.ts";

/** Merges as Helm merges files: maps field by field, and anything else whole. A `null` stays, so that it can remove a default. */
export function mergeValues(...layers: readonly JsonObject[]): JsonObject {
  const fields = new Map<string, JsonObject[string]>();
  for (const [name, field] of layers.flatMap((layer) => Object.entries(layer))) {
    if (field === undefined) continue;
    fields.set(name, isJsonObject(field) ? mergeValues(objectAt(fields.get(name)), field) : field);
  }
  return Object.fromEntries(fields);
}

/** A top-level value that is `null` has its default, as in the chart. */
export function withDefaults(values: JsonObject, schema: Schema): JsonObject {
  const defaults = defaultsOf(schema);
  return { ...defaults, ...objectAt(mergePatch(defaults, values)) };
}
