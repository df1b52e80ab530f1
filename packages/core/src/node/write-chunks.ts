import { Buffer } from "node:buffer";
import { closeSync, openSync, writeSync } from "node:fs";

/** Size of the shared buffer in bytes. Most chunks fit and need no allocation. */
const BUFFER_SIZE = 262_144;

/**
 * Writes or overwrites a UTF-8 file in an existing folder. Chunks are streamed, so the file can exceed the maximum
 * string length.
 */
export function writeChunks(path: string, chunks: Iterable<string>): void {
  const file = openSync(path, "w");
  try {
    for (const chunk of chunks) writeAll(file, encode(chunk));
  } finally {
    closeSync(file);
  }
}

let shared: Buffer | undefined;

/** The result is valid only until the next call. */
function encode(text: string): Uint8Array {
  if (text.length * 3 > BUFFER_SIZE) return Buffer.from(text);
  shared ??= Buffer.allocUnsafeSlow(BUFFER_SIZE);
  return shared.subarray(0, shared.write(text));
}

/** One call may write less than it is given. */
function writeAll(file: number, bytes: Uint8Array): void {
  for (let written = 0; written < bytes.length; ) written += writeSync(file, bytes, written);
}
