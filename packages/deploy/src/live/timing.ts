import { pause } from "@slipway/objects/cluster";
import { hasStatusCode } from "@slipway/objects/facts";
import { judge, retryAfterMs } from "./verdict.ts";

/** The clock and the source of randomness. Tests supply their own. */
export interface DeployHost {
  readonly now: () => Date;
  /** From 0 up to 1. */
  readonly random: () => number;
  /** Resolves after so many milliseconds; rejects with the signal's reason when it aborts. */
  readonly sleep: (ms: number, signal?: AbortSignal) => Promise<void>;
}

export const deployHost: DeployHost = {
  now: () => new Date(),
  random: () => Math.random(),
  async sleep(ms, signal = new AbortController().signal) {
    await pause(ms, signal);
    signal.throwIfAborted();
  },
};

/** How long a transient failure is retried, in milliseconds. */
export const RETRY_MS = 60_000;

/** In milliseconds. */
const backOff = { first: 250, longest: 5_000 } as const;

/** The default number of requests in flight. */
export const CONCURRENCY = 16;

export interface RetryOptions {
  readonly host: DeployHost;
  readonly signal?: AbortSignal | undefined;
  /** Give up after this long, in milliseconds. @default RETRY_MS */
  readonly timeoutMs?: number | undefined;
  /** How often a 409 is retried. @default 5 */
  readonly maxConflicts?: number | undefined;
  /** After it aborts, the next failure is final. */
  readonly stop?: AbortSignal | undefined;
  /** Called once, before the first retry. */
  readonly onRetry?: ((error: unknown) => void) | undefined;
  /** Also repeat while the kind is not served yet, for this long, in milliseconds. @default 0 */
  readonly unknownKindMs?: number | undefined;
}

/** Retries `work` on transient failures. It must be idempotent, like an apply. */
export async function withRetries<T>(work: () => Promise<T>, options: RetryOptions): Promise<T> {
  const { host, signal, timeoutMs = RETRY_MS, unknownKindMs = 0, maxConflicts = 5 } = options;
  const startMs = host.now().getTime();
  let conflicts = 0;
  for (
    let delayMs: number = backOff.first, attempt = 1;
    ;
    delayMs = Math.min(delayMs * 2, backOff.longest), attempt++
  ) {
    try {
      return await work();
    } catch (error) {
      signal?.throwIfAborted();
      const passedMs = host.now().getTime() - startMs;
      const verdict = judge(error);
      const limitMs = verdict === "retry" ? timeoutMs : verdict === "unknown kind" ? unknownKindMs : 0;
      if (hasStatusCode(error, 409)) conflicts += 1;
      if (passedMs >= limitMs || conflicts > maxConflicts || options.stop?.aborted === true) throw error;
      if (attempt === 1) options.onRetry?.(error);
      await host.sleep(Math.max(retryAfterMs(error), delayMs * (0.5 + host.random() / 2)), signal);
    }
  }
}

/**
 * Processes `items` in dependency order, at most `limit` at a time. There must be no cycles. A failure does not stop
 * other items, even its dependents. Resolves when all are done.
 */
export async function workAlong<Item>(
  items: readonly Item[],
  needsOf: (item: Item) => Iterable<Item>,
  limit: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  const done = new Map<Item, Promise<void>>();
  const places: (() => void)[] = [];
  let free = limit;
  const enter = async (): Promise<void> => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => places.push(resolve));
  };
  const leave = (): void => {
    const next = places.shift();
    if (next === undefined) free += 1;
    else next();
  };
  for (const item of items) {
    const needs = Array.from(needsOf(item), (need) => done.get(need));
    done.set(
      item,
      (async () => {
        await Promise.all(needs);
        await enter();
        try {
          await work(item);
        } finally {
          leave();
        }
      })(),
    );
  }
  await Promise.all(done.values());
}

/** Maps `items` with at most `limit` calls in flight. The results keep the order of the items. */
export async function mapBounded<Item, Result>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  // The workers share one generator, so the first failure closes it for all of them.
  const queue = (function* () {
    yield* items.entries();
  })();
  const worker = async (): Promise<void> => {
    for (const [index, item] of queue) results[index] = await work(item);
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
  return results;
}
