/** Makes up specs for the trial renders of a kind. They need not be valid. */
import { isJsonArray, isJsonObject, type JsonObject, type JsonValue, objectAt, textAt } from "@slipway/objects";

export interface SampleSpec {
  readonly spec: JsonObject;
  /** The fields that accept a line break or `{{`, by the word that the spec has there. */
  readonly freeTexts: ReadonlyMap<string, string>;
}

interface SampleOptions {
  /** Whether to prefer what is likely to be valid: defaults, and values within the bounds. @default false */
  readonly isValid?: boolean | undefined;
  /** Whether the spec has the optional fields. @default all variants but -1 have the optional fields */
  readonly hasOptional?: boolean | undefined;
}

/** Makes up a spec for a schema. `variant` chooses among booleans and the values of enums. */
export function sampleSpec(
  schema: JsonObject,
  variant: number,
  { isValid = false, hasOptional = variant >= 0 }: SampleOptions = {},
): SampleSpec {
  const freeTexts = new Map<string, string>();
  const wordFor = (field: string): string => {
    const word = `sample${freeTexts.size}x`;
    freeTexts.set(word, field);
    return word;
  };
  const sample = (node: JsonObject, path: string): JsonValue => {
    const choices = node.type === "boolean" ? [true, false] : node.enum;
    if (isJsonArray(choices)) return choices.at(variant % choices.length) ?? null;
    const usual = isValid ? usualValueOf(node) : undefined;
    if (usual !== undefined) return usual;
    if (node.type === "array") return [sample(objectAt(node, "items"), `${path}[]`)];
    if (node.type === "integer" || node.type === "number")
      return node.default ?? Math.max(Number(node.minimum ?? 1), 1);
    if (node.type !== "object") {
      if (acceptsAnyText(node)) return wordFor(path);
      return node.default ?? sampleTexts.find((text) => fits(node, text)) ?? "a";
    }
    const required = isJsonArray(node.required) ? node.required : [];
    const fields = Object.entries(objectAt(node, "properties"))
      .filter(([name, field]) => hasOptional || required.includes(name) || "default" in objectAt(field))
      .map(([name, field]) => [name, sample(objectAt(field), `${path}.${name}`)]);
    if (isJsonObject(node.additionalProperties) || node["x-kubernetes-preserve-unknown-fields"] === true) {
      fields.push(["key", sample(objectAt(node, "additionalProperties"), `${path}.*`)]);
    }
    return Object.fromEntries(fields);
  };
  return { spec: objectAt(sample(schema, "spec")), freeTexts };
}

export const sampleTexts: readonly string[] = [
  "1Gi",
  "a",
  "1",
  "a.example",
  "1.0.0",
  "a:1",
  "https://a.example",
  "0 0 * * *",
  "A",
  "/a",
  "1h",
];

const textsByFormat: ReadonlyMap<unknown, string> = new Map([
  ["email", "a1@a.example"],
  ["uri", "https://a1.example"],
  ["date", "2000-01-01"],
  ["date-time", "2000-01-01T00:00:00Z"],
  ["ipv4", "10.0.0.1"],
  ["cidr", "10.0.0.0/8"],
  ["uuid", "10000000-0000-4000-8000-000000000000"],
]);

function usualValueOf(node: JsonObject): JsonValue | undefined {
  if (node.type === "object" || node.type === "array") return undefined;
  if (node.default !== undefined) return node.default;
  const { minimum = 1, maximum = Infinity, minLength = 0, maxLength = Infinity } = node;
  if (node.type === "integer" || node.type === "number")
    return Math.min(Math.max(Number(minimum) + Number(node.exclusiveMinimum === true), 1), Number(maximum));
  const texts = [textsByFormat.get(node.format) ?? [], "sample".padEnd(Number(minLength), "x"), ...sampleTexts].flat();
  return texts.find((text) => text.length >= Number(minLength) && text.length <= Number(maxLength) && fits(node, text));
}

function acceptsAnyText(node: JsonObject): boolean {
  if (node["x-kubernetes-validations"] !== undefined || !["", "password"].includes(textAt(node, "format")))
    return false;
  return sampleTexts.some((text) => fits(node, `${text}\n${text}`) || fits(node, `${text}{{${text}`));
}

/** Whether a text matches a schema's patterns. One that only RE2 can read matches nothing. */
function fits(node: JsonObject, text: string): boolean {
  try {
    const parts = isJsonArray(node.allOf) ? node.allOf : [];
    return [node, ...parts].every((each) => new RegExp(textAt(each, "pattern")).test(text));
  } catch {
    return false;
  }
}
