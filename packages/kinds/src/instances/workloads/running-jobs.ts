/** Lets a running Job finish before its successor starts, because a migration that is killed halfway may lose data. */

import { readinessOf } from "@slipway/deploy";
import { formatReference, type KubernetesObject, numberAt, objectsAt, textAt, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isJob, remedy, runsToEnd } from "@slipway/objects/facts";
import { kubectlArgumentsFor } from "../../record/kubectl-arguments.ts";
import type { PassContext } from "../context.ts";
import type { ChildWait } from "../timing.ts";
import { activePodsOf, isStuckPod, podStartGraceMs } from "./pods.ts";

/** The wait for a Job or Pod that is still at work and within its deadline, or else `undefined`. */
export async function waitForPredecessor(live: KubernetesObject, context: PassContext): Promise<ChildWait | undefined> {
  const { kind, host } = context;
  if (kind.deadlineMs === 0 || !runsToEnd(refOf(live))) return undefined;
  const recheckMs = Date.parse(textAt(live, "status", "startTime")) + kind.deadlineMs - host.now().getTime();
  if (!(recheckMs > 0)) return undefined;
  const isRunning = live.kind === "Pod" ? hasRunningContainer(live) : await isAtWork(live, context);
  if (!isRunning) return undefined;
  const fact = "it is still running, and its successor starts when it has finished";
  const message = `${formatReference(refOf(live))}: ${fact}. To end it now: ${remedy("DeleteJobOrPod", kubectlArgumentsFor(live))}`;
  return { message, hasFailed: false, live, recheckMs };
}

/** Whether a Job has begun and gets nowhere. One whose pods cannot start never fails. */
export async function isStuckJob(live: KubernetesObject | undefined, context: PassContext): Promise<boolean> {
  if (live === undefined || !isJob(refOf(live)) || textAt(live, "status", "startTime") === "") return false;
  const isFinishing = textsAt(live, "status", "uncountedTerminatedPods", "succeeded").length > 0;
  return !isFinishing && !(await isAtWork(live, context));
}

/** Whether a Job has work to finish. One whose pods cannot start, or that waits to retry, has none. */
async function isAtWork(job: KubernetesObject, context: PassContext): Promise<boolean> {
  const nowMs = context.host.now().getTime();
  const count = (name: string): number => numberAt(job, "status", name) ?? 0;
  if (readinessOf(job).state !== "waiting") return false;
  if (count("active") === 0) return count("succeeded") > 0 && count("failed") === 0;
  const pods = await activePodsOf(job, context);
  return (
    pods.length < count("active") ||
    pods.some((pod) => (!isStuckPod(pod) && !hasNotStarted(pod, nowMs)) || hasRunningContainer(pod))
  );
}

/** Whether no container of a pod has started in time. That is the only sign of a volume that cannot be mounted. */
function hasNotStarted(pod: KubernetesObject, nowMs: number): boolean {
  const containers = ["initContainerStatuses", "containerStatuses"].flatMap((list) => objectsAt(pod, "status", list));
  return (
    nowMs - Date.parse(pod.metadata.creationTimestamp ?? "") >= podStartGraceMs &&
    containers.every((each) => textAt(each, "state", "waiting", "reason") !== "")
  );
}

function hasRunningContainer(pod: KubernetesObject): boolean {
  return objectsAt(pod, "status", "containerStatuses").some(
    (each) => textAt(each, "state", "running", "startedAt") !== "",
  );
}
