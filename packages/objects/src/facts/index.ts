/** What plain objects and the server's answers say, for sets and the controller of kinds. It is internal. */

export { describeRange, type RangeKeywords, type RangeNote } from "../schema/describe-range.ts";
export { groupBy } from "../util/group-by.ts";
export {
  type ActionRequest,
  type ActionRun,
  actionOperations,
  actionPatch,
  actionRequestsOf,
  actionRunIn,
  actionRunsOf,
  actionsFormat,
  hasEnded,
  isOfAction,
  isVerification,
  offeredActionsOf,
} from "./actions.ts";
export { configUsesOf, isPullSecretOf } from "./config-uses.ts";
export { type ContainerExit, describeExit, exitsOf, failedProbeOf, untilSteadyMs } from "./container-exits.ts";
export { type Failure, FailureError, formatFailure, type NextStep } from "./failure.ts";
export { causesAndSteps, joinSentences, splitOrigin, withOrigin } from "./failure-messages.ts";
export { type FieldSteps, isWithinField, locateField, readField, replaceField } from "./field-steps.ts";
export { foldTexts } from "./fold-texts.ts";
export {
  deletePoliciesOf,
  eventsOf,
  type HookEvent,
  hookWeightOf,
  isBefore,
  isForUpgrade,
  isHook,
  isHookEvent,
  runsToEnd,
  whyUnusable,
  withGeneratedName,
} from "./helm-hooks.ts";
export { isCustom, isDefinition, isNamespace, keyOf } from "./identity.ts";
export { formatValues, type ImmutableDifference, immutableDifferences } from "./immutable-fields.ts";
export {
  appliedBy,
  type FieldTree,
  fieldsOf,
  formatSteps,
  isItem,
  leavesOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  removeFields,
  sharedItems,
  stepOfItem,
  subtractFields,
  type TreePath,
  treeAt,
  treeOf,
  uniteFields,
  valueAtPath,
  withoutField,
} from "./managed-fields.ts";
export { metadataPatch } from "./metadata-patch.ts";
export { isBeyondNamespace, isControlledByOther, isOwnedBy, otherOwnersOf } from "./owners.ts";
export {
  hasFailingContainer,
  isRefusedPod,
  type PodCause,
  type PodFault,
  podCauseOf,
  podCausesNamedIn,
} from "./pod-causes.ts";
export { exceedsQuota, hasStatusCode, isDenial } from "./refusals.ts";
export {
  type Remedy,
  type RemedyName,
  remedy,
  remedyTable,
  shellWord,
  shortenAroundRemedies,
  splitRemedies,
} from "./remedies.ts";
export { lastMoveOf, type RevisionMove, recentMoves } from "./revision-moves.ts";
export { gainedRights } from "./rights.ts";
export { holdsUpRollout, isReady, positionOf, templateOf, updatesInOrder } from "./stateful-set-pods.ts";
export { findingsFormat, isInstance, type StoredFinding, storedFindingsOf } from "./stored-findings.ts";
export {
  isActivePod,
  isCompleteJob,
  isJob,
  isPodOf,
  isService,
  isWorkload,
  keptPodsOf,
  podTemplatePath,
  rollsOut,
} from "./workloads.ts";
