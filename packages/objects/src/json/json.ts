import { byCodeUnit, sortedKeys } from "../util/order.ts";

/**
 * A JSON value with nothing lost: integers beyond 2^53 are `bigint`, everything else is what `JSON.parse` gives.
 * A member whose value is `undefined` counts as absent.
 */
export type JsonValue = null | boolean | number | bigint | string | JsonArray | JsonObject;
export type JsonArray = readonly JsonValue[];
export interface JsonObject {
  readonly [member: string]: JsonValue | undefined;
}

/** A JSON object under construction. */
export interface MutableJsonObject {
  [member: string]: JsonValue | undefined;
}

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function isJsonArray(value: unknown): value is JsonArray {
  return Array.isArray(value);
}

/** The own member `name`, never one of a prototype: `constructor` and `__proto__` are ordinary names. */
export function getMember(object: JsonObject, name: string): JsonValue | undefined {
  return Object.hasOwn(object, name) ? object[name] : undefined;
}

/** Sets an own member, also one called `__proto__`. */
export function setMember(object: MutableJsonObject, name: string, value: JsonValue): void {
  if (name === "__proto__") {
    Object.defineProperty(object, name, { value, enumerable: true, configurable: true, writable: true });
  } else {
    object[name] = value;
  }
}

/**
 * Deep equality that ignores member order and treats `undefined` members as absent.
 *
 * @param budget charged one step per member or item visited. @default no charge
 */
export function jsonEquals(
  a: JsonValue | undefined,
  b: JsonValue | undefined,
  budget?: { spend(steps: number): void },
): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (isJsonArray(a) || isJsonArray(b)) {
    if (!isJsonArray(a) || !isJsonArray(b) || a.length !== b.length) return false;
    budget?.spend(a.length);
    return a.every((item, index) => jsonEquals(item, b[index], budget));
  }
  const names = Object.keys(a).filter((name) => a[name] !== undefined);
  const others = Object.keys(b).filter((name) => b[name] !== undefined);
  budget?.spend(names.length + others.length);
  return names.length === others.length && names.every((name) => jsonEquals(a[name], getMember(b, name), budget));
}

/**
 * `value` as JSON text. Members keep their order; `bigint` prints its digits.
 *
 * `JSON.stringify` does the work and throws at the first `bigint`; only then the slower path runs.
 *
 * @param pretty indents by two blanks @default false: everything on one line
 */
export function formatJson(value: JsonValue, pretty = false): string {
  try {
    return pretty ? JSON.stringify(value, undefined, 2) : JSON.stringify(value);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return print(value, { lineBreak: pretty ? "\n" : "", sortsMaps: false });
  }
}

/**
 * Serializes JSON as Go does. HTML-sensitive characters are escaped. Objects with numeric keys are sorted, because
 * JavaScript would move those keys to the front whereas Go sorts its maps.
 */
export function wireJson(value: JsonValue, pretty = false): string {
  return escaped(orderedJson(value, pretty));
}

/** Maximum length of an unchunked result, in characters. Storable objects are rarely longer. */
const maxWholeLength = 4 * 1024 * 1024;
const pieceLength = 64 * 1024;

/**
 * Like {@link wireJson}, but returns very long output in chunks. V8 aborts the process if a string exceeds its limit.
 * An object stored before the size limit existed may be close to that, and escaping can make it six times longer.
 */
export function wireText(value: JsonValue, pretty = false): string | LongText {
  const text = orderedJson(value, pretty);
  return text.length <= maxWholeLength ? escaped(text) : new LongText("", text, "");
}

/** A string that is generated lazily, in chunks. */
export class LongText implements Iterable<string> {
  readonly #before: string;
  readonly #text: string;
  readonly #after: string;

  /** @param text is escaped, the others are not */
  constructor(before: string, text: string, after: string) {
    this.#before = before;
    this.#text = text;
    this.#after = after;
  }

  /** With more around it. */
  within(before: string, after: string): LongText {
    return new LongText(before + this.#before, this.#text, this.#after + after);
  }

  *[Symbol.iterator](): Generator<string> {
    yield this.#before;
    for (let start = 0; start < this.#text.length; ) {
      let end = start + pieceLength;
      if (/[\ud800-\udbff]/.test(this.#text.charAt(end - 1))) end += 1; // its other half belongs to the same character
      yield escaped(this.#text.slice(start, end));
      start = end;
    }
    yield this.#after;
  }
}

function orderedJson(value: JsonValue, pretty: boolean): string {
  const text = formatJson(value, pretty);
  return numericKey.test(text) ? print(value, { lineBreak: pretty ? "\n" : "", sortsMaps: true }) : text;
}

const special = /[<>&\u2028\u2029]/;

/** JSON has none of these characters outside of strings, so the text as a whole can be searched. */
function escaped(text: string): string {
  if (!special.test(text)) return text;
  // Separate passes are ten times faster than one pass with a replacer function.
  return text
    .replaceAll("&", "\\u0026")
    .replaceAll("<", "\\u003c")
    .replaceAll(">", "\\u003e")
    .replaceAll("\u2028", "\\u2028")
    .replaceAll("\u2029", "\\u2029");
}

/** A key that JavaScript puts before all others. */
const numericKey = /"(?:0|[1-9]\d{0,9})":/;

interface Layout {
  /** A newline plus indentation, or `""` for single-line output. */
  readonly lineBreak: string;
  /** Whether the members of an object with a numeric key are sorted. */
  readonly sortsMaps: boolean;
}

function print(value: JsonValue, { lineBreak, sortsMaps }: Layout): string {
  if (typeof value === "bigint") return value.toString();
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const inner = { lineBreak: lineBreak && `${lineBreak}  `, sortsMaps };
  const enclose = (open: string, parts: readonly string[], close: string): string =>
    parts.length === 0 ? open + close : open + inner.lineBreak + parts.join(`,${inner.lineBreak}`) + lineBreak + close;
  if (isJsonArray(value)) {
    return enclose(
      "[",
      value.map((item) => print(item, inner)),
      "]",
    );
  }
  const names = Object.keys(value).filter((name) => value[name] !== undefined);
  if (sortsMaps && names.some((name) => numericKey.test(`"${name}":`))) names.sort(byCodeUnit);
  const colon = lineBreak === "" ? ":" : ": ";
  const members = names.map((name) => JSON.stringify(name) + colon + print(getMember(value, name) ?? null, inner));
  return enclose("{", members, "}");
}

/** Whether lists and objects are nested more than `levels` deep. */
export function nestsDeeperThan(value: JsonValue, levels: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (levels === 0) return true;
  const children = isJsonArray(value) ? value : Object.values(value);
  return children.some((child) => nestsDeeperThan(child ?? null, levels - 1));
}

/** `value` with the members of every object in code unit order, as Go prints maps. Arrays keep their order. */
export function sortMembers(value: JsonValue): JsonValue {
  if (isJsonArray(value)) return value.map(sortMembers);
  if (!isJsonObject(value)) return value;
  const sorted: MutableJsonObject = {};
  for (const name of sortedKeys(value)) {
    const member = value[name];
    if (member !== undefined) setMember(sorted, name, sortMembers(member));
  }
  return sorted;
}
