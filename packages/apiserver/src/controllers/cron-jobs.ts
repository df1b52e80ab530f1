import type { Controller } from "@slipway/controller";
import { type CachedClient, controllerRef, hasReason, isControlledBy, isTrue, owns } from "@slipway/controller";
import { cronJobs, jobs } from "@slipway/controller/kinds";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { formatTime, numberAt, objectAt, objectsAt, textAt, valueAt } from "@slipway/objects";
import { isDue, minuteMs, parseSchedule } from "../kubernetes/validation/batch/cron-schedule.ts";
import { isFinished } from "./jobs.ts";
import { createdAt } from "./pods.ts";

const component = "cronjob-controller";

/** How many minutes to look back for a missed run, for example after the controller was stopped. */
const mostMissed = 100;

/** Creates Jobs on a schedule, which it checks once a minute. */
export const cronJobController: Controller = {
  name: component,
  // The selector matches nothing, because a CronJob never adopts Jobs.
  watches: [{ kind: cronJobs }, owns(jobs, cronJobs, () => ({ matchLabels: { "": "" } }))],
  async reconcile({ namespace, name }, cluster) {
    const cronJob = cluster.objects(cronJobs).get(namespace, name);
    if (cronJob === undefined || cronJob.metadata.deletionTimestamp !== undefined) return undefined;
    const own = cluster
      .objects(jobs)
      .in(namespace)
      .filter((job) => isControlledBy(job, cronJob));
    const now = cluster.host.now();
    const status = await noteFinished(cluster, cronJob, own);
    const known = new Set(objectsAt(cronJob, "status", "active").map(({ uid }) => uid));
    const running: KubernetesObject[] = [];
    for (const job of own.filter((each) => !isFinished(each))) {
      if (known.has(job.metadata.uid) || job.metadata.annotations?.[scheduledFor] !== undefined) running.push(job);
      else await tellOfUnexpected(cluster, cronJob, job);
    }
    const due = valueAt(cronJob, "spec", "suspend") === true ? undefined : dueTime(cronJob, now);
    const started = due === undefined ? undefined : await start(cluster, cronJob, running, due);
    const { lastSuccessfulTime } = status;
    const lastScheduleTime = started === undefined ? textAt(cronJob, "status", "lastScheduleTime") : started.time;
    const active = started === undefined ? running : started.running;
    await cluster.writeStatus(cronJob, {
      ...(active.length === 0 ? {} : { active: active.map(referenceTo) }),
      ...(lastScheduleTime === "" ? {} : { lastScheduleTime }),
      ...(lastSuccessfulTime === undefined ? {} : { lastSuccessfulTime }),
    });
    await forgetOld(cluster, cronJob, own);
    return minuteMs - (now.getTime() % minuteMs);
  },
};

/** The annotation that marks a Job as created by the schedule. */
const scheduledFor = "batch.kubernetes.io/cronjob-scheduled-timestamp";

/**
 * Warns about a Job that the controller did not create, such as one from `kubectl create job --from`. It does not count
 * as active or block other runs.
 */
async function tellOfUnexpected(
  cluster: CachedClient,
  cronJob: KubernetesObject,
  job: KubernetesObject,
): Promise<void> {
  const message = `Saw a job that the controller did not create or forgot: ${job.metadata.name}`;
  await cluster.recordEvent(cronJob, { type: "Warning", reason: "UnexpectedJob", message, component });
}

/** Returns the most recent scheduled time that has not been handled yet. */
function dueTime(cronJob: KubernetesObject, now: Date): Date | undefined {
  const schedule = parseSchedule(textAt(cronJob, "spec", "schedule"));
  if (typeof schedule === "string") return undefined;
  const seen = Math.max(createdAt(cronJob), Date.parse(textAt(cronJob, "status", "lastScheduleTime")) || 0);
  const deadline = numberAt(cronJob, "spec", "startingDeadlineSeconds");
  const earliest = Math.max(seen, deadline === undefined ? 0 : now.getTime() - deadline * 1000);
  const zone = textAt(cronJob, "spec", "timeZone") || undefined;
  const minute = now.getTime() - (now.getTime() % minuteMs);
  for (let missed = 0; missed < mostMissed; missed++) {
    const time = minute - missed * minuteMs;
    if (time <= earliest) return undefined;
    if (isDue(schedule, new Date(time), zone)) return new Date(time);
  }
  return undefined;
}

interface Started {
  readonly time: string;
  readonly running: readonly KubernetesObject[];
}

async function start(
  cluster: CachedClient,
  cronJob: KubernetesObject,
  running: readonly KubernetesObject[],
  due: Date,
): Promise<Started | undefined> {
  const policy = textAt(cronJob, "spec", "concurrencyPolicy");
  if (policy === "Forbid" && running.length > 0) {
    const message = "Not starting job because prior execution is running and concurrency policy is Forbid";
    await cluster.recordEvent(cronJob, { reason: "JobAlreadyActive", message, component });
    return undefined;
  }
  if (policy === "Replace") for (const job of running) await remove(cluster, cronJob, job);
  const { name, namespace } = cronJob.metadata;
  const template = objectAt(cronJob, "spec", "jobTemplate");
  const metadata = objectAt(template, "metadata");
  const time = formatTime(due);
  const notes = objectAt(metadata, "annotations") as Readonly<Record<string, string>>;
  const job: KubernetesObject = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      labels: objectAt(metadata, "labels") as Readonly<Record<string, string>>,
      name: `${name}-${due.getTime() / minuteMs}`,
      namespace,
      annotations: { ...notes, [scheduledFor]: time },
      ownerReferences: [controllerRef(cronJob)],
    },
    spec: objectAt(template, "spec"),
  };
  try {
    const created = await cluster.create(job);
    await cluster.recordEvent(cronJob, {
      reason: "SuccessfulCreate",
      message: `Created job ${job.metadata.name}`,
      component,
    });
    return { time, running: policy === "Replace" ? [created] : [...running, created] };
  } catch (error) {
    if (hasReason(error, "AlreadyExists")) return { time, running };
    throw error;
  }
}

async function remove(cluster: CachedClient, cronJob: KubernetesObject, job: KubernetesObject): Promise<void> {
  await cluster.delete(job, { propagationPolicy: "Background" });
  await cluster.recordEvent(cronJob, {
    reason: "SuccessfulDelete",
    message: `Deleted job ${job.metadata.name}`,
    component,
  });
}

/** Records Events for Jobs that have finished since the last reconcile. */
async function noteFinished(
  cluster: CachedClient,
  cronJob: KubernetesObject,
  own: readonly KubernetesObject[],
): Promise<{ readonly lastSuccessfulTime: string | undefined }> {
  const known = objectsAt(cronJob, "status", "active").map(({ uid }) => uid);
  let lastSuccessfulTime = textAt(cronJob, "status", "lastSuccessfulTime") || undefined;
  for (const job of own.filter((each) => isFinished(each))) {
    const ended = textAt(job, "status", "completionTime");
    if (ended > (lastSuccessfulTime ?? "")) lastSuccessfulTime = ended;
    if (!known.includes(job.metadata.uid)) continue;
    const condition = isTrue(job, "Complete") ? "Complete" : "Failed";
    const message = `Saw completed job: ${job.metadata.name}, condition: ${condition}`;
    await cluster.recordEvent(cronJob, { reason: "SawCompletedJob", message, component });
  }
  return { lastSuccessfulTime };
}

async function forgetOld(
  cluster: CachedClient,
  cronJob: KubernetesObject,
  own: readonly KubernetesObject[],
): Promise<void> {
  const limits = { Complete: "successfulJobsHistoryLimit", Failed: "failedJobsHistoryLimit" };
  for (const [condition, limit] of Object.entries(limits)) {
    const kept = numberAt(cronJob, "spec", limit) ?? (condition === "Complete" ? 3 : 1);
    const ended = own.filter((job) => isTrue(job, condition)).toSorted((a, b) => createdAt(a) - createdAt(b));
    for (const job of ended.slice(0, Math.max(0, ended.length - kept))) await remove(cluster, cronJob, job);
  }
}

function referenceTo({ apiVersion, kind, metadata }: KubernetesObject): JsonObject {
  const { namespace, name, uid, resourceVersion } = metadata;
  return { kind, namespace, name, uid, apiVersion, resourceVersion };
}
