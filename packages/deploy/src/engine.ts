/** What sets share with the controller of kinds: examining, writing, ordering and judging one object. It is internal. */

export { findingsFormat, type StoredFinding, storedFindingsOf } from "@slipway/objects/facts";
export { deleteObject, updateObject } from "./apply/apply-change.ts";
export { classesOf, noteAbsentClasses } from "./consequences/absent-classes.ts";
export { imageChangeBetween } from "./consequences/changed-images.ts";
export type { Comparison, Consequence } from "./consequences/consequence.ts";
export { isOnlyAddedSecret } from "./consequences/dropped-secrets.ts";
export { findConsequences, type ListIn, readClaims } from "./consequences/find-consequences.ts";
export { findUnmounted, type Mount, mountsOf, podSpecOf } from "./consequences/mounts.ts";
export { findRequestChanges, type RequestChange, sumRequests } from "./consequences/requests.ts";
export {
  describeConsequence,
  describeReplacement,
  imageSteps,
  listClaims,
  shortName,
  type Topic,
} from "./consequences/wording.ts";
export { sha256 } from "./inventory/digest.ts";
export { entryOf, jobSpecOf } from "./inventory/entry.ts";
export { ignoreMark, isOwnersManager, otherParentOf, type Syncer, syncerOf } from "./inventory/owners.ts";
export { type RecordEntry, recordedUid } from "./inventory/record.ts";
export { readDefinition } from "./live/definitions.ts";
export { estimatingDryRuns } from "./live/estimating-client.ts";
export { growClaims } from "./live/grow-claims.ts";
export { mapBounded, workAlong } from "./live/timing.ts";
export { explain, judge } from "./live/verdict.ts";
export { notesOn } from "./model/change.ts";
export { defaultPolicy, fieldsGivenUp, GIVE_UP } from "./model/conflicts.ts";
export { dependentsFirst, hasDeleteHooks, hooksFinalizer } from "./model/hook.ts";
export { keepLiveValues } from "./model/kept-values.ts";
export { fieldManagerOf } from "./model/set.ts";
export type { SharedField } from "./model/shared-fields.ts";
export { formerEntries, keepManager } from "./model/take-over.ts";
export { createTarget, describeProblem } from "./model/target.ts";
export { describeUngrown, isResized, keepUnchangeableSize } from "./model/volume-growth.ts";
export {
  CONFIG_CHECKSUM,
  checksum,
  findMarkProblem,
  hasMark,
  isReplaceable,
  mayKeepOldValues,
  noteStalePods,
  REPLACE_ON_CHANGE,
  RESTART_ON_CONFIG_CHANGE,
  withConfigChecksums,
  withPodAnnotation,
} from "./plan/change-annotations.ts";
export { isKeptByOthers, type Parent, withOwner } from "./plan/child-owners.ts";
export { type ChildRecord, refOfChild } from "./plan/child-record.ts";
export { useEdges } from "./plan/edges.ts";
export { type ExamineContext, examine } from "./plan/examine.ts";
export { describeFields, examineRecreation, keepDataAdvice } from "./plan/examine-recreation.ts";
export { membersBefore, stepsOf, stepsOfRun, withNeeds } from "./plan/hook-order.ts";
export { type ApplyOrder, orderTargets } from "./plan/order.ts";
export { prepare } from "./plan/prepare.ts";
export { judgeRemovals } from "./plan/prune.ts";
export {
  checkRevisionLimit,
  deletesClaims,
  describeOwnData,
  hasKeepMark,
  hasPruneConsent,
  holdsData,
  isKept,
} from "./plan/prune-rules.ts";
export { type ConditionHealth, judgeConditions } from "./readiness/condition-health.ts";
export { hookRules } from "./readiness/hook-rules.ts";
export { isEarlierDeadline, untilDeadlineCountsMs } from "./readiness/outcomes.ts";
export { podsBelow } from "./readiness/pods-below.ts";
export {
  awaitsConsumer,
  diagnose,
  type Explanation,
  explainUnready,
  findPodTrouble,
  podsOf,
  type Reader,
  readingOnce,
} from "./readiness/reasons.ts";
export { hasLostReport } from "./readiness/status-history.ts";
export {
  recordedReadiness,
  renewNotes,
  type StatusNotes,
  untilCurrentMs,
  withNotes,
} from "./readiness/status-notes.ts";
export { namesTask, objectionToTask } from "./readiness/tasks.ts";
export { waiting, withRemedy } from "./readiness/verdict.ts";
