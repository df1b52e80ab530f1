/** The changes of state that are worth a line in the controller's log. A retry that ends as before is none. */
import { conditionOf, type KubernetesObject, numberAt, textAt } from "@slipway/objects";

export interface StatusTransition {
  readonly definition: string;
  /** The instance, as `namespace/name`. It is absent if the definition or its rollout has changed. */
  readonly instance?: string | undefined;
  readonly state: "Ready" | "Reconciling" | "Stalled" | "Paused";
  readonly reason: string;
  readonly revision: string;
  /** The message of the Ready condition, in which secret values are masked. */
  readonly message: string;
}

/** The change of state between two statuses of an instance or a definition. Each wave of a rollout is a state of its own. */
export function findStatusTransition(
  before: KubernetesObject,
  after: KubernetesObject,
): Omit<StatusTransition, "definition" | "instance"> | undefined {
  if (keyOf(before) === keyOf(after)) return undefined;
  return { ...stateOf(after), message: textAt(conditionOf(after, "Ready"), "message") };
}

function keyOf(object: KubernetesObject): string {
  return JSON.stringify([stateOf(object), numberAt(object, "status", "rollout", "waves")]);
}

function stateOf(object: KubernetesObject): Pick<StatusTransition, "state" | "reason" | "revision"> {
  const isTrue = (type: string): boolean => conditionOf(object, type)?.status === "True";
  return {
    state: (["Stalled", "Reconciling", "Ready"] as const).find(isTrue) ?? "Paused",
    reason: textAt(conditionOf(object, "Ready"), "reason"),
    revision: textAt(object, "status", "revision"),
  };
}
