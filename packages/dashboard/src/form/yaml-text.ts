/** YAML as kubectl reads it, in which `yes` is true and `22:22` is text. */
import { formatYamlDocument, type JsonValue } from "@slipway/objects";
import { createYamlReader } from "@slipway/objects/yaml-reader";
import * as library from "yaml";

const reader = createYamlReader(() => library);

export function toYaml(value: JsonValue | undefined): string {
  return value === undefined ? "" : formatYamlDocument(value);
}

/** @throws {Error} with the line */
export function fromYaml(text: string): JsonValue | undefined {
  const [first, second] = reader.readYamlDocuments(text, { source: "YAML" });
  if (second !== undefined) throw new Error(`A second document begins in line ${second.line}. Write only one.`);
  return first?.value;
}
