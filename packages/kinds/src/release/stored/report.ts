/** Reads back the description that the controller has stored in a definition, for those who do not see its instances. */

import { conditionOf, type KubernetesObject, textAt } from "@slipway/objects";
import { definitionStatusOf, withdrawnRevisionsOf } from "../../definition/definition-status.ts";
import type { OutcomeReason } from "../../definition/outcome.ts";
import { lastCompletedRevision } from "./revisions.ts";

export interface DefinitionState {
  /** `unseen`: the controller has not reported on the latest change. */
  readonly state: "unseen" | "reconciling" | "ready" | "stalled";
  /** `""` before the first report, and `NotFound` for a definition that is gone. */
  readonly reason: OutcomeReason | "NotFound" | "";
  readonly message: string;
}

export function stateOf(definition: KubernetesObject): DefinitionState {
  const { revision = "", instances, rollout } = definitionStatusOf(definition);
  const ready = conditionOf(definition, "Ready");
  const reason = textAt(ready, "reason") as OutcomeReason | ""; // only the controller writes it
  const message = textAt(ready, "message");
  // `resume` leaves the generation alone, so an obsolete stall shows only in that its cause is gone.
  const isResumed =
    reason === "Withdrawn"
      ? !withdrawnRevisionsOf(definition).includes(revision)
      : (reason === "RolloutStopped" || reason === "RevisionRejected") &&
        (rollout?.stopped ?? rollout?.waitsFor) === undefined;
  const isOutdated = rollout?.gate?.isOutdated === true && (reason === "Ready" || reason === "RollingOut");
  if (isResumed || isOutdated || ready?.observedGeneration !== definition.metadata.generation) {
    return { state: "unseen", reason, message };
  }
  if (ready?.status === "True") {
    return {
      state: "ready",
      reason,
      message: instances === 0 && rollout?.gate === undefined ? `revision ${revision} is ready for instances` : message,
    };
  }
  return { state: conditionOf(definition, "Stalled")?.status === "True" ? "stalled" : "reconciling", reason, message };
}

export const kindPhases = ["Pending", "RollingOut", "Complete", "Stopped", "Withdrawn", "Refused", "Deleting"] as const;

/** `Pending`: the controller has not accepted the latest change yet. `Refused`: it will not. */
export type KindPhase = (typeof kindPhases)[number];

export function kindPhaseOf(definition: KubernetesObject): KindPhase {
  const { state, reason } = stateOf(definition);
  if (state === "unseen") return "Pending";
  if (state === "ready") return definitionStatusOf(definition).rollout?.gate === undefined ? "Complete" : "RollingOut";
  if (reason === "RolloutStopped" || reason === "RevisionRejected") return "Stopped";
  if (reason === "RollingOut" || reason === "Withdrawn" || reason === "Deleting") return reason;
  return state === "stalled" ? "Refused" : "Pending";
}

/** `stable` is what new instances get. `abandoned` was replaced before its rollout was complete. */
export type RevisionState = "rolling out" | "stopped" | "withdrawn" | "stable" | "superseded" | "abandoned";

export function revisionStateOf(name: string, definition: KubernetesObject): RevisionState {
  const { revision, completedRevisions = [], rollout } = definitionStatusOf(definition);
  if (withdrawnRevisionsOf(definition).includes(name)) return "withdrawn";
  if (name === revision && rollout?.revision === name && rollout.stopped !== undefined) return "stopped";
  if (name === lastCompletedRevision(definition)) return "stable";
  if (name === revision) return "rolling out";
  return completedRevisions.includes(name) ? "superseded" : "abandoned";
}
