/** Reading objects of a cluster in tests. */
import { conditionOf, type KubernetesObject } from "@slipway/objects";

// biome-ignore lint/suspicious/noExplicitAny: tests read deep into objects
export type Live = KubernetesObject & Record<string, any>;

export const kinds = {
  claim: { group: "", version: "v1", kind: "PersistentVolumeClaim" },
  configMap: { group: "", version: "v1", kind: "ConfigMap" },
  crd: { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" },
  deployment: { group: "apps", version: "v1", kind: "Deployment" },
  event: { group: "", version: "v1", kind: "Event" },
  job: { group: "batch", version: "v1", kind: "Job" },
  pod: { group: "", version: "v1", kind: "Pod" },
  revision: { group: "apps", version: "v1", kind: "ControllerRevision" },
  secret: { group: "", version: "v1", kind: "Secret" },
  service: { group: "", version: "v1", kind: "Service" },
  statefulSet: { group: "apps", version: "v1", kind: "StatefulSet" },
} as const;

/** `True Ready`, about the present spec. */
export function stateOf(object: KubernetesObject | undefined): string {
  const ready = conditionOf(object, "Ready");
  if (ready === undefined || ready.observedGeneration !== object?.metadata.generation) return "not reconciled";
  return `${ready.status} ${ready.reason}${conditionOf(object, "Stalled")?.status === "True" ? ", stalled" : ""}`;
}

export const messageOf = (object: KubernetesObject | undefined): string => `${conditionOf(object, "Ready")?.message}`;
