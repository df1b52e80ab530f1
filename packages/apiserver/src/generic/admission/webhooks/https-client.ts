/** A POST to somebody else's server. */
export interface HttpsRequest {
  /** `https://…` */
  readonly url: string;
  /** JSON. */
  readonly body: string;
  /** PEM: who may have signed the server's certificate. @default the authorities that the runtime trusts */
  readonly ca?: string | undefined;
  /** Where the server really is. The certificate is that of the host in the URL all the same. @default the host of the URL */
  readonly address?: { readonly host: string; readonly port: number } | undefined;
  /** Until the answer is there in whole. */
  readonly timeoutMs: number;
  /** A longer answer is refused. */
  readonly maxAnswerBytes: number;
  readonly signal: AbortSignal;
  /** Never sent to another origin after a redirect. @default none */
  readonly credentials?: HttpsCredentials | undefined;
}

export interface HttpsCredentials {
  /** The value of the `Authorization` header. */
  readonly authorization?: string | undefined;
  /** PEM. */
  readonly clientCertificate?: string | undefined;
  /** PEM. */
  readonly clientKey?: string | undefined;
}

export interface HttpsAnswer {
  readonly status: number;
  /** As the header `Content-Type` has it; `""` without one. */
  readonly type: string;
  readonly body: string;
}

/** Calls servers of others. Rejects with an {@link HttpsError} when there is no answer. */
export interface HttpsClient {
  post(request: HttpsRequest): Promise<HttpsAnswer>;
}

/** Why there is no answer, in the words of Go's HTTP client: `Post "https://…": EOF`. */
export class HttpsError extends Error {}
