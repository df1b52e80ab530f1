/** Tells how an instance was deleted. Kubernetes' own finalizers are gone within seconds, so the children have to show it. */
import { isHook, isKept, isNamespaceTerminating, refOfChild } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, type ObjectRef, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isManagedBy, type Parent } from "../../../record/owners.ts";
import { recordedChildren } from "../apply/pass-options.ts";
import { isAnchorOrphaned } from "../ownership/anchor.ts";
import type { RunningKind } from "../running-kind.ts";

/** The objects that have the instance as their owner, unless they were orphaned. */
export function dependentsAmong(objects: readonly KubernetesObject[], parent: Parent): readonly KubernetesObject[] {
  const mayBeOwned = ({ metadata }: KubernetesObject): boolean =>
    !!metadata.namespace || !parent.object.metadata.namespace;
  return objects.filter((each) => mayBeOwned(each) && isManagedBy(parent, each) && !isKept(each));
}

export function isOwnedBy({ object }: Parent, { metadata }: KubernetesObject): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === object.metadata.uid) === true;
}

/** One child without an owner is not enough, because the others would then be deleted without their backup. */
export async function isOrphanDeletion(
  parent: Parent,
  objects: readonly KubernetesObject[],
  kind: RunningKind,
): Promise<boolean> {
  const dependents = dependentsAmong(objects, parent);
  if (dependents.length === 0) return isAnchorOrphaned(parent.object, kind);
  const children = dependents.filter((each) => !isHook(each));
  return !(children.length > 0 ? children : dependents).some((each) => isOwnedBy(parent, each));
}

export function isCollecting(instance: KubernetesObject): boolean {
  return textsAt(instance, "metadata", "finalizers").includes("foregroundDeletion");
}

/** Whether the instance has had dependents and has none left, as after a foreground deletion. */
export function hasLostChildren(parent: Parent, objects: readonly KubernetesObject[]): boolean {
  return missingChildren(parent, objects).length > 0 && dependentsAmong(objects, parent).length === 0;
}

export function missingChildren(parent: Parent, objects: readonly KubernetesObject[]): readonly ObjectRef[] {
  const present = new Set(objects.map(refOf).map(formatObjectKey));
  return recordedChildren(parent.object)
    .filter((child) => !child.isComplete && !child.isLeftBehind)
    .map(refOfChild)
    .filter((ref) => !present.has(formatObjectKey(ref)));
}

/** Asks with the dry run of an Event, for which the controller has the right in every namespace. */
export async function isInTerminatingNamespace(
  { metadata: { namespace } }: KubernetesObject,
  { options: { client, signal } }: RunningKind,
): Promise<boolean> {
  if (namespace === undefined) return false;
  const metadata = { namespace, generateName: "slipway-" };
  const event = { apiVersion: "v1", kind: "Event", metadata, involvedObject: { namespace } };
  return client.create(event, { dryRun: true, signal }).then(() => false, isNamespaceTerminating);
}
