import {
  add,
  type Cost,
  exactly,
  matchCost,
  multiply,
  noOperand,
  PER_CHARACTER,
  scale,
  traversalCost,
  UNBOUNDED,
} from "../cost.ts";
import { defineFunction, defineOperator, type FunctionDefinition, lacks } from "../function.ts";
import { checkTimeNow } from "../limits.ts";
import { patternFor } from "../pattern.ts";
import {
  EvaluationError,
  formatValue,
  ItemList,
  isError,
  List,
  noSuchOverload,
  type Result,
  sizeOf,
  type Value,
} from "../value.ts";
import { formatText } from "./format-text.ts";

/** Maximum length of a result string. Without a limit, a short expression could exhaust memory. */
const MAX_LENGTH = 2 ** 26;

function bounded(length: number, make: () => string): Result {
  return length > MAX_LENGTH ? new EvaluationError(`text has more than ${MAX_LENGTH} characters`) : make();
}

const containsCost: Cost = {
  actual: ([text = null, part = null]) =>
    Math.ceil(sizeOf(text) * PER_CHARACTER) * Math.ceil(sizeOf(part) * PER_CHARACTER),
  estimate: ([text = noOperand, part = noOperand]) => ({
    cost: multiply(scale(text.size, PER_CHARACTER), scale(part.size, PER_CHARACTER)),
  }),
};

/** The runtime cost depends on the receiver, but the estimate depends on the prefix or suffix. */
const affixCost: Cost = {
  ...traversalCost(PER_CHARACTER),
  estimate: ([, affix = noOperand]) => ({ cost: scale(affix.size, PER_CHARACTER) }),
};

const textCost = traversalCost(PER_CHARACTER, true);
const twoTraversals = traversalCost(2 * PER_CHARACTER);

const quoteCost: Cost = {
  ...textCost,
  estimate: ([{ size } = noOperand]) => ({
    cost: scale(size, PER_CHARACTER),
    size: add(size, { min: 2, max: size.max + 2 }),
  }),
};

const splitCost: Cost = {
  ...twoTraversals,
  estimate: ([{ size } = noOperand, , count]) => {
    const limit = count?.integer ?? size.max;
    return { cost: scale(size, 2 * PER_CHARACTER), size: { min: 0, max: limit < 0 ? UNBOUNDED : limit } };
  },
};

const joinCost: Cost = {
  actual: ([list = null, separator = ""]) => Math.ceil(joinedSize(list, separator) * 2 * PER_CHARACTER),
  estimate: ([list = noOperand, separator]) => {
    const items = multiply(list.size, list.item?.size ?? exactly(0));
    const gaps = { min: Math.max(list.size.min - 1, 0), max: Math.max(list.size.max - 1, 0) };
    const size = separator === undefined ? items : add(items, multiply(separator.size, gaps));
    return { cost: scale(size, PER_CHARACTER), size };
  },
};

/** Errors count as one character. */
function joinedSize(list: Result, separator: Result): number {
  if (!(list instanceof List) || typeof separator !== "string") return 1;
  const gap = sizeOf(separator);
  let size = 0;
  for (const item of list) {
    if (typeof item !== "string") return 1;
    size += sizeOf(item) + gap;
  }
  return Math.max(size - gap, 0);
}

/** Estimates the result size from the possible number of matches and the size of the replacement. */
const replaceCost: Cost = {
  ...twoTraversals,
  estimate: ([{ size } = noOperand, { size: old } = noOperand, { size: replacement } = noOperand]) => {
    const most = largestReplacement(size.max, old.min, replacement.max);
    const least = smallestReplacement(size.min, old.max, replacement.min);
    const replaced = multiply({ min: least.count, max: most.count }, replacement);
    return {
      cost: scale(size, 2 * PER_CHARACTER),
      size: add(replaced, { min: least.kept, max: most.kept }),
    };
  },
};

interface Replaced {
  readonly count: number;
  /** The number of characters that are not replaced. */
  readonly kept: number;
}

function largestReplacement(size: number, old: number, replacement: number): Replaced {
  if (old === 0) return { count: size + 1, kept: size };
  return replacement <= old ? { count: 0, kept: size } : { count: Math.ceil(size / old), kept: 0 };
}

function smallestReplacement(size: number, old: number, replacement: number): Replaced {
  if (old === 0) return { count: size + 1, kept: size };
  return old <= replacement ? { count: 0, kept: size } : { count: Math.ceil(size / old), kept: 0 };
}

const outOfRange = (index: bigint): EvaluationError => new EvaluationError(`index out of range: ${index}`);

function charAt(text: string, index: bigint): Result {
  const characters = [...text];
  return index < 0n || index > characters.length ? outOfRange(index) : (characters[Number(index)] ?? "");
}

function substring(text: string, start: bigint, end?: bigint): Result {
  const characters = [...text];
  const stop = end ?? BigInt(characters.length);
  if (end !== undefined && start > end) {
    return new EvaluationError(`invalid substring range. start: ${start}, end: ${end}`);
  }
  for (const index of [start, stop]) if (index < 0n || index > characters.length) return outOfRange(index);
  return characters.slice(Number(start), Number(stop)).join("");
}

/** Converts a code point index to a UTF-16 index. */
function unitIndex(text: string, index: number): number {
  let units = 0;
  for (let count = 0; count < index && units < text.length; count += 1) {
    units += (text.codePointAt(units) ?? 0) > 0xffff ? 2 : 1;
  }
  return units;
}

function indexOf(text: string, part: string, from = 0n): Result {
  if (part === "") return from;
  if (from < 0n) return outOfRange(from);
  if (from >= sizeOf(text)) return -1n;
  return characterIndex(text, text.indexOf(part, unitIndex(text, Number(from))));
}

function lastIndexOf(text: string, part: string, from?: bigint): Result {
  const size = sizeOf(text);
  if (part === "") return from ?? BigInt(size);
  if (from === undefined) return characterIndex(text, text.lastIndexOf(part));
  if (from < 0n) return outOfRange(from);
  return from >= size ? -1n : characterIndex(text, text.lastIndexOf(part, unitIndex(text, Number(from))));
}

function characterIndex(text: string, unit: number): bigint {
  return unit === -1 ? -1n : BigInt(sizeOf(text.slice(0, unit)));
}

/** Replaces up to `count` matches, or all if it is negative. An empty `old` matches at every character boundary. */
function replace(text: string, old: string, replacement: string, count = -1n): Result {
  if (old === "") return insert(text, replacement, count < 0n ? Number.POSITIVE_INFINITY : Number(count));
  const parts = split(text, old, count < 0n ? count : count + 1n);
  return bounded(text.length + parts.length * replacement.length, () => parts.join(replacement));
}

function insert(text: string, inserted: string, count: number): Result {
  const characters = [...text, ""];
  return bounded(text.length + Math.min(count, characters.length) * inserted.length, () =>
    characters.map((character, index) => (index < count ? inserted + character : character)).join(""),
  );
}

/** Splits into at most `count` parts, or without limit if it is negative. An empty separator splits into characters. */
function split(text: string, separator: string, count: bigint): string[] {
  if (count === 0n) return [];
  const parts = separator === "" ? [...text] : text.split(separator);
  if (count < 0n || parts.length <= count) return parts;
  const whole = parts.slice(0, Number(count) - 1);
  return [...whole, parts.slice(whole.length).join(separator)];
}

function join(list: List, separator = ""): Result {
  const texts: string[] = [];
  for (const item of list) {
    if (typeof item !== "string") {
      return isError(item) ? item : new EvaluationError(`join: invalid input: ${formatValue(item)}`);
    }
    texts.push(item);
  }
  const length = texts.reduce((sum, text) => sum + text.length + separator.length, 0);
  return bounded(length, () => texts.join(separator));
}

function trim(text: string): string {
  const isSpace = (index: number): boolean => /\p{White_Space}/u.test(text.charAt(index));
  let start = 0;
  let end = text.length;
  while (start < end && isSpace(start)) start += 1;
  while (end > start && isSpace(end - 1)) end -= 1;
  return text.slice(start, end);
}

const escapes: ReadonlyMap<string, string> = new Map([
  ...["\u0007a", "\bb", "\ff", "\nn", "\rr", "\tt", "\vv", "\\\\", '""'].map(
    (pair) => [pair.charAt(0), `\\${pair.charAt(1)}`] as const,
  ),
]);

function quote(text: string): string {
  const wellFormed = text.replace(/\p{Surrogate}/gu, "\ufffd");
  return `"${Array.from(wellFormed, (character) => escapes.get(character) ?? character).join("")}"`;
}

function find(text: string, pattern: string): Result {
  const found = findAll(text, pattern, 1n);
  return found instanceof ItemList ? (found.items[0] ?? "") : found;
}

/** At most `count` matches, or all when it is negative. As in Go, an empty match never follows another directly. */
function findAll(text: string, pattern: string, count = -1n): Result {
  const compiled = patternFor(text, pattern);
  if (typeof compiled === "string") return new EvaluationError(`Illegal regex: ${compiled}`);
  const matcher = compiled.matcher(text);
  const found: string[] = [];
  let end = -1;
  while (BigInt(found.length) !== count && matcher.find()) {
    if (matcher.start() !== matcher.end() || matcher.start() !== end) found.push(matcher.group() ?? "");
    end = matcher.end();
    checkTimeNow(); // each search can scan the rest of the text
  }
  return new ItemList(found);
}

function onTexts(test: (text: string, other: string) => boolean): (...operands: readonly Value[]) => Result {
  return (text, other) => (typeof text === "string" && typeof other === "string" ? test(text, other) : noSuchOverload);
}

export const strings: readonly FunctionDefinition[] = [
  defineOperator(
    "contains",
    ["string.(string) bool"],
    onTexts((text, part) => text.includes(part)),
    containsCost,
  ),
  defineOperator(
    "endsWith",
    ["string.(string) bool"],
    onTexts((text, end) => text.endsWith(end)),
    affixCost,
  ),
  defineOperator(
    "startsWith",
    ["string.(string) bool"],
    onTexts((text, start) => text.startsWith(start)),
    affixCost,
  ),
  defineOperator(
    "matches",
    { "(string, string) bool": undefined, "string.(string) bool": matchCost },
    (text, pattern) => {
      if (typeof text !== "string") return lacks(text, "matches");
      if (typeof pattern !== "string") return noSuchOverload;
      const compiled = patternFor(text, pattern);
      return typeof compiled === "string" ? new EvaluationError(compiled) : compiled.test(text);
    },
  ),
  defineFunction("charAt", { "string.(int) string": charAt }),
  defineFunction(
    "lowerAscii",
    {
      "string.() string": (text: string) => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()),
    },
    textCost,
  ),
  defineFunction(
    "upperAscii",
    {
      "string.() string": (text: string) => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase()),
    },
    textCost,
  ),
  defineFunction("trim", { "string.() string": trim }, textCost),
  defineFunction("substring", { "string.(int) string": substring, "string.(int, int) string": substring }, textCost),
  defineFunction("indexOf", { "string.(string) int": indexOf, "string.(string, int) int": indexOf }),
  defineFunction("lastIndexOf", { "string.(string) int": lastIndexOf, "string.(string, int) int": lastIndexOf }),
  defineFunction(
    "replace",
    {
      "string.(string, string) string": replace,
      "string.(string, string, int) string": replace,
    },
    replaceCost,
  ),
  defineFunction(
    "split",
    {
      "string.(string) list(string)": (text: string, separator: string) => new ItemList(split(text, separator, -1n)),
      "string.(string, int) list(string)": (text: string, separator: string, count: bigint) =>
        new ItemList(split(text, separator, count)),
    },
    splitCost,
  ),
  defineFunction("join", { "list(string).() string": join, "list(string).(string) string": join }, joinCost),
  defineFunction("format", { "string.(list(dyn)) string": formatText }, traversalCost(PER_CHARACTER)),
  defineFunction("strings.quote", { "(string) string": quote }, quoteCost),
  defineFunction("find", { "string.(string) string": find }, matchCost),
  defineFunction(
    "findAll",
    {
      "string.(string) list(string)": findAll,
      "string.(string, int) list(string)": findAll,
    },
    matchCost,
  ),
];
