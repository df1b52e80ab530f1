import { formatJson, type JsonValue, parseApiVersion } from "@slipway/objects";
import { escapeControls } from "@slipway/objects/compose";

/** A doc comment, or nothing. Long lines are left to the editor. */
export function docComment(description: string, indent: string): string {
  const lines = description
    .trim()
    .replaceAll("*/", "*\\/")
    .replaceAll("@ts-", "\\@ts-")
    .split(/\r\n|[\n\r\u2028\u2029]/)
    .map(escapeControls);
  if (lines.join("") === "") return "";
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`;
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}`.trimEnd()).join("\n")}\n${indent} */\n`;
}

/** Formats a property name, quoting it if needed. */
export function memberName(name: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : literal(name);
}

/** Formats a value as code on one line. JSON leaves two of JavaScript's line terminators as they are. */
export function literal(value: JsonValue): string {
  return escapeControls(formatJson(value)).replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029");
}

/** The name under which a kind's class is exported. No kind has an underscore, so two kinds never share it. */
export function classNameOf(kind: string): string {
  return kind.replaceAll("-", "_");
}

/** Names that the file or its compiled form needs, and any that may be a keyword. */
const takenName = /^(?:ApiObject|ApiObjectMetadata|Construct|Object|Symbol|Reflect|[a-z].*)$/;

export interface KindClass {
  readonly kind: string;
  readonly apiVersion: string;
  /** The name of the resource, if the source has one. */
  readonly plural: string | undefined;
  readonly description: string;
  /** Whether an object may be made without any properties. */
  readonly hasOptionalProps: boolean;
  /** The type of the kind's status, if it has one. */
  readonly status: string | undefined;
}

/** Generates the class for a kind. Its constructor takes `<kind>Props`. */
export function kindClass({ kind, apiVersion, plural, description, hasOptionalProps, status }: KindClass): string {
  const identity = `apiVersion: ${JSON.stringify(apiVersion)}, kind: ${JSON.stringify(kind)}`;
  const name = classNameOf(kind);
  const isTaken = takenName.test(name);
  return `${docComment(description, "")}${isTaken ? `class $${name}` : `export class ${name}`} extends ApiObject {
${plural === undefined ? "" : resourceMember(apiVersion, plural)}  /** Only a type: what \`observed\` returns for this object in a kind. */
  declare readonly "~observed"?: ${name}Props & { readonly metadata: ApiObjectMetadata${status === undefined ? "" : `; readonly status?: ${status}`} };

  constructor(scope: Construct, id: string, props: ${name}Props${hasOptionalProps ? " = {}" : ""}) {
    super(scope, id, { ...props, ${identity} });
  }
}
${isTaken ? `export { $${name} as ${name} };\n` : ""}`;
}

function resourceMember(apiVersion: string, plural: string): string {
  const { group, version } = parseApiVersion(apiVersion);
  return `  /** What this class stands for in a kind's \`creates\`, \`reads\` and \`lookup\`. */
  static readonly "~resource" = { group: ${literal(group)}, version: ${literal(version)}, plural: ${literal(plural)} };
`;
}

export function importLine(names: string, from: string): string {
  return `import ${names} from ${JSON.stringify(from)};\n`;
}

/** The imports that {@link kindClass} needs. `core` is the project's name for that library. */
export function classImports(core: string): string {
  return importLine("{ ApiObject, type ApiObjectMetadata }", core) + importLine("type { Construct }", "constructs");
}
