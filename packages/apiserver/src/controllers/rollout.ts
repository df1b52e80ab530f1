import {
  conditionOf,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import { createdAt } from "./pods.ts";

/** Pure functions that compute the replica counts and status of a Deployment's rollout. */

export function replicasOf(object: KubernetesObject): number {
  return numberAt(object, "spec", "replicas") ?? 0;
}

function sum(sets: readonly KubernetesObject[], count: (set: KubernetesObject) => number): number {
  return sets.reduce((total, set) => total + count(set), 0);
}

const counted =
  (name: string) =>
  (set: KubernetesObject): number =>
    numberAt(set, "status", name) ?? 0;

/** Resolves an integer, or a percentage of `total` such as `25%`. */
export function shareOf(value: JsonValue | undefined, total: number, round: (share: number) => number): number {
  if (typeof value === "string") return round((Number.parseInt(value, 10) * total) / 100);
  return Number(value ?? 0);
}

export interface Limits {
  /** `maxSurge` as a number of pods. */
  readonly surge: number;
  /** `maxUnavailable` as a number of pods. */
  readonly unavailable: number;
}

/** @see Kubernetes, ResolveFenceposts in pkg/controller/deployment/util */
export function limitsOf(deployment: KubernetesObject): Limits {
  const replicas = replicasOf(deployment);
  if (textAt(deployment, "spec", "strategy", "type") === "Recreate") return { surge: 0, unavailable: 0 };
  const settings = objectAt(deployment, "spec", "strategy", "rollingUpdate");
  const surge = shareOf(settings.maxSurge, replicas, Math.ceil);
  const unavailable = Math.min(shareOf(settings.maxUnavailable, replicas, Math.floor), replicas);
  return { surge, unavailable: surge === 0 && unavailable === 0 ? 1 : unavailable };
}

/** How many pods the new ReplicaSet may have now. */
export function newReplicas(
  deployment: KubernetesObject,
  sets: readonly KubernetesObject[],
  current: KubernetesObject | undefined,
): number {
  const wanted = replicasOf(deployment);
  if (textAt(deployment, "spec", "strategy", "type") === "Recreate") return wanted;
  const present = current === undefined ? 0 : replicasOf(current);
  if (present >= wanted) return wanted;
  const room = wanted + limitsOf(deployment).surge - sum(sets, replicasOf);
  return present + Math.max(0, Math.min(room, wanted - present));
}

/** Returns the new size of each old ReplicaSet that can be scaled down. */
export function oldReplicas(
  deployment: KubernetesObject,
  current: KubernetesObject,
  old: readonly KubernetesObject[],
): ReadonlyMap<KubernetesObject, number> {
  const least = replicasOf(deployment) - limitsOf(deployment).unavailable;
  const all = [...old, current];
  const missing = replicasOf(current) - counted("availableReplicas")(current);
  const kept = new Map<KubernetesObject, number>();
  let spare = sum(all, replicasOf) - least - missing;
  const keep = (set: KubernetesObject, fewer: number): void => {
    if (fewer <= 0) return;
    kept.set(set, (kept.get(set) ?? replicasOf(set)) - fewer);
  };
  const oldestFirst = old.toSorted((a, b) => createdAt(a) - createdAt(b));
  for (const set of oldestFirst) {
    const unhealthy = Math.min(replicasOf(set) - counted("availableReplicas")(set), Math.max(0, spare));
    keep(set, unhealthy);
    spare -= Math.max(0, unhealthy);
  }
  let healthy = sum(all, counted("availableReplicas")) - least;
  for (const set of oldestFirst) {
    const fewer = Math.min(kept.get(set) ?? replicasOf(set), Math.max(0, healthy));
    keep(set, fewer);
    healthy -= fewer;
  }
  return kept;
}

/** Scales the ReplicaSets of an ongoing rollout in proportion to their sizes. */
export function proportionalReplicas(
  deployment: KubernetesObject,
  sets: readonly KubernetesObject[],
): ReadonlyMap<KubernetesObject, number> {
  const wanted = replicasOf(deployment);
  const most = wanted === 0 ? 0 : wanted + limitsOf(deployment).surge;
  const present = sum(sets, replicasOf);
  let left = most - present;
  const bySize = sets.toSorted(
    (a, b) => replicasOf(b) - replicasOf(a) || Math.sign(left) * (createdAt(b) - createdAt(a)),
  );
  const sizes = new Map<KubernetesObject, number>();
  for (const set of bySize) {
    const before = Number(noteOf(set, maxReplicasNote)) || present || 1;
    const exact = (replicasOf(set) * most) / before - replicasOf(set);
    const rounded = Math.round(exact);
    const share = left > 0 ? Math.min(Math.max(rounded, 0), left) : Math.max(Math.min(rounded, 0), left);
    sizes.set(set, replicasOf(set) + share);
    left -= share;
  }
  const [largest] = bySize;
  if (largest !== undefined) sizes.set(largest, Math.max(0, (sizes.get(largest) ?? 0) + left));
  return sizes;
}

export const revisionNote = "deployment.kubernetes.io/revision";
export const historyNote = "deployment.kubernetes.io/revision-history";
export const desiredReplicasNote = "deployment.kubernetes.io/desired-replicas";
export const maxReplicasNote = "deployment.kubernetes.io/max-replicas";

export function noteOf({ metadata }: KubernetesObject, name: string): string {
  return metadata.annotations?.[name] ?? "";
}

/** Returns a bigint, because revisions are int64 in Kubernetes. */
export function revisionOf(object: KubernetesObject): bigint {
  const note = noteOf(object, revisionNote);
  return /^\d{1,19}$/.test(note) ? BigInt(note) : 0n;
}

/** The replica counts of a Deployment's status, in Kubernetes' field order. */
function countsOf(
  deployment: KubernetesObject,
  sets: readonly KubernetesObject[],
  current: KubernetesObject | undefined,
): JsonObject {
  const available = sum(sets, counted("availableReplicas"));
  const counts: Readonly<Record<string, number>> = {
    replicas: sum(sets, counted("replicas")),
    updatedReplicas: current === undefined ? 0 : counted("replicas")(current),
    readyReplicas: sum(sets, counted("readyReplicas")),
    availableReplicas: available,
    unavailableReplicas: Math.max(0, sum(sets, replicasOf) - available),
  };
  return {
    observedGeneration: deployment.metadata.generation,
    ...Object.fromEntries(Object.entries(counts).filter(([, count]) => count !== 0)),
    terminatingReplicas: sum(sets, counted("terminatingReplicas")),
  };
}

/** Adds or replaces a condition. A changed condition moves to the end of the list. */
export function withDeploymentCondition(
  conditions: readonly JsonObject[],
  { type, status, reason, message }: Readonly<Record<"type" | "status" | "reason" | "message", string>>,
  now: string,
): readonly JsonObject[] {
  const before = conditions.find((each) => each.type === type);
  if (before?.status === status && before.reason === reason) return conditions;
  const lastTransitionTime = before?.status === status ? (before.lastTransitionTime ?? now) : now;
  const next = { type, status, lastUpdateTime: now, lastTransitionTime, reason, message };
  return [...conditions.filter((each) => each !== before), next];
}

/** Whether all replicas are up to date and available. */
export function isComplete(deployment: KubernetesObject, counts: JsonObject): boolean {
  const wanted = replicasOf(deployment);
  return ["replicas", "updatedReplicas", "availableReplicas"].every((name) => (counts[name] ?? 0) === wanted);
}

function isProgressing(deployment: KubernetesObject, counts: JsonObject): boolean {
  const [before, after] = [(name: string) => counted(name)(deployment), (name: string) => numberAt(counts, name) ?? 0];
  return (
    after("updatedReplicas") > before("updatedReplicas") ||
    after("replicas") - after("updatedReplicas") < before("replicas") - before("updatedReplicas") ||
    after("readyReplicas") > before("readyReplicas") ||
    after("availableReplicas") > before("availableReplicas")
  );
}

/**
 * Returns a Deployment's status and the time left until its progress deadline.
 *
 * @see Kubernetes, syncRolloutStatus and calculateStatus in pkg/controller/deployment
 */
export function rolloutStatus(
  deployment: KubernetesObject,
  sets: readonly KubernetesObject[],
  current: KubernetesObject | undefined,
  now: Date,
): { readonly status: JsonObject; readonly overdueInMs: number | undefined } {
  const time = `${now.toISOString().slice(0, 19)}Z`;
  const counts = countsOf(deployment, sets, current);
  const isAvailable =
    (numberAt(counts, "availableReplicas") ?? 0) >= replicasOf(deployment) - limitsOf(deployment).unavailable;
  let conditions = withDeploymentCondition(
    objectsAt(deployment, "status", "conditions"),
    isAvailable
      ? {
          type: "Available",
          status: "True",
          reason: "MinimumReplicasAvailable",
          message: "Deployment has minimum availability.",
        }
      : {
          type: "Available",
          status: "False",
          reason: "MinimumReplicasUnavailable",
          message: "Deployment does not have minimum availability.",
        },
    time,
  );
  const failure = sets.map((set) => conditionOf(set, "ReplicaFailure")).find((each) => each !== undefined);
  if (failure === undefined) conditions = conditions.filter(({ type }) => type !== "ReplicaFailure");
  else {
    const [reason, message] = [textAt(failure, "reason"), textAt(failure, "message")];
    conditions = withDeploymentCondition(conditions, { type: "ReplicaFailure", status: "True", reason, message }, time);
  }
  const deadline = numberAt(deployment, "spec", "progressDeadlineSeconds");
  const isPaused = valueAt(deployment, "spec", "paused") === true;
  const progress = conditionOf(deployment, "Progressing");
  const isDone = counts.replicas === counts.updatedReplicas && progress?.reason === "NewReplicaSetAvailable";
  let overdueInMs: number | undefined;
  if (deadline !== undefined && !isPaused && !isDone) {
    const name =
      current === undefined ? `Deployment "${deployment.metadata.name}"` : `ReplicaSet "${current.metadata.name}"`;
    const set = (status: string, reason: string, what: string): void => {
      const condition = { type: "Progressing", status, reason, message: `${name} ${what}` };
      conditions = withDeploymentCondition(conditions, condition, time);
    };
    const since = Date.parse(textAt(progress, "lastUpdateTime"));
    overdueInMs = Number.isNaN(since) ? undefined : since + deadline * 1000 - now.getTime();
    if (isComplete(deployment, counts)) {
      set("True", "NewReplicaSetAvailable", "has successfully progressed.");
      overdueInMs = undefined;
    } else if (isProgressing(deployment, counts)) {
      // Any progress resets the deadline.
      const others = conditions.filter(({ type }) => type !== "Progressing");
      const since = progress?.status === "True" ? (progress.lastTransitionTime ?? time) : time;
      const message = `${name} is progressing.`;
      const moved = { type: "Progressing", status: "True", lastUpdateTime: time, lastTransitionTime: since };
      conditions = [...others, { ...moved, reason: "ReplicaSetUpdated", message }];
      overdueInMs = deadline * 1000;
    } else if (overdueInMs !== undefined && overdueInMs <= 0) {
      set("False", "ProgressDeadlineExceeded", "has timed out progressing.");
      overdueInMs = undefined;
    }
  }
  return { status: { ...counts, conditions }, overdueInMs };
}
