import type { TLSSocket } from "node:tls";

/** While waiting requests hold more than this, nothing is read from their connection. */
const MAX_WAITING_BYTES = 1024 * 1024;

interface WaitingRequest {
  readonly bytes: number;
  /** Resolves when the answer is complete. */
  readonly serve: () => Promise<unknown>;
}

/**
 * Serves the requests on an HTTP/1.1 connection in order. If the client pipelines them, a few are queued here and
 * backpressure holds the rest.
 */
export class Pipeline {
  readonly #socket: TLSSocket;
  readonly #waiting: WaitingRequest[] = [];
  #waitingBytes = 0;
  #isServing = false;
  #isPaused = false;

  constructor(socket: TLSSocket) {
    this.#socket = socket;
    // Node resumes the socket whenever somebody reads a body.
    socket.on("resume", () => {
      if (this.#isPaused) socket.pause();
    });
    socket.once("close", () => this.#waiting.splice(0));
  }

  /** @param bytes The memory that the request uses while queued. */
  add(bytes: number, serve: WaitingRequest["serve"]): void {
    this.#waiting.push({ bytes, serve });
    this.#waitingBytes += bytes;
    if (!this.#isServing) void this.#serveAll();
    else if (!this.#isPaused && this.#waitingBytes > MAX_WAITING_BYTES) {
      this.#isPaused = true;
      this.#socket.pause();
    }
  }

  async #serveAll(): Promise<void> {
    this.#isServing = true;
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      this.#waitingBytes -= next.bytes;
      if (this.#isPaused && this.#waitingBytes <= MAX_WAITING_BYTES) {
        this.#isPaused = false;
        this.#socket.resume();
      }
      await next.serve();
    }
    this.#isServing = false;
  }
}
