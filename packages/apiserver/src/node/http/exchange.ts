import { noLongerNeeded } from "@slipway/objects/cluster";
import { acceptsGzip, type Compressor, compressed } from "../../generic/request/compression.ts";
import type {
  ApiRequest,
  ApiResponse,
  RequestHandler,
  SentAnswer,
  VerifiedCertificate,
} from "../../generic/request/request.ts";
import type { ConnectionMemory } from "./client-memory.ts";
import { formatHeaders, readHeaderLines, readHeaders, type WireHeaders } from "./http-headers.ts";
import type { Wire } from "./wire.ts";

export interface ExchangeOptions {
  readonly handler: RequestHandler;
  readonly onError: (error: unknown) => void;
  readonly compress: Compressor;
  /** Time limit for receiving the request body. */
  readonly requestTimeoutMs: number;
  /** Time limit for the client to read a complete response. */
  readonly answerTimeoutMs: number;
  /** Time after which a client that has stopped reading is disconnected. */
  readonly stallTimeoutMs: number;
}

/** The other end of a connection. */
export interface Peer {
  /** Absent unless the peer presented a certificate that is currently valid. */
  readonly certificate: VerifiedCertificate | undefined;
  /** `127.0.0.1:54321`; `""` when the connection has ended already. */
  readonly address: string;
  readonly memory: ConnectionMemory;
}

type Chunk = string | Uint8Array;

/**
 * Chunk size for large bodies, in bytes or characters. Unsent data counts against an HTTP/2 session's memory, and
 * chunking means that only one chunk is duplicated for a stalled client.
 */
const PART_LENGTH = 64 * 1024;
/** The number of unsent bytes at which backpressure applies. */
const MAX_UNSENT_BYTES = 16 * 1024;

/** One request, from its headers to the last byte of its answer. */
export class Exchange {
  /** Resolves when the exchange no longer uses the connection. */
  readonly closed: Promise<SentAnswer>;

  readonly #wire: Wire;
  readonly #peer: Peer;
  readonly #options: ExchangeOptions;
  readonly #abort = new AbortController();
  #acceptEncoding: string | undefined;
  #isStreaming = false;
  #isStopping = false;
  /** All of the answer is handed to the connection. */
  #isEnded = false;
  /** Nothing more can be sent. */
  #isCut = false;
  #sentBytes = 0;
  readonly #onCut = new Set<() => void>();

  constructor(wire: Wire, peer: Peer, options: ExchangeOptions) {
    this.#wire = wire;
    this.#peer = peer;
    this.#options = options;
    this.closed = new Promise((resolve) => wire.out.once("close", () => resolve({ bytes: this.#sentBytes })));
    wire.out.once("close", () => this.#cut());
    wire.out.once("aborted", () => this.#cut());
    wire.out.on("error", () => this.#cut());
  }

  /** Never rejects: what goes wrong goes to `onError`, and ends this exchange only. */
  async run(): Promise<void> {
    const deadline = this.#limitReceiving();
    try {
      const response = await this.#packed(await this.#answer());
      if (this.#isCut) discard(response.body);
      else await this.#send(response);
    } catch (error) {
      if (!this.#isCut) this.#options.onError(error);
      this.cut();
    } finally {
      clearTimeout(deadline);
    }
    this.#wire.release();
  }

  /** Called on shutdown. Streams are asked to end; ordinary responses may finish. */
  stop(): void {
    this.#isStopping = true;
    this.#wire.makeLast();
    if (this.#isStreaming) this.#abort.abort(noLongerNeeded);
  }

  /** Ends it now. */
  cut(): void {
    this.#cut();
    this.#wire.fail();
  }

  #cut(): void {
    if (this.#isCut) return;
    this.#isCut = true;
    if (!this.#isEnded) this.#abort.abort(noLongerNeeded);
    for (const wake of this.#onCut) wake();
  }

  async #answer(): Promise<ApiResponse> {
    const { handler, onError } = this.#options;
    const headers = readHeaders(this.#wire.rawHeaders);
    this.#acceptEncoding = headers["accept-encoding"];
    const request: ApiRequest = {
      method: this.#wire.method,
      url: this.#wire.url,
      headers,
      headerLines: (name) => readHeaderLines(this.#wire.rawHeaders, name),
      body: this.#wire.body(),
      certificate: this.#peer.certificate,
      signal: this.#abort.signal,
      connection: {
        remoteAddress: this.#peer.address,
        sent: this.closed,
        abort: () => this.#abort.abort(noLongerNeeded),
        authenticated: () => this.#peer.memory.authenticate(),
      },
    };
    try {
      return await handler(request);
    } catch (error) {
      if (!this.#isCut) onError(error);
      return internalError;
    }
  }

  /** Compresses a large response if the client accepts gzip. */
  async #packed(response: ApiResponse): Promise<ApiResponse> {
    if (this.#isCut || this.#wire.method === "HEAD" || !acceptsGzip(this.#acceptEncoding)) return response;
    return compressed(response, this.#options.compress);
  }

  async #send(response: ApiResponse): Promise<void> {
    const { body, status } = response;
    let headers: WireHeaders;
    try {
      assertStatus(status);
      headers = formatHeaders(response.headers);
    } catch (error) {
      this.#options.onError(error);
      discard(body);
      await this.#send(internalError);
      return;
    }
    const isHead = this.#wire.method === "HEAD";
    const isBodiless = isHead || status === 204 || status === 304;
    if (isStream(body)) {
      if (!isBodiless) return this.#sendStream(status, headers, body);
      discard(body);
      return this.#sendWhole(status, headers, undefined);
    }
    if (isHead || !isBodiless) headers["content-length"] = String(lengthOf(body));
    return this.#sendWhole(status, headers, isBodiless ? undefined : body);
  }

  async #sendWhole(status: number, headers: WireHeaders, body: string | Uint8Array = ""): Promise<void> {
    this.#wire.start(status, headers, body.length === 0);
    if (body.length <= PART_LENGTH) {
      // Text goes out as bytes: Node joins a first text chunk with the headers and encodes both as UTF-8.
      const bytes = typeof body === "string" ? Buffer.from(body, "utf8") : body;
      if (this.#isCut) return;
      this.#sentBytes = bytes.byteLength;
      if (bytes.byteLength > 0) this.#wire.out.write(bytes);
      return this.#end();
    }
    const tooSlow = setTimeout(() => this.cut(), this.#options.answerTimeoutMs);
    await this.#writeInParts(body);
    await this.#end();
    clearTimeout(tooSlow);
  }

  /** Counts `data` against the client's memory until the client has read it. */
  async #writeInParts(data: Chunk): Promise<void> {
    const release = this.#peer.memory.holdBody(data);
    try {
      for (const part of partsOf(data)) {
        await this.#write(part);
        if (this.#isCut) break;
      }
    } finally {
      release();
    }
  }

  async #sendStream(status: number, headers: WireHeaders, body: AsyncIterable<Chunk>): Promise<void> {
    const chunks = body[Symbol.asyncIterator]();
    this.#isStreaming = true;
    if (this.#isStopping) this.#abort.abort(noLongerNeeded);
    let isDone = false;
    try {
      this.#wire.start(status, headers, false);
      this.#wire.flush();
      isDone = (await this.#untilCut(this.#pipe(chunks))) === true;
    } finally {
      this.#isStreaming = false;
      if (!isDone) giveBack(chunks);
    }
    await this.#end();
  }

  /** Resolves to whether the stream ended. The loop runs for every watcher and event, so it awaits only when it must. */
  async #pipe(chunks: AsyncIterator<Chunk>): Promise<boolean> {
    try {
      while (!this.#isCut) {
        const { done, value } = await chunks.next();
        if (done === true) return true;
        const bytes = typeof value === "string" ? Buffer.from(value, "utf8") : value;
        const backpressure = bytes.byteLength < MAX_UNSENT_BYTES ? this.#write(bytes) : this.#writeInParts(bytes);
        if (backpressure !== undefined) await backpressure;
      }
      return false;
    } catch (error) {
      if (this.#isStopping) return true; // a stream that was asked to stop may throw
      throw error;
    }
  }

  /** Returns a promise if the caller must wait for the client before it writes more. */
  #write(chunk: Uint8Array): Promise<void> | undefined {
    const { out } = this.#wire;
    if (this.#isCut || chunk.byteLength === 0) return undefined;
    this.#sentBytes += chunk.byteLength;
    if (out.writableLength + chunk.byteLength >= MAX_UNSENT_BYTES)
      return this.#untilTaken((taken) => out.write(chunk, taken));
    this.#wire.write(chunk);
    return undefined;
  }

  async #end(): Promise<void> {
    if (this.#isCut) return;
    this.#isEnded = true;
    await this.#untilTaken((taken) => this.#wire.out.end(taken));
  }

  /** Waits for the client to read the data from `send`. A stalled client is disconnected. */
  async #untilTaken(send: (taken: () => void) => void): Promise<void> {
    const stall = setTimeout(() => this.cut(), this.#options.stallTimeoutMs);
    await this.#untilCut(new Promise<void>((resolve) => send(resolve)));
    clearTimeout(stall);
  }

  /**
   * Resolves to the result of `work`, or `undefined` once the exchange is cut. `Promise.race` with a long-lived promise
   * would leak memory.
   */
  #untilCut<T>(work: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const wake = (): void => resolve(undefined);
      if (this.#isCut) wake();
      this.#onCut.add(wake);
      void work.then(resolve, reject).then(() => this.#onCut.delete(wake));
    });
  }

  /** Enforces the request timeout. Node also does this for HTTP/1.1, but not for HTTP/2 streams. */
  #limitReceiving(): NodeJS.Timeout | undefined {
    if (this.#wire.isReceived()) return undefined;
    return setTimeout(() => {
      if (!this.#wire.isReceived()) this.cut();
    }, this.#options.requestTimeoutMs);
  }
}

const internalError: ApiResponse = {
  status: 500,
  headers: { "content-type": "text/plain; charset=utf-8" },
  body: "Internal Server Error\n",
};

function assertStatus(status: number): void {
  if (!Number.isInteger(status) || status < 200 || status > 599)
    throw new TypeError(`${status} is no status of an answer`);
}

function lengthOf(body: string | Uint8Array = ""): number {
  return typeof body === "string" ? Buffer.byteLength(body, "utf8") : body.byteLength;
}

function* partsOf(body: string | Uint8Array): Generator<Uint8Array> {
  for (let from = 0; from < body.length; ) {
    let to = from + PART_LENGTH;
    if (typeof body === "string") {
      if (isHighSurrogate(body.charCodeAt(to - 1))) to++; // its other half belongs to the same character
      yield Buffer.from(body.slice(from, to), "utf8");
    } else yield body.subarray(from, to);
    from = to;
  }
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff;
}

function isStream(body: ApiResponse["body"]): body is AsyncIterable<Chunk> {
  return typeof body === "object" && Symbol.asyncIterator in body;
}

function discard(body: ApiResponse["body"]): void {
  if (isStream(body)) giveBack(body[Symbol.asyncIterator]());
}

/** Not awaited: a generator blocked on its source returns only after the abort signal wakes it. */
function giveBack(chunks: AsyncIterator<Chunk>): void {
  Promise.resolve(chunks.return?.()).catch(() => {});
}
