import { type Cost, PER_CHARACTER, traversalCost, UNBOUNDED } from "../cost.ts";
import { defineFunction, defineOperator, type FunctionDefinition } from "../function.ts";
import { formatDuration, formatTimestamp, parseDuration, parseInteger, parseTimestamp } from "../time.ts";
import {
  type Duration,
  EvaluationError,
  formatValue,
  type Result,
  type Timestamp,
  typeOf,
  type Unsigned,
  type Value,
} from "../value.ts";
import { int, timestamp, uint } from "./operators.ts";

const SECOND = 1_000_000_000n;

function cannotConvert(from: string, to: string): EvaluationError {
  return new EvaluationError(`type conversion error from '${from}' to '${to}'`);
}

/** Wraps a string parser so that `undefined` becomes a conversion error. */
function fromText(to: string, convert: (text: string) => Result | undefined): (text: string) => Result {
  return (text) => convert(text) ?? cannotConvert("string", to);
}

const same = (value: Value): Value => value;

const trueTexts: ReadonlySet<string> = new Set(["1", "t", "T", "TRUE", "true", "True"]);
const falseTexts: ReadonlySet<string> = new Set(["0", "f", "F", "FALSE", "false", "False"]);

function parseBool(text: string): boolean | undefined {
  if (trueTexts.has(text)) return true;
  return falseTexts.has(text) ? false : undefined;
}

/** Parses a float as Go does, including hexadecimal notation, `_` separators, infinity and NaN. */
export function parseDouble(text: string): number | undefined {
  const [, sign, name] = /^([+-]?)(inf|infinity|nan)$/i.exec(text) ?? [];
  if (name !== undefined) {
    if (name.toLowerCase() === "nan") return sign === "" ? Number.NaN : undefined;
    return sign === "-" ? Number.NEGATIVE_INFINITY : Number.POSITIVE_INFINITY;
  }
  const plain = text.replace(/(?<=\d)_(?=\d)/g, "");
  const [, hexSign, whole = "", fraction = "", exponent] =
    /^([+-]?)0x([\da-f]*)(?:\.([\da-f]*))?p([+-]?\d+)$/i.exec(plain) ?? [];
  const isHex = exponent !== undefined && whole + fraction !== "";
  if (!isHex && !/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(plain)) return undefined;
  const number = isHex
    ? Number(`0x${whole}${fraction}`) * 2 ** (Number(exponent) - 4 * fraction.length) * (hexSign === "-" ? -1 : 1)
    : Number(plain);
  return Number.isFinite(number) ? number : undefined;
}

const utf8 = new TextEncoder();
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function textOfBytes(bytes: Uint8Array): string | EvaluationError {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return new EvaluationError("invalid UTF-8 in bytes, cannot convert to string");
  }
}

/** A character takes up to four bytes. */
const toBytesCost: Cost = {
  ...traversalCost(PER_CHARACTER),
  estimate: (operands) => {
    const { cost, size } = traversalCost(PER_CHARACTER, true).estimate(operands);
    return { cost, size: size && { min: size.min, max: Math.min(size.max * 4, UNBOUNDED) } };
  },
};

const toTextCost: Cost = {
  ...toBytesCost,
  estimate: (operands) => {
    const { cost, size } = traversalCost(PER_CHARACTER, true).estimate(operands);
    return { cost, size: size && { min: Math.floor(size.min / 4), max: size.max } };
  },
};

/** Functions that are named after the type that they convert to. */
export const conversions: readonly FunctionDefinition[] = [
  defineOperator("type", ["(A) type(A)"], (value = null) => typeOf(value)),
  defineOperator("dyn", ["(A) dyn"], (value = null) => value),
  defineFunction("bool", { "(bool) bool": same, "(string) bool": fromText("bool", parseBool) }),
  defineFunction("bytes", {
    "(bytes) bytes": same,
    "(string) bytes": { call: (text: string) => utf8.encode(text), cost: toBytesCost },
  }),
  defineFunction("double", {
    "(double) double": same,
    "(int) double": (value: bigint) => Number(value),
    "(string) double": fromText("double", parseDouble),
    "(uint) double": ({ value }: Unsigned) => Number(value),
  }),
  defineFunction("duration", {
    "(duration) duration": same,
    "(int) duration": () => cannotConvert("int", "google.protobuf.Duration"),
    "(string) duration": fromText("google.protobuf.Duration", parseDuration),
  }),
  defineFunction("int", {
    "(int) int": same,
    "(double) int": (value: number) =>
      Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : new EvaluationError("integer overflow"),
    "(duration) int": ({ nanoseconds }: Duration) => nanoseconds,
    "(string) int": fromText("int", (text) => within64Bits(parseInteger(text))),
    "(timestamp) int": ({ nanoseconds }: Timestamp) =>
      (nanoseconds - (((nanoseconds % SECOND) + SECOND) % SECOND)) / SECOND,
    "(uint) int": ({ value }: Unsigned) => int(value),
  }),
  defineFunction("string", {
    "(string) string": same,
    "(bool) string": String,
    "(bytes) string": { call: textOfBytes, cost: toTextCost },
    "(double) string": formatValue,
    "(duration) string": formatDuration,
    "(int) string": String,
    "(timestamp) string": formatTimestamp,
    "(uint) string": formatValue,
  }),
  defineFunction("timestamp", {
    "(timestamp) timestamp": same,
    "(int) timestamp": (seconds: bigint) => timestamp(seconds * SECOND),
    "(string) timestamp": fromText("google.protobuf.Timestamp", (text) => {
      const parsed = parseTimestamp(text);
      return parsed && timestamp(parsed.nanoseconds, parsed.offsetMinutes);
    }),
  }),
  defineFunction("uint", {
    "(uint) uint": same,
    "(double) uint": (value: number) =>
      value >= 0 && value < 2 ** 64
        ? uint(BigInt(Math.trunc(value)))
        : new EvaluationError("unsigned integer overflow"),
    "(int) uint": uint,
    "(string) uint": fromText("uint", (text) => (/^\d+$/.test(text) ? asUnsigned(parseInteger(text)) : undefined)),
  }),
];

function within64Bits(value: bigint | undefined): bigint | undefined {
  return value !== undefined && BigInt.asIntN(64, value) === value ? value : undefined;
}

function asUnsigned(value: bigint | undefined): Result | undefined {
  return value !== undefined && BigInt.asUintN(64, value) === value ? uint(value) : undefined;
}
