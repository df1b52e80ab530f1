import { type GroupKind, isJsonObject, type JsonObject, memberAt } from "@slipway/objects";
import type { Target } from "./target.ts";

const TEMPLATE = ["spec", "template"] as const;

const podTemplatePaths: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ["/Pod", []],
  ["/ReplicationController", TEMPLATE],
  ["apps/DaemonSet", TEMPLATE],
  ["apps/Deployment", TEMPLATE],
  ["apps/ReplicaSet", TEMPLATE],
  ["apps/StatefulSet", TEMPLATE],
  ["batch/CronJob", ["spec", "jobTemplate", ...TEMPLATE]],
  ["batch/Job", TEMPLATE],
]);

/** Where objects of a kind describe their pods. `undefined` if they have none. */
export function podTemplatePath({ group, kind }: GroupKind): readonly string[] | undefined {
  return podTemplatePaths.get(`${group}/${kind}`);
}

export function isWorkload(kind: GroupKind): boolean {
  return podTemplatePath(kind) !== undefined;
}

/** Whether the pods of a kind keep running, and are replaced when their template changes. */
export function rollsOut({ group, kind }: GroupKind): boolean {
  return group === "apps" && (kind === "Deployment" || kind === "StatefulSet" || kind === "DaemonSet");
}

export function isJob({ group, kind }: GroupKind): boolean {
  return group === "batch" && kind === "Job";
}

export function isService({ group, kind }: GroupKind): boolean {
  return group === "" && kind === "Service";
}

/** The workloads whose pods a Service selects. */
export function backendsOf(service: Target, targets: readonly Target[]): readonly Target[] {
  const selector = memberAt(service.body, "spec", "selector");
  const wanted = isJsonObject(selector) ? Object.entries(selector) : [];
  if (wanted.length === 0) return [];
  return targets.filter(({ ref, body }) => {
    const path = ref.namespace === service.ref.namespace ? podTemplatePath(ref) : undefined;
    const labels = path && memberAt(body, ...path, "metadata", "labels");
    return isJsonObject(labels) && wanted.every(([key, value]) => labels[key] === value);
  });
}

/** `Deployment/web` for a HorizontalPodAutoscaler, or for an object that stands for one, such as KEDA's ScaledObject. */
export function scaleTargetOf(autoscaler: JsonObject): string | undefined {
  const reference = memberAt(autoscaler, "spec", "scaleTargetRef");
  return isJsonObject(reference) ? `${reference.kind ?? "Deployment"}/${reference.name}` : undefined;
}
