/** What a definition says about its revisions: which is stable, and which are completed or withdrawn. */

import type { KubernetesObject } from "@slipway/objects";
import type { RolloutStatus } from "../../definition/definition-status.ts";
import { definitionStatusOf, withdrawnRevisionsOf } from "../../definition/definition-status.ts";
import type { Revision } from "../../definition/revision.ts";
import type { RecordedInstances } from "../../definition/rollout-record.ts";
import { rolloutRecordOf } from "../../definition/rollout-record.ts";

export interface RevisionHistory {
  /** The revision that new instances get. */
  readonly stable: string;
  /** The revisions whose rollout was completed. @default only the stable one */
  readonly completed?: readonly string[] | undefined;
  /** @default none */
  readonly withdrawn?: readonly string[] | undefined;
  /** The instances that were still on their way to the stable revision when another was published. @default none */
  readonly interrupted?: readonly string[] | undefined;
}

export function revisionHistoryOf(definition: KubernetesObject): RevisionHistory {
  const { revision = "", completedRevisions: completed, rollout } = definitionStatusOf(definition);
  return {
    stable: lastCompletedRevision(definition) ?? revision,
    completed,
    withdrawn: withdrawnRevisionsOf(definition),
    interrupted: rollout?.interrupted,
  };
}

/** The newest revision that was rolled out completely and is not withdrawn. */
export function lastCompletedRevision(
  definition: KubernetesObject,
  withdrawn: readonly string[] = withdrawnRevisionsOf(definition),
): string | undefined {
  return definitionStatusOf(definition).completedRevisions?.findLast((name) => !withdrawn.includes(name));
}

/** Whether a revision is still being rolled out, was abandoned on the way, or is withdrawn. */
export function isUnproven(revision: string, { stable, completed, withdrawn }: RevisionHistory): boolean {
  if (revision === "" || revision === stable) return false;
  return !completed?.includes(revision) || withdrawn?.includes(revision) === true;
}

/** Whether the stable revision was replaced before this instance had proved it. */
export function isProofInterrupted(
  key: string,
  revision: string,
  { stable, interrupted = [] }: RevisionHistory,
): boolean {
  return revision === stable && interrupted.includes(key);
}

/** Which revisions a definition's instances should run. It follows from the stored definition alone. */
export interface RevisionAssignment {
  /** The latest accepted revision; `""` before there is one. */
  readonly latest: string;
  /** What new instances get: the last completed revision, or the latest if none was completed. */
  readonly stable: string;
  readonly withdrawn: readonly string[];
  /** The status of the latest revision. It is absent if that revision is withdrawn. */
  readonly rollout: RolloutStatus | undefined;
  /** What these instances get back if they are restored. The others get the stable revision. */
  readonly recorded: readonly RecordedInstances[];
}

/** The stored revisions of a kind, and which instance runs which. */
export interface KindRevisions extends RevisionAssignment {
  readonly revisions: ReadonlyMap<string, Revision>;
}

/** Reads the assignment of a definition. `stored` has the names of the revisions that exist, the newest last. */
export function revisionAssignmentOf(definition: KubernetesObject, stored: readonly string[]): RevisionAssignment {
  const { revision: latest = "", rollout } = definitionStatusOf(definition);
  const withdrawn = withdrawnRevisionsOf(definition);
  const isUsable = (name: string): boolean => stored.includes(name) && !withdrawn.includes(name);
  // A completed revision counts even while a restore has not brought it back: the latest one is unproven.
  const stable = lastCompletedRevision(definition) ?? (isUsable(latest) ? latest : stored.findLast(isUsable)) ?? latest;
  const recorded = rolloutRecordOf(definition)?.instances ?? [];
  const isCurrent = rollout?.revision === latest && isUsable(latest);
  return { latest, stable, withdrawn, rollout: isCurrent ? rollout : undefined, recorded };
}
