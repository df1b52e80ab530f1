/** How to get a class that a cluster lacks. */
import { formatJson, type JsonObject, type KubernetesObject } from "@slipway/objects";
import { remedy, shellWord } from "@slipway/objects/facts";
import { listFirst } from "@slipway/objects/internal";

/** Of the StorageClass that `slipway dev` and `slipway node` make. */
export const simulatedProvisioner = "simulated.slipway.dev";

const controller = "slipway.dev/simulated";

/** The least that a class of each kind needs. */
const standIns: Readonly<Record<string, readonly [group: string, fields: JsonObject]>> = {
  IngressClass: ["networking.k8s.io", { spec: { controller } }],
  GatewayClass: ["gateway.networking.k8s.io", { spec: { controllerName: controller } }],
  VolumeSnapshotClass: ["snapshot.storage.k8s.io", { driver: simulatedProvisioner, deletionPolicy: "Delete" }],
  StorageClass: ["storage.k8s.io", { provisioner: simulatedProvisioner, allowVolumeExpansion: true }],
  VolumeAttributesClass: ["storage.k8s.io", { driverName: simulatedProvisioner, parameters: { simulated: "true" } }],
  PriorityClass: ["scheduling.k8s.io", { value: 0 }],
  RuntimeClass: ["node.k8s.io", { handler: "simulated" }],
};

export function isSimulatedClass(storageClass: KubernetesObject | undefined): boolean {
  return storageClass?.provisioner === simulatedProvisioner;
}

/**
 * @param isSimulated whether the cluster's workloads are simulated, so that a class needs nothing behind it
 * @param others the classes of this kind that exist
 */
export function adviseOnClass(
  kind: string,
  name: string,
  isSimulated: boolean,
  others: readonly string[] = [],
): string {
  const lead = others.length === 0 ? "Create" : `Choose from ${listFirst(others, 5)}, or create`;
  const [group, fields] = standIns[kind] ?? [];
  if (!isSimulated || group === undefined) return `${lead} the ${kind}`;
  const standIn = formatJson({ apiVersion: `${group}/v1`, kind, metadata: { name }, ...fields });
  return `${lead} the ${kind} if its name is right. A simulated one will do for slipway dev. Run: ${remedy("CreateClass", shellWord(standIn))}`;
}
