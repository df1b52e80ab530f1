/** Writes the schema of a CRD's spec as a module, for a kind that takes that CRD over. */
import {
  formatGroupKind,
  formatReference,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  objectAt,
  objectsAt,
  referenceOf,
  SlipwayError,
  textAt,
} from "@slipway/objects";
import { readKindDefinition } from "@slipway/objects/check";
import { checkNames, typeOf } from "./custom-types.ts";
import { literal, memberName } from "./type-text.ts";

const anyObject = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

/**
 * Returns the module's text by its file name.
 * @param name the kind or its plural, with or without the group
 * @throws {SlipwayError} `USAGE` unless the name fits exactly one kind.
 */
export function specModule(name: string, definitions: readonly JsonObject[]): Map<string, string> {
  const all = definitions.flatMap((definition) => {
    const defined = readKindDefinition(definition);
    return defined === undefined ? [] : { ...defined, definition };
  });
  const matches = all.filter(({ kind, plural, group }) =>
    [kind.toLowerCase(), plural].some((word) => [word, `${word}.${group}`].includes(name.toLowerCase())),
  );
  const [found] = matches;
  const choices = [...new Set((found ? matches : all).map(formatGroupKind))];
  if (found === undefined || choices.length > 1) {
    const fact = found ? "several kinds have that name" : "no kind has that name";
    const remedy =
      all.length === 0 ? "Give the file of its CRD, or --cluster." : `Choose one of: ${choices.join(", ")}`;
    throw new SlipwayError(`--spec ${name}: ${fact}. ${remedy}`, { code: "USAGE" });
  }
  const { definition, versions, kind } = found;
  checkNames(found, formatReference(referenceOf(definition)));
  const stored = textAt(
    objectsAt(definition, "spec", "versions").find(({ storage }) => storage === true),
    "name",
  );
  const own = objectAt(versions.get(stored) ?? [...versions.values()][0], "properties", "spec");
  const schema = own.type === undefined ? { ...anyObject, ...own } : own;
  const text = `/** The spec of a ${kind} as \`render\` gets it, with its defaults filled in. */
export type Spec = ${typeOf(schema, "", true)};

/** The schema of the CRD. With "~structural", a kind serves it exactly as it is. */
export const spec = ${codeOf({ "~structural": true, ...schema }, "")} as object as { readonly static: Spec };
`;
  return new Map([[`${kind.toLowerCase()}-spec.ts`, text]]);
}

function codeOf(value: JsonValue, indent: string): string {
  if (!isJsonObject(value) || Object.keys(value).length === 0) return literal(value);
  const members = Object.entries(value).map(([name, member = null]) => {
    const key = name === "__proto__" ? `[${literal(name)}]` : memberName(name);
    return `${indent}  ${key}: ${codeOf(member, `${indent}  `)},\n`;
  });
  return `{\n${members.join("")}${indent}}`;
}
