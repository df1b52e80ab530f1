import { type KubernetesObject, objectAt, objectsAt, selectorMatches, valueAt } from "@slipway/objects";
import { toleratesTaints } from "./taints.ts";

/** Returns the scheduler's reason if the pod's tolerations, node selector or affinity keep it off the node. */
export function findNodeMismatch(pod: KubernetesObject, node: KubernetesObject): string | undefined {
  if (valueAt(node, "spec", "unschedulable") === true) {
    const isTolerated = objectsAt(pod, "spec", "tolerations").some(
      ({ key }) => key === undefined || key === "node.kubernetes.io/unschedulable",
    );
    if (!isTolerated) return "node(s) were unschedulable";
  }
  if (!toleratesTaints(objectsAt(pod, "spec", "tolerations"), objectsAt(node, "spec", "taints"))) {
    return "node(s) had untolerated taint(s)";
  }
  const labels = node.metadata.labels ?? {};
  const fields = { "metadata.name": node.metadata.name ?? "" };
  const affinity = objectAt(pod, "spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution");
  const terms = objectsAt(affinity, "nodeSelectorTerms");
  const fits =
    selectorMatches({ matchLabels: objectAt(pod, "spec", "nodeSelector") }, labels) &&
    (terms.length === 0 ||
      terms.some(
        ({ matchExpressions = [], matchFields = [] }) =>
          selectorMatches({ matchExpressions }, labels) && selectorMatches({ matchExpressions: matchFields }, fields),
      ));
  return fits ? undefined : "node(s) didn't match Pod's node affinity/selector";
}
