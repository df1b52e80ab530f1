import { endOfText } from "../util/end-of-text.ts";
import { resolvePlainScalar } from "./yaml-scalar.ts";

/**
 * Formats a string value as a plain scalar, a quoted scalar or a literal block indented by `indent`. An empty `indent`
 * means that the string is the whole document.
 *
 * The output matches the `yaml` package (2.9.1, YAML 1.1, no line folding), except that strings kubectl would misread
 * are quoted and escaped.
 */
export function formatYamlString(text: string, indent: string): string {
  if (isSimple(text)) return text;
  if (needsEscapes.test(text)) return doubleQuote(text, indent);
  if (text.includes("\n")) return isFitForBlock(text, indent) ? literalBlock(text, indent) : quote(text, indent);
  if (!isFitForPlain(text) || lineSeparator.test(text)) return quote(text, indent);
  if (indent !== "") return text;
  if (atMargin.test(text)) return literalBlock(text, indent);
  return looksLikeJson.test(text) ? quote(text, indent) : text;
}

/** A string as a key, bare or in quotes, always in one line. `indent` is that of its mapping. */
export function formatYamlKey(text: string, indent: string): string {
  if (isSimple(text)) return text;
  if (needsEscapes.test(text)) return doubleQuote(text, undefined);
  const isPlain =
    isFitForPlain(text) &&
    !lineSeparator.test(text) &&
    !text.includes("\n") &&
    text !== "<<" && // a merge
    (indent !== "" || !(atMargin.test(text) || looksLikeJson.test(text)));
  return isPlain ? text : quote(text, undefined);
}

/** Characters that kubectl treats as line breaks but the `yaml` package does not. */
const lineSeparator = /[\u2028\u2029]/;

/**
 * Characters that YAML allows only as escapes: controls, lone surrogates and two noncharacters. Also the byte order
 * mark, which makes kubectl drop another character if it happens to start an input chunk.
 */
const needsEscapes = /[^\t\n -~\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd\u{10000}-\u{10ffff}]/u;

/** Matches document markers and directives at the start of a line. */
const atMargin = /^(?:%|---|\.\.\.)/m;

/** kubectl tries JSON first if the input starts with a brace after any whitespace. */
const looksLikeJson = /^\s+\{/;

/** Where each ASCII character is safe in a plain scalar. */
const characters = {
  /** Safe after the first position. */
  inside: mark("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-./+=@$%^&*()[]{}<>~|;,!?'\"`\\"),
  /** Also safe in the first position, because no keyword or number starts with them. */
  first: mark("ABCDGHIJKLMPQRSUVWXZabcdghijklmpqrsuvwxz_/$^();=\\"),
};

function mark(marked: string): Uint8Array {
  const table = new Uint8Array(128);
  for (const character of marked) table[character.charCodeAt(0)] = 1;
  return table;
}

const COLON = 0x3a;
const SPACE = 0x20;

/** A quick check that `text` never needs quotes. Most strings in Kubernetes objects pass. */
function isSimple(text: string): boolean {
  const { first, inside } = characters;
  if (first[text.charCodeAt(0)] !== 1 && !beginsLongWord(text)) return false;
  for (let index = 1; index < text.length; index += 1) {
    const code = text.charCodeAt(index);
    if (inside[code] === 1) continue;
    // A colon or space is allowed between two safe characters.
    if ((code !== COLON && code !== SPACE) || inside[text.charCodeAt(index + 1)] !== 1) return false;
    index += 1;
  }
  return true;
}

/** Keywords have at most five letters, and `e5` is a number. */
function beginsLongWord(text: string): boolean {
  return text.length > 5 ? /^[fnotyFNOTY]|^[eE][A-Za-z]|^--[a-z]/.test(text) : /^[eE][A-Za-z]/.test(text);
}

/** An indicator at the start, a colon or a hash sign that means something, or blanks at an end. */
const notPlain = /^[\t ,[\]{}#&*!|>'"%@`]|^[?-](?:[ \t]|$)|:[ \t]|[\t ]#|[\t :]$/;

/** Whether `text`, of one line, would be read as itself without quotes. */
function isFitForPlain(text: string): boolean {
  return text !== "" && !notPlain.test(text) && !isOtherType(text);
}

/** YAML 1.1 keywords that do not resolve to strings. */
const words: ReadonlySet<string> = new Set([
  ..."y Y yes Yes YES n N no No NO on On ON off Off OFF".split(" "),
  ..."true True TRUE false False FALSE null Null NULL ~".split(" "),
]);

/** YAML 1.1 numbers (including base 60) and timestamps. */
const numbers: readonly RegExp[] = [
  /^[-+]?(?:0b[01_]+|0x[\da-fA-F_]+|\d[\d_]*)$/,
  /^[-+]?(?:\d[\d_]*)?(?:\.[\d_]*)?[eE][-+]?\d+$/,
  /^[-+]?(?:\d[\d_]*)?\.[\d_]*$/,
  /^(?:[-+]?\.(?:inf|Inf|INF)|\.nan|\.NaN|\.NAN)$/,
  /^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/,
  /^\d{4}-\d\d?-\d\d?(?:(?:[tT]|[ \t]+)\d\d?:\d\d?:\d\d?(?:\.\d+)?(?:[ \t]*(?:Z|[-+][012]?\d(?::\d\d)?))?)?$/,
];

/** Letters that never occur in a number or timestamp. Most quantities contain one. */
const inNoNumber = /[g-hj-mp-su-wyG-HJ-MP-SU-WY]/;

/** Whether YAML 1.1 or kubectl (which has more number formats but no timestamps) would read it as a non-string. */
function isOtherType(text: string): boolean {
  if (words.has(text)) return true;
  if (!/^[-+.\deE]/.test(text) || inNoNumber.test(text)) return false;
  return numbers.some((number) => number.test(text)) || resolvePlainScalar(text).type !== "str";
}

/** Single quotes only around text that has double ones and no single ones. Without an `indent` it stays in one line. */
function quote(text: string, indent: string | undefined): string {
  const isSingle = text.includes('"') && !text.includes("'") && !text.includes("\n");
  const quoted = `'${text}'`;
  return isSingle && keepsSeparators(quoted, indent) ? quoted : doubleQuote(text, indent);
}

/** Whether kubectl preserves the line separators in `quoted`. It does not allow them in keys. */
function keepsSeparators(quoted: string, indent: string | undefined): boolean {
  return !lineSeparator.test(quoted) || (indent !== undefined && !foldedSeparator.test(quoted));
}

/** Matches a separator that would be folded with adjacent whitespace, or that appears to end the document. */
const foldedSeparator = /[\s\\][\u2028\u2029]|[\u2028\u2029](?:\s|---|\.\.\.)/;

const escapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  "\\": "\\\\",
  "\0": "\\0",
  "\x07": "\\a",
  "\b": "\\b",
  "\t": "\\t",
  "\v": "\\v",
  "\f": "\\f",
  "\r": "\\r",
  "\x1b": "\\e",
  "\x85": "\\N",
  "\u2028": "\\L",
  "\u2029": "\\P",
};

const toEscape = /["\\]|[^\n -~\xa0-\ud7ff\ue000-\ufefe\uff00-\ufffd\u{10000}-\u{10ffff}]/gu;

/** Double-quoted strings may span lines once their JSON form reaches this length. */
const MIN_LENGTH_OF_LINES = 40;

function doubleQuote(text: string, indent: string | undefined): string {
  const quoted = `"${escapeLines(text.replace(toEscape, escapeCharacter), text, indent)}"`;
  return keepsSeparators(quoted, indent) ? quoted : quoted.replace(/[\u2028\u2029]/g, escapeCharacter);
}

/** Encodes the line breaks in an otherwise escaped string, as `\n` or as blank lines. */
function escapeLines(escaped: string, text: string, indent: string | undefined): string {
  if (!text.includes("\n")) return escaped;
  const kept = escaped.replaceAll(" \n", "\\ \n"); // a blank before a line break would be dropped
  if (indent === undefined || JSON.stringify(text).length < MIN_LENGTH_OF_LINES) return kept.replaceAll("\n", "\\n");
  const behind = indent === "" && atMargin.test(text) ? "  " : indent;
  const end = kept.endsWith("\n") ? "\\n" : "";
  const lines = end === "" ? kept : kept.slice(0, -1);
  // And so would a blank after it.
  return lines.replace(/(\n+)( ?)/g, (_, breaks, blank) => `\n${breaks}${behind}${blank && "\\ "}`) + end;
}

function escapeCharacter(character: string): string {
  const short = escapes[character];
  if (short !== undefined) return short;
  const hex = character.charCodeAt(0).toString(16);
  return hex.length <= 2 ? `\\x${hex.padStart(2, "0")}` : `\\u${hex}`;
}

/** Whether a literal block keeps all of `text`. */
function isFitForBlock(text: string, indent: string): boolean {
  if (lineSeparator.test(text) || /\n[\t ]+$/.test(text)) return false;
  if (/^\n+$/.test(text)) return true;
  if (/^\n*\t|^[\n\t ]+$/.test(text)) return false; // kubectl takes no tab where it looks for the indentation
  return indent !== "" || atMargin.test(text); // nor does it take lines at the margin
}

/**
 * Formats a `|` block. Adds an indentation indicator if the first line starts with a space, and `-` or `+` unless the
 * text ends with exactly one newline.
 */
function literalBlock(text: string, indent: string): string {
  const behind = indent === "" && atMargin.test(text) ? "  " : indent;
  const end = text.slice(endOfText(text, "\n\t "));
  const firstBreak = end.indexOf("\n");
  let chomping = "";
  if (firstBreak === -1) chomping = "-";
  else if (end === text || firstBreak !== end.length - 1) chomping = "+";
  const digit = /^[\n ]* /.test(text.slice(0, text.length - end.length)) ? "2" : "";
  const lines = text.endsWith("\n") ? text.slice(0, -1) : text;
  return `|${digit}${chomping}\n${behind}${lines.replace(/(?<!\n)\n+(?!\n|$)/g, `$&${behind}`)}`;
}
