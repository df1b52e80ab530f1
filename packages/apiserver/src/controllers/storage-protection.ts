import type { CachedClient, Controller } from "@slipway/controller";
import { persistentVolumeClaims, persistentVolumes, pods, volumeAttributesClasses } from "@slipway/controller/kinds";
import type { GroupVersionKind, KubernetesObject, NamespacedName } from "@slipway/objects";
import { objectsAt, textAt } from "@slipway/objects";
import { protections } from "../kubernetes/admission/storage-object-in-use-protection.ts";

interface Protection {
  readonly kind: GroupVersionKind;
  readonly isUsed: (storage: KubernetesObject, cluster: CachedClient) => boolean;
  /** Watches for the kinds that can use this storage. */
  readonly users: Readonly<Controller["watches"]>;
}

/** @see Kubernetes, pkg/controller/volume/*protection */
const all: readonly Protection[] = [
  {
    kind: persistentVolumeClaims,
    // An unscheduled pod does not protect its claims: no node would start it while they are terminating.
    isUsed: ({ metadata: { name = "", namespace = "" } }, cluster) =>
      cluster
        .objects(pods)
        .in(namespace)
        .some((pod) => textAt(pod, "spec", "nodeName") !== "" && claimsOf(pod).includes(name)),
    users: [
      {
        kind: pods,
        mapToKeys: (pod) => claimsOf(pod).map((name) => ({ namespace: pod.metadata.namespace ?? "", name })),
      },
    ],
  },
  { kind: persistentVolumes, isUsed: (volume) => textAt(volume, "status", "phase") === "Bound", users: [] },
  {
    kind: volumeAttributesClasses,
    isUsed: ({ metadata: { name = "" } }, cluster) =>
      [persistentVolumeClaims, persistentVolumes].some((kind) =>
        cluster
          .objects(kind)
          .all()
          .some((storage) => classesOf(storage).includes(name)),
      ),
    users: [persistentVolumeClaims, persistentVolumes].map((kind) => ({
      kind,
      mapToKeys: (storage: KubernetesObject) => classesOf(storage).map(clusterWide),
    })),
  },
];

/** Controllers that remove the protection finalizer from terminating storage objects once they are unused. */
export const protectionControllers: readonly Controller[] = all.map(({ kind, isUsed, users }) => {
  const finalizer = protections[kind.kind] ?? "";
  return {
    name: `${finalizer.slice(finalizer.indexOf("/") + 1)}-controller`,
    watches: [{ kind }, ...users],
    async reconcile({ namespace, name }, cluster) {
      const storage = cluster.objects(kind).get(namespace, name);
      const { deletionTimestamp, finalizers = [] } = storage?.metadata ?? {};
      if (storage === undefined || deletionTimestamp === undefined || !finalizers.includes(finalizer)) return undefined;
      if (isUsed(storage, cluster)) return undefined;
      const value = finalizers.filter((each) => each !== finalizer);
      await cluster.patch(storage, [{ op: "replace", path: "/metadata/finalizers", value }]);
      return undefined;
    },
  };
});

function claimsOf(pod: KubernetesObject): string[] {
  return objectsAt(pod, "spec", "volumes").flatMap((volume) => {
    if (volume.ephemeral !== undefined) return [`${pod.metadata.name}-${textAt(volume, "name")}`];
    const claim = textAt(volume, "persistentVolumeClaim", "claimName");
    return claim === "" ? [] : [claim];
  });
}

/** Returns the current and requested VolumeAttributesClasses of a claim or volume. */
function classesOf(storage: KubernetesObject): string[] {
  return [
    textAt(storage, "spec", "volumeAttributesClassName"),
    textAt(storage, "status", "currentVolumeAttributesClassName"),
    textAt(storage, "status", "modifyVolumeStatus", "targetVolumeAttributesClassName"),
  ].filter((name) => name !== "");
}

const clusterWide = (name: string): NamespacedName => ({ namespace: "", name });
