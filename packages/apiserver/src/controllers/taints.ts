import type { JsonObject } from "@slipway/objects";
import { textAt } from "@slipway/objects";

/** Whether pods with these tolerations may start on a node with these taints. */
export function toleratesTaints(tolerations: readonly JsonObject[], taints: readonly JsonObject[]): boolean {
  return taints.every((taint) => taint.effect === "PreferNoSchedule" || tolerationOf(taint, tolerations) !== undefined);
}

/** The first toleration that covers a taint. */
export function tolerationOf(taint: JsonObject, tolerations: readonly JsonObject[]): JsonObject | undefined {
  return tolerations.find(
    ({ key, operator, value, effect }) =>
      (effect ?? taint.effect) === taint.effect &&
      (key === undefined || key === taint.key) &&
      (operator === "Exists" || (value ?? "") === textAt(taint, "value")),
  );
}
