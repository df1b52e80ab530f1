import type { JsonValue } from "@slipway/objects";

/** Transport-independent HTTP types. `node/http/listener.ts` adapts sockets to them, and tests use them directly. */

/** The client certificate of a connection whose chain was verified against one of the server's authorities. */
export interface VerifiedCertificate {
  /**
   * `front-proxy`: the certificate belongs to a proxy that names the user in headers. `both`: one CA signs users and
   * proxies. @default "client"
   */
  readonly authority?: "client" | "front-proxy" | "both" | undefined;
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** Lower case hex SHA-256 of the DER bytes. */
  readonly sha256: string;
}

export interface ApiRequest {
  readonly method: string;
  /** Path and query as sent, percent-encoded: `/api/v1/namespaces?limit=5`. */
  readonly url: string;
  /** Lower-case names. Several lines of one header are joined with `, `. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /**
   * Returns a header's separate lines, for values that may contain commas. @default the value in `headers` is one line
   */
  readonly headerLines?: ((name: string) => readonly string[]) | undefined;
  /** Read at most once. */
  readonly body: AsyncIterable<Uint8Array>;
  /** Absent when the client presented no certificate or one that does not verify. */
  readonly certificate?: VerifiedCertificate | undefined;
  /** Aborts when the client is gone or the server stops. */
  readonly signal: AbortSignal;
  /** The underlying connection. Absent in process, where a response counts as sent once it is created or fully read. */
  readonly connection?: RequestConnection | undefined;
}

export interface RequestConnection {
  /** Of the peer, with its port: `127.0.0.1:54321`. */
  readonly remoteAddress: string;
  /** Resolves when the answer has gone out, or the client is gone. */
  readonly sent: Promise<SentAnswer>;
  /** Aborts the request's signal and abandons its work. A response can still be sent. */
  abort(): void;
  /** Marks the connection as authenticated, so that it no longer counts towards the anonymous limits. */
  authenticated?(): void;
}

export interface SentAnswer {
  /** Of the body. */
  readonly bytes: number;
}

export interface ApiResponse {
  readonly status: number;
  /** Lower-case names. A list is sent as several header lines. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  /**
   * Text and bytes are sent with their length. An iterable is a stream: the headers go out at once and each chunk
   * as it comes; it is returned (`return()`) when the client is gone.
   */
  readonly body?: string | Uint8Array | AsyncIterable<string | Uint8Array> | undefined;
  /** The value that `body` encodes, for the audit log. @default the body is a stream or plain text */
  readonly content?: (() => JsonValue) | undefined;
}

/** Never rejects: every failure is a response. */
export type RequestHandler = (request: ApiRequest) => Promise<ApiResponse>;

/** The values of a header that may come several times, each in a line of its own. */
export function headerValues({ headers, headerLines }: ApiRequest, name: string): readonly string[] {
  const value = headers[name];
  return value === undefined ? [] : (headerLines?.(name) ?? [value]);
}
