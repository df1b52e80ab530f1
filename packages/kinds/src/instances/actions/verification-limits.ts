/** When a verification that has not finished is over all the same. Other actions may take any time. */

import { numberAt, textAt } from "@slipway/objects";
import { type ChildWait, diagnoseAfterMs } from "../timing.ts";

/** What a step of an action waits for, or why it has failed. */
export interface ActionStepWait extends ChildWait {
  /** When a release repeats the run, in milliseconds from now. It is present only if the failure says nothing about the instance. */
  readonly repeatInMs?: number | undefined;
}

/** How long a run waits for a full quota, and when it is repeated. A quota counts the previous Job and replaced pods for a moment. */
const quotaMs = { patience: 15_000, repeat: 30_000 } as const;

/**
 * Ends the wait of a verification that is past its deadline, or that a quota keeps refusing.
 * @param runMs how long ago the run began
 */
export function limitVerification(wait: ActionStepWait, runMs: number, deadlineMs: number, now: Date): ActionStepWait {
  const { live, message } = wait;
  // Kubernetes says only in an Event that a quota has refused the pod of a Job.
  const isRefused = /\b(?:exceeded|failed) quota: /.test(message) && !numberAt(live, "status", "active");
  if (isRefused && !(wait.hasFailed && numberAt(live, "status", "failed")))
    return { ...wait, hasFailed: runMs >= quotaMs.patience, repeatInMs: quotaMs.repeat, recheckMs: diagnoseAfterMs };
  if (wait.hasFailed || live?.metadata.deletionTimestamp !== undefined) return wait;

  const startMs = Date.parse(textAt(live, "status", "startTime") || (live?.metadata.creationTimestamp ?? ""));
  const leftMs = deadlineMs - (live === undefined ? runMs : now.getTime() - startMs);
  const lookMs = Math.max(diagnoseAfterMs, runMs / 2);
  if (leftMs > 0) return { ...wait, recheckMs: Math.min(wait.recheckMs ?? lookMs, lookMs, leftMs) };
  if (live === undefined) return { ...wait, hasFailed: true, repeatInMs: quotaMs.repeat };
  return { live, hasFailed: true, message: `it has not finished within ${deadlineMs / 1000} seconds: ${message}` };
}
