/** When an instance that waits is diagnosed, stalls, and is looked at again. */
import { conditionOf, type KubernetesObject, type ObjectRef, textAt } from "@slipway/objects";
import type { PodCause } from "@slipway/objects/facts";
import type { Finding } from "../record/findings.ts";

/** How long an instance waits before pods and events are read to say why. Most children are ready sooner. */
export const diagnoseAfterMs = 3_000;

/** How long an instance waits before its message says that the children may be waiting for a hook that waits for them. */
export const suspectDeadlockAfterMs = 15_000;

/** How long the pods of a deleted Job get to stop before its action counts as over. */
export const jobStopGraceMs = 60_000;

/** The finding that asks for a later pass, because a step waits for something that no watch reports. */
export const unwatchedFinding: Finding = { reason: "Unwatched", recheckMs: 60_000 };

const retryMs = { first: 500, last: 60_000 } as const;

/** How long an instance's status has said that it waits, in milliseconds. It survives a change of leader. */
export function waitedMsOf(instance: KubernetesObject, nowMs: number, deadlineMs: number): number {
  const ready = conditionOf(instance, "Ready");
  if (ready?.reason !== "Waiting") return 0;
  const since = conditionOf(instance, "Reconciling");
  return since?.status === "True" ? nowMs - Date.parse(textAt(since, "lastTransitionTime")) : deadlineMs;
}

/** The delay before a failed pass is retried, which doubles with each failure. */
export function delayAfterFailure(earlierFailures: number): number {
  return Math.min(retryMs.first * 2 ** earlierFailures, retryMs.last);
}

/** The delay before a waiting instance is looked at again, to find the cause or because the wait becomes a stall. */
export function delayWhileWaiting(waitedMs: number, deadlineMs: number): number {
  const untilStallMs = waitedMs < deadlineMs ? deadlineMs - waitedMs : retryMs.last;
  return Math.min(Math.max(waitedMs / 2, diagnoseAfterMs), retryMs.last, untilStallMs);
}

/** The child that keeps an instance from being ready. A failed one will not recover by itself. */
export interface ChildWait {
  readonly message: string;
  readonly hasFailed: boolean;
  /** Why a pod of the child does not run. @default nothing is known against its pods */
  readonly cause?: PodCause | undefined;
  /** The child as the cluster has it. @default it does not exist yet */
  readonly live?: KubernetesObject | undefined;
  /** The innermost instance on the way to the cause, with which the message begins. @default the child is no instance */
  readonly from?: ObjectRef | undefined;
  /** When the verdict changes even if the child does not, in milliseconds from now. @default never */
  readonly recheckMs?: number | undefined;
}

/** How long a fault other than an outage may take to pass, in milliseconds. */
export const briefFaultMs = 30_000;
