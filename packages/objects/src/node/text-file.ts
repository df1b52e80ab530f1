/** The one way from the bytes of a user's file to its text. */
import { isUtf8 } from "node:buffer";
import { closeSync, createReadStream, fstatSync, openSync, promises, readSync } from "node:fs";
import { SlipwayError } from "../meta/errors.ts";

const MAX_MIB = 256;
const MAX_BYTES = MAX_MIB * 1024 * 1024;
const CHUNK_BYTES = 64 * 1024;

export interface TextOptions {
  /** Names the file in errors. */
  readonly source: string;
  /** Replace invalid bytes instead of refusing them, for files such as PEM, whose comments nobody reads. @default false */
  readonly isLenient?: boolean | undefined;
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark. Removes the mark, and converts line ends if all are a lone CR.
 * @throws {SlipwayError} `INVALID_YAML` for any other encoding, `READ_FAILED` for more than 256 MiB.
 */
export function decodeText(content: Uint8Array, { source, isLenient = false }: TextOptions): string {
  checkSize(content.length, source);
  const bytes = Buffer.from(content.buffer, content.byteOffset, content.byteLength);
  const start = bytes.toString("hex", 0, 4);
  if (start === "fffe0000" || start === "0000feff") throw wrongEncoding(source, "this is UTF-32, not UTF-8");
  if (/^(?:(?!00)..00){2}$|^(?:00(?!00)..){2}$/.test(start)) {
    throw wrongEncoding(source, "this is UTF-16 without a byte order mark, not UTF-8");
  }
  const isWide = /^(?:fffe|feff)/.test(start);
  const text = isWide ? decodeUtf16(bytes, source) : bytes.toString("utf8");
  if (!isWide && !isLenient && !isUtf8(bytes)) {
    const line = text.slice(0, text.indexOf("\ufffd")).split("\n").length;
    throw wrongEncoding(`${source}:${line}`, "this is not UTF-8");
  }
  const unmarked = text.replace(/^\ufeff/, "");
  return /\n./s.test(unmarked) ? unmarked : unmarked.replace(/\r(?!\n)/g, "\n");
}

function decodeUtf16(bytes: Buffer, source: string): string {
  if (bytes.length % 2 === 0) {
    const text = (bytes[0] === 0xfe ? Buffer.from(bytes).swap16() : bytes).toString("utf16le");
    if (text.isWellFormed()) return text;
  }
  throw wrongEncoding(source, "this begins as UTF-16 but is neither that nor UTF-8");
}

/** Reads to the end, or to the size limit. @throws {SlipwayError} like {@link decodeText} */
export async function readTextStream(stream: AsyncIterable<Uint8Array>, options: TextOptions): Promise<string> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    checkSize(size, options.source);
    chunks.push(chunk);
  }
  return decodeText(Buffer.concat(chunks), options);
}

/** @throws {SlipwayError} `READ_FAILED` with the system's error as its cause, and like {@link decodeText} */
export async function readTextFile(path: string, options: TextOptions = { source: path }): Promise<string> {
  try {
    checkSize((await promises.stat(path)).size, options.source);
    return await readTextStream(createReadStream(path), options);
  } catch (cause) {
    throw unreadable(options.source, cause);
  }
}

/** @see readTextFile */
export function readTextFileSync(path: string, options: TextOptions = { source: path }): string {
  let file: number | undefined;
  try {
    file = openSync(path, "r");
    const expected = fstatSync(file).size;
    checkSize(expected, options.source);
    const chunks: Uint8Array[] = [];
    const buffer = Buffer.allocUnsafe(Math.min(expected || CHUNK_BYTES, CHUNK_BYTES));
    let size = 0;
    for (let count = readSync(file, buffer); count > 0; count = readSync(file, buffer)) {
      size += count;
      checkSize(size, options.source); // a pipe has no size in advance
      chunks.push(Buffer.from(buffer.subarray(0, count)));
    }
    return decodeText(Buffer.concat(chunks), options);
  } catch (cause) {
    throw unreadable(options.source, cause);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function checkSize(size: number, source: string): void {
  if (size <= MAX_BYTES) return;
  throw new SlipwayError(`${source}: it is larger than the limit of ${MAX_MIB} MiB. Split it into several files.`, {
    code: "READ_FAILED",
  });
}

function wrongEncoding(place: string, fact: string): SlipwayError {
  return new SlipwayError(`${place}: ${fact}. Save the file as UTF-8.`, { code: "INVALID_YAML" });
}

function unreadable(source: string, cause: unknown): SlipwayError {
  if (SlipwayError.isSlipwayError(cause)) return cause;
  const code = cause instanceof Error && "code" in cause ? ` (${String(cause.code)})` : "";
  return new SlipwayError(`${source}: cannot be read${code}. Check the path and its permissions.`, {
    code: "READ_FAILED",
    cause,
  });
}
