import { isJsonObject, type JsonObject, JsonSyntaxError, type JsonValue, parseJson } from "@slipway/objects";
import { noUsableAnswer } from "./errors.ts";
import { joinBytes } from "./join-bytes.ts";

/** An unvalidated watch event. */
export interface RawEvent {
  readonly type: string;
  readonly object: JsonObject;
}

export interface DecodeOptions {
  /** A longer line ends the watch. */
  readonly maxLineBytes: number;
}

/**
 * The events in the bytes of a watch, however they are cut into chunks. A line is a JSON object and ends with `\n` and
 * nothing else: U+2028 is an ordinary character of a string. Text after the last `\n` is a line too, if it is whole.
 *
 * @throws {SlipwayError} `READ_FAILED` for a line that is too long, is no event, or is cut off.
 */
export async function* decodeEvents(
  chunks: AsyncIterable<Uint8Array>,
  { maxLineBytes }: DecodeOptions,
): AsyncGenerator<RawEvent> {
  const lines = new LineSplitter(maxLineBytes);
  for await (const chunk of chunks) {
    for (const line of lines.push(chunk)) {
      if (!isBlank(line)) yield parseEvent(line);
    }
  }
  const rest = lines.rest();
  if (!isBlank(rest)) yield parseEvent(rest);
}

const NEWLINE = 0x0a;

/** Splits on the `\n` byte, which never occurs inside a multi-byte UTF-8 character. */
class LineSplitter {
  readonly #maxBytes: number;
  /** The chunks of the current line received so far. */
  #parts: Uint8Array[] = [];
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  *push(chunk: Uint8Array): Generator<Uint8Array> {
    let start = 0;
    for (;;) {
      const end = chunk.indexOf(NEWLINE, start);
      this.#keep(chunk.subarray(start, end === -1 ? chunk.length : end));
      if (end === -1) return;
      yield this.rest();
      start = end + 1;
    }
  }

  /** Returns the buffered line and starts a new one. */
  rest(): Uint8Array {
    const line = joinBytes(this.#parts);
    this.#parts = [];
    this.#bytes = 0;
    return line;
  }

  #keep(part: Uint8Array): void {
    this.#bytes += part.length;
    if (this.#bytes > this.#maxBytes) {
      throw noUsableAnswer(`an event of the watch is larger than ${this.#maxBytes} bytes. Raise the client's limit.`);
    }
    if (part.length > 0) this.#parts.push(part);
  }
}

/** Spaces, tabs and carriage returns only. */
function isBlank(line: Uint8Array): boolean {
  return line.every((byte) => byte === 0x20 || byte === 0x09 || byte === 0x0d);
}

function parseEvent(line: Uint8Array): RawEvent {
  const value = parseLine(line);
  if (isJsonObject(value) && typeof value.type === "string" && isJsonObject(value.object)) {
    return { type: value.type, object: value.object };
  }
  throw noUsableAnswer("a line of the watch is no event. Check that the server is a Kubernetes API server.");
}

const decoder = new TextDecoder("utf-8", { fatal: true });

function parseLine(line: Uint8Array): JsonValue {
  try {
    return parseJson(decoder.decode(line));
  } catch (cause) {
    const reason = cause instanceof JsonSyntaxError ? cause.message : "not UTF-8";
    throw noUsableAnswer(`a line of the watch cannot be read, or was cut off: ${reason}. Watch again.`, { cause });
  }
}
