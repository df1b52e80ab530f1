import type { KubernetesObject } from "@slipway/objects";
import { fieldsOf, isBeyondNamespace, managedFieldsOf, treeAt } from "@slipway/objects/facts";
import { hasKeepMark, isKept } from "./prune-rules.ts";

/** The object that a reconciled set belongs to, and how its children are marked. */
export interface Parent {
  /** It becomes the controller of the children. Its namespace, if it has one, is their default. */
  readonly object: KubernetesObject;
  /** Together they identify the parent, and outlast its uid. */
  readonly labels: Readonly<Record<string, string>>;
  readonly fieldManager: string;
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
