/** What the controller, `undo` and `resume` store on a definition. Instances are named `namespace/name`. */
import { type Condition, type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";
import type { ReleaseRecord } from "./release-record.ts";

export interface DefinitionStatus {
  readonly observedGeneration?: number | undefined;
  readonly conditions?: readonly Condition[] | undefined;
  /** The latest accepted revision. */
  readonly revision?: string | undefined;
  /** The revisions whose rollout was completed, the newest last. */
  readonly completedRevisions?: readonly string[] | undefined;
  readonly instances?: number | undefined;
  /** The number of instances that run the latest revision. */
  readonly updatedInstances?: number | undefined;
  readonly rollout?: RolloutStatus | undefined;
  /** What has happened to the kind's revisions, as `history.ts` reads and writes it. */
  readonly history?: JsonObject | undefined;
  /** With the reason `IncompatibleSchema`: whether the schema lacks a field that instances still set. */
  readonly removesUsedField?: boolean | undefined;
}

export interface RolloutStatus extends JsonObject, RolloutDecisions, RolloutProgress, RolloutReport {
  readonly release?: ReleaseRecord | undefined;
}

/** What people have decided about the latest revision. */
export type RolloutDecisions = {
  /** The stages that `slipway kinds approve` has opened, each by its selector, or `*` if it has none. `STAGE for REVISION` covers a linked kind. */
  readonly approved?: readonly string[] | undefined;
  /** Whether `slipway kinds approve --now` has lifted waits and windows. */
  readonly isHurried?: boolean | undefined;
  /** The revision at which `slipway kinds pause` was run. Later rollouts inherit the pause. */
  readonly paused?: string | undefined;
  /** The instances that `slipway kinds resume --skip` has left out. */
  readonly skipped?: readonly string[] | undefined;
  /** The instances that `slipway kinds resume` has allowed to be down. They keep the revision. */
  readonly excused?: readonly string[] | undefined;
};

/** What the scheduler remembers about the latest revision. */
export type RolloutProgress = {
  readonly revision: string;
  /** Whether all instances that will move have been rendered with the new code. */
  readonly isChecked?: boolean | undefined;
  /** The number of waves that have begun. */
  readonly waves?: number | undefined;
  /** The instances that may take the revision in the present turn. */
  readonly wave?: readonly string[] | undefined;
  /** Since when the whole wave has been ready, while it has to stay so for `minReadySeconds`. */
  readonly readySince?: string | undefined;
  /** When a completed revision began to move instances again. It tells those from the ones that moved the first time. */
  readonly restartedAt?: string | undefined;
  /** Why the rollout has stopped. It stays until `slipway kinds resume`, `undo` or another revision. */
  readonly stopped?:
    | {
        readonly reason: "RevisionRejected" | "RolloutStopped";
        readonly message: string;
        /** Whether nothing has failed, and only a proof is missing. The stop then also ends with one. */
        readonly lacksProof?: boolean | undefined;
      }
    | undefined;
  /** The instances that hold up or have stopped the rollout because they are not ready, or the first 200 of them. */
  readonly down?: readonly string[] | undefined;
  /** The present stage, from 1. */
  readonly stage?: number | undefined;
  /** The stages that are proved and watched, named as in `approved`. */
  readonly passed?: readonly string[] | undefined;
  /** The stage whose `waitSeconds` have begun. `since` is absent while the time does not count. */
  readonly watched?: { readonly stage: string; readonly since?: string | undefined } | undefined;
  /** The last instances that left their waves while nobody had proved the revision. */
  readonly lost?: readonly string[] | undefined;
  /** The first instance that got the unproved revision while it was not ready, and whether it may just have been starting. */
  readonly tried?: { readonly key: string; readonly wasSettling: boolean } | undefined;
  /** The instances that a new leader could mistake for a proof, or the first 200 of them. */
  readonly unchanged?: readonly string[] | undefined;
  /** Whether the revision was the stable one when it was published again. */
  readonly isReturn?: boolean | undefined;
  /** The instances that the stable revision was still waiting for when this one replaced it. */
  readonly interrupted?: readonly string[] | undefined;
};

/** What the scheduler writes for people and their commands, and never reads. */
export type RolloutReport = {
  /** What the rollout waits for between two waves. */
  readonly gate?: RolloutGate | undefined;
  readonly stages?: readonly StageCounts[] | undefined;
  /** Whether the instances of the wave must become ready, because they were before or an abandoned revision has broken them. */
  readonly isWatched?: boolean | undefined;
  /** The definition of the linked kind whose stop, refusal or undo has halted the rollout. */
  readonly waitsFor?: string | undefined;
};

/** How many instances take part in a stage, and how many of them run the revision. */
interface StageCounts extends JsonObject {
  readonly instances: number;
  readonly updated: number;
  /**
   * The stage's title, stored because the stages may be another kind's. Versions before 0.3 left it and `needsApproval`
   * out for a lone kind.
   */
  readonly title?: string | undefined;
  readonly needsApproval?: boolean | undefined;
}

export interface RolloutGate extends JsonObject {
  /**
   * What the rollout waits for. `Wait` is for `waitSeconds`, `Kind` for another definition or release, and `Settling`
   * for an instance that may soon give a `Proof`.
   */
  readonly reason: "Approval" | "Window" | "Action" | "Wait" | "Paused" | "Proof" | "Kind" | "Settling";
  readonly message: string;
  /** The number of the stage that waits, from 1. */
  readonly stage?: number | undefined;
  /** When the wait ends, or the next window opens. */
  readonly until?: string | undefined;
  /** The definition of the kind that is awaited, and whether that goes on without a person or a window. */
  readonly kind?: string | undefined;
  readonly isBrief?: boolean | undefined;
  /** With `Approval`: the stages that are awaited, and the definitions that declare them. */
  readonly approvals?: readonly Readonly<Record<"definition" | "kind" | "stage", string>>[] | undefined;
  /** With `Approval`: whether the revision changes the children of no instance, so that no later cluster has to wait. */
  readonly changesNothing?: boolean | undefined;
  /** Whether somebody has approved or resumed the rollout since the controller wrote this. */
  readonly isOutdated?: boolean | undefined;
}

/** On a definition: the revision that `slipway dev` has published on a save. It waits at no gate. */
export const savedAnnotation = "slipway/saved-revision";

export function definitionStatusOf(definition: KubernetesObject | undefined): DefinitionStatus {
  return objectAt(definition, "status"); // its schema is in the CRD
}

/** On a definition: the revisions that `slipway kinds undo` has withdrawn, separated by commas. */
export const withdrawnAnnotation = "slipway/withdrawn";

export function isLatestWithdrawn(definition: KubernetesObject): boolean {
  return withdrawnRevisionsOf(definition).includes(definitionStatusOf(definition).revision ?? "");
}

export function withdrawnRevisionsOf({ metadata }: KubernetesObject): readonly string[] {
  return metadata.annotations?.[withdrawnAnnotation]?.split(",").filter(Boolean) ?? [];
}
