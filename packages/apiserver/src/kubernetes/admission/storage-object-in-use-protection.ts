import type { KubernetesObject } from "@slipway/objects";
import type { AdmissionStep } from "../../generic/admission/chain.ts";

/** The finalizers that prevent deletion of storage in use, by kind. */
export const protections: Readonly<Record<string, string>> = {
  PersistentVolume: "kubernetes.io/pv-protection",
  PersistentVolumeClaim: "kubernetes.io/pvc-protection",
  VolumeAttributesClass: "kubernetes.io/vac-protection",
};

/**
 * Adds a protection finalizer to new storage objects. A controller removes it once they are deleted and unused.
 *
 * @see Kubernetes, the admission plugin StorageObjectInUseProtection
 */
export const storageObjectInUseProtection: AdmissionStep = {
  async mutate(_caller, { kind, operation, subresource, object }) {
    const isStorage = kind.group === "" || kind.group === "storage.k8s.io";
    const finalizer = isStorage ? protections[kind.names.kind] : undefined;
    if (finalizer === undefined || operation !== "CREATE" || subresource !== "" || object === undefined)
      return undefined;
    const { finalizers = [] } = object.metadata;
    if (finalizers.includes(finalizer)) return undefined;
    const metadata = { ...object.metadata, finalizers: [...finalizers, finalizer] };
    return { ...object, metadata } satisfies KubernetesObject;
  },
};
