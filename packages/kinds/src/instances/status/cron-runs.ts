/** Whether the latest finished run of a CronJob has failed. No condition of the CronJob says so. */

import { isControlledBy, isTrue } from "@slipway/controller";
import { jobs as jobKind } from "@slipway/controller/kinds";
import { byCodeUnit, conditionOf, type KubernetesObject, numberAt, objectsAt, textAt } from "@slipway/objects";
import type { PassContext } from "../context.ts";

export interface FailedCronRun {
  readonly began: string;
  readonly message: string;
}

export function isCronJob({ apiVersion, kind }: KubernetesObject): boolean {
  return kind === "CronJob" && apiVersion.startsWith("batch/");
}

/** The Jobs beside these CronJobs, as far as the kind can list them. They are not watched, but a scheduled run changes its CronJob's status. */
export async function listJobsBesideCronJobs(
  cronJobs: readonly KubernetesObject[],
  { kind, client, signal }: PassContext,
): Promise<readonly KubernetesObject[]> {
  const { creates = [], reads = [] } = kind.state.definition.spec;
  if (![...creates, ...reads].includes("jobs.batch")) return [];
  const namespaces = new Set(cronJobs.map(({ metadata }) => metadata.namespace));
  const lists = await Promise.allSettled(
    [...namespaces].map((namespace) => client.list(jobKind, { namespace, signal })),
  );
  return lists.flatMap((list) => (list.status === "fulfilled" ? list.value.items : []));
}

/**
 * The latest run of a CronJob, if it has failed. The status stands in for a Job that is gone or cannot be listed.
 * @param known when the last run began that was seen to fail, or `""`. The status hides a failure while the next run is
 *   active.
 */
export function findFailedCronRun(
  cronJob: KubernetesObject,
  jobs: readonly KubernetesObject[],
  known: string,
): FailedCronRun | undefined {
  const own = jobs.filter((job) => isControlledBy(job, cronJob));
  const successes = own.filter((job) => isTrue(job, "Complete")).map((job) => textAt(job, "status", "completionTime"));
  const succeeded = latestOf([textAt(cronJob, "status", "lastSuccessfulTime"), ...successes]);
  const scheduled = endedRunOf(cronJob);
  const unlisted = latestOf([known, own.some((job) => beginOf(job) >= scheduled) ? "" : scheduled]);
  const failed = own
    .filter((job) => isTrue(job, "Failed") && failureTimeOf(job) > succeeded && beginOf(job) >= unlisted)
    .sort((a, b) => byCodeUnit(beginOf(a), beginOf(b)))
    .at(-1);
  if (failed !== undefined) {
    const why = textAt(conditionOf(failed, "Failed"), "reason");
    return {
      began: beginOf(failed),
      message: `its latest run, Job/${failed.metadata.name}, has failed${why && ` (${why})`}`,
    };
  }
  return unlisted > succeeded ? { began: unlisted, message: `its latest run, of ${unlisted}, has failed` } : undefined;
}

/** When the last run was due, if it is over. Kubernetes can miss the success of a Job that is deleted as it ends. */
function endedRunOf(cronJob: KubernetesObject): string {
  const leavesNoTrace = numberAt(cronJob, "spec", "jobTemplate", "spec", "ttlSecondsAfterFinished") === 0;
  const isActive = objectsAt(cronJob, "status", "active").length > 0;
  return leavesNoTrace || isActive ? "" : textAt(cronJob, "status", "lastScheduleTime");
}

function beginOf(job: KubernetesObject): string {
  return job.metadata.creationTimestamp ?? "";
}

function failureTimeOf(job: KubernetesObject): string {
  return textAt(conditionOf(job, "Failed"), "lastTransitionTime") || beginOf(job);
}

/** The latest of some times. Kubernetes writes them all in UTC, so they sort as text. */
function latestOf(times: readonly string[]): string {
  return times.toSorted(byCodeUnit).at(-1) ?? "";
}
