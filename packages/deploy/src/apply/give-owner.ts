import type { JsonPatchOperation, KubeClient, KubernetesObject, RequestOptions } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isControlledByOther, isOwnedBy, managedFieldsOf, metadataPatch, otherOwnersOf } from "@slipway/objects/facts";
import { takeOverPatch } from "../model/take-over.ts";
import { type Parent, withOwner } from "../plan/child-owners.ts";

/** Holds a new owner reference between the two writes of {@link giveOwner}. */
const ownerManager = "slipway-restore";

/** Whether a restored child should have its parent as its owner, and {@link giveOwner} still has work to do. */
export function lacksOwner(live: KubernetesObject, parent: Parent): boolean {
  if (isOwnedBy(parent.object, live)) return managedFieldsOf(live).some(({ manager }) => manager === ownerManager);
  return !isControlledByOther(live, parent.object) && withOwner(live, live, parent) !== live;
}

/**
 * Makes the parent the owner of a child without applying the child. The reference then joins the parent's applied fields, so
 * that an apply removes it once the child is marked to be kept.
 */
export async function giveOwner(
  live: KubernetesObject,
  parent: Parent,
  client: KubeClient,
  { signal }: RequestOptions,
): Promise<KubernetesObject> {
  const write = (patch: readonly JsonPatchOperation[]): Promise<KubernetesObject> =>
    client.patch(refOf(live), patch, { fieldManager: ownerManager, signal });
  const others = otherOwnersOf(live, parent.object);
  const value =
    withOwner(live, live, parent).metadata.ownerReferences?.filter(
      (owner) => others.includes(owner) || owner.uid === parent.object.metadata.uid,
    ) ?? [];
  const owned = isOwnedBy(parent.object, live) ? live : await write(metadataPatch(live, { ownerReferences: value }));
  const patch = takeOverPatch(owned, { manager: parent.fieldManager, from: new Set([ownerManager]), isMember: true });
  return patch === undefined ? owned : write(patch);
}
