import { parseDouble } from "./functions/conversions.ts";
import { parseInteger } from "./time.ts";
import { Unsigned, type Value } from "./value.ts";

export class LiteralError extends Error {}

/** Parses a signed decimal or hexadecimal literal, such as `-0xff`. */
export function readInt(text: string): bigint {
  const [, sign, digits = ""] = /^(-?)(.*)$/.exec(text) ?? [];
  const magnitude = readDigits(digits);
  const value = magnitude !== undefined && sign === "-" ? -magnitude : magnitude;
  if (value === undefined || BigInt.asIntN(64, value) !== value) throw new LiteralError("invalid int literal");
  return value;
}

export function readUint(text: string): Unsigned {
  const value = readDigits(text.slice(0, -1));
  if (value === undefined || BigInt.asUintN(64, value) !== value) throw new LiteralError("invalid uint literal");
  return new Unsigned(value);
}

/** `undefined` when there are more digits than 64 bits hold. */
function readDigits(text: string): bigint | undefined {
  if (!text.startsWith("0x")) return parseInteger(text);
  const digits = text.slice(2).replace(/^0+(?=.)/, "");
  return digits.length > 16 ? undefined : BigInt(`0x${digits}`);
}

export function readFloat(text: string): number {
  const value = parseDouble(text);
  if (value === undefined) throw new LiteralError("invalid double literal");
  return value;
}

const utf8 = new TextEncoder();

export function readBytes(text: string): Value {
  const { content, isRaw } = unquote(text.slice(1));
  if (isRaw || !content.includes("\\")) return utf8.encode(content);
  if (/\\[uU]/.test(content.replaceAll("\\\\", ""))) throw new LiteralError("unable to unescape string");
  const bytes: number[] = [];
  for (const [part] of content.matchAll(escapes)) {
    const code = codeOf(part);
    if (code === undefined) bytes.push(...utf8.encode(part));
    else bytes.push(code & 0xff);
  }
  return Uint8Array.from(bytes);
}

export function readString(text: string): string {
  const { content, isRaw } = unquote(text);
  if (isRaw || !content.includes("\\")) return content;
  return content.replace(escapes, (part) => {
    const code = codeOf(part);
    if (code === undefined) return part;
    if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) throw new LiteralError("invalid unicode code point");
    return String.fromCodePoint(code);
  });
}

function unquote(text: string): { readonly content: string; readonly isRaw: boolean } {
  const isRaw = /^[rR]/.test(text);
  const normalized = (isRaw ? text.slice(1) : text).replace(/\r\n?/g, "\n");
  const quotes = /^(?:"""|''')/.test(normalized) && normalized.length >= 6 ? 3 : 1;
  return { content: normalized.slice(quotes, -quotes), isRaw };
}

/** Matches one escape sequence or a run of plain characters. */
const escapes = /\\(?:[0-3][0-7]{2}|[xX].{2}|u.{4}|U.{8}|.)|[^\\]+/gsu;

const named: Readonly<Record<string, number>> = { a: 7, b: 8, f: 12, n: 10, r: 13, t: 9, v: 11 };

/** Returns the code point of an escape sequence; `undefined` for plain text. */
function codeOf(part: string): number | undefined {
  if (!part.startsWith("\\")) return undefined;
  const letter = part.charAt(1);
  if (part.length === 2) return named[letter] ?? letter.charCodeAt(0);
  return /\d/.test(letter) ? Number.parseInt(part.slice(1), 8) : Number.parseInt(part.slice(2), 16);
}
