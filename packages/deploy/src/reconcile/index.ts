/** The engine for controllers: one pass at a time, without waiting. */

export { mapBounded } from "../live/timing.ts";
export { isNamespaceTerminating } from "../live/verdict.ts";
export { eventsOf, hasDeleteHooks, hooksFinalizer, isHook, isHookEvent, runsToEnd } from "../model/hook.ts";
export { noteStalePods } from "../plan/change-annotations.ts";
export { describeOwnData, hasPruneConsent, isKept, mayLoseData, type PassCause } from "../plan/prune-rules.ts";
export { type Reader, readingOnce } from "../readiness/reasons.ts";
export {
  adoptionAnnotation,
  adoptionMarkOf,
  adoptionPatch,
  asAdopted,
  formerEntriesOf,
  isAdoptable,
  isMarkedFor,
} from "./adoption.ts";
export {
  type ChildRecord,
  type HeldData,
  isControlledByOther,
  isKeptByOthers,
  isManagedBy,
  type Parent,
  refOfChild,
} from "./children.ts";
export type { Drift } from "./examine-child.ts";
export { withoutFormerPublishers } from "./former-publishers.ts";
export { type DeleteHooks, planDeleteHooks } from "./hooks/delete-hooks.ts";
export type { DueHook } from "./hooks/due-hooks.ts";
export type { HookRecord, HookStore } from "./hooks/hook-record.ts";
export { HookRunner, type HookWait } from "./hooks/hook-runner.ts";
export { findInvalidHooks } from "./hooks/invalid-hooks.ts";
export { planHooks } from "./hooks/plan-hooks.ts";
export type { ReconcileOptions } from "./options.ts";
export { type PassPlan, planPass } from "./plan-pass.ts";
export { deleteChildren, forecastDropped } from "./prune-children.ts";
export { type PassOptions, type PassResult, reconcileSet, type WantedChild } from "./reconcile-set.ts";
export { type Fault, faultOf, isRetriedSilently, type Refusal } from "./refusal.ts";
export { completionOf, isRestoredWith, reclaimPatch } from "./restored-children.ts";
export { recordedReadiness } from "./status-notes.ts";
export { findCutOffServices } from "./workloads/cut-off-services.ts";
