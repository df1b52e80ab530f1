import { goQuote } from "../go/go-quote.ts";
import { SlipwayError } from "../meta/errors.ts";
import { shorten } from "../util/shorten.ts";
import { SourceText } from "../util/source-text.ts";
import { extendPath, itemPath } from "./field-path.ts";
import { type JsonArray, type JsonObject, type JsonValue, type MutableJsonObject, setMember } from "./json.ts";

export interface JsonReadOptions {
  /** Maximum nesting depth of lists and objects. @default 512 */
  readonly maxDepth?: number | undefined;
}

/** Called for each member in source order. `isRepeated` is true for a duplicate key. */
export type MemberListener = (field: string, isRepeated: boolean) => void;

export interface JsonParseOptions extends JsonReadOptions {
  /** Whether a duplicate key is an error or the last value wins. @default "refuse" */
  readonly duplicates?: "refuse" | "last" | undefined;
}

export interface JsonReadResult {
  readonly value: JsonValue;
  /** The first 100 distinct paths of duplicate keys, in Kubernetes notation: `spec.a[0].b`. */
  readonly duplicates: readonly string[];
}

const defaults = { maxDepth: 512, duplicates: "refuse" } as const satisfies JsonParseOptions;

/** The input is not valid JSON, or cannot be parsed without losing data. */
export class JsonSyntaxError extends SlipwayError {
  override readonly name: string = "JsonSyntaxError";
  /** The offset in UTF-16 code units. Equals the input's length if it ended unexpectedly. */
  readonly offset: number;
  /** From 1. */
  readonly line: number;
  /** In UTF-16 code units, from 1. */
  readonly column: number;
  /** The message that Go's encoding/json, and therefore an API server, would give. */
  readonly reason: string;
  /** `syntax`: invalid JSON. `loss`: valid JSON with a duplicate key or a number that is too large. */
  readonly kind: "syntax" | "loss";

  constructor(
    reason: string,
    options: ErrorOptions & { readonly text: string; readonly offset: number; readonly kind: "syntax" | "loss" },
  ) {
    const { text, offset, kind } = options;
    const { line, column } = new SourceText(text).position(offset);
    super(`line ${line}, column ${column}: ${reason}`, { ...options, code: "INVALID_JSON" });
    this.offset = offset;
    this.line = line;
    this.column = column;
    this.reason = reason;
    this.kind = kind;
  }
}

/**
 * The value of a JSON text, with nothing lost: integers beyond 2^53 come as `bigint` with all their digits.
 *
 * @throws {JsonSyntaxError} when the text is not JSON of RFC 8259, nests too deep, repeats a key, or has a number that
 *   no double can hold (1e400) or an integer of more than 10,000 digits.
 */
export function parseJson(text: string, options: JsonParseOptions = {}): JsonValue {
  const maxDepth = options.maxDepth ?? defaults.maxDepth;
  const duplicates = options.duplicates ?? defaults.duplicates;
  const members = countMembers(text, maxDepth);
  return members === undefined
    ? readSlowly()
    : (readFast(text, duplicates === "last" ? undefined : members) ?? readSlowly());

  function readSlowly(): JsonValue {
    return new JsonReader(text, maxDepth, duplicates === "refuse").read();
  }
}

/**
 * Like {@link parseJson}, but reports duplicate keys instead of rejecting them. The last value wins.
 * @throws {JsonSyntaxError}
 */
export function readJson(text: string, options: JsonReadOptions = {}): JsonReadResult {
  const maxDepth = options.maxDepth ?? defaults.maxDepth;
  const members = countMembers(text, maxDepth);
  const value = members === undefined ? undefined : readFast(text, members);
  if (value !== undefined) return { value, duplicates: [] };
  const reader = new JsonReader(text, maxDepth, false);
  return { value: reader.read(), duplicates: [...reader.duplicates] };
}

/** Visits the members of previously parsed JSON in source order. */
export function visitMembers(text: string, onMember: MemberListener): void {
  new JsonReader(text, Number.POSITIVE_INFINITY, false, onMember).read();
}

/** A value and its position in the source. */
export interface JsonSequenceItem {
  readonly value: JsonValue;
  readonly start: number;
  readonly end: number;
}

/**
 * Parses concatenated JSON values with optional whitespace between them, like Go's decoder. Stops at the first error
 * and returns it. Duplicate keys are an error.
 */
export function readJsonSequence(
  text: string,
  options: JsonReadOptions = {},
): { readonly items: readonly JsonSequenceItem[]; readonly error: JsonSyntaxError | undefined } {
  const reader = new JsonReader(text, options.maxDepth ?? defaults.maxDepth, true);
  const items: JsonSequenceItem[] = [];
  try {
    for (let item = reader.next(); item !== undefined; item = reader.next()) items.push(item);
    return { items, error: undefined };
  } catch (error) {
    if (!(error instanceof JsonSyntaxError)) throw error;
    return { items, error };
  }
}

/**
 * Fast path using `JSON.parse`. The result is lossless if it has as many members as the source; the caller has already
 * ruled out numbers that would be rounded. Invalid input falls back to the slow path for a precise error.
 */
function readFast(text: string, members: number | undefined): JsonValue | undefined {
  let value: JsonValue;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (members === undefined || typeof value !== "object" || value === null) return value;
  return countMembersOf(value) === members ? value : undefined;
}

function countMembersOf(container: JsonArray | JsonObject): number {
  let members = 0;
  if (Array.isArray(container)) {
    for (const item of container) {
      if (typeof item === "object" && item !== null) members += countMembersOf(item);
    }
    return members;
  }
  const object = container as JsonObject;
  // Faster than Object.keys. Inherited properties would only inflate the count and trigger the slow path.
  for (const name in object) {
    members += 1;
    const member = object[name];
    if (typeof member === "object" && member !== null) members += countMembersOf(member);
  }
  return members;
}

const TAB = 0x09;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
const SPACE = 0x20;
const QUOTE = 0x22;
const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const UPPER_E = 0x45;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const LOWER_E = 0x65;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** Integers of up to this many digits are exact as doubles, and other numbers are as `JSON.parse` gives them. */
const EXACT_DIGITS = 15;

/**
 * Counts the object members in valid JSON, including duplicates. Returns `undefined` if the nesting is too deep or a
 * number needs the slow path (it is long or has an exponent).
 */
function countMembers(text: string, maxDepth: number): number | undefined {
  let members = 0;
  let depth = 0;
  for (let index = 0; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) {
      index = endOfString(text, index + 1);
      if (index === -1) return undefined;
    } else if (code === COLON) {
      members += 1;
    } else if (code === OPEN_BRACE || code === OPEN_BRACKET) {
      depth += 1;
      if (depth > maxDepth) return undefined;
    } else if (code === CLOSE_BRACE || code === CLOSE_BRACKET) {
      depth -= 1;
    } else if (isDigit(code)) {
      const start = index;
      let next = text.charCodeAt(index + 1);
      while (isDigit(next) || next === POINT) {
        index += 1;
        next = text.charCodeAt(index + 1);
      }
      if (next === LOWER_E || next === UPPER_E || index - start >= EXACT_DIGITS) return undefined;
    }
  }
  return members;
}

/** Where the closing quote is; -1 when there is none. */
function endOfString(text: string, start: number): number {
  let end = text.indexOf('"', start);
  while (end !== -1) {
    let backslashes = 0;
    while (text.charCodeAt(end - 1 - backslashes) === BACKSLASH) backslashes += 1;
    if (backslashes % 2 === 0) return end;
    end = text.indexOf('"', end + 1);
  }
  return -1;
}

function isDigit(code: number): boolean {
  return code >= ZERO && code <= NINE; // false for NaN
}

const literals: Readonly<Record<string, readonly [word: string, value: JsonValue]>> = {
  t: ["true", true],
  f: ["false", false],
  n: ["null", null],
};

const AT_VALUE = "looking for beginning of value";
const AT_KEY = "looking for beginning of object key string";
const AT_HEX = "in \\u hexadecimal character escape";

/** Kubernetes' decoder has the same limit. */
const MAX_DUPLICATES = 100;
/** Maximum digits in an integer, because parsing and printing take superlinear time. */
const MAX_DIGITS = 10_000;
/** Maximum digits to quote in an error. */
const MAX_SHOWN_DIGITS = 100;

/** `.spec.a[0]` as Kubernetes writes it. */
function fieldOf(path: string): string {
  return path.startsWith(".") ? path.slice(1) : path;
}

/** A recursive descent parser. Unlike `JSON.parse`, it gives precise errors, duplicate keys and exact integers. */
class JsonReader {
  readonly duplicates: Set<string> = new Set();
  readonly #text: string;
  readonly #maxDepth: number;
  readonly #refuseDuplicates: boolean;
  readonly #onMember: MemberListener | undefined;
  #offset = 0;
  #depth = 0;
  /** The first data loss error. It is deferred because, as in Go, syntax errors take precedence. */
  #loss: JsonSyntaxError | undefined;

  constructor(text: string, maxDepth: number, refuseDuplicates: boolean, onMember?: MemberListener) {
    this.#text = text;
    this.#maxDepth = maxDepth;
    this.#refuseDuplicates = refuseDuplicates;
    this.#onMember = onMember;
  }

  read(): JsonValue {
    this.#skipBlanks();
    const value = this.#value("");
    this.#skipBlanks();
    if (this.#offset < this.#text.length) throw this.#unexpected("after top-level value");
    if (this.#loss !== undefined) throw this.#loss;
    return value;
  }

  /** The next value of several in one text; `undefined` at the end. */
  next(): JsonSequenceItem | undefined {
    this.#skipBlanks();
    const start = this.#offset;
    if (start >= this.#text.length) return undefined;
    const value = this.#value("");
    if (this.#loss !== undefined) throw this.#loss;
    return { value, start, end: this.#offset };
  }

  /** @param path the value's path, such as `.spec.a[0]` */
  #value(path: string): JsonValue {
    const code = this.#code();
    if (code === QUOTE) return this.#string();
    if (code === OPEN_BRACE) return this.#object(path);
    if (code === OPEN_BRACKET) return this.#list(path);
    if (code === MINUS || isDigit(code)) return this.#number();
    const literal = literals[this.#text.charAt(this.#offset)];
    if (literal === undefined) throw this.#unexpected(AT_VALUE);
    return this.#literal(...literal);
  }

  #object(path: string): JsonObject {
    const object: MutableJsonObject = {};
    this.#enter();
    if (this.#code() === CLOSE_BRACE) return this.#leave(object);
    for (;;) {
      if (this.#code() !== QUOTE) throw this.#unexpected(AT_KEY);
      const start = this.#offset;
      const name = this.#string();
      const isRepeated = Object.hasOwn(object, name);
      if (isRepeated) this.#duplicate(extendPath(path, `.${name}`), start);
      this.#onMember?.(fieldOf(extendPath(path, `.${name}`)), isRepeated);
      this.#skipBlanks();
      if (this.#code() !== COLON) throw this.#unexpected("after object key");
      this.#step();
      setMember(object, name, this.#value(this.#atContainer() ? extendPath(path, `.${name}`) : path));
      this.#skipBlanks();
      if (this.#code() === CLOSE_BRACE) return this.#leave(object);
      if (this.#code() !== COMMA) throw this.#unexpected("after object key:value pair");
      this.#step();
    }
  }

  #list(path: string): JsonArray {
    const list: JsonValue[] = [];
    this.#enter();
    if (this.#code() === CLOSE_BRACKET) return this.#leave(list);
    for (;;) {
      list.push(this.#value(this.#atContainer() ? itemPath(path, list.length) : path));
      this.#skipBlanks();
      if (this.#code() === CLOSE_BRACKET) return this.#leave(list);
      if (this.#code() !== COMMA) throw this.#unexpected("after array element");
      this.#step();
    }
  }

  /** Paths are only worth building for containers. */
  #atContainer(): boolean {
    const code = this.#code();
    return code === OPEN_BRACE || code === OPEN_BRACKET;
  }

  #enter(): void {
    this.#depth += 1;
    if (this.#depth > this.#maxDepth) throw this.#unexpected("exceeded max depth");
    this.#step();
  }

  #leave<Container>(container: Container): Container {
    this.#depth -= 1;
    this.#offset += 1;
    return container;
  }

  #duplicate(path: string, offset: number): void {
    const field = fieldOf(path);
    if (this.#refuseDuplicates) this.#loss ??= this.#error(`duplicate field ${goQuote(field)}`, offset, "loss");
    if (this.duplicates.size < MAX_DUPLICATES) this.duplicates.add(field);
  }

  #string(): string {
    const start = this.#offset;
    let escaped = false;
    for (;;) {
      this.#offset += 1;
      const code = this.#code();
      if (code === QUOTE) break;
      if (code === BACKSLASH) {
        escaped = true;
        this.#escape();
      } else if (!(code >= SPACE)) {
        throw this.#unexpected("in string literal");
      }
    }
    this.#offset += 1;
    if (!escaped) return this.#text.slice(start + 1, this.#offset - 1);
    return JSON.parse(this.#text.slice(start, this.#offset));
  }

  /** Stops at the last character of the escape. */
  #escape(): void {
    this.#offset += 1;
    const character = this.#text.charAt(this.#offset);
    if (character === "u") {
      for (let digits = 0; digits < 4; digits += 1) {
        this.#offset += 1;
        if (!/^[0-9A-Fa-f]$/.test(this.#text.charAt(this.#offset))) throw this.#broken(AT_HEX);
      }
    } else if (character === "" || !'"\\/bfnrt'.includes(character)) {
      throw this.#broken("in string escape code");
    }
  }

  #number(): number | bigint {
    const start = this.#offset;
    let isInteger = true;
    if (this.#code() === MINUS) {
      this.#offset += 1;
      if (!isDigit(this.#code())) throw this.#broken("in numeric literal");
    }
    if (this.#code() === ZERO) this.#offset += 1;
    else this.#skipDigits();
    if (this.#code() === POINT) {
      isInteger = false;
      this.#offset += 1;
      if (!isDigit(this.#code())) throw this.#broken("after decimal point in numeric literal");
      this.#skipDigits();
    }
    if (this.#code() === LOWER_E || this.#code() === UPPER_E) {
      isInteger = false;
      this.#offset += 1;
      if (this.#code() === PLUS || this.#code() === MINUS) this.#offset += 1;
      if (!isDigit(this.#code())) throw this.#broken("in exponent of numeric literal");
      this.#skipDigits();
    }
    const text = this.#text.slice(start, this.#offset);
    const number = Number(text);
    if (isInteger ? text.length > MAX_DIGITS : !Number.isFinite(number)) {
      const shown = shorten(text, MAX_SHOWN_DIGITS);
      this.#loss ??= this.#error(`json: cannot unmarshal number ${shown} into Go value of type float64`, start, "loss");
      return number;
    }
    return isInteger && !Number.isSafeInteger(number) ? BigInt(text) : number;
  }

  #literal(word: string, value: JsonValue): JsonValue {
    for (let index = 1; index < word.length; index += 1) {
      this.#offset += 1;
      if (this.#text.charAt(this.#offset) !== word.charAt(index)) {
        throw this.#broken(`in literal ${word} (expecting '${word.charAt(index)}')`);
      }
    }
    this.#offset += 1;
    return value;
  }

  /** NaN at the end. */
  #code(): number {
    return this.#text.charCodeAt(this.#offset);
  }

  #step(): void {
    this.#offset += 1;
    this.#skipBlanks();
  }

  #skipBlanks(): void {
    for (;;) {
      const code = this.#code();
      if (code !== SPACE && code !== NEWLINE && code !== RETURN && code !== TAB) return;
      this.#offset += 1;
    }
  }

  #skipDigits(): void {
    while (isDigit(this.#code())) this.#offset += 1;
  }

  /** Between tokens or inside a string, Go reports the end of input as such. */
  #unexpected(where: string): JsonSyntaxError {
    if (this.#offset >= this.#text.length) return this.#error("unexpected end of JSON input", this.#offset);
    return this.#broken(where);
  }

  /** If the input ends inside a token, Go appends a space and reports that as the invalid character. */
  #broken(where: string): JsonSyntaxError {
    const code = this.#text.codePointAt(this.#offset) ?? SPACE;
    return this.#error(`invalid character ${quoteByte(firstByte(code))} ${where}`, this.#offset);
  }

  #error(reason: string, offset: number, kind: "syntax" | "loss" = "syntax"): JsonSyntaxError {
    return new JsonSyntaxError(reason, { text: this.#text, offset, kind });
  }
}

/** Returns the character's first UTF-8 byte, because Go reports the first invalid byte. */
function firstByte(code: number): number {
  if (code < 0x80) return code;
  if (code < 0x800) return 0xc0 | (code >> 6);
  return code < 0x1_0000 ? 0xe0 | (code >> 12) : 0xf0 | (code >> 18);
}

function quoteByte(byte: number): string {
  const character = String.fromCharCode(byte);
  if (character === "'") return "'\\''";
  return character === '"' ? "'\"'" : `'${goQuote(character).slice(1, -1)}'`;
}
