/** What an instance's status says about its last change of revision. Each instance has its own, so no list of them is stored. */
import { conditionOf, type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";

export interface RevisionChange extends JsonObject {
  /**
   * - `Changed`: the instance was ready, and the revision has changed its children.
   * - `Unchanged`: it was ready, and its children have stayed as they were.
   * - `WasNotReady`: it was not ready, for a reason of its own.
   * - `Recovering`: an abandoned revision has broken it, and it has not been ready since.
   * - `Edited`: it was ready with the revision, and then its spec was edited.
   */
  readonly state: "Changed" | "Unchanged" | "WasNotReady" | "Recovering" | "Edited";
  /** With `Recovering`, the stable revision at that time. The state lapses once another one is stable. */
  readonly stable?: string | undefined;
  /** The `restartedAt` of the rollout that has moved the instance. */
  readonly rollout?: string | undefined;
}

/** Takes an edit into account before the controller has reported on it. An edit clears no instance that is down already. */
export function revisionChangeOf(instance: KubernetesObject): RevisionChange | undefined {
  const ready = conditionOf(instance, "Ready");
  const isEdited = ready !== undefined && ready.observedGeneration !== instance.metadata.generation;
  if (isEdited && ready.status !== "False") return { state: "Edited" };
  const stored = objectAt(instance, "status", "revisionChange");
  return stored.state === undefined ? undefined : (stored as RevisionChange); // only the controller writes it
}
