import { groupBy, type Reader } from "@slipway/deploy/engine";
import { findUses, type KubernetesObject, type ObjectRef, type RequestOptions } from "@slipway/objects";
import { activePodsIn } from "../workloads/pods.ts";

const usedByPods: ReadonlySet<string> = new Set(["ConfigMap", "PersistentVolumeClaim", "Secret", "ServiceAccount"]);

/** The `live` objects among `dropped` that running pods use. */
export async function findUsedByPods(
  dropped: readonly { readonly ref: ObjectRef; readonly live: KubernetesObject }[],
  reader: Reader,
  { signal }: RequestOptions,
): Promise<ReadonlySet<unknown>> {
  const used = new Set<unknown>();
  const candidates = dropped.filter(({ ref }) => ref.group === "" && usedByPods.has(ref.kind));
  for (const [namespace, some] of groupBy(candidates, ({ ref }) => ref.namespace)) {
    const running = await activePodsIn(namespace, { reader, signal });
    for (const { before } of findUses([...some.map(({ live }) => live), ...running])) used.add(before);
  }
  return used;
}
