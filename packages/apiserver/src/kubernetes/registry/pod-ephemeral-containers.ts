import { type KubernetesObject, objectAt, valueAt, withValueAt } from "@slipway/objects";

/** Takes the ephemeral containers from `pod` and everything else from `old`. */
export function onlyDebuggers(pod: KubernetesObject, old: KubernetesObject): KubernetesObject {
  const spec = withValueAt(objectAt(old, "spec"), ["ephemeralContainers"], valueAt(pod, "spec", "ephemeralContainers"));
  return { ...pod, spec, status: old.status };
}
