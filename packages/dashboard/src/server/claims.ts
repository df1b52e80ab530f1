/** The claims that an instance uses without owning them, which no owner reference leads to. */

import { type ObjectTree, verdictOf } from "@slipway/applications/explain";
import { storedFindingsOf } from "@slipway/deploy/engine";
import {
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { ifAllowed } from "./events.ts";

export type ObjectOf = (node: ObjectRef) => KubernetesObject | undefined;

export const claimKind = { group: "", version: "v1", kind: "PersistentVolumeClaim" } as const;

export function flatten<Node extends { readonly children: readonly Node[] }>(node: Node): Node[] {
  return [node, ...node.children.flatMap(flatten)];
}

/** Whether a StatefulSet has made the claim from one of its templates, for a present or a former replica. */
export function isClaimOf(set: KubernetesObject, { kind, namespace, name }: ObjectRef): boolean {
  if (kind !== claimKind.kind || set.kind !== "StatefulSet" || set.metadata.namespace !== namespace) return false;
  return objectsAt(set, "spec", "volumeClaimTemplates").some(
    (template) => /^(.*)-\d+$/.exec(name)?.[1] === `${textAt(template, "metadata", "name")}-${set.metadata.name}`,
  );
}

/** The names of the claims that a pod mounts, or that the pods of a workload would. */
export function mountedClaims({ spec }: KubernetesObject): string[] {
  return [[], ["template", "spec"], ["jobTemplate", "spec", "template", "spec"]]
    .flatMap((path) => objectsAt(spec, ...path, "volumes"))
    .map((volume) => textAt(volume, "persistentVolumeClaim", "claimName"))
    .filter(Boolean);
}

/** Adds each claim that the tree lacks below the topmost object that uses it, or the instance that has left it behind. */
export async function withClaims(
  tree: ObjectTree,
  objectOf: ObjectOf,
  client: KubeClient,
  signal: AbortSignal,
): Promise<ObjectTree> {
  const seen = new Set(flatten(tree).map(formatObjectKey));

  async function claimsOf(object: KubernetesObject): Promise<ObjectRef[]> {
    const { namespace = "" } = object.metadata;
    const refTo = (name: string): ObjectRef => ({ ...claimKind, namespace, name });
    const claims =
      object.kind === "StatefulSet" ? await ifAllowed(client.listMetadata(claimKind, { namespace, signal })) : null;
    const made = (claims?.items ?? [])
      .map(({ metadata }) => refTo(metadata.name ?? ""))
      .filter((ref) => isClaimOf(object, ref));
    return namespace === "" ? [] : [...made, ...mountedClaims(object).map(refTo)];
  }

  async function nodeOf(ref: ObjectRef): Promise<ObjectTree> {
    const claim = await ifAllowed(client.get(ref, { signal }));
    if (claim === null) return { ...ref, state: "unknown", message: "you may not read it", children: [] };
    if (claim === undefined) return { ...ref, state: "missing", message: "not found in the cluster", children: [] };
    return { ...ref, ...verdictOf(claim), children: [] };
  }

  async function visit(node: ObjectTree): Promise<ObjectTree> {
    const object = objectOf(node);
    const added: ObjectTree[] = [];
    for (const ref of object === undefined ? [] : await claimsOf(object)) {
      if (seen.has(formatObjectKey(ref))) continue;
      seen.add(formatObjectKey(ref));
      added.push(await nodeOf(ref));
    }
    for (const { reason, child, from } of object === undefined ? [] : storedFindingsOf(object)) {
      if (reason !== "ClaimLeftBehind" || child === undefined || from !== undefined || seen.has(formatObjectKey(child)))
        continue;
      seen.add(formatObjectKey(child));
      const claim = await nodeOf(child);
      if (claim.state !== "missing") added.push({ ...claim, message: "left behind with its data" });
    }
    const children: ObjectTree[] = [];
    for (const child of node.children) children.push(await visit(child));
    return { ...node, children: [...children, ...added] };
  }
  return visit(tree);
}
