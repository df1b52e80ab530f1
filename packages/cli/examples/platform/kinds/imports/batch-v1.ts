// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";
import type * as core_v1 from "./core-v1.js";
import type * as meta_v1 from "./meta-v1.js";
import type * as scheduling_v1alpha3 from "./scheduling-v1alpha3.js";

export class Job extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "batch", version: "v1", plural: "jobs" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: JobProps & { readonly metadata: ApiObjectMetadata; readonly status?: JobStatus };

  constructor(scope: Construct, id: string, props: JobProps) {
    super(scope, id, { ...props, apiVersion: "batch/v1", kind: "Job" });
  }
}

export class CronJob extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "batch", version: "v1", plural: "cronjobs" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: CronJobProps & { readonly metadata: ApiObjectMetadata; readonly status?: CronJobStatus };

  constructor(scope: Construct, id: string, props: CronJobProps) {
    super(scope, id, { ...props, apiVersion: "batch/v1", kind: "CronJob" });
  }
}

export interface JobProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: JobSpec;
}

export interface JobStatus {
  readonly conditions?: readonly (JobCondition)[];
  readonly startTime?: string;
  readonly completionTime?: string;
  readonly active?: number;
  readonly succeeded?: number;
  readonly failed?: number;
  readonly terminating?: number;
  readonly completedIndexes?: string;
  readonly failedIndexes?: string;
  readonly uncountedTerminatedPods?: UncountedTerminatedPods;
  readonly ready?: number;
}

export interface UncountedTerminatedPods {
  readonly succeeded?: readonly (string)[];
  readonly failed?: readonly (string)[];
}

export interface JobCondition {
  readonly type: string;
  readonly status: string;
  readonly lastProbeTime?: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface JobSpec {
  readonly parallelism?: number;
  readonly completions?: number;
  readonly activeDeadlineSeconds?: number;
  readonly podFailurePolicy?: PodFailurePolicy;
  readonly successPolicy?: SuccessPolicy;
  readonly backoffLimit?: number;
  readonly backoffLimitPerIndex?: number;
  readonly maxFailedIndexes?: number;
  readonly selector?: meta_v1.LabelSelector;
  readonly manualSelector?: boolean;
  readonly template: core_v1.PodTemplateSpec;
  readonly ttlSecondsAfterFinished?: number;
  readonly completionMode?: string;
  readonly suspend?: boolean;
  readonly podReplacementPolicy?: string;
  readonly managedBy?: string;
  readonly scheduling?: JobSchedulingConfiguration;
}

export interface JobSchedulingConfiguration {
  readonly schedulingPolicy?: scheduling_v1alpha3.WorkloadPodGroupSchedulingPolicy;
  readonly schedulingConstraints?: scheduling_v1alpha3.WorkloadPodGroupSchedulingConstraints;
  readonly disruptionMode?: scheduling_v1alpha3.WorkloadPodGroupDisruptionMode;
  readonly resourceClaims?: readonly (scheduling_v1alpha3.WorkloadPodGroupResourceClaim)[];
}

export interface SuccessPolicy {
  readonly rules: readonly (SuccessPolicyRule)[];
}

export interface SuccessPolicyRule {
  readonly succeededIndexes?: string;
  readonly succeededCount?: number;
}

export interface PodFailurePolicy {
  readonly rules: readonly (PodFailurePolicyRule)[];
}

export interface PodFailurePolicyRule {
  readonly action: string;
  readonly onExitCodes?: PodFailurePolicyOnExitCodesRequirement;
  readonly onPodConditions?: readonly (PodFailurePolicyOnPodConditionsPattern)[];
}

export interface PodFailurePolicyOnPodConditionsPattern {
  readonly type: string;
  readonly status?: string;
}

export interface PodFailurePolicyOnExitCodesRequirement {
  readonly containerName?: string;
  readonly operator: string;
  readonly values: readonly (number)[];
}

export interface CronJobProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: CronJobSpec;
}

export interface CronJobStatus {
  readonly active?: readonly (core_v1.ObjectReference)[];
  readonly lastScheduleTime?: string;
  readonly lastSuccessfulTime?: string;
}

export interface CronJobSpec {
  readonly schedule: string;
  readonly timeZone?: string;
  readonly startingDeadlineSeconds?: number;
  readonly concurrencyPolicy?: string;
  readonly suspend?: boolean;
  readonly jobTemplate: JobTemplateSpec;
  readonly successfulJobsHistoryLimit?: number;
  readonly failedJobsHistoryLimit?: number;
}

export interface JobTemplateSpec {
  readonly metadata?: meta_v1.ObjectMeta;
  readonly spec: JobSpec;
}
