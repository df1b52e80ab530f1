import { bySuite, type Check, type Suite } from "./suite.ts";
import { minutesOf, type Times } from "./times.ts";

/** Some checks of one suite, which one process runs. */
export interface Part {
  /** The name of its suite, with a number if that has several parts. */
  readonly name: string;
  readonly suite: Suite;
  readonly checks: readonly Check[];
  readonly minutes: number;
  /** Arguments of Vitest that a person has given. */
  readonly args?: readonly string[];
}

/** A part that waits starts its own clusters, so it is as long as a short run has room for. */
const WAITING_MINUTES = 15;

/**
 * Splits the suites so that the lanes end close to each other. Each part loads the product again, so a core gets only
 * a few, and none is shorter than half a minute.
 */
export function splitForCores(checks: readonly Check[], cores: number, times?: Times): Part[] {
  const computing = checks.filter(({ suite }) => !suite.waits);
  const limit = Math.min(Math.max(minutesOf(computing, times) / cores / 2, 0.5), 4);
  return split(checks, ({ waits }) => (waits ? WAITING_MINUTES : limit), times);
}

/** Cuts each suite's checks in their order, because neighbours share most imports. Only a single check may exceed the limit. */
export function split(checks: readonly Check[], limitOf: (suite: Suite) => number, times?: Times): Part[] {
  return [...bySuite(checks)].flatMap(([suite, all]) => {
    const groups: Check[][] = [];
    let minutes = Number.POSITIVE_INFINITY;
    for (const check of all) {
      const own = minutesOf([check], times);
      const fits = minutes + own <= limitOf(suite);
      if (fits) groups.at(-1)?.push(check);
      else groups.push([check]);
      minutes = fits ? minutes + own : own;
    }
    return groups.map((some, index) => ({
      name: groups.length === 1 ? suite.name : `${suite.name}-${index + 1}`,
      suite,
      checks: some,
      minutes: minutesOf(some, times),
    }));
  });
}
