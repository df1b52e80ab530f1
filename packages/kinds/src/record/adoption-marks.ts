/** Objects that exist before their parent does, and become its children with the consent of somebody who may change them. */

import { formerEntries, isOwnersManager, keepManager, type Parent } from "@slipway/deploy/engine";
import { adoptionManager, ownerOf } from "@slipway/deploy/internal";
import { groupOf, type JsonPatchOperation, type KubernetesObject } from "@slipway/objects";
import {
  appliedBy,
  fieldsOf,
  isBeyondNamespace,
  isControlledByOther,
  type ManagedFieldsEntry,
  managedFieldsOf,
  metadataPatch,
  treeAt,
  treeOf,
  uniteFields,
  withoutField,
} from "@slipway/objects/facts";
import { pathOfKeepMark, sortKeepMarks, withKeepMarks } from "./keep-marks.ts";
import { managedFieldsEntryOf } from "./owners.ts";

/** On an object: the parent that may take it over, such as `WebApp.acme.example/shop`. */
export const adoptionAnnotation = "slipway/adopt-into";

/** The value of {@link adoptionAnnotation} that names a parent. On a cluster-scoped `object` it has the parent's namespace too. */
export function adoptionMarkOf(parent: KubernetesObject, object?: KubernetesObject): string {
  const { apiVersion, kind, metadata } = parent;
  const namespace = object && isBeyondNamespace(object, parent) ? `${metadata.namespace}/` : "";
  return `${kind}.${groupOf(apiVersion)}/${namespace}${metadata.name}`;
}

/** Whether an object could become the parent's child at all. */
export function isAdoptable(live: KubernetesObject, parent: Parent): boolean {
  return live.metadata.deletionTimestamp === undefined && !isControlledByOther(live, parent.object);
}

/** Whether the parent may take the object over. The case does not count, because kubectl prints kinds in lower case. */
export function isMarkedForAdoption(live: KubernetesObject, parent: Parent): boolean {
  const mark = live.metadata.annotations?.[adoptionAnnotation];
  return mark?.toLowerCase() === adoptionMarkOf(parent.object, live).toLowerCase() && isAdoptable(live, parent);
}

/** The commands of kubectl that write a whole object. Those that edit one, such as `rollout restart`, keep their fields. */
const creators = ["kubectl-create", "kubectl-expose", "kubectl-replace", "kubectl-run"];

/** On an object that kro has made, in place of an owner reference: the uid of its instance. */
export const kroInstanceLabel = "kro.run/instance-id";

/** The field managers with which another controller has made an object the instance's child. */
export function formerControllersOf(
  live: KubernetesObject,
  { metadata: { uid } }: KubernetesObject,
): readonly string[] {
  const signs = [["f:metadata", "f:ownerReferences", `k:${JSON.stringify({ uid })}`]];
  if (live.metadata.labels?.[kroInstanceLabel] === uid) signs.push(["f:metadata", "f:labels", `f:${kroInstanceLabel}`]);
  return managedFieldsOf(live)
    .filter(({ manager, fieldsV1 }) => !/^slipway\b/.test(manager) && signs.some((sign) => treeAt(fieldsV1, sign)))
    .map(({ manager }) => manager);
}

/** The entries of `managedFields` that an adoption gives to the parent. They include those of `kubectl apply`. */
export function adoptedManagedFieldsOf(
  live: KubernetesObject,
  { fieldManager, object }: Parent,
): readonly ManagedFieldsEntry[] {
  const owners = managedFieldsOf(live)
    .map(({ manager }) => manager)
    .filter((manager) => manager !== fieldManager && isOwnersManager(manager));
  const from = new Set([
    ...creators,
    ...owners,
    ...formerControllersOf(live, object),
    ...(ownerOf(live, fieldManager)?.managers ?? []),
  ]);
  return formerEntries(live, { manager: fieldManager, from });
}

/** The managers that have set {@link adoptionAnnotation} in Git or by hand, which leaves out that of `slipway kinds adopt`. */
function consentingEntriesOf(live: KubernetesObject): readonly ManagedFieldsEntry[] {
  const path = ["f:metadata", "f:annotations", `f:${adoptionAnnotation}`];
  return managedFieldsOf(live).filter(({ manager, fieldsV1 }) => manager !== adoptionManager && treeAt(fieldsV1, path));
}

/** A rendered child with the keep marks that {@link asAdopted} leaves on the live object, for a dry run of the adoption. */
export function withKeepMarkOf(live: KubernetesObject, body: KubernetesObject): KubernetesObject {
  const { staying } = sortKeepMarks(live, consentingEntriesOf(live));
  return withKeepMarks(
    body,
    staying.filter(({ field, name }) => body.metadata[field]?.[name] === undefined),
  );
}

/**
 * The object as the parent's child: with its labels, and without the mark, which is used up. The parent manages all fields of
 * the former managers, except the keep marks that stay, so that its next apply removes those that it does not set.
 */
export function asAdopted(live: KubernetesObject, parent: Parent): KubernetesObject {
  const { fieldManager: manager, labels } = parent;
  const former = adoptedManagedFieldsOf(live, parent);
  const taken = [appliedBy(live, manager) ?? [], former].flat();
  const { staying, going } = sortKeepMarks(live, consentingEntriesOf(live));
  const kept = staying.map(pathOfKeepMark).filter((path) => treeAt(fieldsOf(former), path) !== undefined);
  const { metadata } = withKeepMarks(live, staying, going);
  const own = managedFieldsEntryOf(parent, live, taken[0], kept.reduce(withoutField, fieldsOf(taken)));
  const earlier = appliedBy(live, keepManager);
  const others = managedFieldsOf(live).filter((entry) => !taken.includes(entry) && entry !== earlier);
  const needsKeeper = kept.length > 0 || earlier !== undefined;
  const keeper = {
    ...own,
    manager: keepManager,
    fieldsV1: kept.map(treeOf).reduce(uniteFields, earlier?.fieldsV1 ?? {}),
  };
  const { [adoptionAnnotation]: _, ...annotations } = metadata.annotations ?? {};
  const managedFields = [own, ...others, ...(needsKeeper ? [keeper] : [])];
  return {
    ...live,
    metadata: { ...metadata, annotations, labels: { ...metadata.labels, ...labels }, managedFields },
  };
}

/** The patch that leads to {@link asAdopted}. It fails with a conflict if the object has changed, as by losing its mark. */
export function adoptionPatch(live: KubernetesObject, parent: Parent): readonly JsonPatchOperation[] {
  const { labels = {}, annotations = {}, managedFields = [] } = asAdopted(live, parent).metadata;
  return metadataPatch(live, { labels, annotations, managedFields });
}
