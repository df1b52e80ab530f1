import { ReadsTooLarge } from "../../render/render-failure.ts";
import { maxReadBytes } from "../../render/resolver.ts";

/** The most that a small render may read. Most renders read less. */
const smallReadBytes = 256 * 2 ** 10;

/**
 * Keeps the reads of all renders that are under way within 64 MiB: half for many small renders, and half for two large
 * ones. A render that outgrows its small share lets go of it and starts again, so none waits while it uses memory.
 */
export class ReadBudget {
  readonly #small = new Slots(128);
  readonly #large = new Slots(2);

  /**
   * Runs a render once there is room for its reads.
   * @param tenant has at most one large render at a time, so that it cannot keep the others waiting
   * @param expectedBytes what the previous render has read
   */
  async run<Result>(
    tenant: string,
    expectedBytes: number,
    render: (maxBytes: number) => Promise<Result>,
  ): Promise<Result> {
    if (expectedBytes <= smallReadBytes) {
      try {
        return await this.#small.run(Symbol(), () => render(smallReadBytes));
      } catch (error) {
        if (!(error instanceof ReadsTooLarge)) throw error;
      }
    }
    return this.#large.run(tenant, () => render(maxReadBytes));
  }
}

/** Runs a limited number of tasks at once, in their order, and only one for each key. */
class Slots {
  readonly #size: number;
  readonly #running = new Set<unknown>();
  readonly #waiting = new Set<{ readonly key: unknown; start(): void }>();

  constructor(size: number) {
    this.#size = size;
  }

  async run<Result>(key: unknown, task: () => Promise<Result>): Promise<Result> {
    await new Promise<void>((start) => {
      this.#waiting.add({ key, start });
      this.#dispatch();
    });
    try {
      return await task();
    } finally {
      this.#running.delete(key);
      this.#dispatch();
    }
  }

  #dispatch(): void {
    for (const waiter of this.#waiting) {
      if (this.#running.size === this.#size) return;
      if (this.#running.has(waiter.key)) continue;
      this.#running.add(waiter.key);
      this.#waiting.delete(waiter);
      waiter.start();
    }
  }
}
