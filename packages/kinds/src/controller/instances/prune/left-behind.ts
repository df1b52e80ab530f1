/** Names what an instance leaves in the cluster, where nothing else would show it. */
import { type ChildRecord, isKept, refOfChild } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject, numberAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { listSome } from "../../../definition/names.ts";
import { recordedChildren } from "../apply/pass-options.ts";
import { resourceName } from "../cache/child-cache.ts";
import type { KindState } from "../running-kind.ts";

/**
 * The recorded children whose resource has left `creates`. The kind can neither see nor delete them, so they stay in the
 * record until the next edit of the instance.
 */
export function findUnreachable(instance: KubernetesObject, { definition, kinds }: KindState): readonly ChildRecord[] {
  const isEdited = numberAt(instance, "status", "reconciled", "generation") !== instance.metadata.generation;
  return recordedChildren(instance).flatMap((child) => {
    const { group, kind } = refOfChild(child);
    const resource = kinds.find((each) => each.group === group && each.kind === kind);
    if (resource === undefined || definition.spec.creates.includes(resourceName(resource))) return [];
    const { apiVersion, namespace, name, isLeftBehind } = child;
    return isLeftBehind && isEdited
      ? []
      : [{ apiVersion, kind, ...(namespace && { namespace }), name, isLeftBehind: true }];
  });
}

const guards: ReadonlySet<string> = new Set(["LimitRange", "NetworkPolicy", "ResourceQuota"]);

export function isKeptNamespace(object: KubernetesObject): boolean {
  return object.apiVersion === "v1" && object.kind === "Namespace" && isKept(object);
}

/** The quotas and policies in a namespace that go with the instance. */
function guardsOf(namespace: string | undefined, objects: readonly KubernetesObject[]): readonly KubernetesObject[] {
  return objects.filter((each) => each.metadata.namespace === namespace && guards.has(each.kind) && !isKept(each));
}

/** Whether the deletion of an instance with these objects leaves a Namespace without its quota or policies. */
export function leavesNamespaceOpen(objects: readonly KubernetesObject[]): boolean {
  return objects.some((each) => isKeptNamespace(each) && guardsOf(each.metadata.name, objects).length > 0);
}

/**
 * Sentences to append to the instance's message, each after a full stop.
 *
 * @param children the record after this pass
 * @param objects the instance's objects in the cluster
 */
export function describeLeftBehind(children: readonly ChildRecord[], objects: readonly KubernetesObject[]): string {
  const unreachable = children.filter(({ isLeftBehind }) => isLeftBehind).map(refOfChild);
  const namespaces = objects.filter(isKeptNamespace).flatMap(({ metadata: { name } }) => {
    if (!children.some((child) => child.kind === "Namespace" && child.name === name)) {
      return [`. Namespace/${name} is left behind, without any quota or policy of this instance`];
    }
    const going = guardsOf(name, objects);
    const names = listSome(going.map(refOf).map(formatReference).sort());
    return going.length === 0 ? [] : [`. If this instance is deleted, Namespace/${name} stays without ${names}`];
  });
  const names = listSome(unreachable.map(formatReference));
  const first = names === "" ? "" : `. Left behind, because their resource is no longer in \`creates\`: ${names}`;
  return first + namespaces.sort().slice(0, 10).join("");
}
