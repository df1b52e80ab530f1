import type { JsonObject, JsonValue } from "@slipway/objects";
import { objectsAt } from "@slipway/objects";

export interface Condition extends JsonObject {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

export function conditionOf(object: JsonValue | undefined, type: string): JsonObject | undefined {
  return objectsAt(object, "status", "conditions").find((condition) => condition.type === type);
}

export function isTrue(object: JsonValue | undefined, type: string): boolean {
  return conditionOf(object, type)?.status === "True";
}

/** Adds or replaces a condition. `lastTransitionTime` changes only when the status does. */
export function withCondition(
  conditions: readonly JsonObject[],
  condition: Condition,
  now: string,
): readonly JsonObject[] {
  const before = conditions.find(({ type }) => type === condition.type);
  const isSame = before?.status === condition.status;
  const next = { ...condition, lastTransitionTime: isSame ? (before?.lastTransitionTime ?? now) : now };
  return before === undefined ? [...conditions, next] : conditions.map((each) => (each === before ? next : each));
}
