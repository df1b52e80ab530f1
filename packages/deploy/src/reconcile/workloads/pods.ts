import {
  conditionOf,
  type KubernetesObject,
  objectAt,
  objectsAt,
  type RequestOptions,
  selectorMatches,
  textAt,
} from "@slipway/objects";
import type { Reader } from "../../readiness/reasons.ts";

export interface PodReader extends RequestOptions {
  readonly reader: Reader;
}

/** The pods of a namespace that have neither succeeded nor failed. */
export async function activePodsIn(
  namespace: string | undefined,
  { reader, signal }: PodReader,
): Promise<readonly KubernetesObject[]> {
  const { items } = await reader.list({ group: "", version: "v1", kind: "Pod" }, { namespace, signal });
  return items.filter((pod) => !["Succeeded", "Failed"].includes(textAt(pod, "status", "phase")));
}

export async function activePodsOf(
  workload: KubernetesObject,
  options: PodReader,
): Promise<readonly KubernetesObject[]> {
  return (await activePodsIn(workload.metadata.namespace, options)).filter((pod) => isPodOf(workload, pod));
}

/** A Deployment owns its pods through ReplicaSets, which the controller may not read, so its selector decides. */
export function isPodOf(workload: KubernetesObject, { metadata }: KubernetesObject): boolean {
  const { ownerReferences = [], labels = {} } = metadata;
  if (workload.kind !== "Deployment") return ownerReferences.some(({ uid }) => uid === workload.metadata.uid);
  return (
    ownerReferences.some(({ kind }) => kind === "ReplicaSet") &&
    selectorMatches(objectAt(workload, "spec", "selector"), labels)
  );
}

/** Whether a pod cannot be scheduled, or has a container that cannot start or keeps ending. */
export function isStuck(pod: KubernetesObject): boolean {
  const containers = ["initContainerStatuses", "containerStatuses"].flatMap((list) => objectsAt(pod, "status", list));
  return (
    conditionOf(pod, "PodScheduled")?.reason === "Unschedulable" ||
    containers.some((each) => /BackOff$|^Err|Error$|^Invalid/.test(textAt(each, "state", "waiting", "reason")))
  );
}
