import { goQuote } from "@slipway/objects";
import { childrenOf, type Expression } from "../expression.ts";
import { formatDuration, formatTimestamp } from "../time.ts";
import type { Type } from "../type.ts";
import {
  Duration,
  EvaluationError,
  formatValue,
  isError,
  List,
  Mapping,
  Opaque,
  Optional,
  type Result,
  Timestamp,
  typeOf,
  Unsigned,
  type Value,
} from "../value.ts";
import { parseDouble, textOfBytes } from "./conversions.ts";

/** A formatting clause such as `%d`, with the types it accepts and its error message for others. */
interface Clause {
  readonly kinds: ReadonlySet<Type["kind"]>;
  readonly problem: string;
  readonly format: (value: Value, precision: number) => string | undefined;
}

const integers: readonly Type["kind"][] = ["int", "uint"];
const onlyNumbers: readonly Type["kind"][] = ["double", "string"];
const printable: readonly Type["kind"][] = [
  ...(["bool", "bytes", "double", "duration", "int", "list", "map"] as const),
  ...(["null", "string", "timestamp", "type", "uint"] as const),
];

const hex = (isUpper: boolean): Clause => ({
  kinds: new Set([...integers, "string", "bytes"]),
  problem: "only integers, byte buffers, and strings can be formatted as hex",
  format: (value) => {
    const text = isText(value) ? bytesInHex(value) : integerOf(value)?.toString(16);
    return isUpper ? text?.toUpperCase() : text;
  },
});

const textClause: Clause = {
  kinds: new Set(printable),
  problem:
    "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps",
  format: textOf,
};

const clauses: Readonly<Record<string, Clause>> = {
  s: textClause,
  d: {
    kinds: new Set(integers),
    problem: "decimal clause can only be used on integers",
    format: (value) => integerOf(value)?.toString(),
  },
  f: {
    kinds: new Set(onlyNumbers),
    problem: "fixed-point clause can only be used on doubles",
    format: (value, precision) => mapNumber(value, (number) => fixed(number, precision)),
  },
  e: {
    kinds: new Set(onlyNumbers),
    problem: "scientific clause can only be used on doubles",
    format: (value, precision) => mapNumber(value, (number) => scientific(number, precision)),
  },
  b: {
    kinds: new Set([...integers, "bool"]),
    problem: "only integers and bools can be formatted as binary",
    format: (value) => (typeof value === "boolean" ? (value ? "1" : "0") : integerOf(value)?.toString(2)),
  },
  o: {
    kinds: new Set(integers),
    problem: "octal clause can only be used on integers",
    format: (value) => integerOf(value)?.toString(8),
  },
  x: hex(false),
  X: hex(true),
};

const DEFAULT_PRECISION = 6;

/** One placeholder of a template, with the number of its argument. */
interface Placeholder {
  readonly clause: Clause;
  readonly precision: number;
  readonly argument: number;
}

/**
 * Splits a template such as `%s is %.2f` into literal text and placeholders.
 *
 * @returns an error if a clause is invalid or more than `count` arguments are needed
 */
function parseTemplate(template: string, count: number): readonly (string | Placeholder)[] | EvaluationError {
  const parts: (string | Placeholder)[] = [];
  let used = 0;
  let from = 0;
  for (let at = template.indexOf("%"); at !== -1; at = template.indexOf("%", from)) {
    parts.push(template.slice(from, at));
    if (template[at + 1] === "%") {
      parts.push("%");
      from = at + 2;
      continue;
    }
    if (at + 1 >= template.length) return new EvaluationError("unexpected end of string");
    if (used >= count) return new EvaluationError(`index ${used} out of range`);
    placeholder.lastIndex = at;
    const [, digits, letter = ""] = placeholder.exec(template) ?? [];
    const clause = Object.hasOwn(clauses, letter) ? clauses[letter] : undefined;
    const problem = precisionProblem(digits, letter);
    if (clause === undefined || problem !== undefined) {
      return new EvaluationError(
        `could not parse formatting clause: ${problem ?? `unrecognized formatting clause "${letter}"`}`,
      );
    }
    parts.push({ clause, precision: digits === undefined ? DEFAULT_PRECISION : Number(digits), argument: used });
    used += 1;
    from = at + 1 + (digits === undefined ? 0 : digits.length + 1) + letter.length;
  }
  parts.push(template.slice(from));
  return parts;
}

const placeholder = /%(?:\.(\d*))?(.?)/suy;

/** `digits` is the text between the `.` and `letter`; `undefined` if there is no `.`. */
function precisionProblem(digits: string | undefined, letter: string): string | undefined {
  if (digits === undefined) return undefined;
  if (letter === "") return "error while parsing precision: could not find end of precision specifier";
  const problem = digits === "" ? "invalid syntax" : Number(digits) < 2 ** 63 ? undefined : "value out of range";
  const context = "error while parsing precision: error while converting precision to integer";
  return problem && `${context}: strconv.Atoi: parsing "${digits}": ${problem}`;
}

/** `template.format(values)`. */
export function formatText(template: string, values: List): Result {
  const parts = parseTemplate(template, values.size);
  if (parts instanceof EvaluationError) return parts;
  let text = "";
  for (const part of parts) {
    const formatted = typeof part === "string" ? part : formatArgument(part, values.at(part.argument));
    if (typeof formatted !== "string") return formatted;
    text += formatted;
  }
  return text;
}

/** A value nested in an argument cannot be formatted. */
class FormatError extends Error {}

function formatArgument({ clause, precision }: Placeholder, value: Result): string | EvaluationError {
  if (isError(value)) return value;
  try {
    return clause.format(value, precision) ?? wrongType(clause, typeOf(value).name);
  } catch (error) {
    if (!(error instanceof FormatError)) throw error;
    return new EvaluationError(`error during formatting: ${error.message}`);
  }
}

function wrongType({ problem }: Clause, type: string): EvaluationError {
  return new EvaluationError(`error during formatting: ${problem}, was given ${type}`);
}

export interface FormatProblem {
  readonly message: string;
  /** The offending argument; absent if the problem is the call itself. */
  readonly expression?: Expression | undefined;
}

/** Checks a constant template against the static types of its arguments. */
export function checkFormat(
  template: string,
  values: readonly Expression[],
  typeOfExpression: (expression: Expression) => Type,
): FormatProblem | undefined {
  const findWrong = (clause: Clause, expression: Expression): Expression | undefined => {
    const { kind } = typeOfExpression(expression);
    if (kind !== "dyn" && !clause.kinds.has(kind)) return expression;
    if (clause !== textClause || (expression.kind !== "list" && expression.kind !== "map")) return undefined;
    return firstOf(childrenOf(expression), (child) => findWrong(clause, child));
  };
  const parts = parseTemplate(template, values.length);
  if (parts instanceof EvaluationError) return parts;
  const placeholders = parts.filter((part) => typeof part !== "string");
  const problem = firstOf(placeholders, ({ clause, argument }): FormatProblem | undefined => {
    const expression = findWrong(clause, values[argument] as Expression);
    return expression && { message: wrongType(clause, typeOfExpression(expression).name).message, expression };
  });
  if (problem !== undefined || values.length <= placeholders.length) return problem;
  const expected = placeholders.length;
  return { message: `too many arguments supplied to string.format (expected ${expected}, got ${values.length})` };
}

/** Returns the first result of `find` that is not `undefined`. */
function firstOf<Item, Found>(items: readonly Item[], find: (item: Item) => Found | undefined): Found | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

function integerOf(value: Value): bigint | undefined {
  if (typeof value === "bigint") return value;
  return value instanceof Unsigned ? value.value : undefined;
}

function isText(value: Value): value is string | Uint8Array {
  return typeof value === "string" || value instanceof Uint8Array;
}

function bytesInHex(value: string | Uint8Array): string {
  const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Also accepts NaN and infinities as strings, since JSON cannot represent them as numbers. */
function mapNumber(value: Value, format: (number: number) => string): string | undefined {
  if (typeof value === "number") return format(value);
  const isSpecial = value === "NaN" || value === "Infinity" || value === "-Infinity";
  return isSpecial ? format(parseDouble(value) ?? Number.NaN) : undefined;
}

/** Formats a value for `%s`; `undefined` for unsupported types. */
function textOf(value: Value): string | undefined {
  if (value instanceof List) return listText(value);
  if (value instanceof Mapping) return mapText(value);
  if (value instanceof Uint8Array) return decode(value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  return value instanceof Opaque || value instanceof Optional ? undefined : formatValue(value);
}

function decode(bytes: Uint8Array): string {
  const text = textOfBytes(bytes);
  if (typeof text === "string") return text;
  throw new FormatError(`could not convert argument ${goQuote(text.message)} to string`);
}

function listText(list: List): string {
  return `[${Array.from(list, memberText).join(", ")}]`;
}

function mapText(map: Mapping): string {
  const entries = Array.from(map, ([key, value]) => [memberText(key), memberText(value)] as const);
  const sorted = entries.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return `{${sorted.map(([key, value]) => `${key}:${value}`).join(", ")}}`;
}

/** Formats an element of a list or map as a CEL literal. */
function memberText(value: Result): string {
  if (isError(value)) throw new FormatError(value.message);
  if (value instanceof Opaque) throw new FormatError(`no formatting function for ${value.type.name}`);
  if (typeof value === "string") return goQuote(value);
  if (typeof value === "number") {
    if (!Number.isFinite(value)) return goQuote(formatValue(value));
    return `${Object.is(value, -0) || value < 0 ? "-" : ""}${decimalDigits(value, DEFAULT_PRECISION)}`;
  }
  const text = textOf(value) ?? formatValue(value);
  if (value instanceof Uint8Array) return `b${goQuote(text)}`;
  if (value instanceof Duration) return `duration(${goQuote(text)})`;
  return value instanceof Timestamp ? `timestamp(${goQuote(text)})` : text;
}

/** Formats with thousands separators, as Go's x/text package does for English. */
function fixed(number: number, precision: number): string {
  if (!Number.isFinite(number)) return specialNumber(number);
  const places = precision % 256; // Go keeps it in one byte
  const [whole = "", fraction] = decimalDigits(number, places).split(".");
  const grouped = whole.replace(/\B(?=(?:\d{3})+$)/g, ",");
  return `${number < 0 ? "-" : ""}${grouped}${fraction === undefined ? "" : `.${fraction}`}`;
}

/** The exact value without its sign, rounded half to even. */
function decimalDigits(number: number, places: number): string {
  let numerator = Math.abs(number);
  let denominator = 1n;
  for (; !Number.isInteger(numerator); numerator *= 2) denominator *= 2n;
  const scaled = BigInt(numerator) * 10n ** BigInt(places);
  const quotient = scaled / denominator;
  const rest = 2n * (scaled % denominator);
  const isUp = rest > denominator || (rest === denominator && quotient % 2n === 1n);
  const digits = (quotient + (isUp ? 1n : 0n)).toString().padStart(places + 1, "0");
  return places === 0 ? digits : `${digits.slice(0, -places)}.${digits.slice(-places)}`;
}

const superscripts = "⁰¹²³⁴⁵⁶⁷⁸⁹";

/** Always prints six fractional digits. The precision only pads NaN and infinities. */
function scientific(number: number, precision: number): string {
  if (!Number.isFinite(number)) return specialNumber(number).padStart(precision);
  const [mantissa = "", exponent = ""] = number.toExponential(DEFAULT_PRECISION).split("e");
  const digits = exponent.slice(1).padStart(2, "0");
  const sign = exponent.startsWith("-") ? "⁻" : "";
  return `${mantissa}×10${sign}${Array.from(digits, (digit) => superscripts[Number(digit)]).join("")}`;
}

function specialNumber(number: number): string {
  return Number.isNaN(number) ? "NaN" : number > 0 ? "∞" : "-∞";
}
