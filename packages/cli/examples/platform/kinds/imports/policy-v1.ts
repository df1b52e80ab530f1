// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";
import type * as meta_v1 from "./meta-v1.js";

export class PodDisruptionBudget extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "policy", version: "v1", plural: "poddisruptionbudgets" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: PodDisruptionBudgetProps & { readonly metadata: ApiObjectMetadata; readonly status?: PodDisruptionBudgetStatus };

  constructor(scope: Construct, id: string, props: PodDisruptionBudgetProps = {}) {
    super(scope, id, { ...props, apiVersion: "policy/v1", kind: "PodDisruptionBudget" });
  }
}

export interface PodDisruptionBudgetProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: PodDisruptionBudgetSpec;
}

export interface PodDisruptionBudgetStatus {
  readonly observedGeneration?: number;
  readonly disruptedPods?: { readonly [key: string]: string };
  readonly disruptionsAllowed?: number;
  readonly currentHealthy?: number;
  readonly desiredHealthy?: number;
  readonly expectedPods?: number;
  readonly conditions?: readonly (meta_v1.Condition)[];
}

export interface PodDisruptionBudgetSpec {
  readonly minAvailable?: number | string;
  readonly selector?: meta_v1.LabelSelector;
  readonly maxUnavailable?: number | string;
  readonly unhealthyPodEvictionPolicy?: string;
}
