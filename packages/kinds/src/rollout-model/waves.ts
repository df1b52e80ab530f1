/** Which instances move in which wave. */
import { byCodeUnit } from "@slipway/objects";
import { isBroken } from "./blame.ts";
import type { RolloutInstance } from "./instance.ts";
import type { KindRollout } from "./phase.ts";

const defaultMaxWave = 50;

interface PlannedWave {
  readonly keys: readonly string[];
  /** Whether the rollout waits until its instances are ready. */
  readonly isWatched: boolean;
}

/**
 * The waves that move `lagging`, if nothing changes meanwhile. They double in size up to `maxWave`. Instances that an
 * abandoned revision has broken go first, and the others that are not ready go last, both in waves of their own.
 *
 * @param affected the instances whose children will change. They go first, so that a small wave proves something.
 */
export function* planWaves(
  rollout: KindRollout,
  lagging: readonly RolloutInstance[],
  affected: ReadonlySet<string> = new Set(),
): Generator<PlannedWave, undefined> {
  const { maxWave = defaultMaxWave } = rollout.settings;
  const groupOf = (each: RolloutInstance) => (each.isReady ? "ready" : isBroken(each, rollout) ? "broken" : "unready");
  let begun = rollout.status.waves ?? 0;
  for (const group of ["broken", "ready", "unready"] as const) {
    const isWatched = group !== "unready";
    const keys = lagging.flatMap((each) => (groupOf(each) === group ? [each.key] : [])).sort(byCodeUnit);
    const left = [...keys.filter((key) => affected.has(key)), ...keys.filter((key) => !affected.has(key))];
    while (left.length > 0) yield { keys: left.splice(0, Math.max(Math.min(2 ** begun++, maxWave), 1)), isWatched };
  }
}
