import {
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type RequestOptions,
} from "@slipway/objects";
import { deleteObject } from "../apply/apply-change.ts";
import { createRecord, recordedUid } from "../inventory/record.ts";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import { keyOf, type Target } from "../model/target.ts";
import { protectContents } from "../plan/prune.ts";
import { hasPruneConsent, isKept, judgeRemoval, mayLoseData } from "../plan/prune-rules.ts";
import { type ChildRecord, indexChildren, refOfChild, toChild } from "./children.ts";
import type { ReconcileOptions } from "./options.ts";
import { type Dropped, setOf } from "./plan-pass.ts";
import { findUsedByPods } from "./used-by-pods.ts";

/**
 * Deletes the dropped children whose time has come, unless they hold data. Returns the records of those that stay.
 *
 * @param isDue whether the pass may now delete a child
 */
export async function pruneChildren(
  dropped: readonly Dropped[],
  isDue: (child: Dropped) => boolean,
  targets: readonly Target[],
  client: KubeClient,
  options: ReconcileOptions,
): Promise<readonly ChildRecord[]> {
  const known = indexChildren(options.recorded);
  const records = new Map<ObjectKey, ChildRecord>();
  const due: Dropped[] = [];
  for (const child of dropped) {
    const { ref, live, prune, sparesData } = child;
    const key = formatObjectKey(ref);
    const isConsented = mayLoseData(child) || hasPruneConsent(live);
    const data = isDue(child) && !isConsented ? await options.findData?.(live) : undefined;
    if (isDue(child) && data === undefined) due.push(child);
    const holdsData = isConsented ? undefined : data?.isCertain ? data.fact : known.get(key)?.holdsData;
    const mayHoldData = data?.isCertain === false ? data.fact : undefined;
    records.set(key, toChild({ ref, uid: recordedUid(live) }, { prune, sparesData, holdsData, mayHoldData }));
  }
  for (const key of await deleteUnused(due, targets, client, options)) records.delete(key);
  return [...records.values()];
}

/** Deletes children, except what running pods still use or the rules protect. Returns the deleted ones. */
async function deleteUnused(
  due: readonly Dropped[],
  targets: readonly Target[],
  client: KubeClient,
  options: ReconcileOptions,
): Promise<ReadonlySet<ObjectKey>> {
  const pruned = new Set<ObjectKey>();
  if (due.length === 0) return pruned;
  const { parent, kinds, reader, signal, concurrency = CONCURRENCY } = options;
  const used = await findUsedByPods(due, reader, { signal });
  const unused = due.filter(({ live }) => !used.has(live));
  const free = (await mapBounded(unused, concurrency, (child) => readAgain(child, client, options))).flat();
  const context = {
    kinds,
    set: setOf(options),
    manager: parent.fieldManager,
    desired: new Map(targets.map(({ key, ref }) => [key, ref])),
    isDeletion: false,
  };
  const entries = free.map(({ ref, live }) => ({ ref, uid: recordedUid(live) }));
  const candidates = free.map(({ ref, live }) => judgeRemoval({ ref, uid: recordedUid(live) }, live, context));
  const removals = await protectContents(candidates, createRecord(entries), { ...context, client, signal });
  for (const removal of removals) {
    if (removal.action !== "delete") continue;
    await deleteObject(client, removal.ref, removal.live.metadata.uid, "Background", signal);
    pruned.add(formatObjectKey(removal.ref));
  }
  return pruned;
}

/** Returns the child as it is now, or nothing if somebody has protected it since the cache saw it. */
async function readAgain(child: Dropped, client: KubeClient, { signal }: RequestOptions): Promise<readonly Dropped[]> {
  const live = await client.get(child.ref, { signal });
  if (live === undefined || live.metadata.uid !== child.live.metadata.uid) return [child]; // its delete finds it gone
  return isKept(live) || (hasPruneConsent(child.live) && !hasPruneConsent(live)) ? [] : [{ ...child, live }];
}

/**
 * Takes one step in deleting the children of a parent that is being deleted: those that wait for others go first, each
 * with its own dependents. Only what the parent controls is deleted, so kept and orphaned children stay.
 *
 * @returns the children that it is waiting for; none once the garbage collector can do the rest
 */
export async function deleteChildren(
  parent: KubernetesObject,
  recorded: readonly ChildRecord[],
  cached: readonly KubernetesObject[],
  client: KubeClient,
  { signal }: RequestOptions = {},
): Promise<readonly ChildRecord[]> {
  const isOwned = ({ metadata }: KubernetesObject): boolean =>
    metadata.ownerReferences?.some(({ uid }) => uid === parent.metadata.uid) ?? false;
  const live = new Map(cached.filter(isOwned).map((object) => [keyOf(object), object]));
  const present = recorded.filter((child) => live.has(formatObjectKey(refOfChild(child))));
  const last = Math.max(0, ...present.map(({ order = 0 }) => order));
  const going = present.filter(({ order = 0 }) => order === last);
  for (const ref of going.map(refOfChild)) {
    // The cache may not show yet that the garbage collector has orphaned it.
    const isDeleted = live.get(formatObjectKey(ref))?.metadata.deletionTimestamp !== undefined;
    const current = isDeleted ? undefined : await client.get(ref, { signal });
    if (current !== undefined && isOwned(current)) {
      await deleteObject(client, ref, current.metadata.uid, "Foreground", signal);
    }
  }
  return going;
}
