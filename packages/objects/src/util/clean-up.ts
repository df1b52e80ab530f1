/** Disposes resources in reverse order. Replaces `AsyncDisposableStack`, which Node 20 lacks. */
export class CleanUp implements AsyncDisposable {
  readonly #started: AsyncDisposable[] = [];
  readonly #signal: AbortSignal | undefined;
  #isStopped = false;

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Registers a resource. Throws the signal's reason if it has aborted, so startup can be cancelled at each step. */
  use<T extends AsyncDisposable>(resource: T): T {
    this.#started.push(resource);
    if (this.#isStopped) void this[Symbol.asyncDispose](); // nobody waits any more
    this.#signal?.throwIfAborted();
    return resource;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    for (const resource of this.#started.splice(0).reverse()) await resource[Symbol.asyncDispose]();
  }
}

/** How long an aborted startup may take to reach its next cancellation point. */
const abortPatienceMs = 2000;

/** Rejects with the signal's reason if `work` hangs after an abort. */
export async function giveUpAfterAbort<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let onAbort = (): void => {};
  const givenUp = new Promise<never>((_, reject) => {
    onAbort = () => {
      timer = setTimeout(() => reject(signal.reason), abortPatienceMs);
    };
  });
  if (signal.aborted) onAbort();
  signal.addEventListener("abort", onAbort);
  try {
    return await Promise.race([work, givenUp]);
  } finally {
    signal.removeEventListener("abort", onAbort);
    clearTimeout(timer);
  }
}
