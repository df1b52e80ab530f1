import { ApiStatusError, failure, requestTooLarge } from "@slipway/objects";
import type { ApiRequest } from "../request/request.ts";

/** Kubernetes' limit for request bodies, in bytes. */
const maxBodyBytes = 3 * 1024 * 1024;

/** Maximum total size of all in-flight request bodies, in bytes. */
const maxHeldBytes = 256 * 1024 * 1024;
/** Bodies up to this size are always accepted, so that large requests cannot starve small ones. */
const alwaysReadBytes = 64 * 1024;

/** The memory for bodies, which all requests share. */
export class BodyMemory {
  readonly #maxBytes: number;
  #held = 0;
  readonly #heldBy = new Map<string, number>();

  constructor(maxBytes: number = maxHeldBytes) {
    this.#maxBytes = maxBytes;
  }

  /**
   * Runs `work`, counting the request body against the limit until it finishes. `onRead` receives the length of the
   * complete body and may reject it.
   *
   * Reading a large body throws `TooManyRequests` if the shared limit is exceeded.
   */
  async during<T>(
    client: string,
    request: ApiRequest,
    work: (request: ApiRequest) => Promise<T>,
    onRead: (bytes: number, chunks: readonly Uint8Array[]) => void = () => {},
  ): Promise<T> {
    let own = 0;
    const add = (bytes: number): void => {
      own += bytes;
      const ofClient = this.#hold(client, bytes);
      // The last quarter is kept for clients that hold no more than one body of the largest size.
      const limit = ofClient > maxBodyBytes ? this.#maxBytes * 0.75 : this.#maxBytes;
      if (this.#held > limit && own > alwaysReadBytes) throw tooManyBodies();
    };
    const { body } = request;
    const counted = async function* (): AsyncGenerator<Uint8Array> {
      const chunks: Uint8Array[] = [];
      for await (const chunk of body) {
        chunks.push(chunk);
        add(chunk.length);
        yield chunk;
      }
      onRead(own, chunks);
    };
    try {
      return await work({ ...request, body: counted() });
    } finally {
      this.#hold(client, -own);
    }
  }

  /** Returns how much the client holds now. */
  #hold(client: string, bytes: number): number {
    const total = (this.#heldBy.get(client) ?? 0) + bytes;
    this.#held += bytes;
    if (total === 0) this.#heldBy.delete(client);
    else this.#heldBy.set(client, total);
    return total;
  }
}

function tooManyBodies(): ApiStatusError {
  const message = "the server holds as many large requests as it can, please try again later";
  return new ApiStatusError(failure("TooManyRequests", message, { retryAfterSeconds: 1 }));
}

/**
 * The whole body, read once. Stops reading at the first byte over the limit.
 *
 * @throws {ApiStatusError} `RequestEntityTooLarge`
 */
export async function readBody(request: ApiRequest): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of request.body) {
    length += chunk.length;
    if (length > maxBodyBytes) throw requestTooLarge(`limit is ${maxBodyBytes}`);
    chunks.push(chunk);
  }
  return joinChunks(chunks, length);
}

export function joinChunks(chunks: readonly Uint8Array[], length: number): Uint8Array {
  if (chunks.length === 1 && chunks[0] !== undefined) return chunks[0];
  const whole = new Uint8Array(length);
  let offset = 0;
  for (const chunk of chunks) {
    whole.set(chunk, offset);
    offset += chunk.length;
  }
  return whole;
}

const token = "[!#$%&'*+.^_`|~0-9A-Za-z-]+";
const parameters = new RegExp(`^[^;]*(?:;\\s*${token}=(?:${token}|"(?:[^"\\\\]|\\\\.)*")\\s*)*(?:;\\s*)?$`);

/**
 * Returns the `content-type` without parameters, or `application/json` if it is absent. A header with malformed
 * parameters is returned whole, so that it matches no known type (RFC 9110, 8.3.1).
 */
export function mediaType(request: ApiRequest): string {
  const header = request.headers["content-type"] ?? "";
  if (!parameters.test(header)) return header;
  const type = (header.split(";", 1)[0] ?? "").trim().toLowerCase();
  return type === "" ? "application/json" : type;
}

export function unsupportedMediaType(accepted: readonly string[]): ApiStatusError {
  return new ApiStatusError(
    failure(
      "UnsupportedMediaType",
      `the body of the request was in an unknown format - accepted media types include: ${accepted.join(", ")}`,
    ),
  );
}

/**
 * A body in the way API servers quote it in errors: its first 30 bytes, as text when it is JSON-like, else in hex.
 */
export function quoteBody(body: Uint8Array): string {
  if (body.length === 0) return "<empty>";
  const start = body.subarray(0, 30);
  const shown =
    body[0] === 0x7b
      ? new TextDecoder().decode(start)
      : Array.from(start, (byte) => byte.toString(16).padStart(2, "0")).join("");
  return body.length > 30 ? `${shown} ...` : shown;
}
