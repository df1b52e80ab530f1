import type { Reader } from "@slipway/deploy/engine";
import {
  conditionOf,
  findUses,
  type KubernetesObject,
  type ObjectRef,
  objectsAt,
  type RequestOptions,
  textAt,
} from "@slipway/objects";
import { groupBy, hasFailingContainer, isActivePod, isPodOf } from "@slipway/objects/facts";

export interface PodReader extends RequestOptions {
  readonly reader: Reader;
}

/** The pods of a namespace that have neither succeeded nor failed. */
async function activePodsIn(
  namespace: string | undefined,
  { reader, signal }: PodReader,
): Promise<readonly KubernetesObject[]> {
  const { items } = await reader.list({ group: "", version: "v1", kind: "Pod" }, { namespace, signal });
  return items.filter(isActivePod);
}

export async function activePodsOf(
  workload: KubernetesObject,
  options: PodReader,
): Promise<readonly KubernetesObject[]> {
  return (await activePodsIn(workload.metadata.namespace, options)).filter((pod) => isPodOf(workload, pod));
}

/** Whether a pod cannot be scheduled, or has a container that cannot start or keeps ending. */
export function isStuckPod(pod: KubernetesObject): boolean {
  return conditionOf(pod, "PodScheduled")?.reason === "Unschedulable" || hasFailingContainer(pod);
}

/** How long a pod that shows no error may make no progress before it counts as failed. */
export const podStartGraceMs = 30_000;

/** Whether an init container is in its first run, which may be a long restore. Sidecars do not count. */
export function isPodInitializing(pod: KubernetesObject): boolean {
  const sidecars = objectsAt(pod, "spec", "initContainers").filter(({ restartPolicy }) => restartPolicy === "Always");
  return objectsAt(pod, "status", "initContainerStatuses").some(
    (each) =>
      !each.restartCount &&
      textAt(each, "state", "running", "startedAt") !== "" &&
      !sidecars.some(({ name }) => name === each.name),
  );
}

const usedByPods: ReadonlySet<string> = new Set(["ConfigMap", "PersistentVolumeClaim", "Secret", "ServiceAccount"]);

/** The `live` objects among `dropped` that running pods use. */
export async function findUsedByPods(
  dropped: readonly { readonly ref: ObjectRef; readonly live: KubernetesObject }[],
  options: PodReader,
): Promise<ReadonlySet<unknown>> {
  const used = new Set<unknown>();
  const candidates = dropped.filter(({ ref }) => ref.group === "" && usedByPods.has(ref.kind));
  for (const [namespace, some] of groupBy(candidates, ({ ref }) => ref.namespace)) {
    const running = await activePodsIn(namespace, options);
    for (const { before } of findUses([...some.map(({ live }) => live), ...running])) used.add(before);
  }
  return used;
}
