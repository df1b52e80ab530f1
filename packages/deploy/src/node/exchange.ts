/** One request on a pool of connections. undici's own `request` makes a stream for each answer, which costs more than reading it. */
import { noLongerNeeded, onAbort } from "@slipway/objects/cluster";
import type { Dispatcher } from "undici";
import type { TransportResponse } from "../client/transport.ts";

/** The connection is not read further while so many bytes wait for the reader. */
const MAX_WAITING_BYTES = 64 * 1024;

type Headers = Record<string, string | string[] | undefined>;

/**
 * Resolves when the headers have arrived. Leaving the loop over the body ends the request.
 *
 * @param explain returns the error to throw for a failure or an abort
 */
export function exchange(
  pool: Dispatcher,
  request: Dispatcher.DispatchOptions,
  signal?: AbortSignal | undefined,
  explain = (cause: unknown): unknown => cause,
): Promise<TransportResponse> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    pool.dispatch(request, new Exchange({ resolve, reject, explain }, signal));
  });
}

interface Caller {
  resolve(response: TransportResponse): void;
  reject(error: unknown): void;
  explain(cause: unknown): unknown;
}

class Exchange implements Dispatcher.DispatchHandler, AsyncIterableIterator<Uint8Array> {
  readonly #caller: Caller;
  readonly #leaveSignal: (() => void) | undefined;
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;
  /** The bytes that have yet to arrive, or `NaN` if the answer has no length. */
  #missingBytes = Number.NaN;
  #controller: Dispatcher.DispatchController | undefined;
  #isOver = false;
  #failure: { readonly error: unknown } | undefined;
  #wake: (() => void) | undefined;

  constructor(caller: Caller, signal: AbortSignal | undefined) {
    this.#caller = caller;
    this.#leaveSignal = signal && onAbort(signal, (reason) => this.#abort(reason));
  }

  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.#controller = controller;
    if (this.#isOver) controller.abort(noLongerNeeded);
  }

  onResponseStart(_: unknown, status: number, headers: Headers): void {
    this.#missingBytes = Number(headers["content-length"]);
    if (status >= 200) this.#caller.resolve({ status, headers: joinHeaders(headers), body: this });
  }

  onResponseData(controller: Dispatcher.DispatchController, chunk: Uint8Array): void {
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    this.#missingBytes -= chunk.length;
    // If undici pauses after the last byte and the server then closes, it reports the whole answer as lost.
    if (this.#bytes >= MAX_WAITING_BYTES && this.#missingBytes !== 0) controller.pause();
    this.#wake?.();
  }

  onResponseEnd(): void {
    this.#isOver = true;
    this.#leaveSignal?.();
    this.#wake?.();
  }

  onResponseError(_: unknown, cause: unknown): void {
    if (this.#isOver) return;
    this.#failure = { error: this.#caller.explain(cause) };
    this.#caller.reject(this.#failure.error);
    this.onResponseEnd();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    // Resuming may deliver chunks at once.
    if (this.#chunks.length === 0 && !this.#isOver) this.#controller?.resume();
    if (this.#chunks.length === 0 && !this.#isOver) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    const value = this.#chunks.shift();
    this.#bytes -= value?.length ?? 0;
    if (value !== undefined) return { done: false, value };
    if (this.#failure !== undefined) throw this.#failure.error;
    return { done: true, value };
  }

  async return(): Promise<IteratorResult<Uint8Array, undefined>> {
    if (!this.#isOver) this.#abort(noLongerNeeded);
    return { done: true, value: undefined };
  }

  #abort(reason: unknown): void {
    this.#chunks.length = 0;
    this.onResponseError(undefined, reason);
    this.#controller?.abort(noLongerNeeded);
  }
}

function joinHeaders(headers: Headers): TransportResponse["headers"] {
  for (const name in headers) {
    const value = headers[name];
    if (Array.isArray(value)) headers[name] = name === "location" ? value[0] : value.join(", ");
  }
  return headers as TransportResponse["headers"]; // only texts are left
}
