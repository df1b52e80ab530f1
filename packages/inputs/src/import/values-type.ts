/** The TypeScript type of a chart's values. The schema decides where it says something, and the defaults elsewhere. */
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  listAt,
  objectAt,
  objectsAt,
  textAt,
} from "@slipway/objects";
import type { ChartValues } from "./chart-values.ts";
import { flatten } from "./flatten-schema.ts";
import { docComment, literal, memberName } from "./type-text.ts";

/** What is known about one value. */
interface Field {
  readonly chart: ChartValues;
  /** Within that chart's values. */
  readonly path: readonly string[];
  readonly schema: JsonValue | undefined;
  readonly sample: JsonValue | undefined;
  /** The paths below it that templates name. An empty one says that they use it as a whole. */
  readonly mentioned: readonly (readonly string[])[];
  /** Whether templates pass on a map that contains it. */
  readonly isPassedOn: boolean;
  /** The schemas that lead to it, because a reference may contain itself. */
  readonly above: readonly unknown[];
}

/** References can multiply without end, so fields beyond this number take any value. */
const maxFields = 50_000;

/** Kubernetes takes a number or a string for these, whichever the chart happens to have. */
const numberOrString = /^(?:cpu|memory|maxSurge|maxUnavailable|minAvailable|targetPort|tag)$/;

export function valuesType(root: ChartValues): string {
  let count = 0;

  function typeOf(field: Field, indent: string): string {
    const { chart, sample, path } = field;
    if (++count > maxFields || (isJsonObject(field.schema) && field.above.includes(field.schema))) return "unknown";
    const schema = flatten(field.schema, chart.schema, 0);
    const inner = { ...field, above: [...field.above, field.schema] };
    const choices = schema.const === undefined ? listAt(schema, "enum") : [schema.const];
    if (choices.length > 0) return union(choices.map(literal));
    const hasFields = Object.keys(objectAt(schema, "properties")).length > 0;
    const alternatives = alternativesOf(schema);
    if (schema.type === undefined && !hasFields && alternatives.length > 0 && path.length > 0) {
      return union(alternatives.map((each) => typeOf({ ...inner, schema: each }, indent)));
    }
    const types = [schema.type ?? (hasFields ? "object" : typesOfSample(sample, path.at(-1) ?? ""))].flat();
    return union(
      types.map((type) => {
        if (type === "object") return mapType(inner, schema, indent);
        if (type === "array") return `readonly (${typeOf(elementOf(inner, schema.items), indent)})[]`;
        if (type === "integer") return "number";
        return /^(?:string|number|boolean|null)$/.test(String(type)) ? String(type) : "unknown";
      }),
    );
  }

  function mapType(field: Field, schema: JsonObject, indent: string): string {
    const { chart, path, mentioned } = field;
    const [declared, sample] = [objectAt(schema, "properties"), objectAt(field.sample)];
    const { additionalProperties: more, patternProperties } = schema;
    if (Object.keys(declared).length === 0 && isJsonObject(more) && path.length > 0) {
      return `{ readonly [key: string]: ${optional(typeOf(elementOf(field, more), indent))} }`;
    }
    const known = [...Object.keys(sample), ...Object.keys(declared)];
    const names = new Set([...known, ...mentioned.flatMap(([name]) => name ?? [])]);
    const isPassedOn =
      path.length > 0 && (field.isPassedOn || mentioned.length === 0 || mentioned.some(({ length }) => length === 0));
    const members = [...names].map((name) => {
      const member = memberOf({ ...field, isPassedOn }, name, getMember(declared, name));
      const text =
        textAt(flatten(member.schema, chart.schema, 0), "description") || chart.describe([...path, name].join("."));
      const shown = member.sample === undefined || typeof member.sample === "object" ? "" : literal(member.sample);
      const comment = docComment(shown && shown.length < 80 ? `${text} @default ${shown}` : text, `${indent}  `);
      return `${comment}${indent}  readonly ${memberName(name)}?: ${optional(typeOf(member, `${indent}  `))};\n`;
    });
    // A map is closed, so that a misspelt key is found, only if all that the chart reads of it is known.
    const mayHaveMore = isPassedOn || known.length === 0 || more !== undefined || alternativesOf(schema).length > 0;
    const isOpen = patternProperties !== undefined || (more !== false && mayHaveMore);
    return `{\n${members.join("")}${isOpen ? `${indent}  readonly [key: string]: unknown;\n` : ""}${indent}}`;
  }

  return typeOf(rootOf(root, root.defaults, []), "");
}

function rootOf(chart: ChartValues, sample: Field["sample"], outer: Field["mentioned"]): Field {
  const mentioned = [...outer, ...chart.mentioned.map((path) => path.split("."))];
  return { chart, path: [], schema: chart.schema, sample, mentioned, isPassedOn: false, above: [] };
}

function memberOf(field: Field, name: string, schema: Field["schema"]): Field {
  const sample = getMember(objectAt(field.sample), name);
  const mentioned = field.mentioned.filter(([first]) => first === name).map((steps) => steps.slice(1));
  const subchart = field.path.length === 0 ? field.chart.subcharts.get(name) : undefined;
  return subchart
    ? rootOf(subchart, sample, mentioned)
    : { ...field, path: [...field.path, name], schema, sample, mentioned };
}

function elementOf(field: Field, schema: Field["schema"]): Field {
  return { ...field, path: [...field.path, "*"], schema, sample: undefined, mentioned: [] };
}

function alternativesOf(schema: JsonObject): readonly JsonObject[] {
  return [...objectsAt(schema, "anyOf"), ...objectsAt(schema, "oneOf")];
}

/** Charts write `""` for a number that is not set, such as a node port. */
function typesOfSample(sample: Field["sample"], name: string): readonly string[] {
  if (sample === undefined || sample === null) return ["unknown"];
  if (typeof sample === "object") return [isJsonArray(sample) ? "array" : "object"];
  if ((sample === "" && !/password|secret|name$/i.test(name)) || numberOrString.test(name)) return ["string", "number"];
  return [typeof sample === "bigint" ? "number" : typeof sample];
}

/** To Helm, null removes a default. */
function optional(type: string): string {
  return union([type, "null", "undefined"]);
}

function union(types: readonly string[]): string {
  return types.length === 0 || types.includes("unknown") ? "unknown" : [...new Set(types)].join(" | ");
}
