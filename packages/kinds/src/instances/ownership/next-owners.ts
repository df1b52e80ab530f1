/** Decides which objects have the second owner. Nothing here reads the cluster. */
import { controllerRef } from "@slipway/controller";
import { type ChildRecord, hasDeleteHooks, isKept, type Parent } from "@slipway/deploy/engine";
import type { KubernetesObject, OwnerReference } from "@slipway/objects";
import { isOwnedBy, managedFieldsOf } from "@slipway/objects/facts";
import { findChildRecord, recordedChildren } from "../../record/children.ts";
import { isManagedBy } from "../../record/owners.ts";
import { hasSecondOwner, ordinaryOwnersOf, secondOwnedFor } from "../../record/second-owner.ts";
import { isGeneratedSecretOf } from "../secrets/generated-secret.ts";

/**
 * What the objects of an instance are to have as owners: the instance and, where a second owner is needed, the CRD; the
 * instance alone; or neither.
 */
export type WantedOwners = "both" | "instance" | "orphan";

/** Whether some of an instance's objects must outlast the first moment of a foreground deletion. */
export function usesSecondOwner(instance: KubernetesObject): boolean {
  return hasDeleteHooks(instance) || lastOrderOf(instance) > 0;
}

/** Whether a child needs the second owner. Delete hooks need all objects; otherwise Kubernetes may collect those that go first anyway. */
export function needsSecondOwner(record: ChildRecord | undefined, instance: KubernetesObject): boolean {
  return hasDeleteHooks(instance) || (record?.order ?? 0) < lastOrderOf(instance);
}

function lastOrderOf(instance: KubernetesObject): number {
  return recordedChildren(instance).reduce((last, { order = 0 }) => Math.max(last, order), 0);
}

/** The owners that the next write gives an object, or `undefined` if it needs none. Reaching the aim takes at most two writes. */
export function nextOwners(
  live: KubernetesObject,
  aim: WantedOwners,
  parent: Parent,
  crd: KubernetesObject,
): readonly OwnerReference[] | undefined {
  const { object: instance } = parent;
  if (live.metadata.deletionTimestamp !== undefined) return undefined;
  const [owners, isOwned] = [ordinaryOwnersOf(live), isOwnedBy(instance, live)];
  // Kubernetes would keep removing the references to a CRD that is deleted in the foreground.
  const isPossible = aim === "both" && crd.metadata.deletionTimestamp === undefined && !isKept(live);
  const wantsSecond = isPossible && needsSecondOwner(findChildRecord(instance, live), instance);
  if (!hasSecondOwner(live)) {
    // Kubernetes misses a child that a pass writes while the others are being orphaned.
    if (aim === "orphan" && isOwned) return owners.filter(({ uid }) => uid !== instance.metadata.uid);
    // On an object whose field managers were cleared, the server would not record for which instance it has the second owner.
    const isTracked =
      isManagedBy(parent, live) || (isGeneratedSecretOf(parent, live) && managedFieldsOf(live).length > 0);
    if (!wantsSecond || !isOwned || !isTracked) return undefined;
    const { name = "", uid = "" } = crd.metadata;
    return [...owners, { apiVersion: crd.apiVersion, kind: crd.kind, name, uid }];
  }
  const forUid = secondOwnedFor(live);
  const isForInstance = forUid === instance.metadata.uid;
  if (!isOwned && forUid !== undefined && !isForInstance) return undefined; // an earlier instance has left it to the sweep
  if (aim === "orphan") return owners.filter(({ uid }) => uid !== instance.metadata.uid);
  if (isOwned) return wantsSecond && isForInstance ? undefined : owners;
  if (!isForInstance || isKept(live) || owners.some(({ controller }) => controller)) return owners;
  // Only a pass that has seen the deletion knows whether the object was orphaned.
  if (instance.metadata.deletionTimestamp === undefined) return undefined;
  return [controllerRef(instance), ...(wantsSecond ? (live.metadata.ownerReferences ?? []) : owners)];
}
