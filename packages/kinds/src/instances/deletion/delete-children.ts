import { deleteObject, dependentsFirst, hasDeleteHooks, isKept, type Parent } from "@slipway/deploy/engine";
import { conditionOf, type KubernetesObject, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isBeyondNamespace, isOwnedBy, keyOf, runsToEnd } from "@slipway/objects/facts";
import { indexChildren, recordedChildren } from "../../record/children.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { hookRunOf } from "../../record/hook-run.ts";
import { isManagedBy } from "../../record/owners.ts";
import type { InstancePass } from "../instance-pass.ts";
import { dependentIdOf } from "../prune/prune-order.ts";
import { announceFinalizedChild } from "./deleted-data.ts";

/** Whether an object goes with a namespaced instance that cannot be its owner, so that Kubernetes does not collect it. */
export function isClusterChild(live: KubernetesObject, parent: Parent): boolean {
  return isBeyondNamespace(live, parent.object) && isManagedBy(parent, live) && !isKept(live);
}

/** The objects to delete now: those that wait for others go first. None is left once Kubernetes can do the rest. */
export function nextChildrenToDelete(
  objects: readonly KubernetesObject[],
  parent: Parent,
): readonly KubernetesObject[] {
  const records = indexChildren(recordedChildren(parent.object));
  const dependents = new Set([...records.values()].flatMap(({ neededBy = [] }) => neededBy));
  const ranks = objects.map((live) => {
    const [record, isOwned] = [records.get(keyOf(live)), isOwnedBy(parent.object, live)];
    // The finished pod of a hook would keep a claim from being deleted.
    if (isOwned && hookRunOf(live, parent.object) && runsToEnd(refOf(live))) return Number.POSITIVE_INFINITY;
    // A child that is being pruned has left the record, and still goes before what it needs.
    const isPruned = isOwned && record === undefined && live.metadata.deletionTimestamp !== undefined;
    if (isPruned && (hasDeleteHooks(live) || dependents.has(dependentIdOf(live)))) return Number.POSITIVE_INFINITY;
    if (!(isOwned && record) && !isClusterChild(live, parent)) return -1;
    // The delete hooks of a nested instance may need its siblings.
    return (record?.order ?? 0) + (hasDeleteHooks(live) ? 0.5 : 0);
  });
  const highest = Math.max(0, ...ranks);
  return objects.filter((_, index) => ranks[index] === highest);
}

/** Takes one step in deleting these objects of a deleted instance, and returns what that waits for. */
export async function deleteChildren(objects: readonly KubernetesObject[], pass: InstancePass): Promise<Findings> {
  const { childClient, signal } = pass.kind.options;
  const going = nextChildrenToDelete(objects, pass.parent);
  for (const ref of going.filter(({ metadata }) => !metadata.deletionTimestamp).map(refOf)) {
    // The cache may not show yet that the garbage collector has orphaned it.
    const live = await childClient.get(ref, { signal });
    if (live === undefined || !(isOwnedBy(pass.instance, live) || isClusterChild(live, pass.parent))) continue;
    await announceFinalizedChild(live, pass);
    await deleteObject(childClient, ref, live.metadata.uid, dependentsFirst(live), signal);
  }
  return going.map(findingOfDeletion);
}

/** The finding for a child that is being deleted. It quotes a nested instance's stall, because the tenant looks only at the outer one. */
export function findingOfDeletion(live: KubernetesObject): Finding {
  const [child, stall] = [refOf(live), conditionOf(live, "Stalled")];
  const isCurrent = live.metadata.deletionTimestamp && stall?.observedGeneration === live.metadata.generation;
  if (stall?.status !== "True" || !isCurrent || !hasDeleteHooks(live)) return { reason: "ChildDeleting", child };
  return { reason: "ChildDeletionStalled", child, message: textAt(stall, "message") };
}
