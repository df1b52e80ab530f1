/** Finds where a text quotes known values. It decodes the text instead of encoding the values, which can have megabytes. */
import { decodeBase64 } from "./base64.ts";
import { escapeJson } from "./mask-text.ts";

/** The start and the end of a part of a text. */
export type Span = readonly [number, number];

/** A part of a value counts from this length on. Shorter ones, such as `svc.cluster.local`, occur by chance. */
const minPart = 24;
const blockLength = 16;
/** Many long values get fewer samples each, because a sample takes more memory than the text that it stands for. */
const maxBlocks = { ofOne: 4_096, ofAll: 200_000 } as const;

/** The decoded form of one word of a text. */
interface Reading {
  readonly text: string;
  readonly source: Span;
}

export class Quotations {
  readonly #values: readonly string[];
  /** Samples of the long values, by which a part of one is recognised. */
  readonly #blocks = new Map<string, { readonly value: string; readonly at: number }>();

  constructor(values: Iterable<string>, { findsParts }: { readonly findsParts: boolean }) {
    this.#values = [...new Set(values)];
    const long = this.#values.filter(({ length }) => length > 1_024).length;
    const maxBlocksPerValue = Math.min(Math.max(maxBlocks.ofAll / long, 128), maxBlocks.ofOne);
    for (const value of findsParts ? this.#values : []) {
      if (value.length < minPart) continue;
      const last = value.length - blockLength;
      const step = Math.max(minPart - blockLength, Math.ceil(value.length / maxBlocksPerValue));
      for (let next = 0; next < last + step; next += step) {
        const at = Math.min(next, last);
        const block = value.slice(at, at + blockLength);
        if (!this.#blocks.has(block)) this.#blocks.set(block, { value, at });
      }
    }
  }

  /** The places that quote a value as it is, or in JSON, base64, hexadecimal or percent-encoding. They may overlap. */
  in(text: string): readonly Span[] {
    if (this.#values.length === 0) return [];
    const readings = readingsOf(text);
    const hits = this.#find(readings.map((reading) => reading.text).join("\0")).sort(([a], [b]) => a - b);
    const spans = this.#find(text);
    let [start, next] = [0, 0];
    for (const { text: decoded, source } of readings) {
      const end = start + decoded.length;
      while ((hits[next]?.[1] ?? Number.POSITIVE_INFINITY) <= start) next += 1;
      if ((hits[next]?.[0] ?? end) < end) spans.push(source);
      start = end + 1;
    }
    return spans;
  }

  #find(text: string): Span[] {
    const spans = this.#findParts(text);
    const hasEscapes = text.includes("\\");
    for (const value of this.#values) {
      if (value.length > text.length) continue;
      for (const spelling of hasEscapes ? [value, escapeJson(value)] : [value]) {
        for (let at = text.indexOf(spelling); at !== -1; at = text.indexOf(spelling, at + spelling.length))
          spans.push([at, at + spelling.length]);
      }
    }
    return spans;
  }

  #findParts(text: string): Span[] {
    const spans: Span[] = [];
    for (let index = 0; this.#blocks.size > 0 && index + blockLength <= text.length; index += 1) {
      const block = this.#blocks.get(text.slice(index, index + blockLength));
      if (block === undefined) continue;
      const matches = (place: number): boolean => text[place] === block.value[block.at + place - index];
      const floor = Math.max((spans.at(-1)?.[1] ?? 0) - minPart, 0);
      let [start, end] = [index, index + blockLength];
      while (start > floor && matches(start - 1)) start -= 1;
      while (end < text.length && matches(end)) end += 1;
      if (end - start < minPart) continue;
      spans.push([start, end]);
      index = end - blockLength;
    }
    return spans;
  }
}

/** Each reading has one character per byte. An encoded value may begin anywhere in a word. */
function readingsOf(text: string): readonly Reading[] {
  const readings: Reading[] = [];
  const read = (words: RegExp, decode: (word: string) => readonly string[]): void => {
    for (const { 0: word, index } of text.matchAll(words))
      for (const decoded of decode(word)) readings.push({ text: decoded, source: [index, index + word.length] });
  };
  read(/[\w+/-]{8,}={0,2}/g, (word) => {
    const digits = word.replaceAll("=", "").replaceAll("-", "+").replaceAll("_", "/");
    const parts = [0, 1, 2, 3].map((skipped) => digits.slice(skipped));
    return parts.map((part) => decodeBase64(part.length % 4 === 1 ? part.slice(0, -1) : part));
  });
  read(/[\da-f]{12,}/gi, (word) => [word, word.slice(1)].map((digits) => digits.replaceAll(/../g, byteOf)));
  read(/[^\s"]{6,}/g, (word) =>
    /[%+]/.test(word)
      ? [decodePercents(word), decodePercents(word.replaceAll("+", " "))].filter((each) => each !== word)
      : [],
  );
  return readings;
}

/** Returns one character per byte. */
export function decodePercents(text: string): string {
  return text.replaceAll(/%([\da-f]{2})/gi, (_, digits: string) => byteOf(digits));
}

function byteOf(hexadecimal: string): string {
  return String.fromCharCode(Number.parseInt(hexadecimal, 16));
}
