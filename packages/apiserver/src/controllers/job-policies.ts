import {
  conditionOf,
  type JsonObject,
  type KubernetesObject,
  listAt,
  numberAt,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { IndexSet } from "./indexes.ts";
import { containerStatusesOf, isActive } from "./pods.ts";

/** Pure functions that decide when a Job succeeds or fails. */

export interface JobCounts {
  readonly succeeded: number;
  readonly failed: number;
  readonly completedIndexes: IndexSet;
  readonly failedIndexes: IndexSet;
}

export type JobCondition = Readonly<Record<"type" | "reason" | "message", string>>;

/** What `podFailurePolicy` says about a failed pod: `FailJob`, `FailIndex`, `Ignore` or `Count`. */
export function failureAction(
  job: KubernetesObject,
  pod: KubernetesObject,
): Readonly<Record<"action" | "message", string>> {
  for (const [index, rule] of objectsAt(job, "spec", "podFailurePolicy", "rules").entries()) {
    const fact = matchExitCode(rule, pod) ?? matchCondition(rule, pod);
    const action = textAt(rule, "action");
    if (fact !== undefined) return { action, message: `${fact} matching ${action} rule at index ${index}` };
  }
  return { action: "Count", message: "" };
}

function matchExitCode({ onExitCodes: rule }: JsonObject, { metadata, status }: KubernetesObject): string | undefined {
  if (rule === undefined) return undefined;
  for (const container of [...objectsAt(status, "containerStatuses"), ...objectsAt(status, "initContainerStatuses")]) {
    const code = numberAt(container, "state", "terminated", "exitCode") ?? 0;
    if (code === 0 || !["", container.name].includes(textAt(rule, "containerName"))) continue;
    if (listAt(rule, "values").includes(code) === (textAt(rule, "operator") === "In")) {
      return `Container ${container.name} for pod ${metadata.namespace}/${metadata.name} failed with exit code ${code}`;
    }
  }
  return undefined;
}

function matchCondition(rule: JsonObject, pod: KubernetesObject): string | undefined {
  const found = objectsAt(rule, "onPodConditions").find(
    ({ type, status = "True" }) => conditionOf(pod, String(type))?.status === status,
  );
  return found && `Pod ${pod.metadata.namespace}/${pod.metadata.name} has condition ${found.type}`;
}

/** The condition `FailureTarget` or `SuccessCriteriaMet`, once the outcome of the Job is certain. */
export function outcomeOf(
  job: KubernetesObject,
  pods: readonly KubernetesObject[],
  counts: JobCounts,
  now: Date,
): JobCondition | undefined {
  const known = conditionOf(job, "SuccessCriteriaMet") ?? conditionOf(job, "FailureTarget");
  if (known?.status === "True")
    return { type: textAt(known, "type"), reason: textAt(known, "reason"), message: textAt(known, "message") };
  const failure = podFailure(job, pods, counts) ?? deadlineFailure(job, now) ?? indexFailure(job, counts);
  const [reason, message = ""] = failure ?? success(job, pods, counts) ?? [];
  return reason === undefined ? undefined : { type: failure ? "FailureTarget" : "SuccessCriteriaMet", reason, message };
}

type Finding = readonly [reason: string, message: string] | undefined;

function podFailure(job: KubernetesObject, pods: readonly KubernetesObject[], { failed }: JobCounts): Finding {
  const fatal = pods
    .filter((pod) => textAt(pod, "status", "phase") === "Failed")
    .map((pod) => failureAction(job, pod))
    .find(({ action }) => action === "FailJob");
  if (fatal !== undefined) return ["PodFailurePolicy", fatal.message];
  const restarts = pods
    .filter((pod) => textAt(pod, "spec", "restartPolicy") === "OnFailure")
    .flatMap(containerStatusesOf)
    .reduce((sum, container) => sum + (numberAt(container, "restartCount") ?? 0), 0);
  const limit = numberAt(job, "spec", "backoffLimit") ?? 6;
  const isExceeded = failed > limit || (restarts > 0 && restarts >= limit);
  return isExceeded ? ["BackoffLimitExceeded", "Job has reached the specified backoff limit"] : undefined;
}

/** Milliseconds until `activeDeadlineSeconds` is reached; infinite without a deadline or a start time. */
export function untilDeadline(job: KubernetesObject, now: Date): number {
  const seconds = numberAt(job, "spec", "activeDeadlineSeconds");
  const start = textAt(job, "status", "startTime");
  return seconds === undefined || start === ""
    ? Number.POSITIVE_INFINITY
    : Date.parse(start) + seconds * 1000 - now.getTime();
}

function deadlineFailure(job: KubernetesObject, now: Date): Finding {
  return untilDeadline(job, now) <= 0
    ? ["DeadlineExceeded", "Job was active longer than specified deadline"]
    : undefined;
}

function indexFailure(job: KubernetesObject, { failedIndexes: { size }, succeeded }: JobCounts): Finding {
  if (size > (numberAt(job, "spec", "maxFailedIndexes") ?? size)) {
    return ["MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes"];
  }
  const isOver = size > 0 && size + succeeded >= (numberAt(job, "spec", "completions") ?? 0);
  return isOver ? ["FailedIndexes", "Job has failed indexes"] : undefined;
}

function success(
  job: KubernetesObject,
  pods: readonly KubernetesObject[],
  { succeeded, completedIndexes }: JobCounts,
): Finding {
  const completions = numberAt(job, "spec", "completions");
  const matched = objectsAt(job, "spec", "successPolicy", "rules").findIndex((rule) => {
    const wanted = IndexSet.parse(textAt(rule, "succeededIndexes") || `0-${completions}`, completions ?? 0);
    const common = wanted.size + completedIndexes.size - wanted.union(completedIndexes).size;
    return common > 0 && common >= (numberAt(rule, "succeededCount") ?? wanted.size);
  });
  if (matched >= 0) return ["SuccessPolicy", `Matched rules at index ${matched}`];
  const isDone = succeeded >= (completions ?? 1) && !pods.some(isActive);
  return isDone ? ["CompletionsReached", "Reached expected number of succeeded pods"] : undefined;
}
