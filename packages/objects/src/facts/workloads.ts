import type { GroupKind } from "../manifests/weights.ts";
import { conditionOf } from "../meta/condition.ts";
import type { KubernetesObject } from "../meta/object.ts";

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

export function isCompleteJob(object: KubernetesObject | undefined): boolean {
  return object?.kind === "Job" && conditionOf(object, "Complete")?.status === "True";
}
