/** Pods that a workload does not replace when its template changes. */
import { type KubernetesObject, numberAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keptPodsOf } from "@slipway/objects/facts";
import type { Finding } from "../../record/findings.ts";

/** Finds the pods that keep an old template. It goes by the workload's status, so it costs no request. */
export function findOldTemplatePods(workload: KubernetesObject): Finding | undefined {
  const kept = keptPodsOf(workload);
  const count = (name: string): number => numberAt(workload, "status", name) ?? 0;
  if (kept === undefined || count("observedGeneration") !== workload.metadata.generation) return undefined;
  const isPerNode = workload.kind === "DaemonSet";
  const all = count(isPerNode ? "currentNumberScheduled" : "replicas");
  const old = Math.min(all - count(isPerNode ? "updatedNumberScheduled" : "updatedReplicas"), kept.most);
  return old > 0
    ? { reason: "OldTemplate", child: refOf(workload), old: String(old), all: String(all), why: kept.why }
    : undefined;
}
