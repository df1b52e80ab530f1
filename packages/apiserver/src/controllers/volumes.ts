import type { CachedClient, EventDetails } from "@slipway/controller";
import { type Controller, controllerRef, keyOf } from "@slipway/controller";
import { persistentVolumeClaims, persistentVolumes, pods, storageClasses } from "@slipway/controller/kinds";
import {
  compareQuantities,
  type JsonObject,
  type JsonPatchOperation,
  type KubernetesObject,
  objectAt,
  objectsAt,
  parseQuantity,
  selectorMatches,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";

const component = "persistentvolume-controller";
const boundByController = "pv.kubernetes.io/bound-by-controller";
const bindCompleted = "pv.kubernetes.io/bind-completed";
/** The claim annotation that names the provisioner. */
export const provisionerAnnotation = "volume.kubernetes.io/storage-provisioner";
/** The claim annotation that names the node selected for its first consumer. */
export const nodeAnnotation = "volume.kubernetes.io/selected-node";

/** Binds claims to volumes, or requests dynamic provisioning. */
export const claimController: Controller = {
  name: component,
  watches: [
    { kind: persistentVolumeClaims },
    {
      kind: persistentVolumes,
      mapToKeys: (volume, cluster) => {
        const { namespace = "", name = "" } = claimRefOf(volume);
        const claims = cluster.objects(persistentVolumeClaims);
        return name === "" ? claims.all().filter(isOpen).map(keyOf) : [{ namespace, name }];
      },
    },
    {
      kind: storageClasses,
      mapToKeys: ({ metadata }, cluster) => {
        const waiting = cluster.objects(persistentVolumeClaims).all().filter(isOpen);
        return waiting.filter((claim) => classOf(claim) === metadata.name).map(keyOf);
      },
    },
  ],
  async reconcile({ namespace, name }, cluster) {
    const claim = cluster.objects(persistentVolumeClaims).get(namespace, name);
    if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return undefined;
    const volumeName = textAt(claim, "spec", "volumeName");
    if (volumeName === "") await findVolume(cluster, claim);
    else await completeBinding(cluster, claim, cluster.objects(persistentVolumes).get("", volumeName));
    return undefined;
  },
};

function isOpen(claim: KubernetesObject): boolean {
  return textAt(claim, "status", "phase") !== "Bound";
}

export function classOf(object: KubernetesObject): string {
  const { annotations = {} } = object.metadata;
  return textAt(object, "spec", "storageClassName") || (annotations["volume.beta.kubernetes.io/storage-class"] ?? "");
}

function claimRefOf(volume: KubernetesObject): { namespace?: string; name?: string; uid?: string } {
  return objectAt(volume, "spec", "claimRef");
}

/** Whether a volume is bound or pre-bound to this claim. */
function isFor(volume: KubernetesObject, { metadata }: KubernetesObject): boolean {
  const { namespace, name, uid } = claimRefOf(volume);
  return namespace === metadata.namespace && name === metadata.name && (uid === undefined || uid === metadata.uid);
}

async function findVolume(cluster: CachedClient, claim: KubernetesObject): Promise<void> {
  const storageClass = cluster.objects(storageClasses).get("", classOf(claim));
  const waits =
    textAt(storageClass, "volumeBindingMode") === "WaitForFirstConsumer" &&
    claim.metadata.annotations?.[nodeAnnotation] === undefined;
  const volumes = cluster.objects(persistentVolumes).all();
  const volume = bestVolume(claim, waits ? volumes.filter((each) => isFor(each, claim)) : volumes);
  if (volume !== undefined) {
    await completeBinding(cluster, claim, volume);
    return;
  }
  if (textAt(claim, "status", "phase") !== "Pending")
    await cluster.writeStatus(claim, { ...objectAt(claim, "status"), phase: "Pending" });
  const recordEvent = (details: Omit<EventDetails, "component">): Promise<void> =>
    cluster.recordEvent(claim, { ...details, component });
  const provisioner = textAt(storageClass, "provisioner");
  if (waits) {
    const message = "waiting for first consumer to be created before binding";
    await recordEvent({ reason: "WaitForFirstConsumer", message });
  } else if (classOf(claim) === "") {
    const message = "no persistent volumes available for this claim and no storage class is set";
    await recordEvent({ reason: "FailedBinding", message });
  } else if (storageClass === undefined) {
    const message = `storageclass.storage.k8s.io "${classOf(claim)}" not found`;
    await recordEvent({ type: "Warning", reason: "ProvisioningFailed", message });
  } else if (provisioner !== noProvisioner && claim.metadata.annotations?.[provisionerAnnotation] !== provisioner) {
    const called = {
      [`volume.beta.${provisionerAnnotation.slice(7)}`]: provisioner,
      [provisionerAnnotation]: provisioner,
    };
    const message =
      `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system ` +
      "administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.";
    const next = await cluster.patch(claim, [annotate(claim, called)]);
    await cluster.recordEvent(next, { reason: "ExternalProvisioning", message, component });
  }
}

const noProvisioner = "kubernetes.io/no-provisioner";

function annotate({ metadata }: KubernetesObject, annotations: Readonly<Record<string, string>>): JsonPatchOperation {
  return { op: "add", path: "/metadata/annotations", value: { ...metadata.annotations, ...annotations } };
}

/** Returns the volume that is pre-bound to the claim, or else the smallest available one that satisfies it. */
export function bestVolume(
  claim: KubernetesObject,
  volumes: readonly KubernetesObject[],
): KubernetesObject | undefined {
  const wanted = volumes.find((volume) => claimRefOf(volume).name !== undefined && isFor(volume, claim));
  if (wanted !== undefined) return wanted;
  const asked = parseQuantity(textAt(claim, "spec", "resources", "requests", "storage") || "0");
  const sizeOf = (volume: KubernetesObject) => parseQuantity(textAt(volume, "spec", "capacity", "storage") || "0");
  const modes = textsAt(claim, "spec", "accessModes");
  const modeOf = (object: KubernetesObject): string => textAt(object, "spec", "volumeMode") || "Filesystem";
  return volumes
    .filter(
      (volume) =>
        claimRefOf(volume).name === undefined &&
        volume.metadata.deletionTimestamp === undefined &&
        classOf(volume) === classOf(claim) &&
        modeOf(volume) === modeOf(claim) &&
        modes.every((mode) => textsAt(volume, "spec", "accessModes").includes(mode)) &&
        selectorMatches(objectAt(claim, "spec", "selector"), volume.metadata.labels ?? {}) &&
        compareQuantities(sizeOf(volume), asked) >= 0,
    )
    .toSorted((a, b) => compareQuantities(sizeOf(a), sizeOf(b)))[0];
}

export function reserveVolume(
  cluster: CachedClient,
  volume: KubernetesObject,
  { metadata }: KubernetesObject,
): Promise<KubernetesObject> {
  const { namespace, name, uid, resourceVersion } = metadata;
  const isNew = claimRefOf(volume).name === undefined;
  const claimRef = { kind: "PersistentVolumeClaim", namespace, name, uid, apiVersion: "v1", resourceVersion };
  return cluster.patch(volume, [
    { op: "add", path: "/spec/claimRef", value: claimRef as JsonObject },
    ...(isNew ? [annotate(volume, { [boundByController]: "yes" })] : []),
  ]);
}

async function completeBinding(
  cluster: CachedClient,
  claim: KubernetesObject,
  found: KubernetesObject | undefined,
): Promise<void> {
  const status = objectAt(claim, "status");
  const isComplete = claim.metadata.annotations?.[bindCompleted] !== undefined;
  if (found === undefined || (claimRefOf(found).name !== undefined && !isFor(found, claim))) {
    if (!isComplete) return; // the named volume may still appear or become available
    await cluster.writeStatus(claim, { ...status, phase: "Lost" });
    const message =
      found === undefined
        ? "Bound claim has lost its PersistentVolume. Data on the volume is lost!"
        : "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!";
    await cluster.recordEvent(claim, { type: "Warning", reason: "ClaimLost", message, component });
    return;
  }
  const volume = claimRefOf(found).uid === undefined ? await reserveVolume(cluster, found, claim) : found;
  await cluster.writeStatus(volume, { ...objectAt(volume, "status"), phase: "Bound" });
  const { name = "" } = volume.metadata;
  const isNamed = textAt(claim, "spec", "volumeName") !== "";
  const marks = { [bindCompleted]: "yes", ...(isNamed ? {} : { [boundByController]: "yes" }) };
  const bound = isComplete
    ? claim
    : await cluster.patch(claim, [{ op: "add", path: "/spec/volumeName", value: name }, annotate(claim, marks)]);
  const capacity = isComplete ? objectAt(status, "capacity") : objectAt(volume, "spec", "capacity");
  const accessModes = textsAt(volume, "spec", "accessModes");
  await cluster.writeStatus(bound, { ...objectAt(bound, "status"), phase: "Bound", accessModes, capacity });
}

/** Marks volumes as `Available` or `Released`. Deleting them is up to their provisioner. */
export const volumeController: Controller = {
  name: component,
  watches: [
    { kind: persistentVolumes },
    {
      kind: persistentVolumeClaims,
      mapToKeys: (claim, cluster) => {
        const volumes = cluster.objects(persistentVolumes).all();
        return volumes.filter((volume) => claimRefOf(volume).uid === claim.metadata.uid).map(keyOf);
      },
    },
  ],
  async reconcile({ name }, cluster) {
    const volume = cluster.objects(persistentVolumes).get("", name);
    if (volume === undefined || volume.metadata.deletionTimestamp !== undefined) return undefined;
    const phase = phaseOf(volume, cluster);
    if (phase !== undefined) await cluster.writeStatus(volume, { ...objectAt(volume, "status"), phase });
    return undefined;
  },
};

/** Returns `undefined` if the volume's claim exists, because the claim controller then sets the phase. */
function phaseOf(volume: KubernetesObject, cluster: CachedClient): string | undefined {
  const { namespace = "", name = "", uid } = claimRefOf(volume);
  if (uid === undefined) return "Available";
  return cluster.objects(persistentVolumeClaims).get(namespace, name)?.metadata.uid === uid ? undefined : "Released";
}

/** Creates the claims for generic ephemeral volumes. */
export const ephemeralVolumeController: Controller = {
  name: "ephemeral_volume",
  watches: [{ kind: pods }, { kind: persistentVolumeClaims, mapToKeys: () => [] }],
  async reconcile({ namespace, name }, cluster) {
    const pod = cluster.objects(pods).get(namespace, name);
    if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return undefined;
    for (const volume of objectsAt(pod, "spec", "volumes")) {
      const template = valueAt(volume, "ephemeral", "volumeClaimTemplate");
      const claimName = `${name}-${textAt(volume, "name")}`;
      if (template === undefined || cluster.objects(persistentVolumeClaims).get(namespace, claimName)) continue;
      const { labels, annotations } = objectAt(template, "metadata");
      await cluster.create({
        apiVersion: "v1",
        kind: "PersistentVolumeClaim",
        metadata: {
          name: claimName,
          namespace,
          ...(labels === undefined ? {} : { labels }),
          ...(annotations === undefined ? {} : { annotations }),
          ownerReferences: [controllerRef(pod)],
        },
        spec: objectAt(template, "spec"),
      } as KubernetesObject);
    }
    return undefined;
  },
};
