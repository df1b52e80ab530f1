import {
  formatApiVersion,
  type GroupVersionKind,
  type JsonObject,
  type KubernetesObject,
  type OwnerReference,
  parseApiVersion,
  selectorMatches,
} from "@slipway/objects";
import type { CachedClient } from "./cached-client.ts";
import { keyOf, type WatchedKind } from "./run-controller.ts";

export function controllerOf({ metadata }: KubernetesObject): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller === true);
}

export function isControlledBy(object: KubernetesObject, owner: KubernetesObject): boolean {
  return controllerOf(object)?.uid === owner.metadata.uid;
}

/** Returns a controller reference that points to the given owner. */
export function controllerRef({ apiVersion, kind, metadata }: KubernetesObject): OwnerReference {
  const { name = "", uid = "" } = metadata;
  return { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true };
}

/**
 * Watches an owned kind. A change queues the object's controller or, for an orphan, every owner that could adopt it.
 */
export function owns(
  kind: GroupVersionKind,
  owners: GroupVersionKind,
  selectorOf: (owner: KubernetesObject) => JsonObject,
): WatchedKind {
  const apiVersion = formatApiVersion(owners.group, owners.version);
  return {
    kind,
    mapToKeys: (object, cluster) => {
      const { namespace = "", labels = {} } = object.metadata;
      const controller = controllerOf(object);
      if (controller !== undefined) {
        const isOurs = controller.kind === owners.kind && parseGroup(controller) === parseGroup({ apiVersion });
        return isOurs ? [{ namespace, name: controller.name }] : [];
      }
      const candidates = cluster.objects(owners).in(namespace);
      return candidates.filter((owner) => selectorMatches(selectorOf(owner), labels)).map(keyOf);
    },
  };
}

function parseGroup({ apiVersion }: Pick<OwnerReference, "apiVersion">): string {
  return parseApiVersion(apiVersion).group;
}

/**
 * Returns the objects that `owner` controls. Adopts orphans that match the selector, and releases objects that no
 * longer match.
 *
 * @see Kubernetes, pkg/controller/controller_ref_manager.go
 */
export async function claimObjects(
  cluster: CachedClient,
  kind: GroupVersionKind,
  owner: KubernetesObject,
  selector: JsonObject,
): Promise<readonly KubernetesObject[]> {
  const isEnding = owner.metadata.deletionTimestamp !== undefined;
  const claimed: KubernetesObject[] = [];
  for (const object of cluster.objects(kind).in(owner.metadata.namespace ?? "")) {
    const { labels = {}, deletionTimestamp, ownerReferences = [] } = object.metadata;
    const fits = selectorMatches(selector, labels);
    const controller = controllerOf(object);
    if (controller !== undefined) {
      if (controller.uid !== owner.metadata.uid) continue;
      if (fits || isEnding) claimed.push(object);
      else await setOwners(cluster, object, withoutOwner(ownerReferences, controller.uid));
    } else if (fits && !isEnding && deletionTimestamp === undefined) {
      claimed.push(await setOwners(cluster, object, [...ownerReferences, controllerRef(owner)]));
    }
  }
  return claimed;
}

export function withoutOwner(owners: readonly OwnerReference[], uid: string): readonly OwnerReference[] {
  return owners.filter((owner) => owner.uid !== uid);
}

function setOwners(
  cluster: CachedClient,
  object: KubernetesObject,
  owners: readonly OwnerReference[],
): Promise<KubernetesObject> {
  return cluster.patch(object, [
    owners.length === 0
      ? { op: "remove", path: "/metadata/ownerReferences" }
      : { op: "add", path: "/metadata/ownerReferences", value: owners },
  ]);
}
