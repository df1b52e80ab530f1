import { numberAt, textAt } from "../json/fields.ts";
import { conditionOf } from "../meta/condition.ts";
import type { KubernetesObject } from "../meta/object.ts";

/** Whether an ordered StatefulSet waits for this pod, which is not ready and has a template that another has replaced. */
export function holdsUpRollout(pod: KubernetesObject, set: KubernetesObject): boolean {
  const wanted = textAt(set, "status", "updateRevision");
  return (
    updatesInOrder(set) &&
    positionOf(pod, set) >= (numberAt(set, "spec", "updateStrategy", "rollingUpdate", "partition") ?? 0) &&
    pod.metadata.deletionTimestamp === undefined &&
    !isReady(pod) &&
    wanted !== "" &&
    ![wanted, ""].includes(templateOf(pod))
  );
}

/** Whether a StatefulSet has observed its spec, and takes its pods one by one. */
export function updatesInOrder(set: KubernetesObject): boolean {
  return (
    textAt(set, "spec", "podManagementPolicy") !== "Parallel" &&
    numberAt(set, "status", "observedGeneration") === set.metadata.generation
  );
}

/** A pod's ordinal, counted from the first of its StatefulSet. */
export function positionOf({ metadata }: KubernetesObject, set: KubernetesObject): number {
  return Number(metadata.name?.split("-").at(-1)) - (numberAt(set, "spec", "ordinals", "start") ?? 0);
}

/** The name of the ControllerRevision that has a pod's template. */
export function templateOf(pod: KubernetesObject): string {
  return textAt(pod, "metadata", "labels", "controller-revision-hash");
}

export function isReady(pod: KubernetesObject): boolean {
  return conditionOf(pod, "Ready")?.status === "True";
}
