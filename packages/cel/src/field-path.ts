import { memberSchema, type StructuralSchema } from "@slipway/objects/schema";

const step = /\.('(?:[^'\\]|\\.)*'|[^.[\]]+)|\['((?:[^'\\]|\\.)*)'\]/y;

const escapes: ReadonlyMap<string, string> = new Map([
  ...["a\u0007", "b\b", "f\f", "n\n", "r\r", "t\t", "v\v"].map((pair) => [pair.charAt(0), pair.charAt(1)] as const),
  ["'", "'"],
  ["\\", "\\"],
]);

/**
 * Parses a rule's `fieldPath`, such as `.spec['a.b']`.
 *
 * @returns the path as shown in errors; `undefined` if it is malformed or not in the schema
 */
export function readFieldPath(path: string, schema: StructuralSchema): string | undefined {
  let printed = "";
  let current: StructuralSchema | undefined = schema;
  for (step.lastIndex = 0; step.lastIndex < path.length; ) {
    const [, plain, quoted] = step.exec(path) ?? [];
    const name = plain ?? unquote(quoted);
    if (name === undefined || current === undefined) return undefined;
    const isProperty: boolean = current.properties.size > 0;
    current = isProperty ? current.properties.get(name) : memberSchema(current, name);
    if (current === undefined) return undefined;
    printed += isProperty ? `${printed === "" ? "" : "."}${name}` : `[${name}]`;
  }
  return printed;
}

function unquote(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const wrong = Array.from(text.matchAll(/\\(.)/g)).some(([, letter = ""]) => !escapes.has(letter));
  return wrong ? undefined : text.replace(/\\(.)/g, (_, letter: string) => escapes.get(letter) ?? letter);
}
