import { isJsonArray, type JsonArray, type JsonObject, type JsonValue } from "../json/json.ts";
import { findJsonProblem, isOpaque } from "../json/json-problem.ts";
import { SlipwayError } from "../meta/errors.ts";
import { byCodeUnit } from "../util/order.ts";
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
 * {@link formatYamlDocument} for many documents: faster, since it reuses the text that they have in common.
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

/** Limits on what a writer remembers: keys per depth, layouts per slot, and slots in total. */
const MAX_KEYS = 1000;
const MAX_LAYOUTS = 16;
const MAX_SLOTS = 20_000;

/** In UTF-16 code units. Longer texts are not compacted, because every level of nesting would copy them again. */
const MAX_COMPACTED = 1024;

/** The text before a value: a key with its colon, or the dash of a list item. */
interface Prefix {
  /** The unformatted key, if there is one. */
  readonly name: string;
  readonly hasLoneSurrogate: boolean;
  /** Separates the entry from the previous one. */
  readonly lineBreak: string;
  /** Before a scalar, or an empty list or mapping. */
  readonly scalar: string;
  /** Before a block collection. */
  readonly block: string;
}

const noPrefix: Prefix = { name: "", hasLoneSurrogate: false, lineBreak: "", scalar: "", block: "" };

/** The indentation and prefixes for one depth. */
class Level {
  readonly indent: string;
  readonly item: Prefix;
  readonly #keys: Map<string, Prefix> = new Map();

  constructor(depth: number) {
    this.indent = "  ".repeat(depth);
    this.item = { name: "", hasLoneSurrogate: false, lineBreak: flat("\n", this.indent), scalar: "- ", block: "- " };
  }

  key(name: string): Prefix {
    const known = this.#keys.get(name);
    if (known !== undefined) return known;
    const { lineBreak } = this.item;
    const text = formatYamlKey(name, this.indent);
    const isExplicit = text.length > MAX_KEY_LENGTH;
    const scalar = isExplicit ? `? ${text}${lineBreak}: ` : flat(text, ": ");
    const block = isExplicit ? scalar : flat(text, `:${lineBreak}  `);
    const key = { name, hasLoneSurrogate: loneSurrogate.test(name), lineBreak, scalar, block };
    if (this.#keys.size >= MAX_KEYS) this.#keys.clear();
    this.#keys.set(name, key);
    return key;
  }
}

/** A mapping's property names in their original order, and their slots in output order. */
interface Layout {
  readonly names: readonly string[];
  readonly slots: readonly Slot[];
}

const UNWRITTEN: unique symbol = Symbol("unwritten");
const OMITTED: unique symbol = Symbol("omitted");

/** A position in a document, such as `spec.ports[0].name`, with the text that was last written there. */
class Slot {
  readonly prefix: Prefix;
  /** What the text was made from: a scalar, or the slots of a collection. */
  content: unknown = UNWRITTEN;
  /** The prefix and the value. Empty for an omitted member. */
  text = "";
  /** The mappings that have been here. */
  layouts: Layout[] | undefined;
  /** The items of the last list that was here. */
  items: readonly Slot[] | undefined;
  #line: string | undefined;
  #isCompact = false;

  constructor(prefix: Prefix) {
    this.prefix = prefix;
  }

  set(content: unknown, text: string): void {
    this.content = content;
    this.text = text;
    this.#line = undefined;
    this.#isCompact = false;
  }

  /** Returns the text after a line break. It is compacted when it is used for the second time. */
  line(): string {
    if (this.#line === undefined) this.#line = this.prefix.lineBreak + this.text;
    else if (!this.#isCompact && this.text.length <= MAX_COMPACTED) {
      this.#line = flat(this.prefix.lineBreak, this.text);
      this.#isCompact = true;
    }
    return this.#line;
  }
}

function joinSlots(slots: readonly Slot[]): string {
  let text = "";
  for (let index = 0; index < slots.length; index += 1) {
    const slot = slots[index] as Slot;
    if (slot.content !== OMITTED) text = text.length === 0 ? slot.text : text + slot.line();
  }
  return text;
}

/** Joins into one contiguous string. V8 keeps the result of `+` as a tree, which it walks again wherever it is written. */
function flat(start: string, end: string): string {
  return [start, end].join("");
}

/** Whether the object has exactly these properties, in this order. Unlike `Object.keys`, this allocates nothing. */
function hasNames(object: JsonObject, names: readonly string[]): boolean {
  let count = 0;
  for (const name in object) {
    // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 optimizes only this form away in a for-in loop
    if (!Object.prototype.hasOwnProperty.call(object, name)) continue;
    if (count === names.length || name !== names[count]) return false;
    count += 1;
  }
  return count === names.length;
}

/**
 * Objects of one kind have most of their values in common. The writer compares each document with a tree of slots left
 * by the previous ones, and formats only what differs. It reads every value, so documents may be changed between calls.
 */
class YamlWriter {
  readonly #lenient: boolean;
  readonly #onDoubt: (() => void) | undefined;
  readonly #tidy: TidyYamlOptions | undefined;
  readonly #levels: Level[] = [];
  #document: JsonValue | undefined;
  /** Dropped after an error or a doubt, which the next document with the same value must raise again. */
  #root: Slot | undefined;
  #slotCount = 0;

  constructor(options: YamlWriteOptions, tidy?: TidyYamlOptions) {
    this.#lenient = options.lenient ?? defaults.lenient;
    this.#onDoubt = options.onDoubt;
    this.#tidy = tidy;
  }

  format(document: JsonValue | undefined): string {
    if (document === undefined && this.#lenient) return "\n";
    this.#document = document;
    if (this.#root === undefined || this.#slotCount > MAX_SLOTS) {
      this.#root = new Slot(noPrefix);
      this.#slotCount = 0;
    }
    const root = this.#root;
    try {
      this.#update(root, document, 0);
      return `${root.text}\n`;
    } catch (error) {
      this.#root = undefined;
      throw error;
    } finally {
      this.#document = undefined;
    }
  }

  /** Writes `value` into `slot`. Returns whether its text may have changed. */
  #update(slot: Slot, value: JsonValue | undefined, depth: number): boolean {
    if (slot.prefix.hasLoneSurrogate) this.#doubt();
    if (typeof value === "object" && value !== null) return this.#updateCollection(slot, value, depth);
    if (Object.is(slot.content, value)) return false;
    slot.set(value, slot.prefix.scalar + this.#scalar(value, depth));
    return true;
  }

  #updateCollection(slot: Slot, value: JsonArray | JsonObject, depth: number): boolean {
    if (this.#tidy?.accept(value) === false) throw NOT_ACCEPTED;
    const isList = isJsonArray(value);
    const slots = isList ? this.#itemSlots(slot, value.length, depth) : this.#memberSlots(slot, value, depth);
    if (depth >= MAX_DEPTH && slots.length > 0) throw this.#refusal();
    if (!isList && slots.length === 0 && isOpaque(value)) throw this.#refusal();
    const hasChanged = isList ? this.#updateItems(slots, value, depth) : this.#updateMembers(slots, value, depth);
    if (!hasChanged && slot.content === slots) return false;
    const block = joinSlots(slots);
    slot.set(slots, block.length > 0 ? slot.prefix.block + block : slot.prefix.scalar + (isList ? "[]" : "{}"));
    return true;
  }

  #updateItems(slots: readonly Slot[], list: JsonArray, depth: number): boolean {
    let hasChanged = false;
    for (let index = 0; index < slots.length; index += 1) {
      const item = list[index];
      if (item === undefined) this.#doubt();
      if (this.#update(slots[index] as Slot, item, depth + 1)) hasChanged = true;
    }
    return hasChanged;
  }

  #updateMembers(slots: readonly Slot[], object: JsonObject, depth: number): boolean {
    let hasChanged = false;
    for (let index = 0; index < slots.length; index += 1) {
      const slot = slots[index] as Slot;
      const member = object[slot.prefix.name];
      if (typeof member === "string" && member === slot.content) continue;
      if (!this.#isOmitted(member)) {
        if (this.#update(slot, member, depth + 1)) hasChanged = true;
      } else if (slot.content !== OMITTED) {
        slot.set(OMITTED, "");
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  #isOmitted(member: JsonValue | undefined): boolean {
    if (member === undefined) return !this.#lenient || this.#tidy !== undefined;
    return member === null && this.#tidy !== undefined;
  }

  #itemSlots(slot: Slot, length: number, depth: number): readonly Slot[] {
    if (slot.items?.length === length) return slot.items;
    const items = slot.items?.slice(0, length) ?? [];
    while (items.length < length) items.push(this.#newSlot(this.#level(depth).item));
    slot.items = items;
    return items;
  }

  #memberSlots(slot: Slot, object: JsonObject, depth: number): readonly Slot[] {
    const { layouts = [] } = slot;
    for (let index = 0; index < layouts.length; index += 1) {
      const layout = layouts[index] as Layout;
      if (hasNames(object, layout.names)) return layout.slots;
    }
    const names = Object.keys(object);
    const slots = this.#newMemberSlots(names, depth);
    slot.layouts = [{ names, slots }, ...layouts.slice(0, MAX_LAYOUTS - 1)];
    return slots;
  }

  #newMemberSlots(names: readonly string[], depth: number): Slot[] {
    const level = this.#level(depth);
    const ordered = depth > 0 && this.#tidy?.sortKeys === true ? names.toSorted(byCodeUnit) : names;
    return ordered.map((name) => this.#newSlot(level.key(name)));
  }

  #newSlot(prefix: Prefix): Slot {
    this.#slotCount += 1;
    return new Slot(prefix);
  }

  #scalar(value: JsonValue | undefined, depth: number): string {
    if (typeof value === "string") return this.#string(value, this.#level(depth).indent);
    if (typeof value === "number") return this.#number(value);
    if (value === null || typeof value === "boolean" || typeof value === "bigint") return String(value);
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
      if (Number.isInteger(number)) this.#reportDoubt();
      return String(number);
    }
    this.#doubt();
    return Number.isNaN(number) ? ".nan" : `${number < 0 ? "-" : ""}.inf`;
  }

  #doubt(): void {
    if (!this.#lenient) throw this.#refusal();
    this.#reportDoubt();
  }

  #reportDoubt(): void {
    this.#root = undefined;
    this.#onDoubt?.();
  }

  #level(depth: number): Level {
    let level = this.#levels[depth];
    if (level === undefined) {
      level = new Level(depth);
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
