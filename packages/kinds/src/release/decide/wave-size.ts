/** Waves begin at one, and double up to `maxWave`. */

import type { RolloutSettings } from "../../definition/kind-definition.ts";

export function maxWaveOf({ maxWave = 50 }: RolloutSettings): number {
  return maxWave;
}

/** @param passed how many have passed the wave before */
export function nextWaveSize(passed: number, maxWave: number): number {
  return Math.max(Math.min(2 * passed, maxWave), 1);
}

/** The sizes of the waves to come, if all goes well. Each of the `groups` is a number of instances that share no wave with the others. */
export function waveSizes(groups: readonly number[], passed: number, maxWave: number): readonly number[] {
  const sizes: number[] = [];
  for (let left of groups) {
    while (left > 0) {
      const size = Math.min(nextWaveSize(sizes.at(-1) ?? passed, maxWave), left);
      sizes.push(size);
      left -= size;
    }
  }
  return sizes;
}
