/** The way back: which revisions an undo withdraws, and how far the instances have come. */

import { statusOf, withdrawnOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { keptRevisions } from "../../definition/revision.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { historyOf, isRecovering, isUnproven, type RevisionHistory } from "./revision-change.ts";

/** The withdrawn revisions after an undo, which adds the abandoned ones that instances still run, and then the latest. */
export function withdrawnAfterUndo(
  definition: KindDefinition,
  instances: readonly Pick<RolloutInstance, "namespace" | "revision" | "isActive" | "change">[],
): readonly string[] {
  const { revision: latest = "" } = statusOf(definition);
  const [history, hold = []] = [historyOf(definition), definition.spec.rollout?.hold];
  const abandoned = instances
    // Earlier releases kept only ten completed revisions, so that of an instance which has long stayed behind may look abandoned.
    .filter(
      ({ change, isActive, namespace }) =>
        (change !== undefined && change.state !== "Edited") || (isActive && !hold.includes(namespace)),
    )
    .flatMap(({ revision }) => (revision !== latest && isUnproven(revision, history) ? [revision] : []));
  const added = new Set([...abandoned, latest]);
  const earlier = withdrawnOf(definition).filter((name) => !added.has(name));
  return [...earlier, ...added].slice(-Math.max(keptRevisions, added.size));
}

interface ReturnProgress {
  /** The instances that have run a withdrawn revision. Pass them to the next call. */
  readonly returning: ReadonlySet<string>;
  /** Those that still run one, or are not ready with the earlier code. */
  readonly pending: readonly string[];
  /** Whether waiting is of no more use, because all that are pending have stalled with the earlier code. */
  readonly hasEnded: boolean;
}

/** How far the instances have come in leaving the withdrawn revisions, after an undo or a rollback. */
export function describeReturn(
  history: RevisionHistory,
  instances: readonly RolloutInstance[],
  known: ReadonlySet<string>,
): ReturnProgress {
  const { withdrawn = [] } = history;
  const active = instances.filter(({ isActive }) => isActive);
  const returning = new Set([
    ...known,
    ...active.flatMap((each) => (withdrawn.includes(each.revision) || isRecovering(each, history) ? [each.key] : [])),
  ]);
  const pending = active.filter(
    ({ key, revision, isReady }) => returning.has(key) && (withdrawn.includes(revision) || !isReady),
  );
  const hasEnded = pending.every(({ revision, stall }) => !withdrawn.includes(revision) && stall !== undefined);
  return { returning, pending: pending.map(({ key }) => key), hasEnded };
}
