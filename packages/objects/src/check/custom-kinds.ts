import { getMember, isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { parseJson } from "../json/json-reader.ts";
import { memberAt } from "../json/member-at.ts";
import { type FieldError, formatFieldErrorBody } from "../meta/field-error.ts";
import { formatApiVersion, parseApiVersion } from "../meta/gvk.ts";
import { maskSecretKey } from "../secrets/mask.ts";
import { suggest } from "../util/suggest.ts";
import type { FieldProblemOptions } from "./field-problems.ts";
import type { FieldProblem } from "./object-problem.ts";

/** The result of validating a custom resource. */
export interface CustomFindings {
  /** Paths of fields that the schema does not know. */
  readonly unknown: readonly string[];
  readonly errors: readonly FieldError[];
}

/** Builds a reusable validator from a CustomResourceDefinition's `openAPIV3Schema`. */
export type ReadCustomSchema = (schema: JsonValue) => CustomCheck;
export type CustomCheck = (object: JsonObject) => CustomFindings;

/** A custom kind as its definition has it. */
export interface DefinedKind {
  readonly group: string;
  readonly kind: string;
  /** The name of the resource, if the definition has one. */
  readonly plural?: string | undefined;
  readonly isNamespaced: boolean;
  /** Schemas of the versions that are served. */
  readonly versions: ReadonlyMap<string, JsonValue | undefined>;
}

/** The kinds that CustomResourceDefinitions and ApplicationDefinitions define. */
export class CustomKinds {
  readonly #byGroup = new Map<string, Map<string, DefinedKind>>();
  readonly #readSchema: ReadCustomSchema | undefined;
  readonly #checks = new Map<string, CustomCheck>();

  constructor(readSchema: ReadCustomSchema | undefined) {
    this.#readSchema = readSchema;
  }

  /** Does nothing with an object that defines no kind. The first definition of a kind counts. */
  define(object: JsonObject): void {
    const defined = readKindDefinition(object);
    if (defined === undefined) return;
    const kinds = this.#byGroup.get(defined.group) ?? new Map<string, DefinedKind>();
    this.#byGroup.set(defined.group, kinds);
    if (!kinds.has(defined.kind)) kinds.set(defined.kind, defined);
  }

  find(object: JsonObject): DefinedKind | undefined {
    return this.#kindsBeside(object)?.get(String(object.kind));
  }

  /** The defined kinds in the group of `object`. */
  #kindsBeside({ apiVersion }: JsonObject): ReadonlyMap<string, DefinedKind> | undefined {
    return this.#byGroup.get(parseApiVersion(String(apiVersion)).group);
  }

  /** An undefined kind is reported only if its name is close to a defined one. */
  check(object: JsonObject): readonly FieldProblem[] {
    const { apiVersion, kind } = object;
    const { group, version } = parseApiVersion(String(apiVersion));
    const known = this.find(object);
    if (known === undefined) {
      const meant = suggest(String(kind), this.#kindsBeside(object)?.keys() ?? []);
      if (meant === undefined) return [];
      const fact = `no definition was found for ${kind} in ${group}. Did you mean ${meant}?`;
      return [{ code: "UNKNOWN_KIND", field: "kind", fact }];
    }
    const { versions } = known;
    if (!versions.has(version)) {
      const served = [...versions.keys()].map((each) => formatApiVersion(group, each));
      const remedy = served.length === 0 ? "It serves no version at all." : `Write ${served.join(" or ")}.`;
      const fact = `the definition of ${kind} does not serve ${apiVersion}. ${remedy}`;
      return [{ code: "UNKNOWN_KIND", field: "apiVersion", fact }];
    }
    const { unknown, errors } = this.#checkOf(`${apiVersion} ${kind}`, versions.get(version))(object);
    const typos = unknown.map((field) => unknownField(field, versions.get(version)));
    const intended = new Set(typos.map((typo) => typo.intended));
    const others = errors.filter(({ type, field }) => type !== "FieldValueRequired" || !intended.has(field));
    return [...typos, ...others.map((error) => problemOf(error))];
  }

  #checkOf(name: string, schema: JsonValue | undefined): CustomCheck {
    let check = this.#checks.get(name);
    if (check === undefined) {
      check = (schema !== undefined && this.#readSchema?.(schema)) || (() => ({ unknown: [], errors: [] }));
      this.#checks.set(name, check);
    }
    return check;
  }
}

/** Suggests a declared sibling with a similar name, whose path is `intended`. */
function unknownField(
  field: string,
  schema: JsonValue | undefined,
): FieldProblem & { readonly intended: string | undefined } {
  const steps = field.split(/\.|(?=\[)/);
  const name = steps.pop() ?? "";
  let parent = schema;
  for (const step of steps) {
    parent =
      memberAt(parent, "properties", step) ?? memberAt(parent, "items") ?? memberAt(parent, "additionalProperties");
  }
  const siblings = memberAt(parent, "properties");
  const meant = suggest(name, isJsonObject(siblings) ? Object.keys(siblings) : []);
  const remedy = meant === undefined ? "" : ` Did you mean ${meant}?`;
  const intended = meant && field.slice(0, field.length - name.length) + meant;
  return { code: "UNKNOWN_FIELD", field, intended, fact: `there is no such field.${remedy}` };
}

/** @param options set `hidesValues` for objects whose values must not be logged */
export function problemOf(
  error: FieldError,
  { hidesValues }: FieldProblemOptions = { hidesValues: false },
): FieldProblem {
  const path = error.field === "<nil>" ? "" : error.field;
  const field = hidesValues ? path.replace(/(?<=^data\[).*(?=\]$)/s, maskSecretKey) : path;
  if (error.type === "FieldValueRequired") return { code: "MISSING_FIELD", field, fact: describeMissing(error.detail) };
  const [, wanted, actual] = /must be of type ([\w,]+): "(.*)"$/.exec(error.detail ?? "") ?? [];
  if (error.type === "FieldValueTypeInvalid" && wanted !== undefined) {
    return { code: "INVALID_FIELD", field, fact: `must be of type ${wanted.replace(",", " or ")}, not ${actual}.` };
  }
  const body = formatFieldErrorBody({ ...error, hidesValue: hidesValues || error.hidesValue });
  return { code: "INVALID_FIELD", field, fact: `${body.replace(`${field} in body `, "")}.` };
}

function describeMissing(detail = ""): string {
  if (detail === "") return "it is required.";
  return /\b(?:required|must)\b/.test(detail) ? `${detail}.` : `it is required (${detail}).`;
}

/** The kind that a CustomResourceDefinition or an ApplicationDefinition defines; `undefined` for any other object. */
export function readKindDefinition(object: JsonObject): DefinedKind | undefined {
  const spec = getMember(object, "spec");
  if (!isJsonObject(spec)) return undefined;
  if (object.kind === "CustomResourceDefinition") return readCustomResourceDefinition(spec);
  return object.kind === "ApplicationDefinition" ? readApplicationDefinition(spec) : undefined;
}

function readCustomResourceDefinition(spec: JsonObject): DefinedKind | undefined {
  const { group, names, scope, versions } = spec;
  const kind = isJsonObject(names) ? names.kind : undefined;
  if (typeof group !== "string" || typeof kind !== "string" || !isJsonArray(versions)) return undefined;
  const served = versions.filter(isJsonObject).filter(({ served: isServed }) => isServed === true);
  const schemaOf = ({ schema }: JsonObject): JsonValue | undefined =>
    isJsonObject(schema) ? schema.openAPIV3Schema : undefined;
  const schemas = new Map(served.map((version) => [String(version.name), schemaOf(version)]));
  return { group, kind, plural: pluralIn(names), isNamespaced: scope === "Namespaced", versions: schemas };
}

/** Reads an ApplicationDefinition, which holds the schema of `spec` as a string. */
function readApplicationDefinition({ application }: JsonObject): DefinedKind | undefined {
  if (!isJsonObject(application)) return undefined;
  const { kind, openAPISchema } = application;
  if (typeof kind !== "string" || typeof openAPISchema !== "string") return undefined;
  const spec = readJson(openAPISchema);
  const schema = spec && { type: "object", properties: { spec, status: preserved } };
  return {
    group: "apps.cozystack.io",
    kind,
    plural: pluralIn(application),
    isNamespaced: true,
    versions: new Map([["v1alpha1", schema]]),
  };
}

/** A plural becomes a right of a kind, so one that Kubernetes would refuse, such as `*`, counts as missing. */
function pluralIn(names: JsonValue | undefined): string | undefined {
  const plural = memberAt(names, "plural");
  return typeof plural === "string" && /^[a-z][-a-z0-9]*$/.test(plural) ? plural : undefined;
}

const preserved: JsonObject = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

/** Ignores syntax errors, which the server reports when it loads the definition. */
function readJson(text: string): JsonValue | undefined {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}
