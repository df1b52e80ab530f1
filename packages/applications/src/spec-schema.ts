import { findRuleProblems, readRules, type SchemaRules } from "@slipway/cel";
import {
  type FieldError,
  formatFieldErrorBody,
  isJsonObject,
  type JsonObject,
  JsonSyntaxError,
  parseJson,
} from "@slipway/objects";
import { parseStructuralSchema, type StructuralSchema } from "@slipway/objects/schema";
import { errorAt, type Finding, findingOf, warningAt } from "./finding.ts";
import { publishedSpec } from "./published-spec.ts";

export const schemaField = "spec.application.openAPISchema";

/** The schema of an application's spec. */
export interface SpecSchema {
  /** The schema as written, for publishing. Absent if the kind has none. */
  readonly rawSchema?: JsonObject | undefined;
  /** Absent if there is no usable schema. */
  readonly schema?: StructuralSchema | undefined;
  /** What specs are validated against: `schema`, or as much of a partial one as is safe to enforce. */
  readonly enforced?: StructuralSchema | undefined;
  /**
   * Whether unsupported keywords, such as `$ref`, were left out of `schema`. A partial schema only validates the values
   * that are present: its defaults are not shown, as in Cozystack, and no field is required or unknown.
   */
  readonly isPartial?: boolean | undefined;
  /** The CEL rules, if there are any. */
  readonly rules?: SchemaRules | undefined;
}

/** Returns the schema unless it is partial. */
export function completeSchema({ schema, isPartial }: SpecSchema): StructuralSchema | undefined {
  return isPartial === true ? undefined : schema;
}

type ReadSchema = SpecSchema & { readonly findings: readonly Finding[] };

/** Parses the JSON text of a schema. A blank text means no schema. */
export function readSpecSchema(text: string): ReadSchema {
  if (text.trim() === "") return { findings: [] };
  try {
    const raw = parseJson(text);
    return isJsonObject(raw) ? compile(raw) : { findings: [errorAt(schemaField, "must be a JSON object")] };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    const finding = /^\s*(#|---|[\w$-]+:\s)/.test(text)
      ? errorAt(schemaField, "must be JSON, but looks like YAML. Convert it, for example with yq -o json.")
      : { ...errorAt(schemaField, `invalid JSON at its ${error.message}`), offset: error.offset };
    return { findings: [finding] };
  }
}

const lenient = { rules: "lenient", path: schemaField } as const;

/** Definitions written for a server without validation must keep working, so a flaw disables as little as possible. */
function compile(rawSchema: JsonObject): ReadSchema {
  const whole = parseStructuralSchema(rawSchema, lenient);
  if (whole.errors.some(({ field }) => field === schemaField)) return { findings: whole.errors.map(findingOf) };
  const isPartial = whole.schema === undefined;
  const usable = isPartial ? parseStructuralSchema(publishedSpec(rawSchema), lenient) : whole;
  const { type = "object" } = usable.schema ?? {};
  if (usable.schema === undefined || type !== "object") {
    const wrongRoot: FieldError = {
      type: "FieldValueInvalid",
      field: `${schemaField}.type`,
      value: type,
      detail: "must be object at the root",
    };
    const errors = usable.schema === undefined ? usable.errors : [wrongRoot];
    return {
      rawSchema,
      findings: errors.map((error) =>
        tolerated(error.field, `${formatFieldErrorBody(error)}; specs are neither checked nor given defaults`),
      ),
    };
  }
  const { schema } = usable;
  const enforced = isPartial ? loosen(schema) : schema;
  // Chart schemas rarely set the limits that a cost estimate needs, so cost is enforced during evaluation only.
  const wrongRules = findRuleProblems(schema, schemaField, false).filter((each) => each.type !== "FieldValueForbidden");
  const findings = [...whole.errors.map(unsupportedKeyword), ...wrongRules.map(wrongRule)];
  return { rawSchema, schema, enforced, isPartial, rules: readRules(schema, "spec", "skip"), findings };
}

/** Removes the constraints that could refuse a valid value once other keywords are missing, or that differ in JSON Schema. */
function loosen(schema: StructuralSchema): StructuralSchema {
  const { properties, items, additionalProperties: others, preserveUnknownFields, allOf, anyOf, oneOf } = schema;
  return {
    ...schema,
    default: undefined,
    format: undefined,
    pattern: schema.pattern?.problem === undefined ? schema.pattern : undefined,
    required: [],
    properties: new Map(Array.from(properties, ([name, property]) => [name, loosen(property)])),
    additionalProperties: typeof others === "object" && !preserveUnknownFields ? loosen(others) : undefined,
    items: items && loosen(items),
    allOf: allOf.map(loosen),
    anyOf: (anyOf.length > 0 ? anyOf : oneOf).map(loosen),
    oneOf: [],
    not: undefined,
  };
}

function unsupportedKeyword(error: FieldError): Finding {
  const advice =
    "Values are still validated; remove or replace this keyword to also get defaults and checks for missing and unknown fields";
  return warningAt(error.field, `${formatFieldErrorBody(error)}. ${advice}`);
}

/** Fits on one line, without the dump of the rule and the source excerpt that kube-apiserver prints. */
function wrongRule({ field, detail = "" }: FieldError): Finding {
  const fact = detail.replace(/\n.*/s, "").replace(/: ERROR: <input>:(\d+:\d+):/, " at $1:");
  return tolerated(field, field.endsWith(".rule") ? `${fact}; this rule is skipped until it is corrected` : fact);
}

function tolerated(field: string, detail: string): Finding {
  return { ...errorAt(field, detail), isTolerated: true };
}
