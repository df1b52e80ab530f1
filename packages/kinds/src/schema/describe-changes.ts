import { formatJson, type JsonObject, type JsonValue, jsonEquals, objectsAt, textsAt } from "@slipway/objects";
import { formatPath, type Path, pathsOf, schemaAt } from "./field-paths.ts";

/** The keywords that only explain a field, or have sentences of their own. */
const otherKeywords =
  /^(?:description|title|example|externalDocs|properties|items|additionalProperties|required|x-kubernetes-validations)$/;

/** A sentence for each field, default and rule in which two schemas differ. */
export function describeSchemaChanges(
  root: string,
  before: JsonObject = {},
  after: JsonObject = {},
  fields: "all" | "common" = "all",
): readonly string[] {
  const paths = new Map(
    [[], ...pathsOf(before), ...pathsOf(after)].map((path: Path) => [formatPath([root, ...path]), path]),
  );
  return [...paths].flatMap(([field, path]) => {
    const [from, to] = [schemaAt(before, path), schemaAt(after, path)];
    if (from !== undefined && to !== undefined) return describeField(field, from, to);
    if (fields === "common") return [];
    if (![before, after].every((schema) => schemaAt(schema, path.slice(0, -1)))) return []; // the field above it is named
    if (to === undefined) return `${field} is removed`;
    return `${field} is new${to.default === undefined ? "" : `, with the default ${formatJson(to.default)}`}`;
  });
}

function describeField(field: string, from: JsonObject, to: JsonObject): readonly string[] {
  const rulesOf = (schema: JsonObject): readonly string[] =>
    objectsAt(schema, "x-kubernetes-validations").map(({ rule }) => String(rule));
  const [required, nowRequired] = [textsAt(from, "required"), textsAt(to, "required")];
  // The server stores a default in the instance, where it cannot be told from a value that the tenant has chosen.
  const reach = (keyword: string): string =>
    keyword === "default" && from.default !== undefined && field.startsWith("spec")
      ? ", only for new instances: existing ones keep their stored value"
      : "";
  return [
    ...Object.keys({ ...from, ...to })
      .filter((keyword) => !otherKeywords.test(keyword))
      .flatMap((keyword) =>
        describeValueChange(`the ${keyword} of ${field}`, from[keyword], to[keyword]).map(
          (text) => text + reach(keyword),
        ),
      ),
    ...without(nowRequired, required).map((name) => `${field}.${name} is now required`),
    ...without(required, nowRequired).flatMap((name) =>
      schemaAt(to, [name]) ? `${field}.${name} is no longer required` : [],
    ),
    ...without(rulesOf(to), rulesOf(from)).map((rule) => `${field} gets the rule ${rule}`),
    ...without(rulesOf(from), rulesOf(to)).map((rule) => `${field} loses the rule ${rule}`),
  ];
}

/** A sentence about the change of a value, or none if it stays. */
export function describeValueChange(
  subject: string,
  from: JsonValue | undefined,
  to: JsonValue | undefined,
): readonly string[] {
  if (to === undefined) return from === undefined ? [] : [`${subject} is no longer set, and was ${formatJson(from)}`];
  if (from === undefined) return [`${subject} is now ${formatJson(to)}`];
  return jsonEquals(from, to) ? [] : [`${subject} goes from ${formatJson(from)} to ${formatJson(to)}`];
}

export function without(items: readonly string[] = [], others: readonly string[] = []): readonly string[] {
  return items.filter((item) => !others.includes(item));
}
