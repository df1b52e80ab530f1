/**
 * Makes one instance and its children look as if the kind had made them. Only metadata and the old status are written, and each
 * write can be repeated. The finalizer goes last, so that a deleted instance lasts until its children are dealt with.
 */
import { hasReason } from "@slipway/controller";
import { deleteObject, type Parent } from "@slipway/deploy/engine";
import { adoptionManager, giveOwner } from "@slipway/deploy/internal";
import { jsonEquals, type KubernetesObject, objectAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isBeyondNamespace, isOwnedBy, managedFieldsOf, metadataPatch, withoutField } from "@slipway/objects/facts";
import { controllerFieldManager } from "../definition/names.ts";
import { changeObject, saveSeeds, type Writing, writeMetadata } from "../operations/adoption-writes.ts";
import { adoptionAnnotation, adoptionMarkOf, asAdopted, formerControllersOf } from "../record/adoption-marks.ts";
import { emptyHookRecord } from "../record/hook-record.ts";
import { instanceAsParent } from "../record/parent.ts";
import { formatStoredHooks, hookRecordAnnotation } from "../record/stored-hooks.ts";
import { clearedStatusOf, hasStatusSubresource } from "./compare-crd.ts";
import { belongsTo } from "./find-children.ts";
import { kroFinalizer, withoutKroChildMarks, withoutKroMarks } from "./kro.ts";
import type { InstanceTakeOver } from "./plan-instance.ts";
import type { TakeOver } from "./plan-take-over.ts";
import { adoptedSpecAnnotation, adoptedSpecOf } from "./unseen-edit.ts";

/** Resolves to the instance with its cleared status, unless it is gone. */
export async function takeInstance(
  planned: InstanceTakeOver,
  takeOver: TakeOver,
  writing: Writing,
): Promise<KubernetesObject | undefined> {
  const { instance, seeds, taken } = planned;
  const { crd, namedFinalizers } = takeOver;
  const parent = instanceAsParent(instance, crd.metadata.name ?? "");
  const changeInstance = async (
    write: (live: KubernetesObject) => Promise<KubernetesObject>,
  ): Promise<KubernetesObject | undefined> => {
    let written: KubernetesObject | undefined;
    await changeObject(refOf(instance), writing, async (live) => {
      if (live.metadata.uid === instance.metadata.uid) written = await write(live);
    });
    return written;
  };

  // Without its instance, a child that gets an owner reference would be collected at once.
  const noted = await changeInstance((live) =>
    writeMetadata(live, withNotes(withoutKroMarks(live), planned), controllerFieldManager, writing),
  );
  if (noted === undefined) return undefined;
  if (seeds && (planned.state !== "deleted" || taken.some(({ isKept }) => isKept))) await saveSeeds(seeds, [], writing);
  for (const { ref, isKept } of taken) {
    const outlives = isKept || isOrphaning(noted);
    await changeObject(
      ref,
      writing,
      async (live) => belongsTo(parent, live) && takeChild(live, parent, { outlives, namedFinalizers }, writing),
    );
  }
  for (const ref of planned.isWhole ? [] : planned.left)
    await changeObject(ref, writing, (live) => consentToAdoption(live, instance, writing));
  const cleared = await changeInstance((live) => clearStatus(live, crd, writing));
  await changeInstance(async (live) => {
    const released = withoutFinalizers(live, [kroFinalizer, ...namedFinalizers]);
    // A finalizer that stays may stand for a clean-up that needs the children. Kubernetes collects them after it.
    if (live.metadata.deletionTimestamp && released.metadata.finalizers?.length === 0)
      await deleteChildren(planned, parent, writing);
    return writeMetadata(live, released, controllerFieldManager, writing);
  });
  return cleared;
}

function isOrphaning({ metadata }: KubernetesObject): boolean {
  return metadata.finalizers?.includes("orphan") === true;
}

/** Notes which spec the children come from, and that the instance is installed, so that only an edit runs hooks. */
function withNotes(
  live: KubernetesObject,
  { instance, state, preview, hookEvents, isWhole }: InstanceTakeOver,
): KubernetesObject {
  if (state === "ordered" || state === "deleted") return live;
  const isEdited = state === "edited";
  const hasEffect = preview.changes.length > 0 || preview.failure !== undefined || !isWhole;
  const upgrades = (isEdited && hasEffect) || !jsonEquals(live.spec, instance.spec);
  const record = { ...emptyHookRecord, ...(upgrades ? { input: "none" } : { inherited: { isSettling: true } }) };
  const annotations = {
    ...live.metadata.annotations,
    [adoptedSpecAnnotation]: adoptedSpecOf(instance, isEdited),
    ...((hookEvents.length > 0 || !isWhole) && {
      [hookRecordAnnotation]: formatStoredHooks({ serial: 1, record }, live),
    }),
  };
  return { ...live, metadata: { ...live.metadata, annotations } };
}

async function takeChild(
  live: KubernetesObject,
  parent: Parent,
  { outlives, namedFinalizers }: { readonly outlives: boolean } & Pick<TakeOver, "namedFinalizers">,
  writing: Writing,
): Promise<void> {
  const { object: instance, fieldManager } = parent;
  const adopted = withoutFinalizers(
    withoutKroChildMarks(asAdopted(withUnmanagedFinalizers(live, instance), parent)),
    namedFinalizers,
  );
  const ownerReferences = (live.metadata.ownerReferences ?? []).filter(
    ({ uid }) => !outlives || uid !== instance.metadata.uid,
  );
  const written = await writeMetadata(
    live,
    { ...adopted, metadata: { ...adopted.metadata, ownerReferences } },
    fieldManager,
    writing,
  );
  if (!outlives && !isBeyondNamespace(live, instance)) await giveOwner(written, parent, writing.client, writing);
}

/** Many operators write as `manager`, so a finalizer among the old controller's fields may be another's. The kind's apply must not remove it. */
function withUnmanagedFinalizers(live: KubernetesObject, instance: KubernetesObject): KubernetesObject {
  const former = formerControllersOf(live, instance);
  const managedFields = managedFieldsOf(live).map((entry) =>
    former.includes(entry.manager)
      ? { ...entry, fieldsV1: withoutField(entry.fieldsV1 ?? {}, ["f:metadata", "f:finalizers"]) }
      : entry,
  );
  return { ...live, metadata: { ...live.metadata, managedFields } };
}

/** Lets the controller adopt a child once a render shows it. */
function consentToAdoption(
  live: KubernetesObject,
  instance: KubernetesObject,
  writing: Writing,
): Promise<KubernetesObject> {
  const annotations = { ...live.metadata.annotations, [adoptionAnnotation]: adoptionMarkOf(instance, live) };
  return writeMetadata(live, { ...live, metadata: { ...live.metadata, annotations } }, adoptionManager, writing);
}

async function clearStatus(
  live: KubernetesObject,
  crd: KubernetesObject,
  { client, signal }: Writing,
): Promise<KubernetesObject> {
  const value = clearedStatusOf(live);
  if (jsonEquals(value, objectAt(live, "status"))) return live;
  const ref = { ...refOf(live), ...(hasStatusSubresource(crd) && { subresource: "status" }) };
  const how = { fieldManager: controllerFieldManager, signal };
  const unchanged = metadataPatch(live, {});
  return client.patch(ref, [...unchanged, { op: "add", path: "/status", value }], how).catch((error: unknown) => {
    if (!hasReason(error, "Invalid")) throw error;
    // The old schema requires one of the fields.
    return client.patch(ref, [...unchanged, { op: "remove", path: "/status" }], how);
  });
}

/** Kubernetes lets nobody add a finalizer to a deleted instance, so the controller cannot finish its deletion. */
async function deleteChildren({ taken }: InstanceTakeOver, parent: Parent, { client, signal }: Writing): Promise<void> {
  for (const { ref } of taken.filter(({ isKept }) => !isKept).toReversed()) {
    const live = await client.get(ref, { signal });
    const goes =
      live && belongsTo(parent, live) && (isOwnedBy(parent.object, live) || isBeyondNamespace(live, parent.object));
    if (goes) await deleteObject(client, ref, live.metadata.uid, "Background", signal);
  }
}

function withoutFinalizers(object: KubernetesObject, names: readonly string[]): KubernetesObject {
  const finalizers = (object.metadata.finalizers ?? []).filter((name) => !names.includes(name));
  return { ...object, metadata: { ...object.metadata, finalizers } };
}
