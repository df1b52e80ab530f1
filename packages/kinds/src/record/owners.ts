import {
  type FieldTree,
  fieldsOf,
  hasKeepMark,
  isKept,
  type ManagedFieldsEntry,
  managedFieldsOf,
  treeAt,
  treeOf,
  uniteFields,
} from "@slipway/deploy/engine";
import { groupOf, type KubernetesObject, type OwnerReference } from "@slipway/objects";
import { ordinaryOwnersOf } from "./second-owner.ts";

/** The object that a reconciled set belongs to, and how its children are marked. */
export interface Parent {
  /** It becomes the controller of the children. Its namespace, if it has one, is their default. */
  readonly object: KubernetesObject;
  /** Together they identify the parent, and outlast its uid. */
  readonly labels: Readonly<Record<string, string>>;
  readonly fieldManager: string;
}

export function hasLabelsOf({ labels }: Parent, { metadata }: KubernetesObject): boolean {
  return Object.entries(labels).every(([name, value]) => metadata.labels?.[name] === value);
}

export function labelPathsOf({ labels }: Parent): readonly string[][] {
  return Object.keys(labels).map((name) => ["f:metadata", "f:labels", `f:${name}`]);
}

/** The entry of `managedFields` with which the parent holds `fields` and its labels, in place of a former entry. */
export function appliedEntryOf(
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

export function isOwnedBy(owner: KubernetesObject, { metadata }: KubernetesObject): boolean {
  return metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) === true;
}

/** The owner references to anything but the parent and its second owner, whose uids a restore changes. */
export function otherOwnersOf(live: KubernetesObject, { object }: Parent): readonly OwnerReference[] {
  return ordinaryOwnersOf(live).filter(
    ({ apiVersion, kind, name }) =>
      groupOf(apiVersion) !== groupOf(object.apiVersion) || kind !== object.kind || name !== object.metadata.name,
  );
}

export function isControlledByOther(live: KubernetesObject, parent: Parent): boolean {
  return otherOwnersOf(live, parent).some(({ controller }) => controller === true);
}

/** Whether an object with the name of a child or a hook is somebody else's. */
export function isForeignTo(parent: Parent, live: KubernetesObject): boolean {
  return !isManagedBy(parent, live) && (!hasLabelsOf(parent, live) || isControlledByOther(live, parent));
}

/** Whether somebody else has marked a child to be kept. The parent's own marks go with the next apply. */
export function isKeptByOthers(live: KubernetesObject, { fieldManager }: Parent): boolean {
  const own = fieldsOf(managedFieldsOf(live).filter(({ manager }) => manager === fieldManager));
  const others = (member: "annotations" | "labels"): Record<string, string> =>
    Object.fromEntries(
      Object.entries(live.metadata[member] ?? {}).filter(
        ([name]) => treeAt(own, ["f:metadata", `f:${member}`, `f:${name}`]) === undefined,
      ),
    );
  return hasKeepMark({ ...live, metadata: { annotations: others("annotations"), labels: others("labels") } });
}

/** Whether an object is cluster-scoped and its parent is not, so that the parent cannot be its owner. */
export function isBeyondNamespace({ metadata }: KubernetesObject, parent: KubernetesObject): boolean {
  return !metadata.namespace && Boolean(parent.metadata.namespace);
}

/** Adds the owner reference that lets Kubernetes collect the child. */
export function withOwner(
  body: KubernetesObject,
  live: KubernetesObject | undefined,
  parent: Parent,
): KubernetesObject {
  if (isBeyondNamespace(body, parent.object)) return body;
  if (isKept(body) || (live !== undefined && isKept(live) && isKeptByOthers(live, parent))) return body;
  const { apiVersion, kind, metadata } = parent.object;
  const { name = "", uid = "" } = metadata;
  const owner = { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true };
  return {
    ...body,
    metadata: { ...body.metadata, ownerReferences: [...(body.metadata.ownerReferences ?? []), owner] },
  };
}
