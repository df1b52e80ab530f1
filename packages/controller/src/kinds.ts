import type { GroupVersionKind } from "@slipway/objects";

/** The kinds that controllers work with. */

const core = (kind: string): GroupVersionKind => ({ group: "", version: "v1", kind });
const apps = (kind: string): GroupVersionKind => ({ group: "apps", version: "v1", kind });

export const configMaps: GroupVersionKind = core("ConfigMap");
export const namespaces: GroupVersionKind = core("Namespace");
export const nodes: GroupVersionKind = core("Node");
export const pods: GroupVersionKind = core("Pod");
export const replicationControllers: GroupVersionKind = core("ReplicationController");
export const serviceAccounts: GroupVersionKind = core("ServiceAccount");

export const deployments: GroupVersionKind = apps("Deployment");
export const replicaSets: GroupVersionKind = apps("ReplicaSet");
export const daemonSets: GroupVersionKind = apps("DaemonSet");
export const statefulSets: GroupVersionKind = apps("StatefulSet");
export const controllerRevisions: GroupVersionKind = apps("ControllerRevision");

export const jobs: GroupVersionKind = { group: "batch", version: "v1", kind: "Job" };
export const cronJobs: GroupVersionKind = { group: "batch", version: "v1", kind: "CronJob" };
export const persistentVolumeClaims: GroupVersionKind = core("PersistentVolumeClaim");
export const persistentVolumes: GroupVersionKind = core("PersistentVolume");
export const storageClasses: GroupVersionKind = { group: "storage.k8s.io", version: "v1", kind: "StorageClass" };
export const volumeAttributesClasses: GroupVersionKind = {
  group: "storage.k8s.io",
  version: "v1",
  kind: "VolumeAttributesClass",
};
export const services: GroupVersionKind = core("Service");
export const endpoints: GroupVersionKind = core("Endpoints");
export const endpointSlices: GroupVersionKind = { group: "discovery.k8s.io", version: "v1", kind: "EndpointSlice" };
export const disruptionBudgets: GroupVersionKind = { group: "policy", version: "v1", kind: "PodDisruptionBudget" };
export const resourceQuotas: GroupVersionKind = core("ResourceQuota");

export const leases: GroupVersionKind = { group: "coordination.k8s.io", version: "v1", kind: "Lease" };

export const customResourceDefinitions: GroupVersionKind = {
  group: "apiextensions.k8s.io",
  version: "v1",
  kind: "CustomResourceDefinition",
};

export const validatingPolicies: GroupVersionKind = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  kind: "ValidatingAdmissionPolicy",
};

export const helmReleases: GroupVersionKind = { group: "helm.toolkit.fluxcd.io", version: "v2", kind: "HelmRelease" };

export const events: GroupVersionKind = core("Event");
export const autoscalers: GroupVersionKind = { group: "autoscaling", version: "v2", kind: "HorizontalPodAutoscaler" };
export const certificateRequests: GroupVersionKind = {
  group: "certificates.k8s.io",
  version: "v1",
  kind: "CertificateSigningRequest",
};
export const secrets: GroupVersionKind = core("Secret");
