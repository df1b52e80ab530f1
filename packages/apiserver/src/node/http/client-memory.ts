export interface ClientMemoryOptions {
  /** Total memory limit for unauthenticated connections, in bytes. */
  readonly anonymousBytes: number;
  /** Total memory limit for authenticated connections, in bytes. */
  readonly authenticatedBytes: number;
  /** Called when connections are closed because a limit was reached. */
  readonly onError: (error: Error) => void;
}

/** A socket with its TLS state and the buffers of an HTTP/2 session. */
const CONNECTION_BYTES = 64 * 1024;
/** The fraction of a limit to free at once, so that the search for the largest connections runs rarely. */
const FREED_SHARE = 1 / 8;

/** The overhead of an in-flight request, excluding headers. */
const REQUEST_BYTES = 8 * 1024;
/** The overhead of a header, excluding its text. */
const HEADER_BYTES = 128;

/** Estimates the memory used by an in-flight request. Parsed query parameters take many times their raw size. */
export function requestBytes(rawHeaders: readonly string[], url = ""): number {
  let characters = 0;
  for (const text of rawHeaders) characters += text.length;
  return REQUEST_BYTES + (rawHeaders.length / 2) * HEADER_BYTES + characters + url.length * 8;
}

type Body = string | Uint8Array;

/**
 * Tracks the memory held for clients: connections, in-flight requests and unread responses. When the total reaches a
 * limit, the connections that use the most are closed. Anonymous and authenticated connections have separate limits, so
 * an anonymous client can never evict an authenticated one.
 */
export class ClientMemory {
  readonly #anonymous: Pool;
  readonly #authenticated: Pool;
  readonly #senders = new Map<Body, number>();

  constructor({ anonymousBytes, authenticatedBytes, onError }: ClientMemoryOptions) {
    this.#anonymous = new Pool("anonymous", anonymousBytes, onError);
    this.#authenticated = new Pool("authenticated", authenticatedBytes, onError);
  }

  /** A new connection, which is anonymous at first. `close` must end it at once. */
  connect(close: () => void): ConnectionMemory {
    return new ConnectionMemory(this.#anonymous, this.#authenticated, this.#senders, close);
  }
}

/** Tracks the memory of one connection. */
export class ConnectionMemory {
  readonly #authenticated: Pool;
  readonly #senders: Map<Body, number>;
  readonly #close: () => void;
  #pool: Pool | undefined;
  #bytes = 0;

  constructor(anonymous: Pool, authenticated: Pool, senders: Map<Body, number>, close: () => void) {
    this.#authenticated = authenticated;
    this.#senders = senders;
    this.#close = close;
    this.#pool = anonymous;
    anonymous.add(this);
    this.hold(CONNECTION_BYTES);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The connection has ended, or was told to. */
  get isOver(): boolean {
    return this.#pool === undefined;
  }

  /** May close this connection or others. */
  hold(bytes: number): void {
    if (this.#pool === undefined) return;
    this.#bytes += bytes;
    this.#pool.hold(this, bytes);
  }

  release(bytes: number): void {
    if (this.#pool === undefined) return;
    this.#bytes -= bytes;
    this.#pool.release(bytes);
  }

  /**
   * Counts a response body until the returned function is called. A body shared with another response, such as an
   * OpenAPI document, is counted only once.
   */
  holdBody(body: Body): () => void {
    const senders = this.#senders;
    const before = senders.get(body) ?? 0;
    const bytes = before === 0 ? body.length : 0;
    senders.set(body, before + 1);
    this.hold(bytes);
    return () => {
      const left = (senders.get(body) ?? 0) - 1;
      if (left > 0) senders.set(body, left);
      else senders.delete(body);
      this.release(bytes);
    };
  }

  /** Moves the connection to the authenticated pool. */
  authenticate(): void {
    if (this.#pool === undefined || this.#pool === this.#authenticated) return;
    this.#pool.remove(this);
    this.#pool = this.#authenticated;
    this.#pool.add(this);
  }

  /** Releases all memory counted for a connection that has ended. */
  end(): void {
    this.#pool?.remove(this);
    this.#pool = undefined;
  }

  /** Ends the connection. */
  close(): void {
    this.end();
    this.#close();
  }
}

class Pool {
  readonly #whose: string;
  readonly #limit: number;
  readonly #onError: (error: Error) => void;
  /** Ordered by last activity, least recent first. */
  readonly #members = new Set<ConnectionMemory>();
  #bytes = 0;

  constructor(whose: string, limit: number, onError: (error: Error) => void) {
    this.#whose = whose;
    this.#limit = limit;
    this.#onError = onError;
  }

  add(member: ConnectionMemory): void {
    this.hold(member, member.bytes);
  }

  remove(member: ConnectionMemory): void {
    if (this.#members.delete(member)) this.#bytes -= member.bytes;
  }

  hold(member: ConnectionMemory, bytes: number): void {
    this.#members.delete(member);
    this.#members.add(member);
    this.#bytes += bytes;
    if (this.#bytes > this.#limit) this.#free();
  }

  release(bytes: number): void {
    this.#bytes -= bytes;
  }

  /** Among connections of similar size, idle ones are closed first. */
  #free(): void {
    const enough = this.#limit * (1 - FREED_SHARE);
    const sizeOf = ({ bytes }: ConnectionMemory): number => Math.floor(bytes / CONNECTION_BYTES);
    let count = 0;
    for (const member of [...this.#members].sort((a, b) => sizeOf(b) - sizeOf(a))) {
      if (this.#bytes <= enough) break;
      member.close();
      count++;
    }
    const text = `${this.#whose} clients held more than ${this.#limit} bytes of memory; closed connections: ${count}, those that held most`;
    this.#onError(new Error(text));
  }
}
