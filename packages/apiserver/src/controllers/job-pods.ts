import type { KubernetesObject } from "@slipway/objects";
import { numberAt, objectAt, objectsAt, textAt } from "@slipway/objects";
import { failureAction } from "./job-policies.ts";
import { containerStatusesOf, createdAt, isOver, podFromTemplate } from "./pods.ts";

/** Keeps a terminated pod until its Job has counted it. */
export const trackingFinalizer = "batch.kubernetes.io/job-tracking";
const indexAnnotation = "batch.kubernetes.io/job-completion-index";
const failuresAnnotation = "batch.kubernetes.io/job-index-failure-count";

const firstBackOffMs = 10_000;
const lastBackOffMs = 600_000;

export function isTracked({ metadata }: KubernetesObject): boolean {
  return metadata.finalizers?.includes(trackingFinalizer) === true;
}

/** -1 for a pod without a completion index. */
export function indexOf({ metadata }: KubernetesObject): number {
  const text = metadata.annotations?.[indexAnnotation] ?? "";
  return /^\d+$/.test(text) ? Number(text) : -1;
}

export function isTerminating(pod: KubernetesObject): boolean {
  return pod.metadata.deletionTimestamp !== undefined && !isOver(pod);
}

export function hasSucceeded(pod: KubernetesObject): boolean {
  return textAt(pod, "status", "phase") === "Succeeded";
}

/**
 * A terminating pod counts as failed, unless `podReplacementPolicy` is `Failed`. An unscheduled one always counts,
 * since no kubelet will terminate it.
 */
export function hasFailed(job: KubernetesObject, pod: KubernetesObject): boolean {
  if (!isTerminating(pod)) return textAt(pod, "status", "phase") === "Failed";
  return textAt(job, "spec", "podReplacementPolicy") !== "Failed" || textAt(pod, "spec", "nodeName") === "";
}

/** The failure count of a failed pod's index, including this pod. */
export function indexFailures(job: KubernetesObject, pod: KubernetesObject): number {
  const earlier = Number(pod.metadata.annotations?.[failuresAnnotation]) || 0;
  return earlier + (failureAction(job, pod).action === "Ignore" ? 0 : 1);
}

/**
 * When failed pods may be replaced, in Unix milliseconds. The delay doubles with each failure since the last success.
 */
export function backOffEnd(failed: readonly KubernetesObject[], succeeded: readonly KubernetesObject[]): number {
  const lastSuccess = Math.max(0, ...succeeded.map(finishedAt));
  const ends = failed.map(finishedAt).filter((end) => end > lastSuccess);
  return ends.length === 0 ? 0 : Math.max(...ends) + Math.min(firstBackOffMs * 2 ** (ends.length - 1), lastBackOffMs);
}

function finishedAt(pod: KubernetesObject): number {
  const containers = containerStatusesOf(pod);
  return Math.max(
    createdAt(pod),
    ...containers.map((each) => Date.parse(textAt(each, "state", "terminated", "finishedAt")) || 0),
  );
}

export function newPod(job: KubernetesObject): KubernetesObject {
  const pod = podFromTemplate(job, objectAt(job, "spec", "template"));
  return { ...pod, metadata: { ...pod.metadata, finalizers: [...(pod.metadata.finalizers ?? []), trackingFinalizer] } };
}

export function newIndexedPod(job: KubernetesObject, index: number, failures: number): KubernetesObject {
  const pod = newPod(job);
  const hostname = `${job.metadata.name}-${index}`;
  const fieldRef = { fieldPath: `metadata.labels['${indexAnnotation}']` };
  const withIndex = (field: string) =>
    objectsAt(pod, "spec", field).map((container) => ({
      ...container,
      env: [...objectsAt(container, "env"), { name: "JOB_COMPLETION_INDEX", valueFrom: { fieldRef } }],
    }));
  const counted =
    numberAt(job, "spec", "backoffLimitPerIndex") === undefined ? {} : { [failuresAnnotation]: `${failures}` };
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      generateName: `${hostname}-`,
      annotations: { ...pod.metadata.annotations, [indexAnnotation]: `${index}`, ...counted },
      labels: { ...pod.metadata.labels, [indexAnnotation]: `${index}` },
    },
    spec: {
      ...objectAt(pod, "spec"),
      containers: withIndex("containers"),
      initContainers: withIndex("initContainers"),
      hostname,
    },
  };
}
