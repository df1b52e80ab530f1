import { objectsAt } from "../json/fields.ts";
import type { JsonObject, JsonValue } from "../json/json.ts";

export type ConditionStatus = "True" | "False" | "Unknown";

/** One aspect of an object's state (meta/v1 Condition). */
export interface Condition extends JsonObject {
  readonly type: string;
  readonly status: ConditionStatus;
  /** In CamelCase, for programs. */
  readonly reason?: string | undefined;
  /** For people. */
  readonly message?: string | undefined;
  /** When `status` last changed: RFC 3339 in UTC, in whole seconds. */
  readonly lastTransitionTime?: string | undefined;
  /** The generation of the object that this is about. */
  readonly observedGeneration?: number | undefined;
}

export function findCondition(conditions: readonly Condition[] | undefined, type: string): Condition | undefined {
  return conditions?.find((condition) => condition.type === type);
}

/** Finds a condition in the `status.conditions` of an object, whatever shape the object has. */
export function conditionOf(object: JsonValue | undefined, type: string): JsonObject | undefined {
  return objectsAt(object, "status", "conditions").find((condition) => condition.type === type);
}

/**
 * Adds a condition or replaces the whole of it, whereas {@link setCondition} keeps the fields that a change omits.
 * `lastTransitionTime` changes only when the status does.
 */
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

/** Whether a condition of this type exists and has the given status. */
export function hasCondition(
  conditions: readonly Condition[] | undefined,
  type: string,
  status: ConditionStatus = "True",
): boolean {
  return findCondition(conditions, type)?.status === status;
}

/**
 * Replaces the condition of the same type, or appends `change`. If the status changes, lastTransitionTime is taken from
 * `change` or set to `now`. Returns `conditions` itself if nothing changes.
 *
 * @see k8s.io/apimachinery, meta.SetStatusCondition
 */
export function setCondition(conditions: readonly Condition[], change: Condition, now: string): readonly Condition[] {
  const present = findCondition(conditions, change.type);
  const transition = change.lastTransitionTime ?? now;
  if (present === undefined) return [...conditions, { ...change, lastTransitionTime: transition }];
  const isTransition = present.status !== change.status;
  const merged = {
    ...present,
    ...change,
    lastTransitionTime: isTransition ? transition : (present.lastTransitionTime ?? transition),
  };
  if (conditionsEqual(present, merged) && present.lastTransitionTime === merged.lastTransitionTime) return conditions;
  return conditions.map((condition) => (condition === present ? merged : condition));
}

/** Calls {@link setCondition} for each change, in order. */
export function setConditions(
  conditions: readonly Condition[],
  changes: Iterable<Condition>,
  now: string,
): readonly Condition[] {
  let result = conditions;
  for (const change of changes) result = setCondition(result, change, now);
  return result;
}

/** Removes the conditions of `type`. Returns `conditions` itself if there are none. */
export function removeCondition(conditions: readonly Condition[], type: string): readonly Condition[] {
  const kept = conditions.filter((condition) => condition.type !== type);
  return kept.length === conditions.length ? conditions : kept;
}

/** Whether two conditions are equal, ignoring lastTransitionTime. */
export function conditionsEqual(a: Condition, b: Condition): boolean {
  return (
    a.type === b.type &&
    a.status === b.status &&
    (a.reason ?? "") === (b.reason ?? "") &&
    (a.message ?? "") === (b.message ?? "") &&
    (a.observedGeneration ?? 0) === (b.observedGeneration ?? 0)
  );
}
