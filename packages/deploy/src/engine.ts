/** What sets share with the controller of kinds: examining, writing, ordering and judging one object. It is internal. */

export { deleteObject, updateObject } from "./apply/apply-change.ts";
export { sha256 } from "./inventory/digest.ts";
export { entryOf, jobSpecOf } from "./inventory/entry.ts";
export { isOwnersManager, otherParentOf, ownerOf, trackerOf } from "./inventory/owners.ts";
export { type RecordEntry, recordedUid } from "./inventory/record.ts";
export { growClaims } from "./live/grow-claims.ts";
export { mapBounded, workAlong } from "./live/timing.ts";
export { exceedsQuota, explain, hasStatusCode, isDenial, judge } from "./live/verdict.ts";
export { notesOn } from "./model/change.ts";
export { configUsesOf, isPullSecretOf } from "./model/config-uses.ts";
export { defaultPolicy } from "./model/conflicts.ts";
export { replaceField } from "./model/field-path.ts";
export { groupBy } from "./model/group-by.ts";
export {
  deletePoliciesOf,
  dependentsFirst,
  eventsOf,
  type HookEvent,
  hasDeleteHooks,
  hooksFinalizer,
  isBefore,
  isForUpgrade,
  isHook,
  isHookEvent,
  runsToEnd,
  whyUnusable,
  withGeneratedName,
} from "./model/hook.ts";
export {
  appliedBy,
  type FieldTree,
  fieldsOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  removeFields,
  subtractFields,
  type TreePath,
  treeAt,
  treeOf,
  uniteFields,
  valueAtPath,
  withoutField,
} from "./model/managed-fields.ts";
export type { SharedField } from "./model/shared-fields.ts";
export { adoptionManager, formerEntries, keepManager, takeOverPatch } from "./model/take-over.ts";
export { createTarget, describeProblem, isNamespace, keyOf } from "./model/target.ts";
export { isResized, keepUnchangeableSize } from "./model/volume-growth.ts";
export { isJob, isService, isWorkload, podTemplatePath, rollsOut } from "./model/workloads.ts";
export {
  CONFIG_CHECKSUM,
  checksum,
  hasMark,
  mayKeepOldValues,
  noteStalePods,
  RESTART_ON_CONFIG_CHANGE,
  withConfigChecksums,
  withPodAnnotation,
} from "./plan/change-annotations.ts";
export { type ChildRecord, refOfChild } from "./plan/child-record.ts";
export { useEdges } from "./plan/edges.ts";
export { type ExamineContext, examine } from "./plan/examine.ts";
export { keepDataAdvice } from "./plan/examine-recreation.ts";
export { membersBefore, stepsOf, stepsOfRun, withNeeds } from "./plan/hook-order.ts";
export { type ApplyOrder, orderTargets } from "./plan/order.ts";
export { prepare } from "./plan/prepare.ts";
export { judgeRemovals } from "./plan/prune.ts";
export {
  checkRevisionLimit,
  describeOwnData,
  hasKeepMark,
  hasPruneConsent,
  holdsData,
  isKept,
} from "./plan/prune-rules.ts";
export { exitsOf, untilSteadyMs } from "./readiness/container-exits.ts";
export { hookRules } from "./readiness/hook-rules.ts";
export { isCompleteJob, isEarlierDeadline } from "./readiness/outcomes.ts";
export { isCustom } from "./readiness/readiness.ts";
export { diagnose, podsOf, type Reader, readingOnce } from "./readiness/reasons.ts";
export { holdsUpRollout, isReady, positionOf, templateOf, updatesInOrder } from "./readiness/stateful-set-pods.ts";
export { hasLostReport } from "./readiness/status-history.ts";
export {
  recordedReadiness,
  renewNotes,
  type StatusNotes,
  untilCurrentMs,
  withNotes,
} from "./readiness/status-notes.ts";
export { findingsFormat, type StoredFinding, storedFindingsOf } from "./readiness/stored-findings.ts";
export { waiting, withRemedy } from "./readiness/verdict.ts";
