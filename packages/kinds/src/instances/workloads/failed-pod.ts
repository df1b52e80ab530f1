/**
 * Finds the pod that keeps a StatefulSet from updating. Under `OrderedReady`, Kubernetes never replaces a pod that is
 * not ready, even after its template has been corrected.
 */

import { conditionOf, type KubernetesObject, numberAt, objectsAt, textAt } from "@slipway/objects";
import { holdsUpRollout, isReady, positionOf, templateOf, updatesInOrder } from "@slipway/objects/facts";
import { isPodInitializing, isStuckPod, podStartGraceMs } from "./pods.ts";

export function mayNeedPodReplaced(set: KubernetesObject): boolean {
  const count = (name: string): number => numberAt(set, "status", name) ?? 0;
  return (
    set.apiVersion === "apps/v1" &&
    set.kind === "StatefulSet" &&
    updatesInOrder(set) &&
    textAt(set, "spec", "updateStrategy", "type") !== "OnDelete" &&
    count("updatedReplicas") < count("replicas")
  );
}

/** The unready pod with the lowest ordinal that runs a failed template, which another has replaced since. */
export function findFailedPod(
  set: KubernetesObject,
  own: readonly KubernetesObject[],
  nowMs: number,
): KubernetesObject | undefined {
  if (!mayNeedPodReplaced(set) || own.some(({ metadata }) => metadata.deletionTimestamp !== undefined))
    return undefined;
  const [current, update] = ["currentRevision", "updateRevision"].map((name) => textAt(set, "status", name));
  const pods = own.toSorted((a, b) => positionOf(a, set) - positionOf(b, set));
  return pods.find((pod, index) => {
    if (!holdsUpRollout(pod, set)) return false;
    const [lower, rest] = [pods.slice(0, index), pods.slice(index)];
    // The successor of the previous pod must show first that the new template works.
    if (positionOf(pod, set) !== index || lower.some((each) => templateOf(each) === update && !isReady(each)))
      return false;
    // A template that was replaced before all pods were ready with it has failed.
    if (templateOf(pod) !== current) return true;
    // The current one may be the last good template. It has failed only if all its pods were down before the update reached any.
    return (
      lower.every((each) => templateOf(each) === update) &&
      rest.every((each) => templateOf(each) === current && !isReady(each)) &&
      (isStuckPod(pod) || (unreadyMsOf(pod, nowMs) >= podStartGraceMs && !isPodInitializing(pod))) &&
      isOlderThanSpec(pod, set)
    );
  });
}

export function unreadyMsOf(pod: KubernetesObject, nowMs: number): number {
  return nowMs - Date.parse(textAt(conditionOf(pod, "Ready"), "lastTransitionTime"));
}

/**
 * Whether a pod predates its StatefulSet's last apply. Kubernetes may recreate a pod from the old template, which must
 * not be deleted over and over.
 */
function isOlderThanSpec(pod: KubernetesObject, set: KubernetesObject): boolean {
  return objectsAt(set, "metadata", "managedFields").some(
    (entry) => entry.operation === "Apply" && textAt(entry, "time") >= textAt(pod, "metadata", "creationTimestamp"),
  );
}
