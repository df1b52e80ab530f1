/** The limits of a field in words. They only guide the user, and the server decides. */
import { isJsonArray, isJsonObject, type JsonValue } from "../json/json.ts";

/** The keywords of an OpenAPI schema that limit a number, a length or a count. */
export interface RangeKeywords {
  readonly type?: string;
  readonly minimum?: number | bigint;
  readonly maximum?: number | bigint;
  readonly exclusiveMinimum?: boolean;
  readonly exclusiveMaximum?: boolean;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
  readonly minProperties?: number;
  readonly maxProperties?: number;
}

interface Limit {
  readonly is: "at least" | "more than" | "at most" | "less than";
  readonly amount: number;
}

interface Range {
  readonly limits: readonly Limit[];
  /** What is counted. A number has no unit. */
  readonly unit?: readonly [one: string, many: string];
  /** The number, length or count that is limited. It is absent if the value is unset, or of another type. */
  readonly size: number | undefined;
}

export interface RangeNote {
  /** The range as a hint, or as a demand if the value is outside it. */
  readonly text: string;
  readonly isOutside: boolean;
}

/** Schemas give integers the limits of their type, from int32 upwards, which would only distract in a hint. */
const typeLimits = [31, 32, 53, 63, 64].flatMap((bits) => [2 ** bits, 2 ** bits - 1]);

export function describeRange(schema: RangeKeywords, value: JsonValue | undefined): RangeNote | undefined {
  const { limits, unit, size } = rangeOf(schema, value);
  const broken = limits.filter((limit) => size !== undefined && !allows(limit, size));
  const [first, second] = limits.filter(
    (limit) => broken.includes(limit) || !typeLimits.includes(Math.abs(limit.amount)),
  );
  if (first === undefined) return undefined;
  const words = inWords(first, second) + (unit ? ` ${unit[(second ?? first).amount === 1 ? 0 : 1]}` : "");
  if (broken.length > 0) return { text: `Must ${unit ? "have" : "be"} ${words}.`, isOutside: true };
  return { text: `${words.charAt(0).toUpperCase()}${words.slice(1)}.`, isOutside: false };
}

function inWords(first: Limit, second: Limit | undefined): string {
  if (second === undefined) return `${first.is} ${first.amount}`;
  if (first.is !== "at least" || second.is !== "at most")
    return `${first.is} ${first.amount} and ${second.is} ${second.amount}`;
  return first.amount === second.amount ? `exactly ${first.amount}` : `from ${first.amount} to ${second.amount}`;
}

function allows({ is, amount }: Limit, size: number): boolean {
  return {
    "at least": size >= amount,
    "more than": size > amount,
    "at most": size <= amount,
    "less than": size < amount,
  }[is];
}

function rangeOf(schema: RangeKeywords, value: JsonValue | undefined): Range {
  switch (schema.type) {
    case "string":
      return {
        limits: limitsOfCount(schema.minLength, schema.maxLength),
        unit: ["character", "characters"],
        size: typeof value === "string" ? [...value].length : undefined, // the server counts code points
      };
    case "array":
      return {
        limits: limitsOfCount(schema.minItems, schema.maxItems),
        unit: ["item", "items"],
        size: isJsonArray(value) ? value.length : undefined,
      };
    case "object":
      return {
        limits: limitsOfCount(schema.minProperties, schema.maxProperties),
        unit: ["entry", "entries"],
        size: isJsonObject(value) ? Object.keys(value).length : undefined,
      };
    default:
      return {
        limits: [
          ...limitAt(schema.exclusiveMinimum ? "more than" : "at least", schema.minimum),
          ...limitAt(schema.exclusiveMaximum ? "less than" : "at most", schema.maximum),
        ],
        size: typeof value === "number" || typeof value === "bigint" ? Number(value) : undefined,
      };
  }
}

function limitsOfCount(least: number | undefined, most: number | undefined): readonly Limit[] {
  return [...limitAt("at least", least || undefined), ...limitAt("at most", most)];
}

function limitAt(is: Limit["is"], amount: number | bigint | undefined): readonly Limit[] {
  return amount === undefined ? [] : [{ is, amount: Number(amount) }];
}
