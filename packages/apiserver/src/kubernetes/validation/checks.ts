import {
  type FieldError,
  type FieldErrorType,
  goQuote,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import { goObject } from "../../generic/go/internal-object.ts";
import { semanticEquals } from "../../generic/go/semantic-equals.ts";

/**
 * Validates the value at field path `at`, with Kubernetes' error messages. Checks are listed in the order in which
 * Kubernetes runs them.
 */
export type Check = (value: JsonObject, at: string) => readonly FieldError[];

/** Appends a field name to a path. */
export function below(at: string, name: string): string {
  return at === "" ? name : `${at}.${name}`;
}

const error =
  (type: FieldErrorType) =>
  (field: string, detail = ""): FieldError => ({ type, field, detail });
const errorWithValue =
  (type: FieldErrorType) =>
  (field: string, value: JsonValue, detail = ""): FieldError => ({ type, field, value, detail });

export const missing: (field: string, detail?: string) => FieldError = error("FieldValueRequired");
export const forbidden: (field: string, detail?: string) => FieldError = error("FieldValueForbidden");
export const invalidValue: (field: string, value: JsonValue, detail?: string) => FieldError =
  errorWithValue("FieldValueInvalid");
export const duplicateValue: (field: string, value: JsonValue, detail?: string) => FieldError =
  errorWithValue("FieldValueDuplicate");
export const notFound: (field: string, value: JsonValue, detail?: string) => FieldError =
  errorWithValue("FieldValueNotFound");

export function unsupported(field: string, value: JsonValue, supported: readonly string[]): FieldError {
  const detail = `supported values: ${supported.map(goQuote).join(", ")}`;
  return { type: "FieldValueNotSupported", field, value, detail };
}

export function tooLong(field: string, most: number): FieldError {
  return { type: "FieldValueTooLong", field, detail: `may not be more than ${most} bytes` };
}

/** Whether the value is absent or Go's zero value. */
function isEmpty(value: JsonValue | undefined): boolean {
  if (value === undefined || value === null || value === "" || value === 0) return true;
  if (isJsonArray(value)) return value.length === 0;
  return isJsonObject(value) && Object.keys(value).length === 0;
}

/** Like `flatMap`, which is several times slower when nearly every result is empty. */
function runChecks(checks: readonly Check[], value: JsonObject, at: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const check of checks) for (const found of check(value, at)) errors.push(found);
  return errors;
}

export function all(...checks: readonly Check[]): Check {
  return (value, at) => runChecks(checks, value, at);
}

export function when(condition: (value: JsonObject) => boolean, ...checks: readonly Check[]): Check {
  return (value, at) => (condition(value) ? runChecks(checks, value, at) : []);
}

export function required(name: string, detail = ""): Check {
  return (value, at) => (isEmpty(valueAt(value, name)) ? [missing(below(at, name), detail)] : []);
}

/** Refuses a value that is set and not one of `words`. */
export function oneOf(name: string, words: readonly string[]): Check {
  return (value, at) => {
    const word = valueAt(value, name);
    return typeof word !== "string" || words.includes(word) ? [] : [unsupported(below(at, name), word, words)];
  };
}

/** Like {@link oneOf}, and the value is required. */
export function oneOfRequired(name: string, words: readonly string[]): Check {
  return (value, at) => (textAt(value, name) === "" ? [missing(below(at, name))] : oneOf(name, words)(value, at));
}

/** Like {@link named}, and the value is required. */
export function namedRequired(name: string, rule: (text: string) => readonly string[]): Check {
  return all(required(name), named(name, rule));
}

/** Validates a string field with a name rule, unless the field is empty. */
export function named(name: string, rule: (text: string) => readonly string[]): Check {
  return (value, at) => {
    const text = textAt(value, name);
    return text === "" ? [] : rule(text).map((detail) => invalidValue(below(at, name), text, detail));
  };
}

/** Refuses negative numbers. */
export function notNegative(...names: readonly string[]): Check {
  return (value, at) =>
    names.flatMap((name) => {
      const number = valueAt(value, name);
      const isNegative = (typeof number === "number" || typeof number === "bigint") && number < 0;
      return isNegative ? [invalidValue(below(at, name), number, "must be greater than or equal to 0")] : [];
    });
}

export function between(name: string, least: number, most: number): Check {
  return (value, at) => {
    const number = valueAt(value, name);
    if (typeof number !== "number" || (number >= least && number <= most)) return [];
    return [invalidValue(below(at, name), number, `must be between ${least} and ${most}, inclusive`)];
  };
}

/** Checks a member that is an object. An absent member passes. */
export function inside(name: string, ...checks: readonly Check[]): Check {
  return (value, at) => {
    const member = valueAt(value, name);
    return isJsonObject(member) ? runChecks(checks, member, below(at, name)) : [];
  };
}

/** Checks a member that is a struct in Go: an absent one counts as empty. */
export function struct(name: string, ...checks: readonly Check[]): Check {
  return (value, at) => runChecks(checks, objectAt(value, name), below(at, name));
}

/** Checks the items of a list, each at its index. */
export function each(name: string, ...checks: readonly Check[]): Check {
  return (value, at) =>
    objectsAt(value, name).flatMap((item, index) => runChecks(checks, item, `${below(at, name)}[${index}]`));
}

/** Rejects changes to an immutable field. */
export function immutable(object: KubernetesObject, old: KubernetesObject, ...path: readonly string[]): FieldError[] {
  const [value, before] = [valueAt(object, ...path), valueAt(old, ...path)];
  if (jsonEquals(value ?? null, before ?? null)) return [];
  return [invalidValue(path.join("."), value ?? null, "field is immutable")];
}

/** Like {@link fixed}, for a struct that Kubernetes prints with the field names of its internal `type`. */
export function immutableStruct(
  type: string,
  object: KubernetesObject,
  old: KubernetesObject,
  ...path: readonly string[]
): FieldError[] {
  if (semanticEquals(valueAt(object, ...path), valueAt(old, ...path), type.replace(".", ".v1."))) return [];
  return immutable(object, old, ...path).map((found) =>
    isJsonObject(found.value) ? { ...found, value: goObject(found.value, type) } : found,
  );
}

/** An invalid value that is too large to be quoted. */
export function invalidUnquoted(field: string, detail: string): FieldError {
  return { type: "FieldValueInvalid", field, hidesValue: true, detail };
}

/** Refuses a number that fails `test`. An absent number counts as 0. */
export function numberIs(name: string, test: (number: number) => boolean, detail: string): Check {
  return (value, at) => {
    const number = numberAt(value, name) ?? 0;
    return test(number) ? [] : [invalidValue(below(at, name), number, detail)];
  };
}

/** Reports each value that duplicates an earlier one. */
export function duplicates(values: readonly JsonValue[], fieldAt: (index: number) => string): FieldError[] {
  const seen = new Set<JsonValue>();
  return values.flatMap((value, index) => {
    const isRepeated = seen.has(value);
    seen.add(value);
    return isRepeated ? [duplicateValue(fieldAt(index), value)] : [];
  });
}

/** Like {@link named}, for an optional field that must not be empty if it is set. */
export function namedIfSet(name: string, rule: (text: string) => readonly string[]): Check {
  return (value, at) => {
    const text = valueAt(value, name);
    return typeof text === "string" ? rule(text).map((detail) => invalidValue(below(at, name), text, detail)) : [];
  };
}

/** Use this instead of `push(...more)` where the client decides the number of errors, which can exceed the argument limit. */
export function append(errors: FieldError[], ...lists: readonly (readonly FieldError[])[]): void {
  for (const list of lists) for (const error of list) errors.push(error);
}
