/** Objects that exist before their parent does, and become its children with the consent of somebody who may change them. */
import { groupOf, type JsonPatchOperation, type KubernetesObject } from "@slipway/objects";
import { isParentManager, ownerOf, toolManagers } from "../inventory/owners.ts";
import {
  appliedBy,
  fieldsOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  treeAt,
  treeOf,
  uniteFields,
  withoutField,
} from "../model/managed-fields.ts";
import { setOfManager } from "../model/set.ts";
import { formerEntries } from "../model/take-over.ts";
import { isBeyondNamespace, isControlledByOther, type Parent } from "./children.ts";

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
  return live.metadata.deletionTimestamp === undefined && !isControlledByOther(live, parent);
}

/** Whether the parent may take the object over. The case does not count, because kubectl prints kinds in lower case. */
export function isMarkedFor(live: KubernetesObject, parent: Parent): boolean {
  const mark = live.metadata.annotations?.[adoptionAnnotation];
  return mark?.toLowerCase() === adoptionMarkOf(parent.object, live).toLowerCase() && isAdoptable(live, parent);
}

/** The commands of kubectl that write a whole object. Those that edit one, such as `rollout restart`, keep their fields. */
const creators = ["kubectl-create", "kubectl-expose", "kubectl-replace", "kubectl-run"];

/** The field managers whose fields become the parent's, besides those of `kubectl apply`. */
function formerManagersOf(live: KubernetesObject, { fieldManager }: Parent): ReadonlySet<string> {
  const ours = managedFieldsOf(live)
    .map(({ manager }) => manager)
    .filter((manager) => manager !== fieldManager && (setOfManager(manager) !== undefined || isParentManager(manager)));
  return new Set([...creators, ...toolManagers, ...ours, ...(ownerOf(live, fieldManager)?.managers ?? [])]);
}

/** The entries of `managedFields` that an adoption gives to the parent. */
export function formerEntriesOf(live: KubernetesObject, parent: Parent): readonly ManagedFieldsEntry[] {
  return formerEntries(live, { manager: parent.fieldManager, from: formerManagersOf(live, parent) });
}

/** Helm's mark outlasts an adoption. Those of other tools do not, because setting them is a step in leaving these tools. */
const keepAnnotation = "helm.sh/resource-policy";
const keepField = ["f:metadata", "f:annotations", `f:${keepAnnotation}`];

/** Holds {@link keepAnnotation} after an adoption, so that the parent's applies leave it. */
const keepManager = "slipway-keep";

/** A rendered child with the keep mark that {@link asAdopted} leaves on the live object, for a dry run of the adoption. */
export function withKeepMarkOf(live: KubernetesObject, body: KubernetesObject): KubernetesObject {
  const value = live.metadata.annotations?.[keepAnnotation];
  if (value === undefined) return body;
  return {
    ...body,
    metadata: { ...body.metadata, annotations: { [keepAnnotation]: value, ...body.metadata.annotations } },
  };
}

/**
 * The object as the parent's child: with its labels, and without the mark, which is used up. The parent holds all fields of
 * the former managers, except Helm's keep mark, so that its next apply removes those that it does not set.
 */
export function asAdopted(live: KubernetesObject, parent: Parent): KubernetesObject {
  const { fieldManager: manager, labels } = parent;
  const former = formerEntriesOf(live, parent);
  const taken = [appliedBy(live, manager) ?? [], former].flat();
  const keeps = treeAt(fieldsOf(former), keepField) !== undefined;
  const labelFields = Object.keys(labels).map((name) => treeOf(["f:metadata", "f:labels", `f:${name}`]));
  const own: ManagedFieldsEntry = {
    apiVersion: live.apiVersion,
    ...taken[0],
    manager,
    operation: "Apply",
    fieldsType: "FieldsV1",
    fieldsV1: labelFields.reduce(uniteFields, keeps ? withoutField(fieldsOf(taken), keepField) : fieldsOf(taken)),
  };
  const others = managedFieldsOf(live).filter((entry) => !taken.includes(entry));
  const needsKeeper = keeps && treeAt(fieldsOf(others), keepField) === undefined;
  const keeper = { ...own, manager: keepManager, fieldsV1: treeOf(keepField) };
  const { [adoptionAnnotation]: _, ...annotations } = live.metadata.annotations ?? {};
  const managedFields = [own, ...others, ...(needsKeeper ? [keeper] : [])];
  return {
    ...live,
    metadata: { ...live.metadata, annotations, labels: { ...live.metadata.labels, ...labels }, managedFields },
  };
}

/** The patch that leads to {@link asAdopted}. It fails with a conflict if the object has changed, as by losing its mark. */
export function adoptionPatch(live: KubernetesObject, parent: Parent): readonly JsonPatchOperation[] {
  const { resourceVersion = "", labels = {}, annotations = {}, managedFields = [] } = asAdopted(live, parent).metadata;
  return [
    { op: "replace", path: "/metadata/resourceVersion", value: resourceVersion },
    { op: "add", path: "/metadata/labels", value: labels },
    { op: "add", path: "/metadata/annotations", value: annotations },
    { op: "add", path: "/metadata/managedFields", value: managedFields },
  ];
}
