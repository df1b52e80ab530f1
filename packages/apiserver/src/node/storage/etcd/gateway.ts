import http from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { SlipwayError } from "@slipway/objects";

export interface EtcdConnection {
  /** `HOST:PORT` of each member. When one fails, the next is used. */
  readonly endpoints: readonly string[];
  /** PEM. Without `ca` the system's authorities are trusted. @default plain HTTP */
  readonly tls?: Readonly<Pick<https.AgentOptions, "ca" | "cert" | "key">> | undefined;
  /** How long to wait for an answer, in milliseconds. @default 5_000 */
  readonly timeoutMs?: number | undefined;
}

/** In the gateway's JSON, bytes are base64, 64-bit integers are strings, and zero values are omitted. */
export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

/** The fields that we use of the responses to Range, Txn and Watch. */
export interface EtcdResponse {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly KeyValue[];
  readonly more?: boolean;
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range?: EtcdResponse }[];
  readonly events?: readonly { readonly type?: "DELETE"; readonly kv: KeyValue }[];
  readonly fragment?: boolean;
  readonly canceled?: boolean;
  readonly compact_revision?: string;
}

/** etcd has rejected a request. Another member would do the same. */
class EtcdError extends SlipwayError {}

/** Whether etcd has rejected a request with a message that contains `reason`. */
export function isEtcdError(error: unknown, reason: string): boolean {
  return error instanceof EtcdError && error.message.includes(reason);
}

/**
 * A client of etcd's JSON gateway.
 * @see etcd documentation, "Why gRPC gateway"
 */
export class EtcdGateway implements Disposable {
  /** For messages: `etcd at 127.0.0.1:2379`. */
  readonly name: string;
  readonly timeoutMs: number;
  readonly #urls: readonly string[];
  readonly #agent: http.Agent;
  #member = 0;

  constructor({ endpoints, tls, timeoutMs = 5_000 }: EtcdConnection) {
    this.name = `etcd at ${endpoints.join(", ")}`;
    this.timeoutMs = timeoutMs;
    this.#urls = endpoints.map((endpoint) => `${tls === undefined ? "http" : "https"}://${endpoint}/v3/`);
    const pool = { keepAlive: true, maxSockets: 64 };
    this.#agent = tls === undefined ? new http.Agent(pool) : new https.Agent({ ...pool, ...tls });
  }

  /**
   * Tries each member once. A transaction is repeated only if it was certainly not received.
   *
   * @throws {SlipwayError} an {@link EtcdError}, or `STORAGE_UNAVAILABLE`
   */
  async call(method: "range" | "txn" | "compaction", request: object): Promise<EtcdResponse> {
    for (let attempt = 1; ; attempt++) {
      const member = this.#member;
      try {
        const response = await this.#post(`kv/${method}`, request, { timeout: this.timeoutMs });
        return JSON.parse(await text(response));
      } catch (error) {
        if (error instanceof EtcdError) throw error;
        this.#leave(member);
        const { code, message } = error as NodeJS.ErrnoException;
        const mayRepeat = method !== "txn" || code === "ECONNREFUSED";
        if (!mayRepeat || attempt >= this.#urls.length) throw this.unavailable(message || `${code}`);
      }
    }
  }

  /** The responses to one watch, until its connection ends. */
  async *watch(request: object, signal: AbortSignal): AsyncGenerator<EtcdResponse> {
    const member = this.#member;
    let input: http.IncomingMessage | undefined;
    try {
      input = await this.#post("watch", { create_request: request }, { signal });
      for await (const line of createInterface({ input }).on("error", () => {})) {
        const { result } = JSON.parse(line);
        if (result === undefined) return; // an error, such as the loss of the leader
        yield result;
      }
    } finally {
      input?.destroy();
      this.#leave(member);
    }
  }

  unavailable(reason: string): SlipwayError {
    return new SlipwayError(
      `${this.name}: not available (${reason}). Check the address, the TLS settings, and that a majority of its members is running.`,
      { code: "STORAGE_UNAVAILABLE" },
    );
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }

  #leave(member: number): void {
    if (this.#member === member) this.#member = (member + 1) % this.#urls.length;
  }

  async #post(path: string, body: object, options: http.RequestOptions): Promise<http.IncomingMessage> {
    const { request } = this.#agent instanceof https.Agent ? https : http;
    // With this header, a member that is cut off from the others fails instead of staying silent.
    const headers = { "grpc-metadata-hasleader": "true" };
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      const url = `${this.#urls[this.#member]}${path}`;
      const sent = request(url, { ...options, method: "POST", agent: this.#agent, headers }, resolve);
      sent.on("timeout", () => sent.destroy(new Error(`no answer within ${this.timeoutMs} ms`)));
      sent.on("error", reject).end(JSON.stringify(body));
    });
    const { statusCode = 0 } = response;
    if (statusCode === 200) return response;
    const answer = await text(response);
    const message = /"message": *"([^"]*)/.exec(answer)?.[1] ?? `HTTP ${statusCode} ${answer.trim().slice(0, 200)}`;
    if (statusCode >= 499) throw new Error(message); // 499: the member is shutting down
    throw new EtcdError(`${this.name}: ${message}`, { code: "STORAGE_FAILED" });
  }
}

export function toBase64(value: string | Uint8Array): string {
  return Buffer.from(value).toString("base64");
}
