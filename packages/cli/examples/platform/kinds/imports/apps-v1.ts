// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";
import type * as core_v1 from "./core-v1.js";
import type * as meta_v1 from "./meta-v1.js";

export class StatefulSet extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "apps", version: "v1", plural: "statefulsets" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: StatefulSetProps & { readonly metadata: ApiObjectMetadata; readonly status?: StatefulSetStatus };

  constructor(scope: Construct, id: string, props: StatefulSetProps) {
    super(scope, id, { ...props, apiVersion: "apps/v1", kind: "StatefulSet" });
  }
}

export class ReplicaSet extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "apps", version: "v1", plural: "replicasets" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ReplicaSetProps & { readonly metadata: ApiObjectMetadata; readonly status?: ReplicaSetStatus };

  constructor(scope: Construct, id: string, props: ReplicaSetProps) {
    super(scope, id, { ...props, apiVersion: "apps/v1", kind: "ReplicaSet" });
  }
}

export class Deployment extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "apps", version: "v1", plural: "deployments" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: DeploymentProps & { readonly metadata: ApiObjectMetadata; readonly status?: DeploymentStatus };

  constructor(scope: Construct, id: string, props: DeploymentProps) {
    super(scope, id, { ...props, apiVersion: "apps/v1", kind: "Deployment" });
  }
}

export class DaemonSet extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "apps", version: "v1", plural: "daemonsets" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: DaemonSetProps & { readonly metadata: ApiObjectMetadata; readonly status?: DaemonSetStatus };

  constructor(scope: Construct, id: string, props: DaemonSetProps) {
    super(scope, id, { ...props, apiVersion: "apps/v1", kind: "DaemonSet" });
  }
}

export class ControllerRevision extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "apps", version: "v1", plural: "controllerrevisions" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ControllerRevisionProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: ControllerRevisionProps = {}) {
    super(scope, id, { ...props, apiVersion: "apps/v1", kind: "ControllerRevision" });
  }
}

export interface StatefulSetProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: StatefulSetSpec;
}

export interface StatefulSetStatus {
  readonly observedGeneration?: number;
  readonly replicas: number;
  readonly readyReplicas?: number;
  readonly currentReplicas?: number;
  readonly updatedReplicas?: number;
  readonly currentRevision?: string;
  readonly updateRevision?: string;
  readonly collisionCount?: number;
  readonly conditions?: readonly (StatefulSetCondition)[];
  readonly availableReplicas?: number;
}

export interface StatefulSetCondition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface StatefulSetSpec {
  readonly replicas?: number;
  readonly selector: meta_v1.LabelSelector;
  readonly template: core_v1.PodTemplateSpec;
  readonly volumeClaimTemplates?: readonly (core_v1.PersistentVolumeClaimProps)[];
  readonly serviceName?: string;
  readonly podManagementPolicy?: string;
  readonly updateStrategy?: StatefulSetUpdateStrategy;
  readonly revisionHistoryLimit?: number;
  readonly minReadySeconds?: number;
  readonly persistentVolumeClaimRetentionPolicy?: StatefulSetPersistentVolumeClaimRetentionPolicy;
  readonly ordinals?: StatefulSetOrdinals;
}

export interface StatefulSetOrdinals {
  readonly start?: number;
}

export interface StatefulSetPersistentVolumeClaimRetentionPolicy {
  readonly whenDeleted?: string;
  readonly whenScaled?: string;
}

export interface StatefulSetUpdateStrategy {
  readonly type?: string;
  readonly rollingUpdate?: RollingUpdateStatefulSetStrategy;
}

export interface RollingUpdateStatefulSetStrategy {
  readonly partition?: number;
  readonly maxUnavailable?: number | string;
}

export interface ReplicaSetProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: ReplicaSetSpec;
}

export interface ReplicaSetStatus {
  readonly replicas: number;
  readonly fullyLabeledReplicas?: number;
  readonly readyReplicas?: number;
  readonly availableReplicas?: number;
  readonly terminatingReplicas?: number;
  readonly observedGeneration?: number;
  readonly conditions?: readonly (ReplicaSetCondition)[];
}

export interface ReplicaSetCondition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface ReplicaSetSpec {
  readonly replicas?: number;
  readonly minReadySeconds?: number;
  readonly selector: meta_v1.LabelSelector;
  readonly template: core_v1.PodTemplateSpec;
}

export interface DeploymentProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: DeploymentSpec;
}

export interface DeploymentStatus {
  readonly observedGeneration?: number;
  readonly replicas?: number;
  readonly updatedReplicas?: number;
  readonly readyReplicas?: number;
  readonly availableReplicas?: number;
  readonly unavailableReplicas?: number;
  readonly terminatingReplicas?: number;
  readonly conditions?: readonly (DeploymentCondition)[];
  readonly collisionCount?: number;
}

export interface DeploymentCondition {
  readonly type: string;
  readonly status: string;
  readonly lastUpdateTime?: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface DeploymentSpec {
  readonly replicas?: number;
  readonly selector: meta_v1.LabelSelector;
  readonly template: core_v1.PodTemplateSpec;
  readonly strategy?: DeploymentStrategy;
  readonly minReadySeconds?: number;
  readonly revisionHistoryLimit?: number;
  readonly paused?: boolean;
  readonly progressDeadlineSeconds?: number;
}

export interface DeploymentStrategy {
  readonly type?: string;
  readonly rollingUpdate?: RollingUpdateDeployment;
}

export interface RollingUpdateDeployment {
  readonly maxUnavailable?: number | string;
  readonly maxSurge?: number | string;
}

export interface DaemonSetProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: DaemonSetSpec;
}

export interface DaemonSetStatus {
  readonly currentNumberScheduled: number;
  readonly numberMisscheduled: number;
  readonly desiredNumberScheduled: number;
  readonly numberReady: number;
  readonly observedGeneration?: number;
  readonly updatedNumberScheduled?: number;
  readonly numberAvailable?: number;
  readonly numberUnavailable?: number;
  readonly collisionCount?: number;
  readonly conditions?: readonly (DaemonSetCondition)[];
}

export interface DaemonSetCondition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface DaemonSetSpec {
  readonly selector: meta_v1.LabelSelector;
  readonly template: core_v1.PodTemplateSpec;
  readonly updateStrategy?: DaemonSetUpdateStrategy;
  readonly minReadySeconds?: number;
  readonly revisionHistoryLimit?: number;
}

export interface DaemonSetUpdateStrategy {
  readonly type?: string;
  readonly rollingUpdate?: RollingUpdateDaemonSet;
}

export interface RollingUpdateDaemonSet {
  readonly maxUnavailable?: number | string;
  readonly maxSurge?: number | string;
}

export interface ControllerRevisionProps {
  readonly metadata?: ApiObjectMetadata;
  readonly data?: unknown;
  readonly revision?: number;
}
