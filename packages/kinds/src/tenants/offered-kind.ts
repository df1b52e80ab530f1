import type { KubernetesObject } from "@slipway/objects";

/** All that tenants learn about a kind. It has neither code nor config, so no file that is made from it can show them. */
export interface OfferedKind {
  readonly crd: KubernetesObject;
  readonly actions: OfferedActions;
}

export interface OfferedActions {
  readonly names: readonly string[];
  /** Whether it is certain that no instance has any other action. */
  readonly isComplete: boolean;
}

export const unknownActions: OfferedActions = { names: [], isComplete: false };
