import { formatJson, isJsonArray, isJsonObject, type JsonObject, type JsonValue, textAt } from "@slipway/objects";
import { readKindDefinition } from "@slipway/objects/check";
import { definitionPath } from "../program/imported-definitions.ts";

/** The text of each file, by its path in the folder of the types. The first definition of a kind wins. */
export function definitionFiles(definitions: readonly JsonObject[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  for (const definition of definitions) {
    const defined = readKindDefinition(definition);
    if (defined === undefined || defined.versions.size === 0) continue;
    const { apiVersion, kind, spec = {} } = definition;
    const metadata = { name: textAt(definition, "metadata", "name") };
    const path = definitionPath(defined.group, defined.kind);
    if (!files.has(path))
      files.set(path, `${formatJson({ apiVersion, kind, metadata, spec: withoutDescriptions(spec) })}\n`);
  }
  return files;
}

/** Descriptions are most of a definition's size, and the types have them. */
function withoutDescriptions(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(withoutDescriptions);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([name, member]) => name !== "description" || typeof member !== "string")
      .map(([name, member = null]) => [
        name,
        name === "default" || name === "enum" ? member : withoutDescriptions(member),
      ]),
  );
}
