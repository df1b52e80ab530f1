/** Which revision each instance runs. */

import { type KubernetesObject, textAt } from "@slipway/objects";
import { formatKey } from "../../definition/names.ts";
import { runningActionOf } from "../../record/action-record.ts";
import { restoredRecordOf } from "../../record/instance-record.ts";
import type { RevisionAssignment } from "../stored/revisions.ts";
import { isReturning, isSkipped, openWaveOf } from "../stored/rollout-status.ts";

/**
 * The revision that an instance should run now.
 *
 * @param inTree the revision that suits the tree in which a new instance appears
 */
export function assignedRevisionOf(
  instance: KubernetesObject,
  assignment: RevisionAssignment,
  stored: readonly string[],
  inTree: () => string | undefined = () => undefined,
): string {
  const key = formatKey(instance.metadata);
  const revision = textAt(instance, "status", "revision");
  const isRestored = revision === "" && restoredRecordOf(instance) !== undefined;
  const present = revision === "" && !isRestored ? (inTree() ?? "") : revision;
  return nextRevisionOf({ key, revision: present, isRestored, action: runningActionOf(instance) }, assignment, stored);
}

/** As {@link assignedRevisionOf}, from the revision that the instance runs. `isRestored` matters only before its first pass. */
export function nextRevisionOf(
  {
    key,
    revision: current,
    isRestored = false,
    action,
  }: { key: string; revision: string; isRestored?: boolean; action?: object | undefined },
  { latest, stable, withdrawn, rollout, recorded }: RevisionAssignment,
  stored: readonly string[],
): string {
  if (isSkipped(key, rollout) && current === latest) return stable;
  if (isReturning(key, rollout) && action === undefined) return stable;
  // An action may have begun just as the wave took the instance.
  if (!isSkipped(key, rollout) && openWaveOf(rollout).includes(key) && action === undefined) return latest;
  const restored = isRestored ? recordedRevisionOf(key, recorded) : undefined;
  if (restored !== undefined && !withdrawn.includes(restored)) return restored;
  return stored.includes(current) && !withdrawn.includes(current) ? current : stable;
}

/** The revision that an instance ran before a restore. `undefined` if that was the stable one, or if it is not restored. */
export function revisionBeforeRestore(
  instance: KubernetesObject,
  { recorded }: RevisionAssignment,
): string | undefined {
  return restoredRecordOf(instance) && recordedRevisionOf(formatKey(instance.metadata), recorded);
}

function recordedRevisionOf(key: string, recorded: RevisionAssignment["recorded"]): string | undefined {
  return recorded.find(({ keys }) => keys.includes(key))?.revision;
}
