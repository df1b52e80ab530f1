/** What the controller, `undo` and `resume` store on a definition. Instances are named `namespace/name`. */
import { type Condition, type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";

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
}

export interface RolloutStatus extends JsonObject {
  readonly revision: string;
  /** Whether all instances that will move have been rendered with the new code. */
  readonly isChecked?: boolean | undefined;
  /** The number of waves that have begun. */
  readonly waves?: number | undefined;
  /** The instances of the wave that began last. */
  readonly wave?: readonly string[] | undefined;
  /** Whether the instances of the wave must become ready, because they were before or an abandoned revision has broken them. */
  readonly isWatched?: boolean | undefined;
  /** Since when the whole wave has been ready, while it has to stay so for `minReadySeconds`. */
  readonly readySince?: string | undefined;
  /** The instances that `slipway kinds resume --skip` has left out. */
  readonly skipped?: readonly string[] | undefined;
  /** The definition of the nested kind whose rollout has to complete first. */
  readonly waitsFor?: string | undefined;
  /** The instances that hold up or have stopped the rollout because they are not ready, or the first 200 of them. */
  readonly down?: readonly string[] | undefined;
  /** The instances that `slipway kinds resume` has allowed to be down. They keep the revision. */
  readonly excused?: readonly string[] | undefined;
  /** When a completed revision began to move instances again. It tells those from the ones that moved the first time. */
  readonly restartedAt?: string | undefined;
  /** Why the rollout has stopped. It stays until `slipway kinds resume`, `undo` or another revision. */
  readonly stopped?: { readonly reason: "RevisionRejected" | "RolloutStopped"; readonly message: string } | undefined;
}

export function statusOf(definition: KubernetesObject | undefined): DefinitionStatus {
  return objectAt(definition, "status"); // its schema is in the CRD
}

/** On a definition: the revisions that `slipway kinds undo` has withdrawn, separated by commas. */
export const withdrawnAnnotation = "slipway/withdrawn";

export function withdrawnOf({ metadata }: KubernetesObject): readonly string[] {
  return metadata.annotations?.[withdrawnAnnotation]?.split(",").filter(Boolean) ?? [];
}
