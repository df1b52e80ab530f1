/** Which revision each instance runs. */

import { type KubernetesObject, textAt } from "@slipway/objects";
import { type RolloutStatus, statusOf, withdrawnOf } from "../../definition/definition-status.ts";
import { formatKey } from "../../definition/names.ts";
import type { Revision } from "../../definition/revision.ts";
import { type RecordedInstances, rolloutRecordOf } from "../../definition/rollout-record.ts";
import { runningActionOf } from "../../record/action-record.ts";
import { restoredRecordOf } from "../../record/instance-record.ts";

/** Which revisions a definition's instances should run. It follows from the stored definition alone. */
export interface Assignment {
  /** The latest accepted revision; `""` before there is one. */
  readonly latest: string;
  /** What new instances get: the last completed revision, or the latest if none was completed. */
  readonly stable: string;
  readonly withdrawn: readonly string[];
  /** Absent if the latest revision is withdrawn. */
  readonly rollout: RolloutStatus | undefined;
  /** What these instances get back if they are restored. The others get the stable revision. */
  readonly recorded: readonly RecordedInstances[];
}

/** The stored revisions of a kind, and which instance runs which. */
export interface KindRevisions extends Assignment {
  readonly revisions: ReadonlyMap<string, Revision>;
}

/** @param stored the names of the revisions that exist, the newest last */
export function assignmentOf(definition: KubernetesObject, stored: readonly string[]): Assignment {
  const { revision: latest = "", rollout } = statusOf(definition);
  const withdrawn = withdrawnOf(definition);
  const isUsable = (name: string): boolean => stored.includes(name) && !withdrawn.includes(name);
  // A completed revision counts even while a restore has not brought it back: the latest one is unproven.
  const stable = lastCompleted(definition) ?? (isUsable(latest) ? latest : stored.findLast(isUsable)) ?? latest;
  const recorded = rolloutRecordOf(definition)?.instances ?? [];
  const isCurrent = rollout?.revision === latest && isUsable(latest);
  return { latest, stable, withdrawn, rollout: isCurrent ? rollout : undefined, recorded };
}

/**
 * The revision that an instance should run now.
 *
 * @param inTree the revision that suits the tree in which a new instance appears
 */
export function revisionFor(
  instance: KubernetesObject,
  assignment: Assignment,
  stored: readonly string[],
  inTree: () => string | undefined = () => undefined,
): string {
  const key = formatKey(instance.metadata);
  const revision = textAt(instance, "status", "revision");
  const isRestored = revision === "" && restoredRecordOf(instance) !== undefined;
  const present = revision === "" && !isRestored ? (inTree() ?? "") : revision;
  return nextRevisionOf({ key, revision: present, isRestored, action: runningActionOf(instance) }, assignment, stored);
}

/** As {@link revisionFor}, from the revision that the instance runs. `isRestored` matters only before its first pass. */
export function nextRevisionOf(
  {
    key,
    revision: current,
    isRestored = false,
    action,
  }: { key: string; revision: string; isRestored?: boolean; action?: object | undefined },
  { latest, stable, withdrawn, rollout, recorded }: Assignment,
  stored: readonly string[],
): string {
  if (isSkipped(key, rollout) && current === latest) return stable;
  // An action may have begun just as the wave took the instance.
  if (!isSkipped(key, rollout) && openWaveOf(rollout).includes(key) && action === undefined) return latest;
  const restored = isRestored ? recordedRevisionOf(key, recorded) : undefined;
  if (restored !== undefined && !withdrawn.includes(restored)) return restored;
  return stored.includes(current) && !withdrawn.includes(current) ? current : stable;
}

/** Whether `resume` has skipped an instance, or another one in its tree. */
export function isSkipped(key: string, rollout: RolloutStatus | undefined): boolean {
  return Boolean(rollout?.skipped?.includes(key) || rollout?.release?.skipped?.includes(key));
}

/** The instances that may take the latest revision now. A stopped wave admits nobody, not even a namesake of one of its instances. */
export function openWaveOf(rollout: RolloutStatus | undefined): readonly string[] {
  return rollout?.stopped === undefined ? (rollout?.wave ?? []) : [];
}

/** The revision that an instance ran before a restore. `undefined` if that was the stable one, or if it is not restored. */
export function revisionBeforeRestore(instance: KubernetesObject, { recorded }: Assignment): string | undefined {
  return restoredRecordOf(instance) && recordedRevisionOf(formatKey(instance.metadata), recorded);
}

function recordedRevisionOf(key: string, recorded: Assignment["recorded"]): string | undefined {
  return recorded.find(({ keys }) => keys.includes(key))?.revision;
}

/** The newest revision that was rolled out completely and is not withdrawn. */
export function lastCompleted(
  definition: KubernetesObject,
  withdrawn: readonly string[] = withdrawnOf(definition),
): string | undefined {
  return statusOf(definition).completedRevisions?.findLast((name) => !withdrawn.includes(name));
}
