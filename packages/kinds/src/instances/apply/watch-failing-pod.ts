/** Times a pod that crashes or cannot start. Kubernetes does not say since when a pod is in such a state. */

import { podsBelow, podsOf, withNeeds } from "@slipway/deploy/engine";
import type { KubernetesObject } from "@slipway/objects";
import { textAt } from "@slipway/objects";
import {
  exitsOf,
  hasFailingContainer,
  isActivePod,
  isCompleteJob,
  isCustom,
  isInstance,
  templateOf,
  untilSteadyMs,
} from "@slipway/objects/facts";
import type { FailingPod } from "../../record/failing-pod.ts";
import { failingPodOf, podPatienceMs } from "../../record/failing-pod.ts";
import type { Findings } from "../../record/findings.ts";
import { hookRunOf } from "../../record/hook-run.ts";
import { diagnoseAfterMs } from "../timing.ts";
import type { JudgedChildren } from "./await-children.ts";

/** How often a pod is looked at while its time runs, in milliseconds. */
const lookMs = 5_000;

/** Finds the pod to store in the status, and asks for the pass that looks at it again. */
export async function watchFailingPod(
  judged: JudgedChildren,
): Promise<{ readonly failingPod?: FailingPod; readonly findings: Findings }> {
  const { parent, host, waitedMs = 0 } = judged.context;
  const pods = waitedMs < diagnoseAfterMs ? [] : await podsThatShouldRun(judged);
  const [known, nowMs] = [failingPodOf(parent.object), host.now().getTime()];
  const newest = pods.filter(isPodFailing).sort((a, b) => createdMsOf(b) - createdMsOf(a))[0];
  // A container runs between two crashes, so the time goes on until it has left its loop.
  const same = pods.find((each) => each.metadata.uid === known?.uid && !hasRecovered(each, host.now()));
  const pod = same && !(newest && createdMsOf(newest) > createdMsOf(same)) ? same : newest;
  if (pod === undefined) return { findings: [] };
  const { sinceMs = nowMs, isOverdue: wasOverdue = false } = (pod === same && known) || {};
  const isOverdue = wasOverdue || (nowMs - sinceMs >= podPatienceMs && isPodFailing(pod));
  return {
    failingPod: { uid: pod.metadata.uid ?? "", createdMs: createdMsOf(pod), sinceMs, isOverdue },
    findings: isOverdue ? [] : [{ reason: "Unwatched", recheckMs: lookMs }],
  };
}

/** The pods of the upgrade hooks, and of the children that are not ready although all that they depend on is. What cannot be read is left out. */
async function podsThatShouldRun({
  plan,
  live,
  readiness,
  context,
}: JudgedChildren): Promise<readonly KubernetesObject[]> {
  const { reader, signal } = context;
  const pods: KubernetesObject[] = [];
  for (const { key } of plan.targets.filter((each) => readiness.has(each.key) && !readiness.isReady(each.key))) {
    const child = live.get(key);
    const hasNeeds = [...withNeeds([key], plan.order)].every((each) => each === key || readiness.isReady(each));
    if (child === undefined || isInstance(child) || !hasNeeds) continue;
    const own = isCustom(child) ? podsBelow(child, isActivePod, reader, { signal }) : podsOf(child, reader, { signal });
    pods.push(...(await own.catch(() => [])).filter((pod) => hasPresentTemplate(pod, child)));
  }
  const isUpgradeHook = (object: KubernetesObject): boolean =>
    hookRunOf(object, context.parent.object)?.event.endsWith("-upgrade") === true;
  for (const hook of context.cached.filter((each) => isUpgradeHook(each) && !isCompleteJob(each)))
    pods.push(...(await podsOf(hook, reader, { signal }).catch(() => [])));
  return pods.filter((pod) => isActivePod(pod) && pod.metadata.deletionTimestamp === undefined);
}

/** `podsOf` has only the present pods of a Deployment, but all of a StatefulSet. */
function hasPresentTemplate(pod: KubernetesObject, owner: KubernetesObject): boolean {
  return owner.kind !== "StatefulSet" || templateOf(pod) === textAt(owner, "status", "updateRevision");
}

/** For much of its back-off, a kubelet shows a crashed container as terminated. */
function isPodFailing(pod: KubernetesObject): boolean {
  return (
    hasFailingContainer(pod) ||
    exitsOf(pod).some(({ isPrevious, status }) => !isPrevious && Boolean(status.restartCount))
  );
}

function hasRecovered(pod: KubernetesObject, now: Date): boolean {
  const isRunning = textAt(pod, "status", "phase") === "Running" && !isPodFailing(pod);
  return isRunning && exitsOf(pod).every((exit) => untilSteadyMs(exit, now) === 0);
}

function createdMsOf({ metadata }: KubernetesObject): number {
  return Date.parse(metadata.creationTimestamp ?? "") || 0;
}
