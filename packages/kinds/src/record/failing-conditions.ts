/** What an instance's status says about the failing conditions of its children. */

import type { KubernetesObject } from "@slipway/objects";
import { type StoredFinding, storedFindingsOf } from "@slipway/objects/facts";

export function failingConditionsOf(instance: KubernetesObject): readonly StoredFinding[] {
  return storedFindingsOf(instance).filter(({ reason }) => reason === "ConditionFailing");
}

export interface ConditionRegression {
  readonly message: string;
  /** When the condition began to fail, in milliseconds since 1970. */
  readonly sinceMs: number;
  /** Whether the failure has lasted past the kind's deadline. */
  readonly isOverdue: boolean;
}

/** A condition that fails, and did not before the revision that is being rolled out. The instance may be ready all the same. */
export function conditionRegressionOf(instance: KubernetesObject): ConditionRegression | undefined {
  const found = failingConditionsOf(instance).find(({ facts }) => facts.regressedAt);
  return (
    found && {
      message: found.message,
      sinceMs: Date.parse(found.facts.regressedAt ?? ""),
      isOverdue: found.facts.overdue === "true",
    }
  );
}
