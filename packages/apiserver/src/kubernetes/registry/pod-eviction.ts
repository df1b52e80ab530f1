import {
  ApiStatusError,
  badRequest,
  failure,
  forbidden,
  formatTime,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  type StatusCause,
  selectorMatches,
  textAt,
  textMapAt,
  textsAt,
  unclassified,
  valueAt,
} from "@slipway/objects";
import type { Task } from "../../generic/kinds/objects.ts";
import { withPodCondition } from "./pod-conditions.ts";

/** Reads and writes PodDisruptionBudgets. */
export interface DisruptionBudgets {
  list(task: Task): Promise<readonly KubernetesObject[]>;
  /** @throws {ApiStatusError} `Conflict` */
  write(task: Task, budget: KubernetesObject): Promise<void>;
}

/** @see Kubernetes, EvictionREST in pkg/registry/core/pod */
export async function evictPod(task: Task, budgets: DisruptionBudgets, now: () => Date): Promise<void> {
  const eviction = await task.readBody();
  if (eviction.metadata.name !== task.key.name) {
    throw badRequest("name in URL does not match name in Eviction object");
  }
  const pod = await task.read();
  const isIdle = ["Succeeded", "Failed", "Pending"].includes(textAt(pod, "status", "phase"));
  if (!isIdle && pod.metadata.deletionTimestamp === undefined) await takeFromBudget(task, pod, budgets, now());
  const reason = {
    type: "DisruptionTarget",
    status: "True",
    reason: "EvictionByEvictionAPI",
    message: "Eviction API: evicting",
  };
  const isDry = task.dryRun || textsAt(eviction, "deleteOptions", "dryRun").includes("All");
  if (!isDry) await task.change((present) => withPodCondition(present, reason, now()));
  await task.remove({ ...objectAt(eviction, "deleteOptions"), dryRun: isDry });
}

async function takeFromBudget(task: Task, pod: KubernetesObject, budgets: DisruptionBudgets, now: Date): Promise<void> {
  const { name = "", labels = {} } = pod.metadata;
  const [budget, ...others] = (await budgets.list(task)).filter(({ spec }) => {
    const selector = valueAt(spec, "selector");
    return selector !== undefined && selectorMatches(objectAt(selector), labels);
  });
  if (budget === undefined) return;
  if (others.length > 0) {
    throw unclassified(
      "This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.",
    );
  }
  const status = objectAt(budget, "status");
  const [healthy, wanted] = [numberAt(status, "currentHealthy") ?? 0, numberAt(status, "desiredHealthy") ?? 0];
  const isReady = objectsAt(pod, "status", "conditions").some(
    (each) => each.type === "Ready" && each.status === "True",
  );
  const mayGoSick = textAt(budget, "spec", "unhealthyPodEvictionPolicy") === "AlwaysAllow";
  if (!isReady && (mayGoSick || (healthy >= wanted && wanted > 0))) return;
  const own = `The disruption budget ${budget.metadata.name}`;
  if ((numberAt(status, "observedGeneration") ?? 0) < (budget.metadata.generation ?? 0)) {
    throw tooMany(`${own} is still being processed by the server.`, 10);
  }
  const allowed = numberAt(status, "disruptionsAllowed") ?? 0;
  if (allowed < 0) {
    const resource = { group: "policy", resource: "poddisruptionbudget" };
    throw forbidden(resource, budget.metadata.name ?? "", "pdb disruptions allowed is negative");
  }
  if (allowed === 0) {
    const isShort = healthy <= wanted;
    const why = isShort
      ? `needs ${wanted} healthy pods and has ${healthy} currently`
      : "does not allow evicting pods currently";
    throw tooMany(`${own} ${why}`, 0);
  }
  if (task.dryRun) return;
  const disruptedPods = { ...textMapAt(status, "disruptedPods"), [name]: formatTime(now) };
  await budgets.write(task, { ...budget, status: { ...status, disruptionsAllowed: allowed - 1, disruptedPods } });
}

function tooMany(message: string, retryAfterSeconds: number): ApiStatusError {
  const cause: StatusCause = { reason: "DisruptionBudget", message };
  const details = { causes: [cause], ...(retryAfterSeconds === 0 ? {} : { retryAfterSeconds }) };
  const text = "Cannot evict pod as it would violate the pod's disruption budget.";
  return new ApiStatusError(failure("TooManyRequests", text, details));
}
