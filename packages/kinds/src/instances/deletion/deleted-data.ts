/** Announces the data that goes with a deleted instance. */
import { type ChildRecord, hasDeleteHooks, hasPruneConsent } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { type FoundData, findChildRecord } from "../../record/children.ts";
import { unpackObject } from "../cache/packed-object.ts";
import { resourceNameOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import type { CollectedInstance } from "../cache/seen-deletions.ts";
import { announceDataDeletion, recordDataEvent } from "../cluster/announce-data.ts";
import { findLostData } from "../consequences/find-data.ts";
import type { InstancePass } from "../instance-pass.ts";
import { mayHoldData } from "../secrets/generated-secret.ts";

const why = "the instance is deleted";

/** Announces a child that the instance's finalizer is about to delete. */
export async function announceFinalizedChild(child: KubernetesObject, pass: InstancePass): Promise<void> {
  const { instance, deletion, kind } = pass;
  const recorded = findChildRecord(instance, child);
  if (deletion?.examined.has(child.metadata.uid) || !isWorthSearching(child, recorded, kind)) return;
  await announceDataDeletion(child, await findDataToAnnounce(child, recorded, kind), why, instance, kind);
  deletion?.examined.add(child.metadata.uid);
}

/** Announces a child whose instance is gone. Not even the instance's name is known, so the Event is about the child. */
export async function announceSweptChild(child: KubernetesObject, kind: RunningKind): Promise<void> {
  if (!isWorthSearching(child, undefined, kind)) return;
  await announceDataDeletion(
    child,
    await findDataToAnnounce(child, undefined, kind),
    "its instance is gone",
    child,
    kind,
  );
}

/** Announces the children that Kubernetes collects. No finalizer waits for this, so that deletions work without a controller. */
export async function announceCollectedChildren(
  { examined, ...packed }: CollectedInstance,
  kind: RunningKind,
): Promise<void> {
  const instance = unpackObject(packed.instance);
  for (const child of packed.objects.map(unpackObject)) {
    const { uid } = child.metadata;
    const recorded = findChildRecord(instance, child);
    if (examined.has(uid) || !isOwnedOnlyBy(instance, child) || !isWorthSearching(child, recorded, kind)) continue;
    const data = await findDataToAnnounce(child, recorded, kind);
    if (data !== undefined && !(await isOrphaned(child, instance, kind))) {
      await recordDataEvent(child, data, why, instance, kind);
    }
    examined.add(uid);
  }
}

/** Finds the data that goes with a child. The deletion is decided, so a failed search neither delays it nor lets it go unannounced. */
function findDataToAnnounce(
  child: KubernetesObject,
  recorded: ChildRecord | undefined,
  kind: RunningKind,
): Promise<FoundData | undefined> {
  return findLostData(child, recorded, kind).catch(() => {
    kind.options.signal.throwIfAborted();
    return { fact: "the search for its claims has failed", isCertain: false };
  });
}

/** Whether a child escapes its instance's deletion. It is read again, because the cache may not show yet that it has lost its owner. */
async function isOrphaned(child: KubernetesObject, instance: KubernetesObject, kind: RunningKind): Promise<boolean> {
  const live = await kind.readChild(refOf(child)).catch(() => child);
  return live !== undefined && live.metadata.uid === child.metadata.uid && !isOwnedOnlyBy(instance, live);
}

/**
 * Whether the instance is a child's only owner. Kubernetes does not collect a child with the second owner, so whoever
 * deletes that one announces it.
 */
function isOwnedOnlyBy(instance: KubernetesObject, { metadata: { ownerReferences } }: KubernetesObject): boolean {
  return ownerReferences?.length === 1 && ownerReferences[0]?.uid === instance.metadata.uid;
}

/**
 * Whether a child may hold data at all. A search lists the namespace's claims, which would make the deletion of many
 * stateless instances slow.
 */
function isWorthSearching(child: KubernetesObject, recorded: ChildRecord | undefined, { state }: RunningKind): boolean {
  if (hasDeleteHooks(child)) return false; // it announces its data itself, once its hooks have let that go
  const resource = resourceNameOf(refOf(child), state.kinds);
  const isListed = recorded?.holdsData !== undefined || state.definition.spec.holdsData?.includes(resource);
  return isListed || hasPruneConsent(child) || mayHoldData([resource], state.kinds);
}
