/** The stored rollout of a kind's latest revision, and what `resume` makes of it. */

import { conditionOf, type KubernetesObject } from "@slipway/objects";
import { remedy } from "@slipway/objects/facts";
import {
  isLatestWithdrawn,
  type RolloutStatus,
  statusOf,
  withdrawnAnnotation,
} from "../../definition/definition-status.ts";
import type { KindDefinition, RolloutSettings } from "../../definition/kind-definition.ts";
import { type ReleaseRecord, releaseRecordFormat } from "../../definition/release-record.ts";
import { isSkipped, lastCompleted } from "../decide/assignment.ts";
import { historyOf, type RevisionHistory } from "../decide/revision-change.ts";
import { approvalsOfOthers } from "./approvals.ts";
import type { RolloutInstance } from "./instance.ts";

/** One kind by itself, for those who show its rollout or take part in it. */
export interface KindRollout<Instance extends RolloutInstance = RolloutInstance> extends RevisionHistory {
  readonly settings: RolloutSettings;
  readonly status: RolloutStatus;
  readonly isWithdrawn: boolean;
  readonly instances: readonly Instance[];
}

/** @param stable from the assignment, if the caller knows which revisions are stored */
export function rolloutOf<Instance extends RolloutInstance>(
  definition: KindDefinition,
  instances: readonly Instance[],
  stable: string | undefined = lastCompleted(definition),
): KindRollout<Instance> {
  const status = latestStatusOf(definition);
  return {
    ...historyOf(definition),
    interrupted: status.interrupted,
    stable: stable ?? status.revision,
    settings: definition.spec.rollout ?? {},
    status,
    isWithdrawn: isLatestWithdrawn(definition),
    instances,
  };
}

/** The status of the latest revision, even before the first one is stored. */
export function latestStatusOf(definition: KubernetesObject): RolloutStatus {
  const { revision = "", rollout, observedGeneration } = statusOf(definition);
  const stored = rollout?.revision === revision ? rollout : firstStatus(revision, rollout, lastCompleted(definition));
  // Other settings, such as a higher prune limit, may let a rejected revision pass its check.
  const mayPass =
    stored.stopped?.reason === "RevisionRejected" && observedGeneration !== definition.metadata.generation;
  return isLatestWithdrawn(definition) || mayPass ? withoutProgress(stored) : stored;
}

/** What a new revision takes over from the one that it replaces. A kind's first revision is stable at once, and waits for no other. */
export function firstStatus(
  revision: string,
  replaced: RolloutStatus | undefined,
  stable: string | undefined,
): RolloutStatus {
  const { paused, down = [], wave = [], release, interrupted: earlier = [] } = replaced ?? {};
  const wasStable = replaced?.revision === stable;
  const interrupted = wasStable ? [...new Set([...down, ...wave])] : earlier;
  const isReturn = (replaced !== undefined && revision === stable) || undefined;
  const others =
    wasStable && !replaced?.isReturn ? [] : (release?.revisions.filter((each) => each !== replaced?.revision) ?? []);
  return {
    revision,
    paused,
    approved: replaced && approvalsOfOthers(replaced),
    isReturn,
    interrupted: isReturn || interrupted.length === 0 ? undefined : interrupted,
    release: {
      format: releaseRecordFormat,
      revisions: [...others, revision],
      isReturn,
      nests: release?.nests,
      isArriving: stable !== undefined || undefined,
      stableWith: replaced && wasStable ? firstReleaseOf(replaced) : release?.stableWith,
      digest: release?.digest,
      beside: release?.beside,
    },
  };
}

/** The revisions with which a stable revision went out, including those that others have replaced since. */
export function firstReleaseOf({ revision, release }: RolloutStatus): readonly string[] | undefined {
  return release?.isReturn || release?.stableWith?.includes(revision) ? release.stableWith : release?.revisions;
}

/** The status of a rollout that is not under way. What people have decided stays. */
export function withoutProgress({
  revision,
  skipped,
  excused,
  paused,
  approved,
  isHurried,
  release,
}: RolloutStatus): RolloutStatus {
  return { revision, skipped, excused: excused?.length ? excused : undefined, paused, approved, isHurried, release };
}

/** How a command names a rollout: `Site`, or `Site --release`. */
export function commandTargetOf(kind: string, status: Pick<RolloutStatus, "release"> | undefined): string {
  return (status?.release?.revisions.length ?? 0) > 1 ? `${kind} --release` : kind;
}

/** The rollout that `resume` lets go on: a withdrawn, stopped, paused, incomplete or unproved one, or any with instances to skip. */
export function resumableRollout(definition: KubernetesObject, skip: readonly string[]): RolloutStatus | undefined {
  const { revision = "", rollout } = statusOf(definition);
  if (isLatestWithdrawn(definition)) return { ...firstStatus(revision, rollout, ""), paused: undefined };
  if (rollout?.revision !== revision) return undefined;
  const { stopped, paused, gate, waitsFor, release } = rollout;
  const isStanding = (stopped ?? paused ?? release?.missing ?? (gate ? undefined : waitsFor)) !== undefined;
  return isStanding || awaitsProof(definition) || skip.length > 0 ? rollout : undefined;
}

/** This does not go by the gate, which the CRD of an earlier release drops. */
export function awaitsProof(definition: KubernetesObject): boolean {
  return statusOf(definition).rollout?.down !== undefined && conditionOf(definition, "Ready")?.status === "True";
}

/**
 * The status after `slipway kinds resume`. The instances that have stopped the rollout keep the new code, and are excused. Whoever
 * ends a pause has said nothing about a missing proof, a missing definition or another kind's undo.
 */
export function afterResume(status: RolloutStatus, skip: readonly string[], lacksProof = false): RolloutStatus {
  const { stopped, paused, wave = [], skipped = [], down = wave, readySince: _, ...kept } = status;
  const waives = lacksProof && paused === undefined;
  const excused = [...new Set([...(status.excused ?? []), ...(stopped !== undefined || waives ? down : [])])];
  const resumed = {
    ...kept,
    wave: stopped === undefined ? wave.filter((key) => !skip.includes(key)) : [],
    skipped: [...new Set([...skipped, ...skip])],
    ...(excused.length > 0 && { excused }),
    ...(waives && status.watched && { passed: [...(status.passed ?? []), status.watched.stage] }),
  };
  if (paused !== undefined) return resumed;
  const isForced = status.release?.missing !== undefined && (stopped ?? status.waitsFor) === undefined;
  const release = status.release && { ...goingOnWithout(status.release), ...(isForced && { isForced }) };
  return { ...resumed, waitsFor: undefined, release };
}

/** The record of a revision that the undos of other kinds halt no longer. */
export function goingOnWithout({ undone, ...release }: ReleaseRecord): ReleaseRecord {
  return undone === undefined ? release : { ...release, without: [...(release.without ?? []), ...undone] };
}

/** As far as the kind itself can tell. Instances that have no revision yet will get the stable one. */
export function isLagging(
  instance: RolloutInstance,
  rollout: Pick<KindRollout, "settings" | "status" | "stable">,
): boolean {
  const { status, stable } = rollout;
  return instance.isActive && (instance.revision || stable) !== status.revision && !isHeldOrSkipped(instance, rollout);
}

export function isHeldOrSkipped(
  { key, namespace, isHeld = false }: RolloutInstance,
  { settings: { hold }, status }: Pick<KindRollout, "settings" | "status">,
): boolean {
  return isHeld || hold?.includes(namespace) === true || isSkipped(key, status);
}

/** @param latest the only revision that `resume` can roll out again */
export function withdrawnMessage(kind: string, revision: string, latest: string = revision): string {
  const advice =
    revision === latest
      ? `roll it out again with: ${remedy("Resume", kind)}`
      : `first remove its name from the KindDefinition's annotation ${withdrawnAnnotation}.`;
  return `revision ${revision} was withdrawn. Apply corrected code, or ${advice}`;
}
