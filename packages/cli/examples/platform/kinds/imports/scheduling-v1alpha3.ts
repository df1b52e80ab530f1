// Written by slipway import. Do not edit.

export interface WorkloadPodGroupResourceClaim {
  readonly name: string;
  readonly resourceClaimName?: string;
  readonly resourceClaimTemplateName?: string;
}

export interface WorkloadPodGroupDisruptionMode {
  readonly single?: WorkloadPodGroupSingleDisruptionMode;
  readonly all?: WorkloadPodGroupAllDisruptionMode;
}

export interface WorkloadPodGroupAllDisruptionMode {
}

export interface WorkloadPodGroupSingleDisruptionMode {
}

export interface WorkloadPodGroupSchedulingConstraints {
  readonly topology?: readonly (TopologyConstraint)[];
}

export interface TopologyConstraint {
  readonly key: string;
}

export interface WorkloadPodGroupSchedulingPolicy {
  readonly basic?: WorkloadPodGroupBasicSchedulingPolicy;
  readonly gang?: WorkloadPodGroupGangSchedulingPolicy;
}

export interface WorkloadPodGroupGangSchedulingPolicy {
  readonly minCount?: number;
}

export interface WorkloadPodGroupBasicSchedulingPolicy {
}
