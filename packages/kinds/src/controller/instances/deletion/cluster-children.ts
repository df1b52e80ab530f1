/** A cluster-scoped child cannot have a namespaced owner, so Kubernetes does not collect it. The instance's finalizer does. */
import { isKept, isManagedBy, type Parent, refOfChild } from "@slipway/deploy/reconcile";
import { type Compiled, groupOf, type KubernetesObject, type ObjectRef, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { controllerManager } from "../../../definition/names.ts";
import { listObjectsOf } from "../cache/list-objects.ts";
import { recordedChildren } from "../children/pass-options.ts";
import { type KindState, type RunningKind, servedAmong } from "../running-kind.ts";
import type { SeenDeletion } from "./seen-deletions.ts";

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

/** On an instance whose deletion is known to take its children: its uid, so that a copy does not inherit the note. */
const cascadingAnnotation = "slipway/cascading";

function isNotedCascading({ metadata }: KubernetesObject): boolean {
  return metadata.annotations?.[cascadingAnnotation] === metadata.uid;
}

/**
 * Says why the cluster-scoped children of a deleted instance stay, if they do. An orphan deletion that no watch has seen
 * shows only in the namespaced children, which lose their owner.
 */
export function findReasonToLeave(
  parent: Parent,
  objects: readonly KubernetesObject[],
  { cascades }: SeenDeletion,
): string | undefined {
  const namespaced = objects.filter((each) => each.metadata.namespace && isManagedBy(parent, each) && !isKept(each));
  const isOwned = ({ metadata }: KubernetesObject): boolean =>
    metadata.ownerReferences?.some(({ uid }) => uid === parent.object.metadata.uid) === true;
  if (!namespaced.every(isOwned)) return "the instance's other children were orphaned";
  if (cascades === true || namespaced.length > 0 || isNotedCascading(parent.object)) return undefined;
  return "no controller saw whether the instance was deleted with --cascade=orphan";
}

/** Notes on the instance that its children go, so that another controller can finish the deletion. */
export async function noteCascading(instance: KubernetesObject, kind: RunningKind): Promise<void> {
  if (isNotedCascading(instance)) return;
  const { client, signal } = kind.options;
  const { annotations, resourceVersion = "", uid = "" } = instance.metadata;
  const operations = [
    { op: "replace", path: "/metadata/resourceVersion", value: resourceVersion },
    { op: "add", path: "/metadata/annotations", value: { ...annotations, [cascadingAnnotation]: uid } },
  ] as const;
  kind.instances.wrote(await client.patch(refOf(instance), operations, { fieldManager: controllerManager, signal }));
}
