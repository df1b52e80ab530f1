import { conditionOf, type KubernetesObject, textAt } from "@slipway/objects";
import type { Findings } from "../../record/findings.ts";
import { hasLostRight } from "../../release/stored/instance.ts";

/** Notes that an instance worked until its kind lost a right. A sync may change the roles before or after the definition. */
export function findLostRight(instance: KubernetesObject, revision: string | undefined, findings: Findings): Findings {
  const isDropped = findings.some(({ reason }) => reason === "RightDropped");
  const isForbidden = findings.some(({ reason, fault }) => reason === "WatchForbidden" || fault === "authorization");
  if (!(isDropped || isForbidden) || revision !== textAt(instance, "status", "revision")) return [];
  const ready = conditionOf(instance, "Ready");
  // An edit may ask for something that the kind's role has never allowed.
  const isByEdit = !isDropped && ready?.observedGeneration !== instance.metadata.generation;
  return hasLostRight(instance) || (ready?.status !== "False" && !isByEdit) ? [{ reason: "RightLost" }] : [];
}
