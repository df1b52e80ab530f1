import type { Part } from "./parts.ts";

/**
 * Returns the queue of each lane: one for parts that compute on each core, and beside each of those one for parts that wait.
 * Lanes of one sort share their queue, and take the parts from it in their order.
 */
export function makeLanes(parts: readonly Part[], cores: number): Part[][] {
  const queues = [parts.filter(({ suite }) => suite.waits), parts.filter(({ suite }) => !suite.waits)];
  return queues.flatMap((queue) => Array.from({ length: cores }, () => queue));
}

/** With the longest first, the lanes end close to each other. */
export function longestFirst(parts: readonly Part[]): Part[] {
  return parts.toSorted((a, b) => b.minutes - a.minutes);
}

/** Returns the minutes after which the last lane ends, if the needs are there and every part takes its measured time. */
export function planMinutes(parts: readonly Part[], cores: number): number {
  const lanes = makeLanes(longestFirst(parts), cores).map((queue) => ({ queue, end: 0 }));
  for (;;) {
    const [next] = lanes.filter(({ queue }) => queue.length > 0).sort((a, b) => a.end - b.end);
    if (next === undefined) return Math.max(...lanes.map(({ end }) => end));
    next.end += next.queue.shift()?.minutes ?? 0;
  }
}
