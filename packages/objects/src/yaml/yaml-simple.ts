import type { JsonValue, MutableJsonObject } from "../json/json.ts";
import { ownText } from "../util/own-text.ts";
import { resolvePlainScalar } from "./yaml-scalar.ts";

/** Characters that rule out the fast path, including tabs, CR and any other Unicode whitespace or line break. */
const otherCharacter = /[^\n\x20-\x7e\xa1-\u167f\u1681-\u1fff\u2010-\u2027\u2030-\u205e\u2060-\u2fff\u3001-\ud7ff]/;
const entry = /(?:[A-Za-z_][\w./-]{0,250}|"[^"\\\n]{0,250}"):(?: +|(?=\n))/y;
const flowScalar = /[\w./-]+(?: [\w./-]+)*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\n]|'')*'/y;
const MAX_DEPTH = 100;
/** Regular expressions that try alternatives for each character run out of stack on many millions of them. */
const MAX_LINE = 100_000;

/** Thrown to fall back to the full parser. */
const notSimple = new Error("not simple");

/**
 * A fast path for common YAML, many times faster than the parser. Supports block mappings and lists, wrapped
 * scalars, `|` blocks and simple flow collections on one line, with the same results as the parser. Returns `undefined` for anything
 * else, valid or not.
 *
 * @param text must end with a line break.
 * @param isWide `SourceText.isWide` of the file that contains the text
 */
export function readSimpleYaml(
  text: string,
  isWide = false,
): { readonly value: JsonValue; readonly offset: number } | undefined {
  if (otherCharacter.test(text)) return undefined;
  try {
    return new SimpleReader(text, isWide).read();
  } catch (error) {
    if (error === notSimple || error instanceof SyntaxError) return undefined; // of JSON.parse
    throw error;
  }
}

class SimpleReader {
  readonly #text: string;
  readonly #isWide: boolean;
  /** The first character of the next line's content, and how far it is indented; -1 at the end. */
  #offset = 0;
  #indent = 0;
  #depth = 0;

  constructor(text: string, isWide: boolean) {
    this.#text = text;
    this.#isWide = isWide;
  }

  read(): { readonly value: JsonValue; readonly offset: number } {
    this.#goTo(0);
    const offset = this.#offset;
    if (this.#indent !== 0 || this.#isItem()) throw notSimple;
    const value = this.#mapping(0);
    if (this.#offset < this.#text.length) throw notSimple;
    return { value, offset };
  }

  /** Advances to the first line at or after `start` that is neither blank nor a comment. */
  #goTo(start: number): void {
    let line = start;
    while (line < this.#text.length) {
      let offset = line;
      while (this.#text.charCodeAt(offset) === 0x20) offset += 1;
      const code = this.#text.charCodeAt(offset);
      if (code !== 0x0a && code !== 0x23) {
        this.#offset = offset;
        this.#indent = offset - line;
        return;
      }
      line = this.#text.indexOf("\n", offset) + 1;
    }
    this.#offset = line;
    this.#indent = -1;
  }

  #isItem(): boolean {
    const next = this.#text.charCodeAt(this.#offset + 1);
    return this.#text.charCodeAt(this.#offset) === 0x2d && (next === 0x20 || next === 0x0a);
  }

  #mapping(indent: number): JsonValue {
    this.#enter();
    const object: MutableJsonObject = {};
    while (this.#indent === indent && !this.#isItem()) {
      const name = this.#newKey(object);
      object[name] = this.#value(entry.lastIndex, indent, true);
    }
    return this.#leave(object, indent);
  }

  #newKey(object: MutableJsonObject): string {
    const key = this.#key();
    if (key === "__proto__" || Object.hasOwn(object, key)) throw notSimple;
    return this.#isWide ? ownText(key) : key;
  }

  /** Reads a key and leaves `entry.lastIndex` just after it. */
  #key(): string {
    const start = this.#offset;
    entry.lastIndex = start;
    if (!entry.test(this.#text)) throw notSimple;
    if (this.#text.charCodeAt(start) === 0x22) return this.#text.slice(start + 1, this.#text.indexOf('"', start + 1));
    const name = this.#text.slice(start, this.#text.indexOf(":", start));
    if (!isSurelyText(name) && resolvePlainScalar(name).type !== "str") throw notSimple;
    return name;
  }

  #list(indent: number): JsonValue {
    this.#enter();
    const items: JsonValue[] = [];
    while (this.#indent === indent && this.#isItem()) {
      let start = this.#offset + 1;
      while (this.#text.charCodeAt(start) === 0x20) start += 1;
      const column = indent + start - this.#offset;
      entry.lastIndex = start;
      const isMapping = entry.test(this.#text);
      this.#offset = start;
      if (isMapping || this.#isItem()) {
        this.#indent = column;
        items.push(isMapping ? this.#mapping(column) : this.#list(column));
      } else {
        items.push(this.#value(start, indent, false));
      }
    }
    return this.#leave(items, indent);
  }

  #enter(): void {
    this.#depth += 1;
    if (this.#depth > MAX_DEPTH) throw notSimple;
  }

  /** The next line must not be indented further, which would be a multi-line scalar or an error. */
  #leave(value: JsonValue, indent: number): JsonValue {
    if (this.#indent > indent) throw notSimple;
    this.#depth -= 1;
    return value;
  }

  /** Reads the value at `start` for a key or dash at `indent`, and advances to the following line. */
  #value(start: number, indent: number, ofKey: boolean): JsonValue {
    const end = this.#text.indexOf("\n", start);
    const text = this.#text.slice(start, end).trimEnd();
    if (text === "|" || text === "|-") return this.#block(end + 1, indent, text === "|");
    this.#goTo(end + 1);
    if (text.startsWith("[") || text.startsWith("{")) return this.#flowLine(start, start + text.length);
    if (text !== "") return scalar(this.#indent > indent ? this.#folded(text, end, indent) : text);
    if (this.#isItem() && (this.#indent > indent || (ofKey && this.#indent === indent)))
      return this.#list(this.#indent);
    return this.#indent > indent ? this.#mapping(this.#indent) : null;
  }

  /** Reads a flow collection that fills the text from `start` to `end`, and leaves the position as it is. */
  #flowLine(start: number, end: number): JsonValue {
    if (end - start > MAX_LINE) throw notSimple;
    const next = this.#offset;
    this.#offset = start;
    const value = this.#flow();
    if (this.#offset !== end) throw notSimple;
    this.#offset = next;
    return value;
  }

  #flow(): JsonValue {
    if (this.#takes("[")) {
      const items: JsonValue[] = [];
      this.#flowMembers("]", () => items.push(this.#flow()));
      return items;
    }
    if (this.#takes("{")) {
      const object: MutableJsonObject = {};
      this.#flowMembers("}", () => {
        const name = this.#newKey(object);
        this.#offset = entry.lastIndex;
        object[name] = this.#flow();
      });
      return object;
    }
    flowScalar.lastIndex = this.#offset;
    const [text] = flowScalar.exec(this.#text) ?? [];
    if (text === undefined) throw notSimple;
    this.#offset += text.length;
    return scalar(text);
  }

  #flowMembers(close: string, readMember: () => void): void {
    this.#enter();
    if (!this.#takes(close)) {
      do {
        this.#offset += this.#blanks(this.#offset);
        readMember();
      } while (this.#takes(","));
      if (!this.#takes(close)) throw notSimple;
    }
    this.#depth -= 1;
  }

  /** Advances past `character` if only spaces come before it. */
  #takes(character: string): boolean {
    const offset = this.#offset + this.#blanks(this.#offset);
    if (this.#text[offset] !== character) return false;
    this.#offset = offset + 1;
    return true;
  }

  /** Joins a scalar that was wrapped at spaces, as in generated CRDs. Its first line is `first`, which ends at `end`. */
  #folded(first: string, end: number, indent: number): string {
    const lines = [first];
    for (let start = end + 1; this.#indent > indent; this.#goTo(start)) {
      if (this.#offset - this.#indent !== start) throw notSimple; // a blank line or a comment was skipped
      start = this.#text.indexOf("\n", start) + 1;
      lines.push(this.#text.slice(this.#offset, start).trimEnd());
    }
    const text = lines.join(" ");
    if (text.includes(" #") || lines.some((line) => line.endsWith("\\"))) throw notSimple;
    return text;
  }

  #block(start: number, indent: number, hasEnd: boolean): JsonValue {
    let line = start;
    let margin = -1;
    const lines: string[] = [];
    while (line < this.#text.length) {
      let offset = line;
      while (this.#text.charCodeAt(offset) === 0x20) offset += 1;
      const end = this.#text.indexOf("\n", offset);
      if (margin === -1) margin = offset - line;
      if (offset === end) {
        if (lines.length === 0 || offset - line > margin) throw notSimple;
        lines.push("");
      } else if (offset - line < margin || margin <= indent) {
        break;
      } else {
        lines.push(this.#text.slice(line + margin, end));
      }
      line = end + 1;
    }
    if (lines.length === 0 || this.#text.charCodeAt(line + this.#blanks(line)) === 0x23) throw notSimple;
    while (lines.at(-1) === "") lines.pop();
    this.#goTo(line);
    return lines.join("\n") + (hasEnd ? "\n" : "");
  }

  #blanks(line: number): number {
    let blanks = 0;
    while (this.#text.charCodeAt(line + blanks) === 0x20) blanks += 1;
    return blanks;
  }
}

/** A scalar that starts with a letter is a string unless it is a keyword, and those have at most five letters. */
function isSurelyText(plain: string): boolean {
  const letter = plain.charCodeAt(0) | 0x20;
  return plain.length > 5 && letter >= 0x61 && letter <= 0x7a;
}

const simplePlain = /^(?:[A-Za-z0-9_./+~$(^;<=\\\xa1-\ud7ff]|-[A-Za-z0-9.]|--[A-Za-z0-9])/;
const doubleQuoted = /^"(?:[^"\\]|\\["\\nt ])*"$/;
const singleQuoted = /^'(?:[^']|'')*'$/;

function scalar(text: string): JsonValue {
  if (text.length > MAX_LINE) throw notSimple;
  switch (text.charCodeAt(0)) {
    case 0x22:
      if (!doubleQuoted.test(text)) throw notSimple;
      return JSON.parse(text.replace(/\\./g, (escaped) => (escaped === "\\ " ? " " : escaped)));
    case 0x27:
      if (!singleQuoted.test(text)) throw notSimple;
      return text.slice(1, -1).replaceAll("''", "'");
  }
  const comment = text.indexOf(" #");
  const plain = comment === -1 ? text : text.slice(0, comment).trimEnd();
  if (!simplePlain.test(plain) || plain.includes(": ") || plain.endsWith(":")) throw notSimple;
  if (isSurelyText(plain)) return plain;
  const { type, value } = resolvePlainScalar(plain);
  if (type === "float" && !Number.isFinite(value)) throw notSimple;
  return value;
}
