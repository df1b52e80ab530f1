import type { CachedClient, Controller } from "@slipway/controller";
import { claimObjects, owns } from "@slipway/controller";
import { pods, replicaSets, replicationControllers } from "@slipway/controller/kinds";
import {
  conditionOf,
  formatTime,
  type GroupVersionKind,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  selectorMatches,
  textMapAt,
} from "@slipway/objects";
import { byUse, countAvailable, createPod, isActive, isOver, isReady, podFromTemplate, podsPerRound } from "./pods.ts";

/** Maintains the desired number of pods for each ReplicaSet. */
export const replicaSetController: Controller = replicaController("replicaset-controller", replicaSets, (owner) =>
  objectAt(owner, "spec", "selector"),
);

/** Like `replicaSetController`, but a ReplicationController's selector is a plain label map. */
export const replicationController: Controller = replicaController(
  "replication-controller",
  replicationControllers,
  (owner) => ({ matchLabels: textMapAt(owner, "spec", "selector") }),
);

/** @see Kubernetes, pkg/controller/replicaset */
function replicaController(
  component: string,
  kind: GroupVersionKind,
  selectorOf: (owner: KubernetesObject) => JsonObject,
): Controller {
  return {
    name: component,
    watches: [{ kind }, owns(pods, kind, selectorOf)],
    async reconcile({ namespace, name }, cluster) {
      const owner = cluster.objects(kind).get(namespace, name);
      if (owner === undefined) return undefined;
      const claimed = await claimObjects(cluster, pods, owner, selectorOf(owner));
      const active = claimed.filter(isActive);
      const failure =
        owner.metadata.deletionTimestamp === undefined ? await keepCount(cluster, component, owner, active) : undefined;
      const { status, nextMs } = statusOf(owner, claimed, failure, cluster.host.now());
      await cluster.writeStatus(owner, status);
      if (failure !== undefined) throw failure.error;
      return nextMs;
    },
  };
}

interface Failure {
  readonly reason: "FailedCreate" | "FailedDelete";
  readonly error: unknown;
}

/** Creates missing pods or deletes surplus ones. */
async function keepCount(
  cluster: CachedClient,
  component: string,
  owner: KubernetesObject,
  active: readonly KubernetesObject[],
): Promise<Failure | undefined> {
  const missing = (numberAt(owner, "spec", "replicas") ?? 0) - active.length;
  for (let count = 0; count < Math.min(missing, podsPerRound); count++) {
    try {
      await createPod(cluster, owner, podFromTemplate(owner, objectAt(owner, "spec", "template")), component);
    } catch (error) {
      return { reason: "FailedCreate", error };
    }
  }
  for (const pod of active.toSorted(byUse).slice(0, Math.max(0, -missing))) {
    await cluster.delete(pod);
    await cluster.recordEvent(owner, {
      reason: "SuccessfulDelete",
      message: `Deleted pod: ${pod.metadata.name}`,
      component,
    });
  }
  return undefined;
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** As in Kubernetes, the counts predate this reconcile's creations and deletions. The next reconcile updates them. */
function statusOf(
  owner: KubernetesObject,
  claimed: readonly KubernetesObject[],
  failure: Failure | undefined,
  now: Date,
): { readonly status: JsonObject; readonly nextMs: number | undefined } {
  const active = claimed.filter(isActive);
  const labels = { matchLabels: textMapAt(owner, "spec", "template", "metadata", "labels") };
  const { available, nextMs } = countAvailable(active, numberAt(owner, "spec", "minReadySeconds") ?? 0, now);
  const ending = claimed.filter((pod) => pod.metadata.deletionTimestamp !== undefined && !isOver(pod)).length;
  const others = objectsAt(owner, "status", "conditions").filter(({ type }) => type !== "ReplicaFailure");
  const before = conditionOf(owner, "ReplicaFailure");
  // Keep the first message. Each attempt names a different pod, and a status change would trigger an immediate retry.
  const failed = failure && {
    type: "ReplicaFailure",
    status: "True",
    lastTransitionTime: formatTime(now),
    reason: failure.reason,
    message: messageOf(failure.error),
  };
  const conditions = failed === undefined ? others : [...others, before ?? failed];
  const status = {
    replicas: active.length,
    ...positive({
      fullyLabeledReplicas: active.filter(({ metadata }) => selectorMatches(labels, metadata.labels ?? {})).length,
      readyReplicas: active.filter(isReady).length,
      availableReplicas: available,
    }),
    ...(owner.kind === "ReplicaSet" ? { terminatingReplicas: ending } : {}),
    observedGeneration: owner.metadata.generation,
    ...(conditions.length === 0 ? {} : { conditions }),
  };
  return { status, nextMs };
}

/** Drops zero counts, which Kubernetes omits. */
export function positive(counts: Readonly<Record<string, number>>): Readonly<Record<string, number>> {
  return Object.fromEntries(Object.entries(counts).filter(([, count]) => count !== 0));
}
