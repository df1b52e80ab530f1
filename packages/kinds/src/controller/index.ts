/** Runs, previews and steers the kinds of a cluster. */

export { type KindDefinition, kindDefinitionKind, kindsNamespace } from "../definition/kind-definition.ts";
export { type KindStatistics, KindsController, type KindsControllerOptions } from "./kinds-controller.ts";
export type { ChildChange, InstancePreview } from "./preview.ts";
export { type KindPreview, previewKind } from "./preview-kind.ts";
export { resumeRollout, undoRollout } from "./resume.ts";
export { controllerName, controllerObjects } from "./rights.ts";
export { withdrawnOf } from "./rollout.ts";
