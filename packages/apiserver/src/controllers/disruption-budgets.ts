import type { CachedClient } from "@slipway/controller";
import { type Controller, controllerOf, keyOf } from "@slipway/controller";
import {
  deployments,
  disruptionBudgets,
  pods,
  replicaSets,
  replicationControllers,
  statefulSets,
} from "@slipway/controller/kinds";
import {
  formatTime,
  type GroupVersionKind,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  selectorMatches,
  textAt,
  textMapAt,
  valueAt,
  withCondition,
} from "@slipway/objects";
import { isOver, isReady } from "./pods.ts";
import { replicasOf, shareOf } from "./rollout.ts";

/** An eviction is considered abandoned if the pod has not been deleted within this time. */
const evictionMs = 120_000;

/** Computes how many disruptions each PodDisruptionBudget currently allows. */
export const disruptionController: Controller = {
  name: "disruption-controller",
  watches: [
    { kind: disruptionBudgets },
    {
      kind: pods,
      mapToKeys: ({ metadata }, cluster) =>
        cluster
          .objects(disruptionBudgets)
          .in(metadata.namespace ?? "")
          .filter((budget) => covers(budget, metadata.labels ?? {}))
          .map(keyOf),
    },
  ],
  async reconcile({ namespace, name }, cluster) {
    const budget = cluster.objects(disruptionBudgets).get(namespace, name);
    if (budget === undefined) return undefined;
    const now = cluster.host.now();
    const covered = cluster
      .objects(pods)
      .in(namespace)
      .filter((pod) => covers(budget, pod.metadata.labels ?? {}) && !isOver(pod));
    const evicted = Object.entries(textMapAt(budget, "status", "disruptedPods")).filter(([pod, time]) => {
      const present = covered.find(({ metadata }) => metadata.name === pod);
      const isWaiting = present !== undefined && present.metadata.deletionTimestamp === undefined;
      return isWaiting && Date.parse(time) + evictionMs > now.getTime();
    });
    const names = new Set(evicted.map(([pod]) => pod));
    const healthy = covered.filter(
      (pod) => isReady(pod) && pod.metadata.deletionTimestamp === undefined && !names.has(pod.metadata.name ?? ""),
    ).length;
    const { expected, desired } = wantedPods(cluster, budget, covered);
    const allowed = expected > 0 ? Math.max(0, healthy - desired) : 0;
    const observedGeneration = budget.metadata.generation;
    const condition = {
      type: "DisruptionAllowed",
      status: allowed > 0 ? "True" : "False",
      observedGeneration,
      reason: allowed > 0 ? "SufficientPods" : "InsufficientPods",
      message: "",
    } as const;
    await cluster.writeStatus(budget, {
      observedGeneration,
      ...(evicted.length === 0 ? {} : { disruptedPods: Object.fromEntries(evicted) }),
      disruptionsAllowed: allowed,
      currentHealthy: healthy,
      desiredHealthy: desired,
      expectedPods: expected,
      conditions: withCondition(objectsAt(budget, "status", "conditions"), condition, formatTime(now)),
    });
    return evicted.length === 0 ? undefined : evictionMs;
  },
};

function covers(budget: KubernetesObject, labels: Readonly<Record<string, string>>): boolean {
  return (
    valueAt(budget, "spec", "selector") !== undefined && selectorMatches(objectAt(budget, "spec", "selector"), labels)
  );
}

const scalable: Readonly<Record<string, GroupVersionKind>> = {
  Deployment: deployments,
  ReplicaSet: replicaSets,
  ReplicationController: replicationControllers,
  StatefulSet: statefulSets,
};

/** Percentages and `maxUnavailable` refer to the workloads' desired replicas, not to the number of existing pods. */
function wantedPods(
  cluster: CachedClient,
  budget: KubernetesObject,
  covered: readonly KubernetesObject[],
): { readonly expected: number; readonly desired: number } {
  const least = valueAt(budget, "spec", "minAvailable");
  const missing = valueAt(budget, "spec", "maxUnavailable");
  if (missing === undefined && typeof least !== "string") {
    return { expected: covered.length, desired: numberAt(budget, "spec", "minAvailable") ?? 1 };
  }
  const workloads = new Map<string, number>();
  for (const pod of covered) {
    const workload = workloadOf(cluster, pod);
    if (workload !== undefined) workloads.set(workload.metadata.uid ?? "", replicasOf(workload));
  }
  const expected = [...workloads.values()].reduce((sum, replicas) => sum + replicas, 0);
  return missing === undefined
    ? { expected, desired: shareOf(least, expected, Math.ceil) }
    : { expected, desired: Math.max(0, expected - shareOf(missing, expected, Math.ceil)) };
}

/** Follows controller references up to the topmost scalable workload. */
function workloadOf(cluster: CachedClient, object: KubernetesObject): KubernetesObject | undefined {
  const owner = controllerOf(object);
  const kind = scalable[owner?.kind ?? ""];
  if (owner === undefined || kind === undefined) return undefined;
  const found = cluster.objects(kind).get(textAt(object, "metadata", "namespace"), owner.name);
  return found && (workloadOf(cluster, found) ?? found);
}
