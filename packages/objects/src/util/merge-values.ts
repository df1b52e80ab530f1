import { objectAt } from "../json/fields.ts";
import { isJsonObject, type JsonObject } from "../json/json.ts";

/** Merges as Helm merges values files: maps field by field, and anything else whole. A `null` stays, so that it can remove a default. */
export function mergeValues(...layers: readonly JsonObject[]): JsonObject {
  const fields = new Map<string, JsonObject[string]>();
  for (const [name, field] of layers.flatMap((layer) => Object.entries(layer))) {
    if (field === undefined) continue;
    fields.set(name, isJsonObject(field) ? mergeValues(objectAt(fields.get(name)), field) : field);
  }
  return Object.fromEntries(fields);
}
