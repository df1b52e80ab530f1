/**
 * A foreground deletion collects an instance's children before any finalizer can run a hook, but it spares those that have
 * another owner. So the children that delete hooks or other children need have the kind's CRD as a second owner.
 */

import type { KubernetesObject, OwnerReference } from "@slipway/objects";
import { managedFieldsOf, treeAt } from "@slipway/objects/facts";
import { hashOf } from "../definition/hash.ts";
import { kindLabel } from "../definition/names.ts";

const managerPrefix = "slipway-owner.v1.";

/**
 * The field manager that adds the second owner. It names the instance, whose own reference Kubernetes removes, and the
 * object, so that it says nothing about a copy. A label or an annotation could restart the pods of an operator's object.
 */
export function secondOwnerManagerOf(instance: KubernetesObject, { metadata }: KubernetesObject): string {
  return `${managerPrefix}${instance.metadata.uid}.${metadata.uid}`;
}

function managerOf({ uid }: OwnerReference, live: KubernetesObject): string | undefined {
  const path = ["f:metadata", "f:ownerReferences", `k:${JSON.stringify({ uid })}`];
  return managedFieldsOf(live).find(
    ({ manager, fieldsV1 }) => manager.startsWith(managerPrefix) && treeAt(fieldsV1, path) !== undefined,
  )?.manager;
}

/** Whether an owner is the CRD of the kind that has made an object. It goes by name, because the CRD has another uid in each cluster. */
function isCrdOfKind({ kind, name }: OwnerReference, { metadata }: KubernetesObject): boolean {
  return kind === "CustomResourceDefinition" && hashOf(name) === metadata.labels?.[kindLabel];
}

/** Whether an owner is the second one. A child that has moved to an instance of another kind may still name the CRD of its former one. */
export function isSecondOwner(owner: OwnerReference, live: KubernetesObject): boolean {
  return (
    isCrdOfKind(owner, live) || (owner.kind === "CustomResourceDefinition" && managerOf(owner, live) !== undefined)
  );
}

/** An object's owners, apart from the second one. */
export function ordinaryOwnersOf(live: KubernetesObject): readonly OwnerReference[] {
  return (live.metadata.ownerReferences ?? []).filter((owner) => !isSecondOwner(owner, live));
}

export function hasSecondOwner(live: KubernetesObject): boolean {
  return live.metadata.ownerReferences?.some((owner) => isSecondOwner(owner, live)) === true;
}

/** The uid of the instance on whose behalf this very object has the second owner, if it has. */
export function secondOwnedFor(live: KubernetesObject): string | undefined {
  const owner = live.metadata.ownerReferences?.find((each) => isCrdOfKind(each, live));
  const [instance, object] = (owner && managerOf(owner, live))?.slice(managerPrefix.length).split(".") ?? [];
  return object === live.metadata.uid ? instance : undefined;
}
