import { formatJson, isJsonObject, type JsonObject, listAt, objectAt, objectsAt, textAt } from "@slipway/objects";
import { describeRange } from "@slipway/objects/facts";
import { requiredFieldsOf } from "../schema/example-value.ts";
import { code, plainText, table } from "./markdown.ts";

export interface Field {
  readonly path: string;
  readonly schema: JsonObject;
  /** @default false */
  readonly isRequired?: boolean;
}

/** The most rows below a field about which its author says nothing. One of Kubernetes' own types can have a thousand. */
const maxBareRows = 40;

/** A table in Markdown of these fields, and of all that they contain. */
export function fieldTable(fields: readonly Field[]): string {
  return table(["Field", "Type", "Default", "Limits", "Description"], fields.flatMap(rowsOf));
}

/** The fields directly inside a field, the required ones first. Items and entries count only if they have rules of their own. */
export function fieldsIn({ path, schema }: Field): readonly Field[] {
  const element = schema.items ?? schema.additionalProperties;
  if (isJsonObject(element)) {
    const field = { path: schema.type === "array" ? `${path}[]` : `${path}.*`, schema: element };
    return isDescribed(field) || limitsOf(element).length > 0 ? [field] : fieldsIn(field);
  }
  const required = requiredFieldsOf(schema);
  return Object.entries(objectAt(schema, "properties"))
    .map(([name, inner]) => ({
      path: /^[\w-]+$/.test(name) ? `${path}.${name}` : `${path}[${JSON.stringify(name)}]`,
      schema: objectAt(inner),
      isRequired: required.includes(name),
    }))
    .sort((a, b) => Number(b.isRequired) - Number(a.isRequired));
}

function rowsOf(field: Field): readonly (readonly string[])[] {
  const { path, schema, isRequired } = field;
  const below = allFieldsIn(field);
  const isFolded = below.length > maxBareRows && !below.some(isDescribed);
  const note = isFolded ? ` The JSON Schema has its ${below.length} fields.` : "";
  const row = [
    code(path),
    typeOf(schema) + (schema.nullable === true ? ", or null" : "") + (isRequired ? ", **required**" : ""),
    schema.default === undefined ? "" : code(formatJson(schema.default)),
    limitsOf(schema).join(" "),
    plainText(textAt(schema, "description") + note),
  ];
  return [row, ...(isFolded ? [] : fieldsIn(field).flatMap(rowsOf))];
}

function allFieldsIn(field: Field): readonly Field[] {
  return fieldsIn(field).flatMap((inner) => [inner, ...allFieldsIn(inner)]);
}

function isDescribed({ schema }: Field): boolean {
  return schema.description !== undefined || schema.default !== undefined;
}

function typeOf(schema: JsonObject): string {
  if (schema["x-kubernetes-int-or-string"] === true) return "integer or string";
  if (schema.type === "array") return `list of ${typeOf(objectAt(schema, "items"))}`;
  if (isJsonObject(schema.additionalProperties)) return `map of ${typeOf(schema.additionalProperties)}`;
  if (schema.type === "object" && schema["x-kubernetes-preserve-unknown-fields"] === true)
    return "object with any fields";
  return textAt(schema, "type") || "anything";
}

/** What a schema asks of its value, as sentences in Markdown. */
export function limitsOf(schema: JsonObject): readonly string[] {
  const choices = listAt(schema, "enum").map((value) => code(formatJson(value)));
  const isIntOrString = schema["x-kubernetes-int-or-string"] === true;
  return [
    choices.length > 0 && `One of ${choices.join(", ")}.`,
    describeRange(schema, undefined)?.text,
    isIntOrString && describeRange({ ...schema, type: "string" }, undefined)?.text,
    schema.multipleOf !== undefined && `A multiple of ${formatJson(schema.multipleOf)}.`,
    schema.type === "string" && schema.format !== undefined && `Has the format ${code(textAt(schema, "format"))}.`,
    schema.pattern !== undefined && describePattern(schema),
    schema["x-kubernetes-list-type"] === "set" && "No item appears twice.",
    ...objectsAt(schema, "allOf").flatMap(limitsOf),
    ...objectsAt(schema, "x-kubernetes-validations").map(describeRule),
  ].filter((sentence) => typeof sentence === "string");
}

/** Zod spells out a format, such as that of dates, in a pattern of hundreds of characters. */
function describePattern(schema: JsonObject): string {
  const pattern = textAt(schema, "pattern");
  const isSpelledOut = schema.format !== undefined && pattern.length > 80;
  return isSpelledOut ? "The CRD has its exact pattern." : `Matches ${code(pattern)}.`;
}

function describeRule(rule: JsonObject): string {
  const message = textAt(rule, "message").replace(/\.$/, "");
  return `Rule: ${message === "" ? code(textAt(rule, "rule")) : plainText(message)}.`;
}
