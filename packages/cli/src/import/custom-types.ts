import {
  formatApiVersion,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
} from "@slipway/objects";
import { type DefinedKind, readKindDefinition } from "@slipway/objects/check";
import { classImports, docComment, kindClass, memberName } from "./type-text.ts";

/** The TypeScript for each kind in a file. */
type KindTexts = ReadonlyMap<string, string>;

/** Generates types by file name, with a file for each group and version. The first definition of a kind wins. */
export function customTypes(definitions: Iterable<JsonObject>): ReadonlyMap<string, KindTexts> {
  const files = new Map<string, Map<string, string>>();
  for (const definition of definitions) {
    const defined = readKindDefinition(definition);
    if (defined === undefined) continue;
    for (const [version, schema] of defined.versions) {
      const name = `${defined.group.replaceAll(".", "-")}-${version}.ts`;
      const kinds = files.get(name) ?? new Map<string, string>();
      if (!kinds.has(defined.kind)) files.set(name, kinds.set(defined.kind, textOf(defined, version, schema)));
    }
  }
  return files;
}

/** Matches the output of {@link textOf}: a doc comment, a class and its props. */
const kindText = /^(?:\/\*\*.*?\*\/\n)?export class (\S+) extends ApiObject .*?^export interface .*?^\}\n/gms;

/** Returns a file with `kinds`, plus any other kinds in the file's `existing` text. */
export function mergeTypeFile(existing: string, kinds: KindTexts, core: string): string {
  const matches = existing.replaceAll("\r\n", "\n").matchAll(kindText);
  const earlier = Array.from(matches, ([text, kind = ""]) => [kind, text] as const);
  return [classImports(core), ...new Map([...earlier, ...kinds]).values()].join("\n");
}

function textOf({ group, kind }: DefinedKind, version: string, schema: JsonValue | undefined): string {
  const root = isJsonObject(schema) ? schema : {};
  const { apiVersion: _a, kind: _k, metadata: _m, status: state, ...properties } = memberObject(root, "properties");
  const required = requiredOf(root).filter((name) => Object.hasOwn(properties, name));
  const description = textAt(root, "description");
  const members = membersOf({ properties, required }, "  ");
  const apiVersion = formatApiVersion(group, version);
  const status = isJsonObject(state) ? typeOf(state, "  ") : undefined;
  return `${kindClass({ kind, apiVersion, description, status, hasOptionalProps: required.length === 0 })}
export interface ${kind}Props {
  readonly metadata?: ApiObjectMetadata;
${members}}
`;
}

function membersOf(schema: JsonObject, indent: string): string {
  const required = new Set(requiredOf(schema));
  const members = Object.entries(memberObject(schema, "properties")).map(([name, property]) => {
    const own = isJsonObject(property) ? property : {};
    const fallback = own.default === undefined ? "" : `\n@default ${JSON.stringify(own.default)}`;
    const comment = docComment(`${textAt(own, "description")}${fallback}`, indent);
    const isOptional = !required.has(name) || own.default !== undefined;
    return `${comment}${indent}readonly ${memberName(name)}${isOptional ? "?" : ""}: ${typeOf(own, indent)};\n`;
  });
  return members.join("");
}

function typeOf(schema: JsonObject, indent: string): string {
  const type = typeWithoutNull(schema, indent);
  return schema.nullable === true && type !== "unknown" ? `${type} | null` : type;
}

function typeWithoutNull(schema: JsonObject, indent: string): string {
  if (schema["x-kubernetes-int-or-string"] === true) return "number | string";
  const { items, additionalProperties } = schema;
  if (isJsonArray(schema.enum)) return schema.enum.map((value) => JSON.stringify(value)).join(" | ");
  switch (schema.type) {
    case "string":
    case "boolean":
      return schema.type;
    case "integer":
    case "number":
      return "number";
    case "array":
      return `readonly (${isJsonObject(items) ? typeOf(items, indent) : "unknown"})[]`;
    case "object": {
      const members = membersOf(schema, `${indent}  `);
      const isOpen = schema["x-kubernetes-preserve-unknown-fields"] === true || additionalProperties === true;
      if (members !== "")
        return `{\n${members}${isOpen ? `${indent}  readonly [key: string]: unknown;\n` : ""}${indent}}`;
      const value = isJsonObject(additionalProperties) ? typeOf(additionalProperties, indent) : "unknown";
      return `{ readonly [key: string]: ${value} }`;
    }
    default:
      return "unknown";
  }
}

function memberObject(schema: JsonObject, name: string): JsonObject {
  const member = getMember(schema, name);
  return isJsonObject(member) ? member : {};
}

function requiredOf({ required }: JsonObject): string[] {
  return isJsonArray(required) ? required.map(String) : [];
}

function textAt(schema: JsonObject, name: string): string {
  const text = schema[name];
  return typeof text === "string" ? text : "";
}
