/** Takes over the objects that a restore has brought back. */

import type { Parent } from "@slipway/deploy/engine";
import { giveOwner, lacksOwner } from "@slipway/deploy/internal";
import { type Compiled, type JsonValue, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isControlledByOther } from "@slipway/objects/facts";
import { instanceLabel, secretLabel } from "../../../definition/names.ts";
import { restoredRecordOf } from "../../../record/instance-record.ts";
import { hasLabelsOf, isManagedBy } from "../../../record/owners.ts";
import { instanceIdOf, withInstanceId } from "../../../record/parent.ts";
import { ordinaryOwnersOf } from "../../../record/second-owner.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { isRefusal } from "../cluster/faults.ts";
import { isDeleted } from "../cluster/spare-orphans.ts";
import { placeOf } from "./backup-record.ts";
import { isRestoredWith, reclaimPatch } from "./field-managers.ts";
import { dropFormerSecret, findFormerSecret } from "./former-secret.ts";

/**
 * Makes restored objects the instance's children again. Anybody can copy labels, so those alone are not enough: the object
 * must also have the field manager of the instance in the backup, be rendered and have no other controller, or be in the
 * restored record and show no sign of belonging to anybody else.
 *
 * @returns the objects that it has changed
 */
export async function reclaimChildren(
  parent: Parent,
  rendered: readonly Compiled[],
  kind: RunningKind,
): Promise<readonly KubernetesObject[]> {
  const { object: instance, fieldManager } = parent;
  const { childClient, signal } = kind.options;
  const formerSecret = findFormerSecret(parent, kind);
  const formers = formerParentsOf(parent, formerSecret, kind);
  const formerManagers = formers.map((former) => former.fieldManager);
  const recorded = objectsAt(instance, "status", "children");
  const uids = new Set(recorded.map((child) => textAt(child, "uid").slice(0, 8)));
  const patches = labelledFor(parent, formers, kind)
    // A server that tracks no managers would otherwise get this patch in every pass.
    .filter(({ metadata }) => metadata.managedFields !== undefined || !uids.has(metadata.uid?.slice(0, 8) ?? ""))
    .flatMap((live) => {
      const patch = reclaimPatch(live, parent, formerManagers);
      return patch === undefined ? [] : [{ live, patch }];
    });
  const placesOf = (children: readonly JsonValue[]): ReadonlySet<string> =>
    new Set(children.map((child) => placeOf(instance, child)));
  const wanted = placesOf(patches.length === 0 ? [] : rendered.map(({ value }) => value.toJSON()));
  const listed = placesOf(restoredRecordOf(instance)?.children ?? []);
  const isOwn = (live: KubernetesObject): boolean => {
    const place = placeOf(instance, live);
    if (formers.some((former) => isManagedBy(former, live))) return true;
    if (wanted.has(place)) return !isControlledByOther(live, parent.object);
    return listed.has(place) && (isManagedBy(parent, live) || isRestoredWith(live, parent));
  };
  const changed: KubernetesObject[] = [];
  for (const { live, patch } of patches.filter((each) => isOwn(each.live))) {
    const written = await childClient.patch(refOf(live), patch, { fieldManager, signal });
    kind.children.wrote(written);
    changed.push(written);
  }
  if (formerSecret !== undefined) await dropFormerSecret(parent, formerSecret, kind);
  return changed;
}

/**
 * Gives an owner to the restored children that a pass has not applied, because they wait, are no longer wanted, or the instance
 * is stalled or paused. Otherwise they would keep running when the instance is deleted. Those of a copy also get its labels,
 * by which they get the second owner for its delete hooks.
 *
 * @returns whether the server has refused one, so that a later pass has to try again
 */
export async function ownRestoredChildren(parent: Parent, kind: RunningKind): Promise<boolean> {
  const { object: instance, fieldManager } = parent;
  const { childClient, signal } = kind.options;
  const record = restoredRecordOf(instance);
  if (record === undefined || kind.failure !== undefined) return false;
  const formers = formerParentsOf(parent, findFormerSecret(parent, kind), kind);
  const listed = new Set(record.children.map((child) => placeOf(instance, child)));
  const isOwn = (live: KubernetesObject): boolean =>
    [parent, ...formers].some((each) => isManagedBy(each, live)) ||
    (listed.has(placeOf(instance, live)) && isRestoredWith(live, parent));
  const formerManagers = formers.map((former) => former.fieldManager);
  let isRefused = false;
  const unlessRefused = async (write: Promise<KubernetesObject>): Promise<KubernetesObject | undefined> => {
    try {
      const written = await write;
      kind.children.wrote(written);
      return written;
    } catch (error) {
      if (!isRefusal(error)) throw error;
      isRefused = true;
      return undefined;
    }
  };
  for (const found of labelledFor(parent, formers, kind).filter(isOwn)) {
    const patch = hasLabelsOf(parent, found) ? undefined : reclaimPatch(found, parent, formerManagers);
    const relabelled = patch && (await unlessRefused(childClient.patch(refOf(found), patch, { fieldManager, signal })));
    const live = relabelled ?? found;
    if (!lacksOwner(live, parent)) continue;
    // An orphaned child lacks its owner too, and the cache may not show yet that the instance is deleted.
    if (await isDeleted(instance, kind)) break;
    // A restored second owner has the uid of another cluster's CRD.
    const singlyOwned = { ...live, metadata: { ...live.metadata, ownerReferences: ordinaryOwnersOf(live) } };
    await unlessRefused(giveOwner(singlyOwned, parent, childClient, { signal }));
  }
  return isRefused;
}

/** The objects with the labels that the instance has, or had before the restore. */
function labelledFor(parent: Parent, formers: readonly Parent[], kind: RunningKind): readonly KubernetesObject[] {
  // A cluster-scoped child with a former id still belongs to the original, in its own namespace.
  return [parent, ...formers]
    .flatMap((each) => kind.children.of(each).filter(({ metadata }) => each === parent || metadata.namespace))
    .filter(({ metadata }) => metadata.labels?.[instanceLabel] !== undefined && !metadata.deletionTimestamp);
}

/** The marks that an instance of this name had in the namespace of the backup. They count only within its own namespace. */
function formerParentsOf(
  parent: Parent,
  formerSecret: KubernetesObject | undefined,
  kind: RunningKind,
): readonly Parent[] {
  const { object: instance } = parent;
  if (instance.metadata.namespace === undefined) return [];
  const namespace = restoredRecordOf(instance)?.namespace ?? instance.metadata.namespace;
  const isMoved = namespace !== instance.metadata.namespace;
  const before = isMoved ? instanceIdOf({ ...instance.metadata, namespace }, kind.name) : undefined;
  const ids = new Set([before, formerSecret?.metadata.labels?.[secretLabel]]);
  return [...ids].flatMap((id) => (id === undefined ? [] : [withInstanceId(parent, id)]));
}
