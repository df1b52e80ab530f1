/** A cluster-scoped child cannot have a namespaced owner, so Kubernetes does not collect it. The instance's finalizer does. */
import { isKept, refOfChild } from "@slipway/deploy/engine";
import { type Compiled, groupOf, type KubernetesObject, type ObjectRef, textAt } from "@slipway/objects";
import { isManagedBy, type Parent } from "../../../record/owners.ts";
import { recordedChildren } from "../apply/pass-options.ts";
import { listObjectsOf } from "../cache/list-objects.ts";
import { isAnchorOrphaned } from "../ownership/anchor.ts";
import { type KindState, type RunningKind, servedAmong } from "../running-kind.ts";
import { dependentsAmong, isOwnedBy } from "./deletion-mode.ts";

export function rendersClusterChildren(children: readonly Compiled[], { definition, kinds }: KindState): boolean {
  return servedAmong(definition.spec.clusterCreates, kinds).some(({ group, kind }) =>
    children.some(
      ({ value }) => textAt(value.toJSON(), "kind") === kind && groupOf(textAt(value.toJSON(), "apiVersion")) === group,
    ),
  );
}

/** Reads those that go with a namespaced instance from the cluster, because one that the cache lacks would stay for good. */
export async function readClusterChildren(
  parent: Parent,
  { state, options }: RunningKind,
): Promise<readonly KubernetesObject[]> {
  if (parent.object.metadata.namespace === undefined) return [];
  const resources = servedAmong(state.definition.spec.creates, state.kinds).filter(({ namespaced }) => !namespaced);
  const found = await listObjectsOf([parent], resources, options.childClient, options.signal);
  return found.filter((child) => isManagedBy(parent, child) && !isKept(child));
}

export function recordedClusterChildren(instance: KubernetesObject): readonly ObjectRef[] {
  return recordedChildren(instance)
    .map(refOfChild)
    .filter(({ namespace }) => namespace === "" && instance.metadata.namespace !== undefined);
}

/** The recorded ones that {@link readClusterChildren} cannot find. */
export function unreachableChildren(
  instance: KubernetesObject,
  { definition, kinds }: KindState,
): readonly ObjectRef[] {
  const served = servedAmong(definition.spec.creates, kinds);
  return recordedClusterChildren(instance).filter(
    (ref) => !served.some(({ group, kind }) => group === ref.group && kind === ref.kind),
  );
}

/** An orphan deletion loses its finalizer within seconds. It then shows only in dependents that have lost their owner. */
export async function hasOrphans(
  parent: Parent,
  objects: readonly KubernetesObject[],
  kind: RunningKind,
): Promise<boolean> {
  const isOwned = dependentsAmong(objects, parent).every((each) => isOwnedBy(parent, each));
  return !isOwned || isAnchorOrphaned(parent.object, kind);
}
