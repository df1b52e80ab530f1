import type { CachedClient } from "@slipway/controller";
import { controllerRef, isTrue } from "@slipway/controller";
import { pods } from "@slipway/controller/kinds";
import {
  conditionOf,
  forbidden,
  type JsonObject,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
} from "@slipway/objects";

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

/** The statuses of a pod's init containers and containers. */
export function containerStatusesOf(pod: KubernetesObject): JsonObject[] {
  return [...objectsAt(pod, "status", "initContainerStatuses"), ...objectsAt(pod, "status", "containerStatuses")];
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
  candidates: readonly KubernetesObject[],
  minReadySeconds: number,
  now: Date,
): { readonly available: number; readonly nextMs: number | undefined } {
  const waits = candidates.map((pod) => untilAvailable(pod, minReadySeconds, now));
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

/** Every pod is an object in this process, so `replicas: 1000000` would exhaust its memory. */
const maxPodsPerWorkload = 1000;

/** Rejects with `Forbidden`, like an exceeded quota, if the workload has all the pods that it can get. */
export async function assertRoomForPod(
  cluster: CachedClient,
  owner: KubernetesObject,
  component: string,
): Promise<void> {
  const { namespace = "", uid } = owner.metadata;
  const own = cluster
    .objects(pods)
    .in(namespace)
    .filter(({ metadata }) => metadata.ownerReferences?.some((reference) => reference.uid === uid));
  if (own.length < maxPodsPerWorkload) return;
  const why = `this simulated cluster stops at ${maxPodsPerWorkload} pods for one workload`;
  await failCreation(cluster, owner, component, forbidden({ group: "", resource: "pods" }, "", why));
}

export async function failCreation(
  cluster: CachedClient,
  owner: KubernetesObject,
  component: string,
  error: Error,
): Promise<never> {
  const message = `Error creating: ${error.message}`;
  await cluster.recordEvent(owner, { type: "Warning", reason: "FailedCreate", message, component });
  throw error;
}

/** Creates a pod, and records the success or the failure as an Event of its owner. */
export async function createPod(
  cluster: CachedClient,
  owner: KubernetesObject,
  pod: KubernetesObject,
  component: string,
): Promise<KubernetesObject> {
  await assertRoomForPod(cluster, owner, component);
  const created = await cluster.create(pod).catch((error: Error) => failCreation(cluster, owner, component, error));
  await cluster.recordEvent(owner, {
    reason: "SuccessfulCreate",
    message: `Created pod: ${created.metadata.name}`,
    component,
  });
  return created;
}
