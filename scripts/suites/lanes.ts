import type { Suite } from "./suite.ts";

/**
 * Returns the queue of each lane: one for suites that compute on each core, and beside each of those one for suites that wait.
 * Lanes of one sort share their queue, and take the suites from it in their order.
 */
export function makeLanes(suites: readonly Suite[], cores: number): Suite[][] {
  const queues = [suites.filter(({ waits }) => waits), suites.filter(({ waits }) => !waits)];
  return queues.flatMap((queue) => Array.from({ length: cores }, () => queue));
}

/** With the longest first, the lanes end close to each other. */
export function longestFirst(suites: readonly Suite[]): Suite[] {
  return suites.toSorted((a, b) => b.minutes - a.minutes);
}

/** Returns the minutes after which the last lane ends, if the needs are there and every suite takes as long as it declares. */
export function planMinutes(suites: readonly Suite[], cores: number): number {
  const lanes = makeLanes(longestFirst(suites), cores).map((queue) => ({ queue, end: 0 }));
  for (;;) {
    const [next] = lanes.filter(({ queue }) => queue.length > 0).sort((a, b) => a.end - b.end);
    if (next === undefined) return Math.max(...lanes.map(({ end }) => end));
    next.end += next.queue.shift()?.minutes ?? 0;
  }
}
