import { goFloat } from "../go/go-float.ts";
import { goQuote } from "../go/go-quote.ts";
import { formatJson, type JsonValue } from "../json/json.ts";
import { shorten } from "../util/shorten.ts";

/** Labels in the words of Kubernetes' field package; those in `withValue` print the bad value too. */
const labels = {
  FieldValueRequired: "Required value",
  FieldValueInvalid: "Invalid value",
  FieldValueTypeInvalid: "Invalid value",
  FieldValueNotSupported: "Unsupported value",
  FieldValueForbidden: "Forbidden",
  FieldValueDuplicate: "Duplicate value",
  FieldValueNotFound: "Not found",
  FieldValueTooLong: "Too long",
  FieldValueTooShort: "Too short",
  FieldValueTooMany: "Too many",
  FieldValueTooFew: "Too few",
  InternalError: "Internal error",
} as const;
export type FieldErrorType = keyof typeof labels;

const withoutValue: ReadonlySet<FieldErrorType> = new Set([
  "FieldValueRequired",
  "FieldValueForbidden",
  "FieldValueTooLong",
  "FieldValueTooShort",
  "InternalError",
]);

/** One thing wrong with one field. */
export interface FieldError {
  readonly type: FieldErrorType;
  /** As Kubernetes writes it: `spec.ports[0].name`; `<nil>` for the object itself. */
  readonly field: string;
  /** Printed for the types whose label is followed by a value. */
  readonly value?: JsonValue | undefined;
  /** For values that are too large to be printed, such as objects. */
  readonly hidesValue?: boolean | undefined;
  readonly detail?: string | undefined;
}

/** Formats the error without its path, as in a Status cause: `Invalid value: -1: must not be negative`. */
export function formatFieldErrorBody({ type, value, hidesValue, detail }: FieldError): string {
  const head =
    withoutValue.has(type) || hidesValue === true ? labels[type] : `${labels[type]}: ${formatValue(value ?? null)}`;
  return detail === undefined || detail === "" ? head : `${head}: ${detail}`;
}

/** Maximum characters of a value to quote. Values can be huge, and the client already has them. */
const maxValueLength = 16_384;

/** As Go prints it: strings by `%q`, floats by `%v`, objects and lists as JSON that is safe inside HTML. */
function formatValue(value: JsonValue): string {
  if (typeof value === "string") return goQuote(shorten(value, maxValueLength));
  if (typeof value === "number" && !Number.isSafeInteger(value)) return goFloat(value);
  const text = shorten(formatJson(value), maxValueLength);
  return text.replace(/[<>&\u2028\u2029]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

export function formatFieldError(error: FieldError): string {
  return `${error.field}: ${formatFieldErrorBody(error)}`;
}
