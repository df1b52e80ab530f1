/** Names what an instance leaves in the cluster, where nothing else would show it. */

import { type ChildRecord, isKept, isKeptByOthers, refOfChild } from "@slipway/deploy/engine";
import { byCodeUnit, formatObjectKey, formatReference, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { listSome } from "../../definition/names.ts";
import { type ChildRecords, recordedChildren } from "../../record/children.ts";
import type { Finding, Findings } from "../../record/findings.ts";
import { isManagedBy } from "../../record/owners.ts";
import { resourceName, resourceOf } from "../cache/resources.ts";
import { isByRevision } from "../cause/pass-cause.ts";
import type { PassContext } from "../context.ts";
import { isProvisionalRender } from "../render/extent.ts";
import { unwatchedFinding } from "../timing.ts";

/**
 * The recorded children whose resource has left `creates`. The kind can neither see nor delete them, so they stay in the
 * record until the entry is back.
 */
export function findUnreachableChildren({ parent, cause, rendered, kind }: PassContext): readonly ChildRecord[] {
  if (isProvisionalRender(rendered)) return []; // it keeps all records as they are, and may still want those children
  const [{ definition, kinds }, isEdited] = [kind.state, cause.by.has("tenant") || cause.by.has("parent")];
  return recordedChildren(parent.object).flatMap((child) => {
    const resource = resourceOf(refOfChild(child), kinds);
    if (resource === undefined || definition.spec.creates.includes(resourceName(resource))) return [];
    if (isForgettableChild(child) && isEdited) return [];
    const { apiVersion, kind, namespace, name, uid, holdsData } = child;
    // What a revision has dropped is pruned once the entry is back.
    const prune = uid && (isByRevision(cause) || child.prune === "Now") ? "WhenReady" : child.prune;
    const known = { ...(uid && { uid }), ...(prune && { prune }), ...(holdsData && { holdsData }) };
    return { apiVersion, kind, ...(namespace && { namespace }), name, ...known, isLeftBehind: true };
  });
}

/**
 * Whether a version before 0.3 has left a child behind, and so without a uid. It stalls no definition, and is named
 * until the next edit.
 */
export function isForgettableChild({ isLeftBehind, uid }: ChildRecord): boolean {
  return isLeftBehind === true && uid === undefined;
}

const guards: ReadonlySet<string> = new Set(["LimitRange", "NetworkPolicy", "ResourceQuota"]);

export function isKeptNamespace(object: KubernetesObject): boolean {
  return object.apiVersion === "v1" && object.kind === "Namespace" && isKept(object);
}

/** An instance's objects, or none if no Namespace is among them. Few instances have one, so the others unpack nothing. */
export function objectsIfNamespaces({ parent, kind }: PassContext): readonly KubernetesObject[] {
  return kind.children.packedOf(parent).some((each) => each.kind === "Namespace") ? kind.children.of(parent) : [];
}

/** The quotas and policies in a namespace that go with the instance. */
function guardsOf(namespace: string | undefined, objects: readonly KubernetesObject[]): readonly KubernetesObject[] {
  return objects.filter((each) => each.metadata.namespace === namespace && guards.has(each.kind) && !isKept(each));
}

/** Whether the deletion of an instance with these objects leaves a Namespace without its quota or policies. */
export function leavesNamespaceOpen(objects: readonly KubernetesObject[]): boolean {
  return objects.some((each) => isKeptNamespace(each) && guardsOf(each.metadata.name, objects).length > 0);
}

/** Finds the children that stay although they are not wanted, and those that would outlive the instance. */
export function findChildrenLeftBehind(children: ChildRecords, context: PassContext): Findings {
  const { parent, rendered, cached } = context;
  const findings: Finding[] = [];
  for (const record of [...children.values(), ...findUnreachableChildren(context)]) {
    const [child, { prune, isLeftBehind, holdsData = "", mayHoldData = "" }] = [refOfChild(record), record];
    if (isLeftBehind) findings.push({ reason: "Unreachable", child });
    // While a kind is not served, the children that depend on it look dropped.
    if (isLeftBehind || prune === undefined || rendered.missingKind !== undefined) continue;
    findings.push({ reason: "Unwanted", child, holdsData, mayHoldData });
    if (prune !== "AfterNextChange" && holdsData === "") findings.push(unwatchedFinding);
  }
  const objects = objectsIfNamespaces(context);
  const namespaces = objects.filter(isKeptNamespace).map(refOf);
  for (const child of namespaces.sort((a, b) => byCodeUnit(a.name, b.name))) {
    const going = guardsOf(child.name, objects).map(refOf).map(formatReference).sort();
    if (!children.has(formatObjectKey(child))) findings.push({ reason: "NamespaceLeftBehind", child });
    else if (going.length > 0) findings.push({ reason: "NamespaceOutlives", child, guards: listSome(going) });
  }
  const kept = cached.filter((each) => isManagedBy(parent, each) && isKept(each) && isKeptByOthers(each, parent));
  return [...findings, ...kept.map((each): Finding => ({ reason: "Kept", child: refOf(each) }))];
}
