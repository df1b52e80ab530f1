import { setMaxListeners } from "node:events";
import http from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { SlipwayError } from "@slipway/objects";
import { abortScope, pause } from "@slipway/objects/cluster";

export interface EtcdConnection {
  /** `HOST:PORT` of each member. When one fails, the next is used. */
  readonly endpoints: readonly string[];
  /** PEM. Without `ca` the system's authorities are trusted. @default plain HTTP */
  readonly tls?: Readonly<Pick<https.AgentOptions, "ca" | "cert" | "key">> | undefined;
  /** How long to wait for an answer, in milliseconds. @default 5_000 */
  readonly timeoutMs?: number | undefined;
  /** Called when one of several members fails, and not again until it has recovered. @default nothing is reported */
  readonly onWarning?: ((message: string) => void) | undefined;
}

/** In the gateway's JSON, bytes are base64, 64-bit integers are strings, and zero values are omitted. */
export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

export interface EtcdEvent {
  readonly type?: "DELETE";
  readonly kv: KeyValue;
}

/** The fields that we use of the responses to Range, Txn and Watch. */
export interface EtcdResponse {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly KeyValue[];
  readonly more?: boolean;
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range?: EtcdResponse }[];
  readonly events?: readonly EtcdEvent[];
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

/** A learner serves no clients. It has certainly not carried out the request. */
class LearnerError extends Error {}

/** A range request that returns nothing but the header. */
export const probe: { readonly key: string; readonly count_only: true } = { key: toBase64("\0"), count_only: true };

/** How often the member in use is probed, and how long it may take before the others are asked. */
const heartbeatMs = 500;

/** The time during which one member is in use. */
interface Turn {
  readonly member: number;
  /** Aborts when the gateway moves on. That ends the member's watches and reads. */
  readonly over: AbortController;
}

/**
 * A client of etcd's JSON gateway.
 * @see etcd documentation, "Why gRPC gateway"
 */
export class EtcdGateway implements Disposable {
  /** For messages: `etcd at 127.0.0.1:2379`. */
  readonly name: string;
  readonly timeoutMs: number;
  readonly #endpoints: readonly string[];
  readonly #agent: http.Agent;
  readonly #onWarning: EtcdConnection["onWarning"];
  /** The members whose failure has been reported. */
  readonly #failed = new Set<number>();
  readonly #disposed = new AbortController();
  #turn = newTurn(0);

  constructor({ endpoints, tls, timeoutMs = 5_000, onWarning }: EtcdConnection) {
    this.name = `etcd at ${endpoints.join(", ")}`;
    this.timeoutMs = timeoutMs;
    this.#endpoints = endpoints;
    this.#onWarning = onWarning;
    const pool = { keepAlive: true, maxSockets: 64 };
    this.#agent = tls === undefined ? new http.Agent(pool) : new https.Agent({ ...pool, ...tls });
    if (endpoints.length > 1) void this.#monitor();
  }

  /**
   * Tries each member once. A transaction is repeated only if it was certainly not carried out.
   *
   * @throws {SlipwayError} an {@link EtcdError}, or `STORAGE_UNAVAILABLE`
   */
  async call(method: "range" | "txn" | "compaction", request: object): Promise<EtcdResponse> {
    for (let attempt = 1; ; attempt++) {
      const turn = this.#turn;
      try {
        return await this.#ask(turn.member, method, request, method === "txn" ? undefined : turn.over.signal);
      } catch (error) {
        if (error instanceof EtcdError) throw error;
        this.#leave(turn, reasonOf(error));
        const wasRefused = error instanceof LearnerError || (error as NodeJS.ErrnoException).code === "ECONNREFUSED";
        const mayRepeat = method !== "txn" || wasRefused;
        if (!mayRepeat || attempt >= this.#endpoints.length) throw this.unavailable(reasonOf(error));
      }
    }
  }

  /** The responses to one watch, until its connection ends or the gateway moves to another member. */
  async *watch(request: object, signal: AbortSignal): AsyncGenerator<EtcdResponse> {
    const turn = this.#turn;
    const scope = abortScope(signal);
    turn.over.signal.addEventListener("abort", () => scope.end(), { signal: scope.signal });
    let reason = "its watch has ended";
    try {
      const input = await this.#post(turn.member, "watch", { create_request: request }, { signal: scope.signal });
      for await (const line of createInterface({ input, signal: scope.signal }).on("error", () => {})) {
        const { result } = JSON.parse(line);
        if (result === undefined) throw new Error(messageIn(line) ?? reason); // such as the loss of the leader
        yield result;
      }
    } catch (error) {
      reason = reasonOf(error);
      throw error;
    } finally {
      scope.end();
      this.#leave(turn, signal.aborted ? "its watch delivers no changes" : reason);
    }
  }

  unavailable(reason: string): SlipwayError {
    return new SlipwayError(
      `${this.name}: not available (${reason}). Check the address, the TLS settings, and that a majority of its members is running.`,
      { code: "STORAGE_UNAVAILABLE" },
    );
  }

  [Symbol.dispose](): void {
    this.#disposed.abort();
    this.#agent.destroy();
  }

  /**
   * A frozen member keeps its connections open, so its watch is merely silent. Moves on when another member answers first
   * despite a late start. Where all are slow, as under load, nothing changes.
   */
  async #monitor(): Promise<void> {
    const { signal: disposed } = this.#disposed;
    for (await pause(heartbeatMs, disposed); !disposed.aborted; await pause(heartbeatMs, disposed)) {
      const turn = this.#turn;
      const { signal, end } = abortScope(disposed);
      const answers = this.#endpoints.map(async (_, member) => {
        if (member !== turn.member) await pause(heartbeatMs, signal);
        signal.throwIfAborted();
        await this.#ask(member, "range", probe, signal);
        return member;
      });
      const first = await Promise.any(answers).catch(() => turn.member);
      end();
      if (first !== turn.member) this.#leave(turn, "it does not answer", first);
    }
  }

  #leave(turn: Turn, reason: string, next = (turn.member + 1) % this.#endpoints.length): void {
    if (this.#turn !== turn || next === turn.member || this.#disposed.signal.aborted) return;
    this.#turn = newTurn(next);
    turn.over.abort(new Error(reason));
    if (this.#failed.has(turn.member)) return;
    this.#failed.add(turn.member);
    this.#onWarning?.(`etcd at ${this.#endpoints[turn.member]}: ${reason}. Trying ${this.#endpoints[next]}.`);
  }

  async #ask(member: number, method: string, request: object, signal: AbortSignal | undefined): Promise<EtcdResponse> {
    const response = await this.#post(member, `kv/${method}`, request, { timeout: this.timeoutMs, signal });
    const answer = JSON.parse(await text(response));
    this.#failed.delete(member);
    return answer;
  }

  async #post(member: number, path: string, body: object, options: http.RequestOptions): Promise<http.IncomingMessage> {
    const [scheme, { request }] = this.#agent instanceof https.Agent ? ["https", https] : ["http", http];
    // With this header, a member that is cut off from the others fails instead of staying silent.
    const headers = { "grpc-metadata-hasleader": "true" };
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      const url = `${scheme}://${this.#endpoints[member]}/v3/${path}`;
      const sent = request(url, { ...options, method: "POST", agent: this.#agent, headers }, resolve);
      sent.on("timeout", () => sent.destroy(new Error(`no answer within ${this.timeoutMs} ms`)));
      sent.on("error", reject).end(JSON.stringify(body));
    });
    const { statusCode = 0 } = response;
    if (statusCode === 200) return response;
    const answer = await text(response);
    const message = messageIn(answer) ?? `HTTP ${statusCode} ${answer.trim().slice(0, 200)}`;
    if (message.includes("not supported for learner")) throw new LearnerError("it is a learner");
    if (statusCode >= 499) throw new Error(message); // 499: the member is shutting down
    throw new EtcdError(`${this.name}: ${message}`, { code: "STORAGE_FAILED" });
  }
}

function newTurn(member: number): Turn {
  const over = new AbortController();
  setMaxListeners(0, over.signal); // one for each read in flight
  return { member, over };
}

/** The message of the gateway's error, which a stream wraps in `error`. */
function messageIn(answer: string): string | undefined {
  try {
    const { message, error } = JSON.parse(answer);
    return [message, error?.message].find((each) => typeof each === "string");
  } catch {
    return undefined;
  }
}

/** A read that was ended by a move to another member has the reason for that as its cause. */
function reasonOf(error: unknown): string {
  const { name, message, code, cause } = error as NodeJS.ErrnoException;
  return name === "AbortError" && cause instanceof Error ? cause.message : message || `${code}`;
}

export function toBase64(value: string | Uint8Array): string {
  return Buffer.from(value).toString("base64");
}
