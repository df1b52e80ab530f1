import type { CachedClient } from "@slipway/controller";
import { type Controller, keyOf } from "@slipway/controller";
import { persistentVolumeClaims, persistentVolumes, storageClasses } from "@slipway/controller/kinds";
import type { JsonPatchOperation, KubernetesObject } from "@slipway/objects";
import { compareQuantities, objectAt, objectsAt, parseQuantity, textAt, valueAt } from "@slipway/objects";
import { bestVolume, classOf, nodeAnnotation, provisionerAnnotation, reserveVolume } from "../controllers/volumes.ts";

/** Provisions volumes without backing storage for the pods of a simulated node. */

const provisioner = "simulated.slipway.dev";
const provisionedBy = "pv.kubernetes.io/provisioned-by";

/** The default StorageClass, created if the cluster has no StorageClass. */
export const simulatedClass: KubernetesObject = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: {
    name: "simulated",
    annotations: {
      "kubernetes.io/description": "Simulated volumes: claims are bound, and nothing is stored.",
      "storageclass.kubernetes.io/is-default-class": "true",
    },
  },
  provisioner,
  allowVolumeExpansion: true,
};

/** Provisions volumes for claims, expands them, and reclaims released ones. */
export const simulatedProvisioner: Controller = {
  name: "simulated-provisioner",
  watches: [
    { kind: persistentVolumeClaims },
    { kind: persistentVolumes, mapToKeys: (volume) => [keyOf(volume)] },
    { kind: storageClasses, mapToKeys: () => [] },
  ],
  async reconcile({ namespace, name }, cluster) {
    if (namespace === "") await reclaim(cluster, cluster.objects(persistentVolumes).get("", name));
    else {
      const claim = cluster.objects(persistentVolumeClaims).get(namespace, name);
      await (claim && textAt(claim, "status", "phase") === "Bound"
        ? expand(cluster, claim)
        : provision(cluster, claim));
    }
    return undefined;
  },
};

async function provision(cluster: CachedClient, claim: KubernetesObject | undefined): Promise<void> {
  if (claim?.metadata.annotations?.[provisionerAnnotation] !== provisioner) return;
  if (textAt(claim, "spec", "volumeName") !== "" || claim.metadata.deletionTimestamp !== undefined) return;
  const { namespace, name: claimName, uid = "", resourceVersion } = claim.metadata;
  const name = `pvc-${uid}`;
  if (cluster.objects(persistentVolumes).get("", name) !== undefined) return;
  const storageClass = cluster.objects(storageClasses).get("", classOf(claim));
  await cluster.create({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name, annotations: { [provisionedBy]: provisioner } },
    spec: {
      capacity: { storage: textAt(claim, "spec", "resources", "requests", "storage") },
      accessModes: valueAt(claim, "spec", "accessModes") ?? [],
      claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name: claimName, uid, resourceVersion },
      persistentVolumeReclaimPolicy: textAt(storageClass, "reclaimPolicy") || "Delete",
      storageClassName: classOf(claim),
      volumeMode: textAt(claim, "spec", "volumeMode") || "Filesystem",
      csi: { driver: provisioner, volumeHandle: name },
    },
  } as KubernetesObject);
  const message = `Successfully provisioned volume ${name}`;
  await cluster.recordEvent(claim, { reason: "ProvisioningSucceeded", message, component: provisioner });
}

/** Gives a bound claim and its volume the capacity that the claim requests, as a driver that expands online does. */
async function expand(cluster: CachedClient, claim: KubernetesObject): Promise<void> {
  const volume = cluster.objects(persistentVolumes).get("", textAt(claim, "spec", "volumeName"));
  if (volume?.metadata.annotations?.[provisionedBy] !== provisioner) return;
  const storage = textAt(claim, "spec", "resources", "requests", "storage");
  const capacity = textAt(claim, "status", "capacity", "storage") || "0";
  if (compareQuantities(parseQuantity(storage), parseQuantity(capacity)) <= 0) return;
  await cluster.patch(volume, [{ op: "add", path: "/spec/capacity/storage", value: storage }]);
  await cluster.writeStatus(claim, { ...objectAt(claim, "status"), capacity: { storage } });
}

async function reclaim(cluster: CachedClient, volume: KubernetesObject | undefined): Promise<void> {
  if (volume?.metadata.annotations?.[provisionedBy] !== provisioner) return;
  const isOver = textAt(volume, "status", "phase") === "Released";
  if (isOver && textAt(volume, "spec", "persistentVolumeReclaimPolicy") === "Delete") await cluster.delete(volume);
}

/** Returns the names of the PersistentVolumeClaims that a pod uses. */
export function claimsOf(pod: KubernetesObject): string[] {
  return objectsAt(pod, "spec", "volumes").flatMap((volume) => {
    if (valueAt(volume, "ephemeral") !== undefined) return [`${pod.metadata.name}-${textAt(volume, "name")}`];
    const name = textAt(volume, "persistentVolumeClaim", "claimName");
    return name === "" ? [] : [name];
  });
}

/**
 * Triggers binding of the pod's `WaitForFirstConsumer` claims.
 *
 * @returns the scheduler's message if the pod is unschedulable, `""` while binding is in progress, or `undefined` once
 * all claims are bound
 */
export async function volumesMissing(
  cluster: CachedClient,
  pod: KubernetesObject,
  nodeName: string,
): Promise<string | undefined> {
  const { namespace = "" } = pod.metadata;
  let isWaiting = false;
  for (const name of claimsOf(pod)) {
    const claim = cluster.objects(persistentVolumeClaims).get(namespace, name);
    if (claim === undefined) return `persistentvolumeclaim "${name}" not found`;
    if (textAt(claim, "status", "phase") === "Bound") continue;
    const storageClass = cluster.objects(storageClasses).get("", classOf(claim));
    if (textAt(storageClass, "volumeBindingMode") !== "WaitForFirstConsumer") {
      return "pod has unbound immediate PersistentVolumeClaims";
    }
    isWaiting = true;
    if (claim.metadata.annotations?.[nodeAnnotation] === undefined) await choose(cluster, claim, nodeName);
  }
  return isWaiting ? "" : undefined;
}

async function choose(cluster: CachedClient, claim: KubernetesObject, nodeName: string): Promise<void> {
  const volume = bestVolume(claim, cluster.objects(persistentVolumes).all());
  if (volume !== undefined) {
    if (valueAt(volume, "spec", "claimRef", "uid") === undefined) await reserveVolume(cluster, volume, claim);
    return;
  }
  const annotations = { ...objectAt(claim, "metadata", "annotations"), [nodeAnnotation]: nodeName };
  const selected: JsonPatchOperation = { op: "add", path: "/metadata/annotations", value: annotations };
  await cluster.patch(claim, [selected]);
}
