import { deleteObject, dependentsFirst } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCustom, keyOf, podTemplatePath } from "@slipway/objects/facts";
import type { ChildRecords } from "../../record/children.ts";
import { isManagedBy } from "../../record/owners.ts";
import type { JudgedChildren } from "../apply/await-children.ts";
import { announceDataDeletion } from "../cluster/announce-data.ts";
import { findLostData } from "../consequences/find-data.ts";
import type { PassContext } from "../context.ts";
import type { DroppedChild } from "../plan/find-dropped.ts";
import { childrenToDeleteBefore, dependentIdOf, dependentsOf } from "./prune-order.ts";

/**
 * Deletes those of the `free` children that no other unwanted child needs, and records who needs the others.
 *
 * @param free why each child may go
 */
export async function pruneInOrder(
  free: ReadonlyMap<ObjectKey, string>,
  room: readonly DroppedChild[],
  records: ChildRecords,
  judged: JudgedChildren,
): Promise<ChildRecords> {
  const { plan, context } = judged;
  const { recorded } = context;
  const children = new Map(records);
  const terminating = findTerminating(judged);
  const unwanted = [...plan.dropped.map(({ live }) => live), ...terminating];
  // A dependent that stays may be waiting for the very successor that needs the claim or the quota.
  const urgent = plan.dropped.flatMap((child) => (child.heir || room.includes(child) ? child.live : []));
  const staying = unwanted.filter((live) => !free.has(keyOf(live)) && !terminating.includes(live));
  const isNeeded = (live: KubernetesObject): boolean =>
    free.has(keyOf(live)) && !urgent.includes(live) && dependentsOf(keyOf(live), staying, recorded).length > 0;
  const going = unwanted.filter((live) => !staying.includes(live) && !isNeeded(live));
  const deleted = await deleteDependentsFirst(free, going, context);
  for (const live of deleted.keys()) children.delete(keyOf(live));
  for (const [key, child] of children) {
    const candidates = urgent.some((live) => keyOf(live) === key) ? going : unwanted;
    const left = dependentsOf(key, candidates, recorded).filter((live) => deleted.get(live) !== "gone");
    if (left.length > 0) children.set(key, { ...child, neededBy: left.map(dependentIdOf).sort() });
  }
  return children;
}

/** The children that are no longer rendered, and are being deleted. */
function findTerminating({ plan, context: { cached, parent } }: JudgedChildren): readonly KubernetesObject[] {
  return cached
    .filter((live) => live.metadata.deletionTimestamp !== undefined && isManagedBy(parent, live))
    .filter((live) => ![...plan.targets, ...plan.hooks].some(({ key }) => key === keyOf(live)));
}

/**
 * Deletes the children whose dependents are gone. The end of one that a finalizer holds causes the pass that goes on.
 * @param reasons why each child goes
 */
async function deleteDependentsFirst(
  reasons: ReadonlyMap<ObjectKey, string>,
  going: readonly KubernetesObject[],
  { recorded, parent, kind, client, signal }: PassContext,
): Promise<ReadonlyMap<KubernetesObject, "gone" | "held">> {
  const deleted = new Map<KubernetesObject, "gone" | "held">();
  const due = going.filter((live) => reasons.has(keyOf(live)));
  const before = new Map(due.map((live) => [live, childrenToDeleteBefore(live, going, recorded)]));
  const awaited = new Set([...before.values()].flat());
  const isNext = (live: KubernetesObject): boolean =>
    !deleted.has(live) && (before.get(live) ?? []).every((other) => deleted.get(other) === "gone");
  for (let live = due.find(isNext); live !== undefined; live = due.find(isNext)) {
    const [key, ref] = [keyOf(live), refOf(live)];
    const data = await findLostData(live, recorded.get(key), kind);
    await announceDataDeletion(live, data, reasons.get(key) ?? "", parent.object, kind);
    // Its pods have to be gone too, before what it needs is deleted.
    const policy = awaited.has(live) && (podTemplatePath(ref) || isCustom(live)) ? dependentsFirst(live) : "Background";
    deleted.set(live, await deleteObject(client, ref, live.metadata.uid, policy, signal));
    // The next pass has to know that it is going, even if the watch lags.
    const held = awaited.has(live) && deleted.get(live) === "held" && (await client.get(ref, { signal }));
    if (held && held.metadata.uid === live.metadata.uid) kind.children.wrote(held);
  }
  return deleted;
}
