/** The instances that have moved, and hold up the rollout because they are down. */
import { byCodeUnit, shorten } from "@slipway/objects";
import type { RolloutStatus } from "../definition/definition-status.ts";
import { listSome } from "../definition/names.ts";
import { isBroken, isRecovering, type RevisionHistory } from "./blame.ts";
import type { RolloutInstance } from "./instance.ts";

interface MovedInstances extends RevisionHistory {
  readonly status: RolloutStatus;
  readonly instances: readonly RolloutInstance[];
  /** How many instances run the revision. @default it is counted in `instances` */
  readonly updatedInstances?: number | undefined;
}

interface Outage {
  /** Those that have been down longest come first. */
  readonly instances: readonly RolloutInstance[];
  /** Since when more instances have been down than may be, in milliseconds since 1970. */
  readonly sinceMs: number;
}

/** One instance in this many may be down, because a large fleet always has some trouble of its own. */
const movedPerDown = 100;

/** The most instances that a status lists as down. */
const maxListed = 200;

/** Returns `undefined` if no more instances are down than may be. None may be that an abandoned revision has broken. */
export function findOutage(rollout: MovedInstances): Outage | undefined {
  const { revision, excused = [], skipped = [] } = rollout.status;
  const ignored = new Set([...excused, ...skipped]);
  const down = findDown(rollout).filter(({ key }) => !ignored.has(key));
  if (down.length === 0) return undefined;
  down.sort((a, b) => sinceOf(a) - sinceOf(b) || byCodeUnit(a.key, b.key));
  const moved = rollout.updatedInstances ?? rollout.instances.filter((each) => each.revision === revision).length;
  const allowed = Math.floor(moved / movedPerDown);
  const first = down.find((each, index) => index >= allowed || isRecovering(each, rollout));
  const instances = down.length > allowed ? down : down.filter((each) => isRecovering(each, rollout));
  return first && { instances, sinceMs: sinceOf(first) };
}

/** The instances that are down with the revision, and for which this rollout answers unless they are excused. */
export function findDown(rollout: MovedInstances): readonly RolloutInstance[] {
  const { revision, restartedAt } = rollout.status;
  return rollout.instances.filter((each) => {
    if (each.isReady || !each.isActive || each.revision !== revision) return false;
    return isBroken(each, rollout) || (restartedAt !== undefined && each.change?.rollout === restartedAt);
  });
}

function sinceOf({ downSinceMs = Number.MAX_SAFE_INTEGER }: RolloutInstance): number {
  return downSinceMs;
}

/** The keys for `down` in the status. */
export function listDown(instances: readonly RolloutInstance[]): readonly string[] {
  return instances.slice(0, maxListed).map(({ key }) => key);
}

/** Names the instances, says `fact` about them, and adds the cause of the first. */
export function describeOutage({ instances }: Outage, fact: string): string {
  const keys = instances.map(({ key }) => key);
  const cause = instances[0]?.trouble?.message;
  const subject = keys.length > 1 ? `${keys[0]}: ` : "";
  return `${listSome(keys, ", ", 3)} ${fact}${cause === undefined ? "" : `: ${subject}${shorten(cause, 2_000).toWellFormed()}`}`;
}
