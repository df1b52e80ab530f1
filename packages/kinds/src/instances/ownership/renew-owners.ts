/**
 * Updates owner references after a new API version. Kubernetes cannot follow one to a version that is not served, and
 * would never collect its object.
 */
import { isKept, type Parent } from "@slipway/deploy/engine";
import { giveOwner } from "@slipway/deploy/internal";
import type { KubernetesObject, OwnerReference } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch } from "@slipway/objects/facts";
import { controllerFieldManager } from "../../definition/names.ts";
import { isManagedBy } from "../../record/owners.ts";
import { hasSecondOwner } from "../../record/second-owner.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { isWriteRefusal } from "../cluster/faults.ts";
import { confirmInstanceUndeleted } from "../cluster/spare-orphans.ts";
import { renewAnchor } from "./anchor.ts";
import { settleOwners } from "./second-owner.ts";

/**
 * Moves the references to the kind's present version. No apply reaches finished hooks, or the children of a paused instance.
 *
 * @returns whether it has changed an object, which causes another pass
 */
export async function renewOwners(
  parent: Parent,
  objects: Iterable<KubernetesObject>,
  kind: RunningKind,
): Promise<boolean> {
  const { object: instance } = parent;
  const { apiVersion, metadata } = instance;
  const isFormer = (owner: OwnerReference): boolean => owner.uid === metadata.uid && owner.apiVersion !== apiVersion;
  const isOutdated = (live: KubernetesObject): boolean => live.metadata.ownerReferences?.some(isFormer) === true;
  let present: readonly KubernetesObject[] = [...objects];
  if (!present.some(isOutdated) || kind.failure !== undefined) return false;
  const unlessRefused = (error: unknown): undefined => {
    if (!isWriteRefusal(error)) throw error;
  };
  const renew = async (live: KubernetesObject): Promise<KubernetesObject> => {
    const owners = live.metadata.ownerReferences ?? [];
    if (!isManagedBy(parent, live) || isKept(live)) {
      const ownerReferences = owners.map((owner) => (isFormer(owner) ? { ...owner, apiVersion } : owner));
      return kind.patchChild(refOf(live), metadataPatch(live, { ownerReferences }), controllerFieldManager);
    }
    const unowned = { ...live, metadata: { ...live.metadata, ownerReferences: owners.filter((it) => !isFormer(it)) } };
    const written = await giveOwner(unowned, parent, kind.options.childClient, kind.options);
    kind.children.wrote(written);
    return written;
  };
  // The anchor is not watched, so it goes first, while the children still show that there is work.
  if (metadata.deletionTimestamp === undefined) {
    await confirmInstanceUndeleted(instance, kind); // a new anchor would hide an orphan deletion
    await renewAnchor(instance, kind).catch(unlessRefused);
    // This try or an earlier one may have deleted it without a successor. It then comes back, or else the second owner goes.
    if (present.some(hasSecondOwner)) present = (await settleOwners(present, "both", parent, kind)).objects;
  }
  let hasChanged = false;
  for (const live of present.filter(isOutdated))
    hasChanged = (await renew(live).catch(unlessRefused)) !== undefined || hasChanged;
  return hasChanged;
}
