import type { NodePlace } from "./network.ts";

const names = Array.from({ length: 300 }, (_, index) => `volume-${index}`);
const folderOf = (name: string): string => `/var/lib/volumes/${name}`;

/** A node's folders that serve as volumes. Each is bound once, so no claim finds another's data. */
export const volumeFolders: readonly string[] = names.map(folderOf);

export const storageClass: object = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "local", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner: "kubernetes.io/no-provisioner",
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
};

/** A PersistentVolume for each folder of a node. A claim can grow within its volume's 10Gi, which needs no driver. */
export function volumesOf(node: NodePlace): readonly object[] {
  const here = { key: "kubernetes.io/hostname", operator: "In", values: [node.name] };
  return names.map((name) => ({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: `${node.name}-${name}` },
    spec: {
      storageClassName: "local",
      capacity: { storage: "10Gi" },
      accessModes: ["ReadWriteOnce"],
      local: { path: folderOf(name) },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [here] }] } },
    },
  }));
}
