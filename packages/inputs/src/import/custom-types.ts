import {
  dns1035Label,
  dns1123Subdomain,
  formatApiVersion,
  formatReference,
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  referenceOf,
  SlipwayError,
  shorten,
} from "@slipway/objects";
import { type DefinedKind, readKindDefinition } from "@slipway/objects/check";
import { classImports, classNameOf, docComment, kindClass, literal, memberName } from "./type-text.ts";

/** The TypeScript for each kind in a file, by the name of its class. */
type KindTexts = ReadonlyMap<string, string>;

/**
 * Generates types by file name, with a file for each group and version. The first definition of a kind wins.
 * @throws {SlipwayError} `INVALID_DEFINITION` for names that Kubernetes rejects, or that would share a class.
 */
export function customTypes(
  definitions: Iterable<JsonObject>,
  warn: (message: string) => void,
): ReadonlyMap<string, KindTexts> {
  const files = new Map<string, Map<string, string>>();
  for (const definition of definitions) {
    const defined = readKindDefinition(definition);
    const subject = formatReference(referenceOf(definition));
    if (defined === undefined || defined.versions.size === 0) {
      warn(`skipped ${subject}, because it ${defined === undefined ? "has no schema" : "serves no version"}.`);
      continue;
    }
    checkNames(defined, subject);
    for (const [version, schema] of defined.versions) {
      if (!isJsonObject(schema))
        warn(`${subject} has no readable schema for ${version}, so its class takes any field.`);
      const file = `${defined.group.replaceAll(".", "-")}-${version}.ts`;
      const kinds = files.get(file) ?? new Map<string, string>();
      const [name, text] = [classNameOf(defined.kind), textOf(defined, version, schema)];
      const first = kinds.get(name);
      if (first === undefined) files.set(file, kinds.set(name, text));
      else if (first !== text)
        warn(`skipped ${version} of ${subject}, because an earlier definition is ${name} in ${file}.`);
    }
  }
  return files;
}

/** These names become code and file names, so they must be what Kubernetes allows. */
export function checkNames({ group, kind, versions }: DefinedKind, subject: string): void {
  const check = (what: string, name: string, [problem]: readonly string[]): void => {
    if (problem === undefined) return;
    throw invalid(
      `${subject}: the ${what} ${literal(shorten(name, 100))} is not valid: ${problem}. Correct the definition.`,
    );
  };
  check("group", group, group.includes(".") ? dns1123Subdomain(group) : ["it must be a domain with at least one dot"]);
  const kindRule = "it must be at most 63 letters, digits or '-', and start with a letter";
  check("kind", kind, /^[A-Za-z][A-Za-z0-9-]{0,62}$/.test(kind) ? [] : [kindRule]);
  for (const version of versions.keys()) {
    check("version", version, dns1035Label(version));
    check("group", group, group.length + version.length > 250 ? ["it is too long for a file name"] : []);
  }
}

function invalid(message: string): SlipwayError {
  return new SlipwayError(message, { code: "INVALID_DEFINITION" });
}

/** Matches the output of {@link textOf}: a doc comment, a class and its props. */
const kindText =
  /^(?:\/\*\*.*?\*\/\n)?(?:export class |class \$)(\w+) extends ApiObject .*?^export interface .*?^\}\n/gms;

/**
 * Returns a file with `kinds`, plus any other kinds in the file's `existing` text.
 * @throws {SlipwayError} `INVALID_DEFINITION` if one kind has the name of another's props.
 */
export function mergeTypeFile(existing: string, kinds: KindTexts, core: string): string {
  const matches = existing.replaceAll("\r\n", "\n").matchAll(kindText);
  const earlier = Array.from(matches, ([text, kind = ""]) => [kind, text] as const);
  const all = new Map([...earlier, ...kinds]);
  const name = [...all.keys()].find((each) => all.has(`${each}Props`));
  if (name !== undefined) {
    throw invalid(
      `the kinds ${name} and ${name}Props both need the name ${name}Props. Import them into different folders.`,
    );
  }
  return [classImports(core), ...all.values()].join("\n");
}

function textOf({ group, kind, plural }: DefinedKind, version: string, schema: JsonValue | undefined): string {
  const root = isJsonObject(schema) ? schema : {};
  const { apiVersion: _a, kind: _k, metadata: _m, status: state, ...properties } = memberObject(root, "properties");
  const required = requiredOf(root).filter((name) => Object.hasOwn(properties, name));
  const description = textAt(root, "description");
  const members = membersOf({ properties, required }, "  ");
  const isOpen =
    !isJsonObject(schema) ||
    root["x-kubernetes-preserve-unknown-fields"] === true ||
    Boolean(root.additionalProperties);
  const apiVersion = formatApiVersion(group, version);
  const status = isJsonObject(state) ? typeOf(state, "  ") : undefined;
  return `${kindClass({ kind, apiVersion, plural, description, status, hasOptionalProps: required.length === 0 })}
export interface ${classNameOf(kind)}Props {
  readonly metadata?: ApiObjectMetadata;
${members}${isOpen ? "  readonly [key: string]: unknown;\n" : ""}}
`;
}

function membersOf(schema: JsonObject, indent: string, isDefaulted = false): string {
  const required = new Set(requiredOf(schema));
  const members = Object.entries(memberObject(schema, "properties")).map(([name, property]) => {
    const own = isJsonObject(property) ? property : {};
    const fallback = own.default === undefined ? "" : `\n@default ${literal(own.default)}`;
    const comment = docComment(`${textAt(own, "description")}${fallback}`, indent);
    const isOptional = own.default === undefined ? !required.has(name) : !isDefaulted;
    return `${comment}${indent}readonly ${memberName(name)}${isOptional ? "?" : ""}: ${typeOf(own, indent, isDefaulted)};\n`;
  });
  return members.join("");
}

/** @param isDefaulted whether the type is that of a value in which the API server has filled in the defaults */
export function typeOf(schema: JsonObject, indent: string, isDefaulted = false): string {
  const type = typeWithoutNull(schema, indent, isDefaulted);
  return schema.nullable === true && type !== "unknown" ? `${type} | null` : type;
}

function typeWithoutNull(schema: JsonObject, indent: string, isDefaulted: boolean): string {
  if (schema["x-kubernetes-int-or-string"] === true) return "number | string";
  const { items, additionalProperties } = schema;
  if (isJsonArray(schema.enum) && schema.enum.length > 0) return schema.enum.map(literal).join(" | ");
  switch (schema.type) {
    case "string":
    case "boolean":
      return schema.type;
    case "integer":
    case "number":
      return "number";
    case "array":
      return `readonly (${isJsonObject(items) ? typeOf(items, indent, isDefaulted) : "unknown"})[]`;
    case "object": {
      const members = membersOf(schema, `${indent}  `, isDefaulted);
      const isOpen = schema["x-kubernetes-preserve-unknown-fields"] === true || additionalProperties === true;
      if (members !== "")
        return `{\n${members}${isOpen ? `${indent}  readonly [key: string]: unknown;\n` : ""}${indent}}`;
      const value = isJsonObject(additionalProperties) ? typeOf(additionalProperties, indent, isDefaulted) : "unknown";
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
  return isJsonArray(required) ? required.filter((name) => typeof name === "string") : [];
}

function textAt(schema: JsonObject, name: string): string {
  const text = schema[name];
  return typeof text === "string" ? text : "";
}
