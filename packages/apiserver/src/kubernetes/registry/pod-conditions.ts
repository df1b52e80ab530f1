import { formatTime, type JsonObject, type KubernetesObject, objectsAt, withValueAt } from "@slipway/objects";

/** Adds or replaces a condition. Unlike `withCondition`, it always renews `lastTransitionTime`. */
export function withPodCondition(pod: KubernetesObject, condition: JsonObject, now: Date): KubernetesObject {
  const conditions = objectsAt(pod, "status", "conditions");
  const next = { ...condition, lastProbeTime: null, lastTransitionTime: formatTime(now) };
  const isThere = conditions.some(({ type }) => type === condition.type);
  const all = isThere ? conditions.map((each) => (each.type === condition.type ? next : each)) : [...conditions, next];
  return withValueAt(pod, ["status", "conditions"], all) as KubernetesObject;
}
