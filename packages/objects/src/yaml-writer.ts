import { SlipwayError } from "./errors.ts";
import { isJsonArray, type JsonArray, type JsonObject, type JsonValue } from "./json.ts";
import { findJsonProblem, isOpaque } from "./json-problem.ts";
import { byCodeUnit } from "./order.ts";
import { formatYamlKey, formatYamlString } from "./yaml-string.ts";

export interface YamlWriteOptions {
  /**
   * Write non-JSON values as cdk8s does: `undefined` as null (even in members), NaN as `.nan`, infinities as `.inf` and
   * lone surrogates as escapes. kubectl rejects or alters all but the first. @default false
   */
  readonly lenient?: boolean | undefined;
  /**
   * Called when writing a value that kubectl would reject or that may have lost precision: anything that needs
   * `lenient` (except `undefined` members), and non-`bigint` integers beyond 2^53. @default - no callback
   */
  readonly onDoubt?: (() => void) | undefined;
}

const defaults = { lenient: false } as const satisfies YamlWriteOptions;

/**
 * `value` as a YAML document that ends with a newline, so that kubectl reads the same value from it.
 *
 * Members keep their order and an `undefined` one is left out. The layout is that of cdk8s, byte for byte wherever
 * kubectl reads that as the same value: see {@link formatYamlString}. A value that stands in two places is written
 * twice.
 *
 * @throws {SlipwayError} `INVALID_VALUE` for what JSON cannot hold, with its path.
 */
export function formatYamlDocument(value: JsonValue | undefined, options: YamlWriteOptions = {}): string {
  return new YamlWriter(options).format(value);
}

/**
 * {@link formatYamlDocument} for many documents: faster, since it remembers keys from one to the next.
 * @throws {SlipwayError} as {@link formatYamlDocument}.
 */
export function createYamlFormatter(options: YamlWriteOptions = {}): (value: JsonValue | undefined) => string {
  const writer = new YamlWriter(options);
  return (value) => writer.format(value);
}

export interface TidyYamlOptions extends Pick<YamlWriteOptions, "onDoubt"> {
  /** Sorts keys at every level except the top. */
  readonly sortKeys: boolean;
  /** Whether a mapping or list is plain data. Called for each container before its contents are read. */
  readonly accept: (container: object) => boolean;
}

/**
 * Like {@link createYamlFormatter}, but formats a program's objects without copying them first. It omits null members,
 * can sort keys, and is lenient like cdk8s.
 *
 * The formatter returns `undefined` if a value is not accepted or cannot be written.
 */
export function createTidyYamlFormatter(options: TidyYamlOptions): (value: JsonObject) => string | undefined {
  const writer = new YamlWriter({ lenient: true, onDoubt: options.onDoubt }, options);
  return (value) => {
    try {
      return writer.format(value);
    } catch (error) {
      if (error === NOT_ACCEPTED || SlipwayError.isSlipwayError(error)) return undefined;
      throw error;
    }
  };
}

const NOT_ACCEPTED: unique symbol = Symbol("not accepted");

/**
 * Documents one after another, with `---` between them; `""` when there are none.
 * @throws {SlipwayError} as {@link formatYamlDocument}.
 */
export function formatYamlStream(values: Iterable<JsonValue | undefined>, options: YamlWriteOptions = {}): string {
  return [...formatYamlChunks(values, options)].join("");
}

/** In UTF-16 code units. */
const MIN_CHUNK_LENGTH = 65_536;

/**
 * Like {@link formatYamlStream}, but yields chunks of whole documents, about 64K characters each. `values` is consumed
 * lazily, so only one chunk is in memory at a time.
 *
 * @throws {SlipwayError} like {@link formatYamlDocument}, when it reaches the invalid document.
 */
export function* formatYamlChunks(
  values: Iterable<JsonValue | undefined>,
  options: YamlWriteOptions = {},
): Generator<string, void, undefined> {
  const writer = new YamlWriter(options);
  let documents: string[] = [];
  let length = 0;
  let isFirst = true;
  for (const value of values) {
    const document = writer.format(value);
    documents.push(isFirst ? document : `---\n${document}`);
    isFirst = false;
    length += document.length;
    if (length < MIN_CHUNK_LENGTH) continue;
    yield documents.join("");
    documents = [];
    length = 0;
  }
  if (length > 0) yield documents.join("");
}

/** The same limit as in our readers. */
const MAX_DEPTH = 512;

/** Longer keys use the explicit `?` syntax. */
const MAX_KEY_LENGTH = 1024;

/** A preformatted key for one depth. `first` continues a line that has been started; `other` starts a new one. */
interface KeyLine {
  readonly name: string;
  readonly first: LineStart;
  readonly other: LineStart;
  readonly hasLoneSurrogate: boolean;
}

/** A key with its surrounding indentation and punctuation. */
class LineStart {
  /** Before a scalar, or an empty list or mapping. */
  readonly scalar: string;
  /** Before a block collection. */
  readonly block: string;
  /** With an explicit `?` key, the block starts on the same line as the colon. */
  readonly isExplicit: boolean;
  /** Caches the last value and its formatted line, because objects of a kind often repeat values. */
  #text: string | undefined;
  #formatted = "";
  #line: string | undefined;

  constructor(scalar: string, block: string, isExplicit: boolean) {
    this.scalar = scalar;
    this.block = block;
    this.isExplicit = isExplicit;
  }

  /** Returns the cached line if `text` equals the last value. */
  lineOf(text: string): string | undefined {
    if (text !== this.#text) return undefined;
    this.#line ??= flat(this.scalar, this.#formatted);
    return this.#line;
  }

  remember(text: string, formatted: string): void {
    if (text.length > MAX_REMEMBERED) return;
    this.#text = text;
    this.#formatted = formatted;
    this.#line = undefined;
  }
}

/** Longer strings (in UTF-16 code units) rarely repeat and are not cached. */
const MAX_REMEMBERED = 256;

/** A mapping's property names in their original order, and its formatted keys in output order. */
interface Shape {
  readonly names: readonly string[];
  readonly keys: readonly KeyLine[];
  /** The shape that came next last time. Documents of one kind repeat the same sequence. */
  next: Shape | undefined;
}

/** Formatting caches for one depth. Most keys, and most combinations of keys, recur. */
class Level {
  readonly indent: string;
  readonly lineBreak: string;
  readonly item: string;
  readonly #sortKeys: boolean;
  readonly #keys: Map<string, KeyLine> = new Map();
  /** By the first name. */
  readonly #shapes: Map<string, Shape[]> = new Map();
  #shapeCount = 0;
  #last: Shape | undefined;

  constructor(depth: number, sortKeys: boolean) {
    this.#sortKeys = sortKeys;
    this.indent = "  ".repeat(depth);
    this.lineBreak = `\n${this.indent}`;
    this.item = flat(this.lineBreak, "- ");
  }

  /** Returns the object's formatted keys in output order. */
  keysOf(object: JsonObject): readonly KeyLine[] {
    const names = Object.keys(object);
    const expected = this.#last?.next;
    const shape = expected !== undefined && areAlike(expected.names, names) ? expected : this.#shapeOf(names);
    if (this.#last !== undefined) this.#last.next = shape;
    this.#last = names.length <= MAX_SHAPE_LENGTH ? shape : undefined;
    return shape.keys;
  }

  #shapeOf(names: readonly string[]): Shape {
    const [first = ""] = names;
    for (const shape of this.#shapes.get(first) ?? []) if (areAlike(shape.names, names)) return shape;
    const sorted = this.#sortKeys ? names.toSorted(byCodeUnit) : names;
    const shape = { names, keys: sorted.map((name) => this.#key(name)), next: undefined };
    if (names.length <= MAX_SHAPE_LENGTH) this.#addShape(first, shape);
    return shape;
  }

  #addShape(first: string, shape: Shape): void {
    if (this.#shapeCount >= MAX_SHAPES) {
      this.#shapes.clear();
      this.#shapeCount = 0;
    }
    this.#shapeCount += 1;
    const alike = this.#shapes.get(first);
    if (alike === undefined || alike.length >= MAX_ALIKE) this.#shapes.set(first, [shape]);
    else alike.push(shape);
  }

  #key(name: string): KeyLine {
    const known = this.#keys.get(name);
    if (known !== undefined) return known;
    const text = formatYamlKey(name, this.indent);
    const isExplicit = text.length > MAX_KEY_LENGTH;
    const scalar = isExplicit ? `? ${text}${this.lineBreak}: ` : `${text}: `;
    const block = isExplicit ? scalar : `${text}:`;
    const key = {
      name,
      first: new LineStart(scalar, block, isExplicit),
      other: new LineStart(flat(this.lineBreak, scalar), flat(this.lineBreak, block), isExplicit),
      hasLoneSurrogate: loneSurrogate.test(name),
    };
    if (this.#keys.size >= MAX_KEYS) this.#keys.clear();
    this.#keys.set(name, key);
    return key;
  }
}

/** Beyond this many distinct keys, they are user data and not worth caching. */
const MAX_KEYS = 1000;

/** Mappings that are larger or more varied than this are also treated as user data. */
const MAX_SHAPE_LENGTH = 32;
const MAX_SHAPES = 500;

/** Maximum cached shapes with the same first key. They are searched linearly. */
const MAX_ALIKE = 8;

/** Joins into one contiguous string. V8 keeps the result of `+` as a tree, which it walks again wherever it is written. */
function flat(start: string, end: string): string {
  return [start, end].join("");
}

function areAlike(names: readonly string[], others: readonly string[]): boolean {
  if (names.length !== others.length) return false;
  for (let index = 0; index < names.length; index += 1) if (names[index] !== others[index]) return false;
  return true;
}

class YamlWriter {
  readonly #lenient: boolean;
  readonly #onDoubt: (() => void) | undefined;
  readonly #tidy: TidyYamlOptions | undefined;
  readonly #levels: Level[] = [];
  #document: JsonValue | undefined;

  constructor(options: YamlWriteOptions, tidy?: TidyYamlOptions) {
    this.#lenient = options.lenient ?? defaults.lenient;
    this.#onDoubt = options.onDoubt;
    this.#tidy = tidy;
  }

  format(document: JsonValue | undefined): string {
    if (document === undefined && this.#lenient) return "\n";
    this.#document = document;
    const text = this.#block(document, 0, true) || this.#scalar(document, 0);
    this.#document = undefined;
    return `${text}\n`;
  }

  /** Returns `""` for a scalar or an empty collection. `goesOn`: the first line has already been started. */
  #block(container: JsonValue | undefined, depth: number, goesOn: boolean): string {
    if (typeof container !== "object" || container === null) return "";
    if (this.#tidy?.accept(container) === false) throw NOT_ACCEPTED;
    if (depth >= MAX_DEPTH && Object.keys(container).length > 0) throw this.#refusal();
    const level = this.#level(depth);
    return isJsonArray(container)
      ? this.#list(container, level, depth, goesOn)
      : this.#mapping(container, level, depth, goesOn);
  }

  #mapping(object: JsonObject, level: Level, depth: number, goesOn: boolean): string {
    let text = "";
    let isBegun = goesOn;
    for (const key of level.keysOf(object)) {
      const member = object[key.name];
      if (this.#isAbsent(member)) continue;
      if (key.hasLoneSurrogate) this.#doubt();
      const start = isBegun ? key.first : key.other;
      isBegun = false;
      if (typeof member === "string") text += start.lineOf(member) ?? this.#textLine(start, member, depth + 1);
      else {
        const block = this.#block(member, depth + 1, start.isExplicit);
        text += block === "" ? start.scalar + this.#scalar(member, depth + 1) : start.block + block;
      }
    }
    return text;
  }

  /** Whether a mapping member is omitted. */
  #isAbsent(member: JsonValue | undefined): boolean {
    if (member === undefined) return !this.#lenient || this.#tidy !== undefined;
    return member === null && this.#tidy !== undefined;
  }

  #textLine(start: LineStart, text: string, depth: number): string {
    const formatted = this.#string(text, this.#level(depth).indent);
    if (formatted === text || !loneSurrogate.test(text)) start.remember(text, formatted);
    return start.scalar + formatted;
  }

  #list(list: JsonArray, level: Level, depth: number, goesOn: boolean): string {
    let text = "";
    let isBegun = goesOn;
    for (const item of list) {
      if (item === undefined) this.#doubt();
      text += isBegun ? "- " : level.item;
      isBegun = false;
      text += this.#block(item, depth + 1, true) || this.#scalar(item, depth + 1);
    }
    return text;
  }

  /** Also an empty list or mapping. */
  #scalar(value: JsonValue | undefined, depth: number): string {
    if (typeof value === "string") return this.#string(value, this.#level(depth).indent);
    if (typeof value === "number") return this.#number(value);
    if (value === null || typeof value === "boolean" || typeof value === "bigint") return String(value);
    if (typeof value === "object") return this.#empty(value);
    if (value === undefined && this.#lenient) return "null";
    throw this.#refusal();
  }

  #string(text: string, indent: string): string {
    const formatted = formatYamlString(text, indent);
    if (formatted !== text && loneSurrogate.test(text)) this.#doubt();
    return formatted;
  }

  #number(number: number): string {
    if (Number.isSafeInteger(number)) return Object.is(number, -0) ? "-0" : String(number);
    if (Number.isFinite(number)) {
      if (Number.isInteger(number)) this.#onDoubt?.();
      return String(number);
    }
    this.#doubt();
    return Number.isNaN(number) ? ".nan" : `${number < 0 ? "-" : ""}.inf`;
  }

  #doubt(): void {
    if (!this.#lenient) throw this.#refusal();
    this.#onDoubt?.();
  }

  #empty(container: JsonArray | JsonObject): string {
    if (isJsonArray(container)) return "[]";
    if (isOpaque(container)) throw this.#refusal();
    return "{}";
  }

  #level(depth: number): Level {
    let level = this.#levels[depth];
    if (level === undefined) {
      level = new Level(depth, depth > 0 && this.#tidy?.sortKeys === true);
      this.#levels[depth] = level;
    }
    return level;
  }

  /** The error's path is computed only on failure, to keep the normal path fast. */
  #refusal(): SlipwayError {
    const { path, fact } = findJsonProblem(this.#document, { maxDepth: MAX_DEPTH }) ?? { path: "", fact: "unknown" };
    return new SlipwayError(`${path === "" ? "the value" : path}: ${fact}. Put a JSON value there.`, {
      code: "INVALID_VALUE",
    });
  }
}

const loneSurrogate = /[\ud800-\udfff]/u;
