/**
 * Removed APIs: maps each apiVersion to the removing releases and their kinds.
 * @see https://kubernetes.io/docs/reference/using-api/deprecation-guide/
 */
const removed: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "admissionregistration.k8s.io/v1beta1": { "1.22": "MutatingWebhookConfiguration ValidatingWebhookConfiguration" },
  "apiextensions.k8s.io/v1beta1": { "1.22": "CustomResourceDefinition" },
  "apiregistration.k8s.io/v1beta1": { "1.22": "APIService" },
  "apps/v1beta1": { "1.16": "ControllerRevision Deployment StatefulSet" },
  "apps/v1beta2": { "1.16": "ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet" },
  "authentication.k8s.io/v1beta1": { "1.22": "TokenReview" },
  "authorization.k8s.io/v1beta1": {
    "1.22": "LocalSubjectAccessReview SelfSubjectAccessReview SelfSubjectRulesReview SubjectAccessReview",
  },
  "autoscaling/v2beta1": { "1.25": "HorizontalPodAutoscaler" },
  "autoscaling/v2beta2": { "1.26": "HorizontalPodAutoscaler" },
  "batch/v1beta1": { "1.25": "CronJob" },
  "batch/v2alpha1": { "1.21": "CronJob" },
  "certificates.k8s.io/v1beta1": { "1.22": "CertificateSigningRequest" },
  "coordination.k8s.io/v1beta1": { "1.22": "Lease" },
  "discovery.k8s.io/v1beta1": { "1.25": "EndpointSlice" },
  "events.k8s.io/v1beta1": { "1.25": "Event" },
  "extensions/v1beta1": {
    "1.16": "DaemonSet Deployment NetworkPolicy PodSecurityPolicy ReplicaSet",
    "1.22": "Ingress",
  },
  "flowcontrol.apiserver.k8s.io/v1beta1": { "1.26": "FlowSchema PriorityLevelConfiguration" },
  "flowcontrol.apiserver.k8s.io/v1beta2": { "1.29": "FlowSchema PriorityLevelConfiguration" },
  "flowcontrol.apiserver.k8s.io/v1beta3": { "1.32": "FlowSchema PriorityLevelConfiguration" },
  "networking.k8s.io/v1beta1": { "1.22": "Ingress IngressClass" },
  "node.k8s.io/v1beta1": { "1.25": "RuntimeClass" },
  "policy/v1beta1": { "1.25": "PodDisruptionBudget PodSecurityPolicy" },
  "rbac.authorization.k8s.io/v1alpha1": { "1.22": "ClusterRole ClusterRoleBinding Role RoleBinding" },
  "rbac.authorization.k8s.io/v1beta1": { "1.22": "ClusterRole ClusterRoleBinding Role RoleBinding" },
  "scheduling.k8s.io/v1beta1": { "1.22": "PriorityClass" },
  "storage.k8s.io/v1beta1": {
    "1.22": "CSIDriver CSINode StorageClass VolumeAttachment",
    "1.27": "CSIStorageCapacity",
  },
};

/** The release of Kubernetes that removed `kind` from `apiVersion`; `undefined` when it never was there, or still is. */
export function removedIn(apiVersion: string, kind: string): string | undefined {
  const releases = Object.hasOwn(removed, apiVersion) ? removed[apiVersion] : undefined;
  return Object.entries(releases ?? {}).find(([, kinds]) => kinds.split(" ").includes(kind))?.[0];
}
