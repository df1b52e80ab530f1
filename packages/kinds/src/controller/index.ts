/** Runs the kinds of a cluster, and previews, undoes and resumes their rollouts. */

export { controllerName, controllerObjects } from "../definition/controller-objects.ts";
export { withdrawnOf } from "../definition/definition-status.ts";
export { type KindDefinition, kindDefinitionKind, kindsNamespace } from "../definition/kind-definition.ts";
export { approveRollout, pauseRollout, resumeRollout, undoRollout } from "../operations/change-rollout.ts";
export { findSync, type KindSync } from "./definitions/find-sync.ts";
export type { KindStatistics, KindsControllerOptions } from "./definitions/kind-runners.ts";
export { KindsController } from "./definitions/kinds-controller.ts";
export { readLiveInstance } from "./definitions/live-instance.ts";
export { type AdoptionPreview, previewAdoption } from "./definitions/preview-adoption.ts";
export { type EditPreview, previewEdits } from "./definitions/preview-edits.ts";
export { previewsForReader } from "./definitions/preview-for-reader.ts";
export { type KindPreview, previewKind } from "./definitions/preview-kind.ts";
export { planningClient } from "./definitions/preview-lookups.ts";
export { previewRelease } from "./definitions/preview-schedule.ts";
export { previewUndo } from "./definitions/preview-undo.ts";
export type { ChildChange } from "./rollouts/describe-plan.ts";
export type { InstancePreview } from "./rollouts/preview.ts";
export { findRevision, revisionOf } from "./rollouts/revisions.ts";
export type { Transition } from "./transition.ts";
