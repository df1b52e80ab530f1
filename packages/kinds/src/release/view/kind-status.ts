/** One kind at a glance: a line of `kinds status`, and the fields of its `-o json`. */

import type { KubernetesObject } from "@slipway/objects";
import { type RolloutGate, statusOf, withdrawnOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { lastCompleted } from "../decide/assignment.ts";
import { isBroken } from "../decide/revision-change.ts";
import { maxWaveOf, waveSizes } from "../decide/wave-size.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { stateOf } from "../stored/report.ts";
import { isHeldOrSkipped, isLagging, type KindRollout, rolloutOf } from "../stored/rollout-status.ts";
import { type FailureGroup, groupFailures } from "./failure-groups.ts";
import { describeStages, type StageStatus } from "./gate-status.ts";

export const kindPhases = ["Pending", "RollingOut", "Complete", "Stopped", "Withdrawn", "Refused", "Deleting"] as const;

/** `Pending`: the controller has not accepted the latest change yet. `Refused`: it will not. */
export type KindPhase = (typeof kindPhases)[number];

export function kindPhaseOf(definition: KubernetesObject): KindPhase {
  const { state, reason } = stateOf(definition);
  if (state === "unseen") return "Pending";
  if (state === "ready") return statusOf(definition).rollout?.gate === undefined ? "Complete" : "RollingOut";
  if (reason === "RolloutStopped" || reason === "RevisionRejected") return "Stopped";
  if (reason === "RollingOut" || reason === "Withdrawn" || reason === "Deleting") return reason;
  return state === "stalled" ? "Refused" : "Pending";
}

/** `stable` is what new instances get. `abandoned` was replaced before its rollout was complete. */
export type RevisionState = "rolling out" | "stopped" | "withdrawn" | "stable" | "superseded" | "abandoned";

export function revisionStateOf(name: string, definition: KubernetesObject): RevisionState {
  const { revision, completedRevisions = [], rollout } = statusOf(definition);
  if (withdrawnOf(definition).includes(name)) return "withdrawn";
  if (name === revision && rollout?.revision === name && rollout.stopped !== undefined) return "stopped";
  if (name === lastCompleted(definition)) return "stable";
  if (name === revision) return "rolling out";
  return completedRevisions.includes(name) ? "superseded" : "abandoned";
}

export interface KindStatus {
  /** Of the definition. */
  readonly name: string;
  readonly kind: string;
  readonly phase: KindPhase;
  /** Of the definition's Ready condition. */
  readonly reason: string;
  readonly message: string;
  /** The latest accepted revision; `""` if there is none. */
  readonly revision: string;
  readonly instances: Readonly<Record<"total" | "ready" | "updated" | "stalled", number>>;
  /** Present while a rollout that has begun to move instances is not complete. */
  readonly wave?: { readonly number: number; readonly of: number; readonly instances: readonly string[] } | undefined;
  /** Present while a rollout with stages is under way. */
  readonly stages?: readonly StageStatus[] | undefined;
  readonly gate?: RolloutGate | undefined;
  /** The revisions of other kinds that went out with the latest. */
  readonly releasedWith?: readonly string[] | undefined;
  /** Present from `slipway kinds pause` until `resume`. */
  readonly isPaused?: boolean | undefined;
  /** The instances that stay on another revision than the latest, because they are held, skipped, paused or being deleted. */
  readonly leftOut: readonly string[];
  /** The newest last. */
  readonly revisions: readonly (StoredRevision & { readonly state: RevisionState; readonly instances: number })[];
  readonly failures: readonly FailureGroup[];
}

interface StoredRevision {
  readonly name: string;
  /** Absent if the revision is known only by its name. */
  readonly created?: string | undefined;
}

/** @param stored the newest last */
export function kindStatusOf(
  definition: KindDefinition,
  instances: readonly RolloutInstance[],
  stored: readonly StoredRevision[] = [],
): KindStatus {
  const { revision = "", completedRevisions = [], rollout } = statusOf(definition);
  const stages = describeStages(definition);
  const { reason, message } = stateOf(definition);
  const { wave, leftOut } = progressOf(rolloutOf(definition, instances));
  const phase = kindPhaseOf(definition);
  const count = (matches: (each: RolloutInstance) => boolean): number => instances.filter(matches).length;
  const known = [...stored.map(({ name }) => name), ...completedRevisions, ...instances.map((each) => each.revision)];
  const names = [...new Set([...known, revision])].filter((name) => name !== "");
  const releasedWith = rollout?.release?.revisions.filter((each) => each !== revision) ?? [];
  const isUnderWay = wave.number > 0 && rollout?.gate === undefined && (phase === "RollingOut" || phase === "Stopped");
  return {
    name: definition.metadata.name ?? "",
    kind: definition.spec.kind,
    ...{ phase, reason, message, revision },
    instances: {
      total: instances.length,
      ready: count(({ isReady }) => isReady),
      updated: count((each) => each.revision === revision),
      stalled: count(({ stall }) => stall !== undefined),
    },
    ...(isUnderWay && { wave }),
    ...(stages.length > 0 && { stages }),
    ...(rollout?.gate && { gate: rollout.gate }),
    ...(releasedWith.length > 0 && { releasedWith }),
    ...(rollout?.paused !== undefined && { isPaused: true }),
    leftOut,
    revisions: names.map((name) => ({
      ...(stored.find((each) => each.name === name) ?? { name }),
      state: revisionStateOf(name, definition),
      instances: count((each) => each.revision === name),
    })),
    failures: groupFailures(definition.spec.kind, instances),
  };
}

/** The waves are counted as if the kind were alone. */
function progressOf(
  rollout: KindRollout,
): Pick<KindStatus, "leftOut"> & { readonly wave: NonNullable<KindStatus["wave"]> } {
  const { revision, waves = 0, wave = [] } = rollout.status;
  const keys = new Set(wave);
  const isMoving = (each: RolloutInstance): boolean =>
    keys.has(each.key) && (each.isActive || each.revision === revision);
  const behind = rollout.instances.filter((each) => !isMoving(each) && each.revision !== revision);
  const lagging = behind.filter((each) => isLagging(each, rollout));
  const broken = lagging.filter((each) => isBroken(each, rollout)).length;
  const ready = lagging.filter(({ isReady }) => isReady).length;
  const upcoming = waveSizes(
    [broken, ready, lagging.length - broken - ready],
    wave.length,
    maxWaveOf(rollout.settings),
  );
  return {
    wave: {
      number: waves,
      of: waves + upcoming.length,
      instances: rollout.instances.filter(isMoving).map(({ key }) => key),
    },
    leftOut: behind.filter((each) => !each.isActive || isHeldOrSkipped(each, rollout)).map(({ key }) => key),
  };
}
