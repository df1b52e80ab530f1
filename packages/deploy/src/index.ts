export type { AppliedAction, DeployEvent, Summary } from "./apply/events.ts";
export type { DeleteOptions, DeployOptions } from "./apply/options.ts";
export { deleteSet, deploy } from "./deploy.ts";
export type { DeployHost } from "./live/timing.ts";
export type { Change, Note, Removal } from "./model/change.ts";
export type { Conflict, ConflictPolicy } from "./model/conflicts.ts";
export type { HookStep } from "./model/hook.ts";
export type { DeploySet } from "./model/set.ts";
export { formatOrigin, type Target } from "./model/target.ts";
export type { HelmRelease } from "./plan/helm-releases.ts";
export type { PlanOptions } from "./plan/options.ts";
export type { Plan } from "./plan/plan.ts";
export {
  changesOf,
  createPlan,
  findUnrelatedMember,
  isBlockedPlan,
  isEmptyPlan,
  obstaclesOf,
} from "./plan/plan.ts";
export type {
  Readiness,
  ReadinessContext,
  ReadinessRule,
  ReadinessRules,
  ReadinessState,
} from "./readiness/readiness.ts";
export { readinessOf } from "./readiness/readiness.ts";
export { findReason } from "./readiness/reasons.ts";
export type { Termination } from "./readiness/terminations.ts";
export type { MemberStatus } from "./status.ts";
export { readStatus } from "./status.ts";
