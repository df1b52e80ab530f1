import type { CachedClient } from "@slipway/controller";
import { controllerRef, isTrue } from "@slipway/controller";
import { conditionOf, type JsonObject, type KubernetesObject, objectAt, textAt } from "@slipway/objects";

/** Whether a pod is neither terminated nor being deleted. */
export function isActive(pod: KubernetesObject): boolean {
  return pod.metadata.deletionTimestamp === undefined && !isOver(pod);
}

export function isOver(pod: KubernetesObject): boolean {
  return ["Succeeded", "Failed"].includes(textAt(pod, "status", "phase"));
}

export function isReady(pod: KubernetesObject): boolean {
  return isTrue(pod, "Ready");
}

/** Milliseconds until the pod is available: 0 if it already is, infinite if it is not ready. */
export function untilAvailable(pod: KubernetesObject, minReadySeconds: number, now: Date): number {
  if (!isReady(pod)) return Number.POSITIVE_INFINITY;
  if (minReadySeconds === 0) return 0;
  const since = Date.parse(textAt(conditionOf(pod, "Ready"), "lastTransitionTime"));
  return Math.max(0, since + minReadySeconds * 1000 - now.getTime());
}

/** Counts the available pods. `nextMs` is the time until the next one becomes available. */
export function countAvailable(
  pods: readonly KubernetesObject[],
  minReadySeconds: number,
  now: Date,
): { readonly available: number; readonly nextMs: number | undefined } {
  const waits = pods.map((pod) => untilAvailable(pod, minReadySeconds, now));
  const coming = waits.filter((ms) => ms > 0 && Number.isFinite(ms));
  return {
    available: waits.filter((ms) => ms === 0).length,
    nextMs: coming.length === 0 ? undefined : Math.min(...coming),
  };
}

/** Builds a pod controlled by `owner`. If `name` is omitted, the server generates one from the owner's name. */
export function podFromTemplate(owner: KubernetesObject, template: JsonObject, name?: string): KubernetesObject {
  const { name: _, generateName: __, ...metadata } = objectAt(template, "metadata");
  const { namespace, name: ownerName = "" } = owner.metadata;
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      ...metadata,
      ...(name === undefined ? {} : { name }),
      generateName: `${ownerName}-`,
      namespace,
      ownerReferences: [controllerRef(owner)],
    },
    spec: objectAt(template, "spec"),
  };
}

/** Orders pods for scale-down: the least useful first, then the youngest. */
export function byUse(a: KubernetesObject, b: KubernetesObject): number {
  return (
    Number(textAt(a, "spec", "nodeName") !== "") - Number(textAt(b, "spec", "nodeName") !== "") ||
    phaseRank(a) - phaseRank(b) ||
    Number(isReady(a)) - Number(isReady(b)) ||
    deletionCost(a) - deletionCost(b) ||
    readySince(b) - readySince(a) ||
    createdAt(b) - createdAt(a)
  );
}

function phaseRank(pod: KubernetesObject): number {
  return ["Pending", "Unknown", "Running"].indexOf(textAt(pod, "status", "phase"));
}

function deletionCost({ metadata }: KubernetesObject): number {
  return Number(metadata.annotations?.["controller.kubernetes.io/pod-deletion-cost"] ?? 0) || 0;
}

function readySince(pod: KubernetesObject): number {
  return Date.parse(textAt(conditionOf(pod, "Ready"), "lastTransitionTime")) || 0;
}

export function createdAt({ metadata }: KubernetesObject): number {
  return Date.parse(metadata.creationTimestamp ?? "") || 0;
}

/** After creating this many pods, a controller rechecks their owner, which may have been scaled down or deleted. */
export const podsPerRound = 50;

/** Creates a pod, and records the success or the failure as an Event of its owner. */
export async function createPod(
  cluster: CachedClient,
  owner: KubernetesObject,
  pod: KubernetesObject,
  component: string,
): Promise<KubernetesObject> {
  const created = await cluster.create(pod).catch(async (error: Error) => {
    await cluster.recordEvent(owner, {
      type: "Warning",
      reason: "FailedCreate",
      message: `Error creating: ${error.message}`,
      component,
    });
    throw error;
  });
  await cluster.recordEvent(owner, {
    reason: "SuccessfulCreate",
    message: `Created pod: ${created.metadata.name}`,
    component,
  });
  return created;
}
