export type HttpMethod = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

export interface TransportRequest {
  readonly method: HttpMethod;
  /** From the server's root, with the query: `/api/v1/pods?limit=1`. */
  readonly path: string;
  /** Lower-case names; an array is sent as several headers. The transport adds the credentials. */
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body?: string | undefined;
  /** Disables the idle timeout, for streaming responses such as watches. @default false */
  readonly isOpenEnded?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface TransportResponse {
  readonly status: number;
  /** Names in lower case; several headers of one name are joined by `, `. */
  readonly headers: Readonly<Record<string, string>>;
  /** To be read once, to the end or as far as wanted: leaving the loop ends the request. */
  readonly body: AsyncIterable<Uint8Array>;
}

/** Sends requests to one server as one user. All of the client's I/O goes through it. */
export interface Transport {
  /**
   * Sends one request and streams the response. Resolves for any status, without retries.
   *
   * Rejects with the signal's reason on abort, and with `READ_FAILED` if there is no response. The body throws the same
   * errors if it is cut short.
   */
  send(request: TransportRequest): Promise<TransportResponse>;
}
