import { utf8Length } from "../util/utf8.ts";
import type { FieldError } from "./field-error.ts";

/** The limit on the keys and values of all annotations of one object together. */
export const MAX_ANNOTATIONS_BYTES: number = 256 * 1024;

/** A pattern and the error message that Kubernetes gives if a string does not fully match it. */
interface Syntax {
  readonly pattern: RegExp;
  readonly mismatch: string;
}

const labelSource = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const subdomainSource = `${labelSource}(\\.${labelSource})*`;
const keySource = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";

const syntaxes = {
  dns1123Label: syntax(
    labelSource,
    "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', " +
      "and must start and end with an alphanumeric character",
    ["my-name", "123-abc"],
  ),
  dns1123Subdomain: syntax(
    subdomainSource,
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', " +
      "and must start and end with an alphanumeric character",
    ["example.com"],
  ),
  dns1035Label: syntax(
    "[a-z]([-a-z0-9]*[a-z0-9])?",
    "a DNS-1035 label must consist of lower case alphanumeric characters or '-', " +
      "start with an alphabetic character, and end with an alphanumeric character",
    ["my-name", "abc-123"],
  ),
  labelKey: syntax(
    keySource,
    "must consist of alphanumeric characters, '-', '_' or '.', " +
      "and must start and end with an alphanumeric character",
    ["MyName", "my.name", "123-abc"],
  ),
  labelValue: syntax(
    `(${keySource})?`,
    "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', " +
      "and must start and end with an alphanumeric character",
    ["MyValue", "my_value", "12345"],
  ),
};

/** The double space between examples matches Kubernetes. */
function syntax(source: string, rule: string, examples: readonly string[]): Syntax {
  const list = examples.map((example) => `'${example}', `).join(" or ");
  return {
    pattern: new RegExp(`^${source}$`),
    mismatch: `${rule} (e.g. ${list}regex used for validation is '${source}')`,
  };
}

function tooLong(value: string, maxBytes: number, unit: "bytes" | "characters"): string[] {
  return utf8Length(value) > maxBytes ? [`must be no more than ${maxBytes} ${unit}`] : [];
}

/** A shortcut for valid names. All patterns match only ASCII, so characters count as bytes. */
function passes(value: string, maxBytes: number, { pattern }: Syntax): boolean {
  return value.length <= maxBytes && pattern.test(value);
}

function mismatches(value: string, { pattern, mismatch }: Syntax): string[] {
  return pattern.test(value) ? [] : [mismatch];
}

/** Validates an RFC 1123 DNS label, such as a namespace name. Returns Kubernetes' error messages, if any. */
export function dns1123Label(value: string): string[] {
  const problems = tooLong(value, 63, "characters");
  if (syntaxes.dns1123Label.pattern.test(value)) return problems;
  const isSubdomain = syntaxes.dns1123Subdomain.pattern.test(value);
  return [...problems, isSubdomain ? "must not contain dots" : syntaxes.dns1123Label.mismatch];
}

/** Like {@link dns1123Label}, for dot-separated labels. Used for the names of most kinds and all custom resources. */
export function dns1123Subdomain(value: string): string[] {
  if (passes(value, 253, syntaxes.dns1123Subdomain)) return [];
  return [...tooLong(value, 253, "characters"), ...mismatches(value, syntaxes.dns1123Subdomain)];
}

/** Like {@link dns1123Label}, for labels that start with a letter (RFC 1035). Used for Service names. */
export function dns1035Label(value: string): string[] {
  return [...tooLong(value, 63, "characters"), ...mismatches(value, syntaxes.dns1035Label)];
}

/** Validates a label key: `name` or `prefix/name`, where the prefix is a DNS subdomain. */
export function qualifiedName(value: string): string[] {
  if (passes(value, 63, syntaxes.labelKey)) return [];
  const parts = value.split("/");
  if (parts.length > 2) {
    const prefix = "with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')";
    return [`a valid label key ${syntaxes.labelKey.mismatch} ${prefix}`];
  }
  const name = parts.at(-1) ?? "";
  const nameProblems = [
    ...(name === "" ? ["must be non-empty"] : tooLong(name, 63, "bytes")),
    ...mismatches(name, syntaxes.labelKey),
  ].map((problem) => `name part ${problem}`);
  const [prefix] = parts;
  return parts.length === 1 || prefix === undefined
    ? nameProblems
    : [...prefixProblems(prefix).map((problem) => `prefix part ${problem}`), ...nameProblems];
}

function prefixProblems(prefix: string): string[] {
  if (prefix === "") return ["must be non-empty"];
  return [...tooLong(prefix, 253, "bytes"), ...mismatches(prefix, syntaxes.dns1123Subdomain)];
}

/** Validates a label value. The empty string is valid. */
export function labelValue(value: string): string[] {
  if (passes(value, 63, syntaxes.labelValue)) return [];
  return [...tooLong(value, 63, "bytes"), ...mismatches(value, syntaxes.labelValue)];
}

const invalidValue =
  (field: string, value: string) =>
  (detail: string): FieldError => ({ type: "FieldValueInvalid", field, value, detail });

/** `field` is `metadata.labels` or the like; Kubernetes reports a bad key and a bad value both under it. */
export function validateLabels(labels: Readonly<Record<string, string>>, field: string): FieldError[] {
  return Object.entries(labels).flatMap(([key, value]) => [
    ...qualifiedName(key).map(invalidValue(field, key)),
    ...labelValue(value).map(invalidValue(field, value)),
  ]);
}

/**
 * Keys follow the label rules, but the prefix may have capitals. Values are limited only by {@link
 * MAX_ANNOTATIONS_BYTES}.
 */
export function validateAnnotations(annotations: Readonly<Record<string, string>>, field: string): FieldError[] {
  const errors: FieldError[] = [];
  let bytes = 0;
  for (const [key, value] of Object.entries(annotations)) {
    for (const detail of qualifiedName(key.toLowerCase())) errors.push(invalidValue(field, key)(detail));
    bytes += utf8Length(key) + utf8Length(value);
  }
  if (bytes > MAX_ANNOTATIONS_BYTES) {
    errors.push({
      type: "FieldValueTooLong",
      field,
      detail: `may not be more than ${MAX_ANNOTATIONS_BYTES} bytes`,
    });
  }
  return errors;
}

/** Finalizers must be qualified names and may repeat. The two garbage collector finalizers are mutually exclusive. */
export function validateFinalizers(finalizers: readonly string[], field: string): FieldError[] {
  const errors = finalizers.flatMap((name) => qualifiedName(name).map(invalidValue(field, name)));
  if (finalizers.includes("orphan") && finalizers.includes("foregroundDeletion")) {
    errors.push({
      type: "FieldValueInvalid",
      field,
      value: finalizers,
      detail: "finalizer orphan and foregroundDeletion cannot be both set",
    });
  }
  return errors;
}

/** The name of a container or Service port (RFC 6335). */
export function portName(name: string): readonly string[] {
  return [
    ...(name.length > 15 ? ["must be no more than 15 characters"] : []),
    ...(/^[-a-z0-9]+$/.test(name) ? [] : ["must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)"]),
    ...(/[a-z]/.test(name) ? [] : ["must contain at least one letter (a-z)"]),
    ...(name.includes("--") ? ["must not contain consecutive hyphens"] : []),
    ...(/^-|-$/.test(name) ? ["must not begin or end with a hyphen"] : []),
  ];
}
