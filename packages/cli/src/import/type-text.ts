/** A doc comment, or nothing. Long lines are left to the editor. */
export function docComment(description: string, indent: string): string {
  const lines = description.trim().replaceAll("*/", "*\\/").split(/\r?\n/);
  if (lines.join("") === "") return "";
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`;
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}`.trimEnd()).join("\n")}\n${indent} */\n`;
}

/** Formats a property name, quoting it if needed. */
export function memberName(name: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name);
}

export interface KindClass {
  readonly kind: string;
  readonly apiVersion: string;
  readonly description: string;
  /** Whether an object may be made without any properties. */
  readonly hasOptionalProps: boolean;
  /** The type of the kind's status, if it has one. */
  readonly status: string | undefined;
}

/** Generates the class for a kind. Its constructor takes `<kind>Props`. */
export function kindClass({ kind, apiVersion, description, hasOptionalProps, status }: KindClass): string {
  const identity = `apiVersion: ${JSON.stringify(apiVersion)}, kind: ${JSON.stringify(kind)}`;
  return `${docComment(description, "")}export class ${kind} extends ApiObject {
  /** Only a type: what \`observed\` returns for this object in a kind. */
  declare readonly "~observed"?: ${kind}Props & { readonly metadata: ApiObjectMetadata${status === undefined ? "" : `; readonly status?: ${status}`} };

  constructor(scope: Construct, id: string, props: ${kind}Props${hasOptionalProps ? " = {}" : ""}) {
    super(scope, id, { ...props, ${identity} });
  }
}
`;
}

export function importLine(names: string, from: string): string {
  return `import ${names} from ${JSON.stringify(from)};\n`;
}

/** The imports that {@link kindClass} needs. `core` is the project's name for that library. */
export function classImports(core: string): string {
  return importLine("{ ApiObject, type ApiObjectMetadata }", core) + importLine("type { Construct }", "constructs");
}
