const names = Array.from({ length: 100 }, (_, index) => `volume-${index}`);
const folderOf = (name: string): string => `/var/lib/volumes/${name}`;

/** The node's folders that serve as volumes. Each is bound once, so no claim finds another's data. */
export const volumeFolders: readonly string[] = names.map(folderOf);

/** The default StorageClass, and a PersistentVolume for each folder. A claim can grow within its volume's 10Gi, which needs no driver. */
export const volumeObjects: readonly object[] = [
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name: "local", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
    provisioner: "kubernetes.io/no-provisioner",
    volumeBindingMode: "WaitForFirstConsumer",
    allowVolumeExpansion: true,
  },
  ...names.map((name) => ({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: {
      storageClassName: "local",
      capacity: { storage: "10Gi" },
      accessModes: ["ReadWriteOnce"],
      hostPath: { path: folderOf(name) },
    },
  })),
];
