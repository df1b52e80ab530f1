import { groupOf } from "../meta/identity.ts";
import type { KubernetesObject, OwnerReference } from "../meta/object.ts";

export function isOwnedBy(owner: KubernetesObject, { metadata }: KubernetesObject): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) === true;
}

/** The owner references to anything but the parent, whose uid a restore changes. */
export function otherOwnersOf(live: KubernetesObject, parent: KubernetesObject): readonly OwnerReference[] {
  return (live.metadata.ownerReferences ?? []).filter(
    ({ apiVersion, kind, name }) =>
      groupOf(apiVersion) !== groupOf(parent.apiVersion) || kind !== parent.kind || name !== parent.metadata.name,
  );
}

export function isControlledByOther(live: KubernetesObject, parent: KubernetesObject): boolean {
  return otherOwnersOf(live, parent).some(({ controller }) => controller === true);
}

/** Whether an object is cluster-scoped and its parent is not, so that the parent cannot be its owner. */
export function isBeyondNamespace({ metadata }: KubernetesObject, parent: KubernetesObject): boolean {
  return !metadata.namespace && Boolean(parent.metadata.namespace);
}
