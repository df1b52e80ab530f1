import {
  isJsonArray,
  isJsonObject,
  type JsonValue,
  type KubernetesObject,
  valueAt,
  withValueAt,
} from "@slipway/objects";

const podFields = [
  "schedulingGroup",
  "volumes.projected.sources.clusterTrustBundle",
  "volumes.projected.sources.podCertificate",
  "containers.lifecycle.stopSignal",
  "initContainers.lifecycle.stopSignal",
];
const podFieldsAt = (spec: string): string[] => podFields.map((field) => `${spec}.${field}`);
const templateFields = podFieldsAt("spec.template.spec");

/** Fields whose feature gates are disabled by default, by type. A path through a list applies to all its items. */
const gatedFields: Readonly<Record<string, readonly string[]>> = {
  "apps.v1.DaemonSet": templateFields,
  "apps.v1.Deployment": templateFields,
  "apps.v1.ReplicaSet": templateFields,
  "apps.v1.StatefulSet": [...templateFields, "spec.updateStrategy.rollingUpdate.maxUnavailable"],
  "batch.v1.CronJob": podFieldsAt("spec.jobTemplate.spec.template.spec"),
  "batch.v1.Job": templateFields,
  "coordination.v1.Lease": ["spec.strategy", "spec.preferredHolder"],
  "core.v1.Pod": podFieldsAt("spec"),
  "core.v1.PodTemplate": podFieldsAt("template.spec"),
  "core.v1.ReplicationController": templateFields,
  "storage.v1.CSIDriver": ["spec.preventPodSchedulingIfMissing"],
};

/** Returns a function that drops the gated fields of a type, except those that the stored object already uses. */
export function gatedFieldFilter(type: string): (object: KubernetesObject, old?: KubernetesObject) => KubernetesObject {
  const paths = (gatedFields[type] ?? []).map((path) => path.split("."));
  return (object, old) =>
    paths.filter((path) => has(object, path) && !has(old, path)).reduce<JsonValue>(without, object) as KubernetesObject;
}

/**
 * A server refuses a StatefulSet's strategy `Recreate` unless a gate of Kubernetes 1.37 is on. A check without a cluster cannot know
 * that, so it judges the object as one with `OnDelete`, which has the same rules.
 */
export function withoutGatedValues(object: KubernetesObject, type: string): KubernetesObject {
  const path = ["spec", "updateStrategy", "type"];
  if (type !== "apps.v1.StatefulSet" || valueAt(object, ...path) !== "Recreate") return object;
  return withValueAt(object, path, "OnDelete") as KubernetesObject; // the same identity
}

function has(value: JsonValue | undefined, path: readonly string[], depth = 0): boolean {
  const name = path[depth];
  if (value === undefined || name === undefined) return value !== undefined;
  if (isJsonArray(value)) return value.some((item) => has(item, path, depth));
  return has(valueAt(value, name), path, depth + 1);
}

function without(value: JsonValue, path: readonly string[]): JsonValue {
  if (isJsonArray(value)) return value.map((item) => without(item, path));
  if (!isJsonObject(value) || !has(value, path)) return value;
  const [name = "", ...rest] = path;
  const member = rest.length === 0 ? undefined : without(value[name] ?? null, rest);
  // Kubernetes also drops a lifecycle that held nothing but the stop signal.
  const isEmptied = name === "lifecycle" && Object.keys(member ?? {}).length === 0;
  return withValueAt(value, [name], isEmptied ? undefined : member);
}
