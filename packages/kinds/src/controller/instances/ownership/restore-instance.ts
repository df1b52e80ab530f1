/** Keeps the record of an instance where a backup finds it, and takes over what a restore has brought back. */

import { isLostRace } from "@slipway/controller";
import type { ChildRecord, Parent } from "@slipway/deploy/engine";
import { giveOwner, lacksOwner } from "@slipway/deploy/internal";
import {
  type ApiResource,
  type Compiled,
  groupOf,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isControlledByOther } from "@slipway/objects/facts";
import { instanceLabel, secretLabel } from "../../../definition/names.ts";
import {
  formatInstanceRecord,
  type InstanceRecord,
  type RecordedChild,
  recordAnnotation,
  recordedChildOf,
  restoredRecordOf,
} from "../../../record/instance-record.ts";
import { hasLabelsOf, isManagedBy } from "../../../record/owners.ts";
import { instanceIdOf, withInstanceId } from "../../../record/parent.ts";
import { ordinaryOwnersOf } from "../../../record/second-owner.ts";
import { mayVary } from "../../../render/read-record.ts";
import { isTooLarge } from "../../conditions.ts";
import { isRefusal } from "../apply/refusal.ts";
import { InstanceWriter } from "../instance-writer.ts";
import type { Rendered } from "../render/render-instance.ts";
import type { RunningKind } from "../running-kind.ts";
import { dropFormerSecret, findFormerSecret } from "../secrets/generated-secret.ts";
import { withNested } from "./restore-nested.ts";
import { withChecksumIn } from "./restored-checksums.ts";
import { completionOf, isRestoredWith, reclaimPatch } from "./restored-children.ts";
import { isDeleted } from "./spare-orphans.ts";

/**
 * Copies what a restore needs from a status into the instance's annotation. Returns the instance.
 *
 * @param status the one that is about to be written
 * @param restored a record to keep. It gains only the Jobs that have completed since the restore.
 */
export async function saveRecord(
  instance: KubernetesObject,
  status: JsonValue | undefined,
  kind: RunningKind,
  restored?: InstanceRecord,
): Promise<KubernetesObject> {
  const { uid = "", namespace = "", name = "" } = instance.metadata;
  if (instance.metadata.deletionTimestamp !== undefined || objectsAt(status, "conditions").length === 0)
    return instance;
  const children = objectsAt(status, "children").map((child) =>
    recordedChildOf({
      ...child,
      namespace: namespace === "" ? child.namespace : undefined,
      completedSpec: child.isComplete === true ? child.jobSpec : child.completedSpec,
    }),
  );
  const record = restored
    ? withCompleted(restored, children, instance)
    : { uid, namespace, name, children: withNested(children, instance, kind) };
  if (record === restored) return instance;
  const writer = new InstanceWriter(instance, kind);
  try {
    await writer.annotate({ [recordAnnotation]: formatInstanceRecord(record) });
    return writer.instance;
  } catch (error) {
    // The instance still gets its status if it has changed meanwhile, which causes another pass, or if the record is refused.
    if (isRefusal(error) || isTooLarge(error) || isLostRace(error)) return instance;
    throw error;
  }
}

/** Returns the same record if it already has every completed Job among `children`. */
function withCompleted(
  record: InstanceRecord,
  children: readonly RecordedChild[],
  instance: KubernetesObject,
): InstanceRecord {
  const known = new Map(record.children.map((child) => [placeOf(instance, child), child]));
  const completed = children.filter(
    (child) => child.completedSpec && child.completedSpec !== known.get(placeOf(instance, child))?.completedSpec,
  );
  for (const child of completed) known.set(placeOf(instance, child), child);
  return completed.length === 0 ? record : { ...record, children: [...known.values()] };
}

/** Identifies a child of one instance, whichever version and namespace the backup had. */
function placeOf(instance: KubernetesObject, child: JsonValue | undefined): string {
  const metadata = isJsonObject(child) && isJsonObject(child.metadata) ? child.metadata : child;
  const namespace = instance.metadata.namespace ?? textAt(metadata, "namespace");
  return [groupOf(textAt(child, "apiVersion")), textAt(child, "kind"), namespace, textAt(metadata, "name")].join("/");
}

/** The records of the children of which the backup knows more than their objects show, and the status nothing. */
export function restoredChildren(
  instance: KubernetesObject,
  rendered: Rendered,
  kinds: readonly ApiResource[],
): readonly ChildRecord[] {
  const record = restoredRecordOf(instance);
  if (record === undefined) return [];
  const known = new Set(objectsAt(instance, "status", "children").map((child) => placeOf(instance, child)));
  const bodies = rendered.children.map(({ value }) => value.toJSON());
  const wanted = new Map(bodies.map((each) => [placeOf(instance, each), each]));
  const namespaces = { former: record.namespace, present: instance.metadata.namespace ?? "" };
  return record.children.flatMap(({ completedSpec, holdsData, reported, nested: _, ...recorded }): ChildRecord[] => {
    if (known.has(placeOf(instance, recorded))) return [];
    const resource = kinds.find(({ group, kind }) => group === groupOf(recorded.apiVersion) && kind === recorded.kind);
    const namespace = resource?.namespaced === false ? undefined : (instance.metadata.namespace ?? recorded.namespace);
    const child = { ...recorded, namespace };
    const body = wanted.get(placeOf(instance, child));
    const data = holdsData && { holdsData: "it did before the restore" };
    if (!isJsonObject(body)) {
      const prune = mayVary(rendered.reads) || rendered.unserved !== undefined ? "AfterNextChange" : "WhenReady";
      return data && rendered.needs === undefined ? [{ ...child, ...data, prune }] : [];
    }
    if (completedSpec !== undefined) {
      const jobIn = (place: string): JsonObject => withChecksumIn(place, body, rendered.children, instance, kinds);
      return [{ ...child, ...completionOf(jobIn, completedSpec, namespaces) }];
    }
    return data || reported ? [{ ...child, ...data, reported }] : [];
  });
}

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
 * by which they are held for its delete hooks.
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
    const unheld = { ...live, metadata: { ...live.metadata, ownerReferences: ordinaryOwnersOf(live) } };
    await unlessRefused(giveOwner(unheld, parent, childClient, { signal }));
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
