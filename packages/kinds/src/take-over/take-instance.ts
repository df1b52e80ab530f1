/**
 * Makes one instance and its children look as if the kind had made them. Only metadata and the old status are written, and each
 * write can be repeated. The finalizer goes last, so that a deleted instance lasts until its children are dealt with.
 */
import { hasReason } from "@slipway/controller";
import { deleteObject, type Parent } from "@slipway/deploy/engine";
import { adoptionManager, giveOwner } from "@slipway/deploy/internal";
import { builtInScope, jsonEquals, type KubernetesObject, objectAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isBeyondNamespace, isOwnedBy, managedFieldsOf, metadataPatch, withoutField } from "@slipway/objects/facts";
import { controllerFieldManager } from "../definition/names.ts";
import { childrenFinalizer } from "../instances/deletion/delete-instance.ts";
import { changeObject, saveSeeds, type Writing, writeMetadata } from "../operations/adoption-writes.ts";
import { adoptedGenerationAnnotation, formatAdoptedGeneration } from "../record/adopted-generation.ts";
import { adoptionAnnotation, adoptionMarkOf, asAdopted, formerControllersOf } from "../record/adoption-marks.ts";
import { instanceAsParent } from "../record/parent.ts";
import { clearedStatusOf, hasStatusSubresource } from "./compare-crd.ts";
import { belongsTo } from "./find-children.ts";
import { kroFinalizer, withoutKroChildMarks, withoutKroMarks } from "./kro.ts";
import type { InstanceTakeOver } from "./plan-instance.ts";
import type { TakeOver } from "./plan-take-over.ts";

/** Takes an instance's children, and clears its status. Resolves to the instance, unless it is gone. */
export async function takeInstance(
  planned: InstanceTakeOver,
  { crd, namedFinalizers }: TakeOver,
  writing: Writing,
): Promise<KubernetesObject | undefined> {
  const { instance, seeds, taken } = planned;
  const parent = instanceAsParent(instance, crd.metadata.name ?? "");
  const noted = await changeInstance(instance, writing, (live) =>
    writeMetadata(live, withAdoptedGeneration(withoutKroMarks(live), planned, crd), controllerFieldManager, writing),
  );
  // Without its instance, a child that gets an owner reference would be collected at once.
  if (noted === undefined) return undefined;
  if (seeds && (planned.state !== "deleted" || taken.some(({ isKept }) => isKept))) await saveSeeds(seeds, [], writing);
  for (const { ref, isKept } of taken) {
    // A custom resource may be an instance whose own children are not taken yet, so it keeps its finalizers.
    const how = {
      outlives: isKept || isOrphaning(noted),
      namedFinalizers: builtInScope(ref) === undefined ? [] : namedFinalizers,
    };
    await changeObject(ref, writing, async (live) => belongsTo(parent, live) && takeChild(live, parent, how, writing));
  }
  for (const { ref } of planned.isWhole || planned.state === "deleted" ? [] : planned.left)
    await changeObject(ref, writing, (live) => consentToAdoption(live, instance, writing));
  return changeInstance(instance, writing, (live) => clearStatus(live, crd, writing));
}

/** Removes the old controller's finalizers. A deleted instance loses its children first. */
export async function releaseInstance(
  planned: InstanceTakeOver,
  { crd, namedFinalizers }: TakeOver,
  writing: Writing,
): Promise<void> {
  const { instance, taken } = planned;
  const hasUncollected =
    instance.metadata.namespace !== undefined && taken.some(({ ref, isKept }) => !isKept && ref.namespace === "");
  await changeInstance(instance, writing, async (live) => {
    const { metadata } = withoutFinalizers(live, [kroFinalizer, ...namedFinalizers]);
    const finalizers = new Set(metadata.finalizers);
    if (!metadata.deletionTimestamp && hasUncollected) finalizers.add(childrenFinalizer);
    // A finalizer that stays may stand for a clean-up that needs the children. Kubernetes collects them after it.
    if (metadata.deletionTimestamp && finalizers.size === 0)
      await deleteChildren(planned, instanceAsParent(instance, crd.metadata.name ?? ""), writing);
    return writeMetadata(
      live,
      { ...live, metadata: { ...metadata, finalizers: [...finalizers] } },
      controllerFieldManager,
      writing,
    );
  });
}

/** Writes an instance's present state, unless it is gone or another one has its name. */
async function changeInstance(
  instance: KubernetesObject,
  writing: Writing,
  write: (live: KubernetesObject) => Promise<KubernetesObject>,
): Promise<KubernetesObject | undefined> {
  let written: KubernetesObject | undefined;
  await changeObject(refOf(instance), writing, async (live) => {
    if (live.metadata.uid === instance.metadata.uid) written = await write(live);
  });
  return written;
}

function isOrphaning({ metadata }: KubernetesObject): boolean {
  return metadata.finalizers?.includes("orphan") === true;
}

/** Notes which generation the children come from, for a second run, and so that only an edit runs hooks. */
function withAdoptedGeneration(
  live: KubernetesObject,
  { instance, state, preview, isWhole }: InstanceTakeOver,
  crd: KubernetesObject,
): KubernetesObject {
  if (state === "ordered" || state === "deleted") return live;
  const isBehind = state === "edited" && (preview.changes.length > 0 || preview.failure !== undefined || !isWhole);
  const isRaisedByClearing = !hasStatusSubresource(crd) && !hasClearedStatus(live);
  const generation = isBehind ? 0 : (instance.metadata.generation ?? 1) + (isRaisedByClearing ? 1 : 0);
  const annotations = {
    ...live.metadata.annotations,
    [adoptedGenerationAnnotation]: formatAdoptedGeneration(live, generation),
  };
  return { ...live, metadata: { ...live.metadata, annotations } };
}

function hasClearedStatus(instance: KubernetesObject): boolean {
  return jsonEquals(clearedStatusOf(instance), objectAt(instance, "status"));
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
  const annotations = { [adoptionAnnotation]: adoptionMarkOf(instance, live), ...live.metadata.annotations };
  return writeMetadata(live, { ...live, metadata: { ...live.metadata, annotations } }, adoptionManager, writing);
}

async function clearStatus(
  live: KubernetesObject,
  crd: KubernetesObject,
  { client, signal }: Writing,
): Promise<KubernetesObject> {
  const value = clearedStatusOf(live);
  if (hasClearedStatus(live)) return live;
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
async function deleteChildren(
  { instance, state, taken }: InstanceTakeOver,
  parent: Parent,
  { client, signal }: Writing,
): Promise<void> {
  if (isOrphaning(instance)) return;
  for (const { ref } of taken.filter(({ isKept }) => !isKept).toReversed()) {
    const live = await client.get(ref, { signal });
    if (live === undefined || !belongsTo(parent, live)) continue;
    // A deletion that the plan has not seen may have orphaned the child.
    if (state === "deleted" || isOwnedBy(instance, live) || isBeyondNamespace(live, instance))
      await deleteObject(client, ref, live.metadata.uid, "Background", signal);
  }
}

function withoutFinalizers(object: KubernetesObject, names: readonly string[]): KubernetesObject {
  const finalizers = (object.metadata.finalizers ?? []).filter((name) => !names.includes(name));
  return { ...object, metadata: { ...object.metadata, finalizers } };
}
