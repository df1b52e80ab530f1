/** Which stored statuses `slipway kinds resume` can change, and what it makes of them. */

import type { KubernetesObject } from "@slipway/objects";
import { conditionOf } from "@slipway/objects";
import type { RolloutStatus } from "../../definition/definition-status.ts";
import { definitionStatusOf, isLatestWithdrawn } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import type { ReleaseRecord } from "../../definition/release-record.ts";
import { formerHaltOf } from "./compat/before-0-3.ts";
import { nameOfDefinition } from "./links.ts";
import { latestRolloutStatusOf, statusOfNewRevision } from "./rollout-status.ts";

/** The rollout that `resume` lets go on: a withdrawn, stopped, paused, incomplete or unproved one, or any with instances to skip. */
export function resumableRollout(definition: KubernetesObject, skip: readonly string[]): RolloutStatus | undefined {
  const { revision = "", rollout } = definitionStatusOf(definition);
  if (isLatestWithdrawn(definition)) return { ...statusOfNewRevision(revision, rollout, ""), paused: undefined };
  if (rollout?.revision !== revision) return undefined;
  const { stopped, paused, release } = rollout;
  const obstacles = [stopped, paused, release?.missing, release?.undone, formerHaltOf(rollout)];
  return obstacles.some((each) => each !== undefined) || awaitsProof(definition) || skip.length > 0
    ? rollout
    : undefined;
}

/** Whether the release rests because it lacks a proof. The gate would say so too, but the CRD of version 0.1 drops it. */
export function awaitsProof(definition: KubernetesObject): boolean {
  return (
    definitionStatusOf(definition).rollout?.down !== undefined && conditionOf(definition, "Ready")?.status === "True"
  );
}

/**
 * The status after `slipway kinds resume`. The instances that have stopped the rollout keep the new code, and are excused. Whoever
 * ends a pause has said nothing about a missing proof, a missing definition or another kind's undo.
 */
export function statusAfterResume(status: RolloutStatus, skip: readonly string[], lacksProof = false): RolloutStatus {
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
  const isForced = status.release?.missing !== undefined && (stopped ?? status.release.undone) === undefined;
  const release = status.release && { ...withUndoHaltsLifted(status.release), ...(isForced && { isForced }) };
  return { ...resumed, waitsFor: undefined, release };
}

/** The record of a revision that the undos of other kinds halt no longer. */
export function withUndoHaltsLifted({ undone, ...release }: ReleaseRecord): ReleaseRecord {
  return undone === undefined ? release : { ...release, without: [...(release.without ?? []), ...undone] };
}

/** Whether the undo of `other` has halted the release of `definition`, which then goes on if `other` is resumed. */
export function isHaltedBy(definition: KindDefinition, other: KindDefinition): boolean {
  const status = latestRolloutStatusOf(definition);
  return (
    status.release?.undone?.includes(definitionStatusOf(other).revision ?? "") ??
    formerHaltOf(status) === nameOfDefinition(other)
  );
}
