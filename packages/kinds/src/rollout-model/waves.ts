/** Which instances move in which wave. */
import { byCodeUnit } from "@slipway/objects";
import type { RolloutSettings } from "../definition/kind-definition.ts";
import { isBroken } from "./blame.ts";
import { hasMoved, isAffected, isProof } from "./evidence.ts";
import type { RolloutInstance } from "./instance.ts";
import type { KindRollout } from "./phase.ts";

export function maxWaveOf({ maxWave = 50 }: RolloutSettings): number {
  return maxWave;
}

export interface PlannedWave {
  readonly keys: readonly string[];
  /** Whether the rollout waits until its instances are ready. */
  readonly isWatched: boolean;
  /** All instances from which the wave was chosen. */
  readonly due?: readonly string[] | undefined;
}

/**
 * The waves that move `lagging`, if all goes well. They double in size up to `maxWave`. Instances that an
 * abandoned revision has broken go first, and the others that are not ready go last, both in waves of their own.
 *
 * @param passed how many instances have passed the wave before
 * @param affected the instances whose children will change. They go first, so that a small wave proves something.
 */
export function* planWaves(
  rollout: KindRollout,
  lagging: readonly RolloutInstance[],
  passed: number,
  affected: ReadonlySet<string> = new Set(),
): Generator<PlannedWave, undefined> {
  const maxWave = maxWaveOf(rollout.settings);
  const groupOf = (each: RolloutInstance) => (each.isReady ? "ready" : isBroken(each, rollout) ? "broken" : "unready");
  let size = passed;
  for (const group of ["broken", "ready", "unready"] as const) {
    const isWatched = group !== "unready";
    const rankOf = ({ place, key }: RolloutInstance): number => place?.rank ?? Number(!affected.has(key));
    const due = lagging
      .filter((each) => groupOf(each) === group)
      .sort((a, b) => rankOf(a) - rankOf(b) || byCodeUnit(a.key, b.key))
      .map(({ key }) => key);
    const left = [...due];
    while (left.length > 0) {
      size = Math.max(Math.min(2 * size, maxWave, left.length), 1);
      yield { keys: left.splice(0, size), isWatched, due };
    }
  }
}

/** The next wave among the `members` of a stage. Until one of them has proved the revision, it puts only one at risk. */
export function nextWave(
  rollout: KindRollout,
  members: readonly RolloutInstance[],
  due: readonly RolloutInstance[],
  affected?: ReadonlySet<string>,
): PlannedWave | undefined {
  const last = new Set(rollout.status.wave);
  const atRisk = due.filter((each) => each.isReady && isAffected(each, rollout));
  const counts = (each: RolloutInstance): boolean =>
    hasMoved(each, rollout) && (each.isReady || (atRisk.length === 0 && rollout.status.isWatched !== true));
  const mayWiden = atRisk.length === 0 || members.some((each) => isProof(each, rollout));
  const passed = mayWiden ? members.filter((each) => last.has(each.key) && counts(each)).length : 0;
  return planWaves(rollout, due, passed, affected).next().value;
}
