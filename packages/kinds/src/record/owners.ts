import type { Parent } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import {
  type FieldTree,
  isControlledByOther,
  type ManagedFieldsEntry,
  managedFieldsOf,
  treeOf,
  uniteFields,
} from "@slipway/objects/facts";

export function hasLabelsOf({ labels }: Parent, { metadata }: KubernetesObject): boolean {
  return Object.entries(labels).every(([name, value]) => metadata.labels?.[name] === value);
}

export function labelPathsOf({ labels }: Parent): readonly string[][] {
  return Object.keys(labels).map((name) => ["f:metadata", "f:labels", `f:${name}`]);
}

/** The entry of `managedFields` with which the parent manages `fields` and its labels, in place of a former entry. */
export function managedFieldsEntryOf(
  parent: Parent,
  { apiVersion }: KubernetesObject,
  former: ManagedFieldsEntry | undefined,
  fields: FieldTree,
): ManagedFieldsEntry {
  const fieldsV1 = labelPathsOf(parent).map(treeOf).reduce(uniteFields, fields);
  return { apiVersion, ...former, manager: parent.fieldManager, operation: "Apply", fieldsType: "FieldsV1", fieldsV1 };
}

export function isManagedBy({ fieldManager }: Parent, live: KubernetesObject): boolean {
  return managedFieldsOf(live).some(({ manager }) => manager === fieldManager);
}

/** Whether an object with the name of a child or a hook is somebody else's. */
export function isForeignTo(parent: Parent, live: KubernetesObject): boolean {
  return !isManagedBy(parent, live) && (!hasLabelsOf(parent, live) || isControlledByOther(live, parent.object));
}
