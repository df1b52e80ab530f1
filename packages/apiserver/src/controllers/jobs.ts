import type { CachedClient, Controller } from "@slipway/controller";
import { claimObjects, controllerOf, isControlledBy, isTrue } from "@slipway/controller";
import { jobs, pods } from "@slipway/controller/kinds";
import {
  formatTime,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
  withCondition,
} from "@slipway/objects";
import { IndexSet } from "./indexes.ts";
import {
  backOffEnd,
  hasFailed,
  hasSucceeded,
  indexFailures,
  indexOf,
  isTerminating,
  isTracked,
  newIndexedPod,
  newPod,
  trackingFinalizer,
} from "./job-pods.ts";
import { failureAction, type JobCondition, type JobCounts, outcomeOf, untilDeadline } from "./job-policies.ts";
import { byUse, createPod, isActive, isOver, isReady, podsPerRound } from "./pods.ts";
import { positive } from "./replica-sets.ts";

const component = "job-controller";
const jobNameLabel = "batch.kubernetes.io/job-name";

/** Runs pods until enough of them have succeeded. @see Kubernetes, pkg/controller/job */
export const jobController: Controller = {
  name: component,
  watches: [
    { kind: jobs },
    {
      kind: pods,
      mapToKeys: (pod) => {
        const { namespace = "", labels = {} } = pod.metadata;
        const controller = controllerOf(pod);
        const name = controller?.kind === "Job" ? controller.name : isTracked(pod) ? labels[jobNameLabel] : undefined;
        return name === undefined ? [] : [{ namespace, name }];
      },
    },
  ],
  async reconcile({ namespace, name }, cluster) {
    const job = cluster.objects(jobs).get(namespace, name);
    const present = cluster.objects(pods);
    const concerned = present
      .in(namespace)
      .filter((pod) => pod.metadata.labels?.[jobNameLabel] === name || (job !== undefined && isControlledBy(pod, job)));
    const own = job === undefined ? [] : await claimObjects(cluster, pods, job, objectAt(job, "spec", "selector"));
    // Remove the tracking finalizer from pods whose Job is gone or no longer owns them.
    for (const { metadata } of concerned) {
      const pod = present.get(namespace, metadata.name ?? "");
      const isOwn = own.some((each) => each.metadata.uid === metadata.uid);
      if (pod !== undefined && !isOwn) await release(cluster, pod);
    }
    if (job === undefined || job.metadata.deletionTimestamp !== undefined) {
      for (const pod of own) await release(cluster, pod);
      return undefined;
    }
    if (
      textAt(job, "spec", "managedBy") !== "" &&
      textAt(job, "spec", "managedBy") !== "kubernetes.io/job-controller"
    ) {
      return undefined;
    }
    if (isFinished(job)) {
      for (const pod of own) await release(cluster, pod);
      return expire(cluster, job);
    }
    return new JobRound(cluster, job, own).step();
  },
};

export function isFinished(job: KubernetesObject): boolean {
  return isTrue(job, "Complete") || isTrue(job, "Failed");
}

async function release(cluster: CachedClient, pod: KubernetesObject): Promise<void> {
  if (!isTracked(pod)) return;
  const value = (pod.metadata.finalizers ?? []).filter((finalizer) => finalizer !== trackingFinalizer);
  await cluster.patch(pod, [{ op: "replace", path: "/metadata/finalizers", value }]);
}

/** Deletes a finished Job after `ttlSecondsAfterFinished`. */
async function expire(cluster: CachedClient, job: KubernetesObject): Promise<number | undefined> {
  const seconds = numberAt(job, "spec", "ttlSecondsAfterFinished");
  if (seconds === undefined) return undefined;
  const end = objectsAt(job, "status", "conditions").find(({ type }) => type === "Complete" || type === "Failed");
  const leftMs = Date.parse(textAt(end, "lastTransitionTime")) + seconds * 1000 - cluster.host.now().getTime();
  if (leftMs > 0) return leftMs;
  await cluster.delete(job, { propagationPolicy: "Foreground" });
  return undefined;
}

class JobRound {
  readonly #cluster: CachedClient;
  readonly #job: KubernetesObject;
  readonly #pods: readonly KubernetesObject[];
  readonly #failedPods: readonly KubernetesObject[];
  readonly #now: Date;
  readonly #isIndexed: boolean;
  readonly #limitPerIndex: number | undefined;
  #conditions: readonly JsonObject[];
  #active: readonly KubernetesObject[];
  /** The requeue delay. */
  #waitMs: number;

  constructor(cluster: CachedClient, job: KubernetesObject, own: readonly KubernetesObject[]) {
    this.#cluster = cluster;
    this.#job = job;
    // Pods that the controller deleted itself, for example on suspension, are not failures.
    this.#pods = own.filter(
      (pod) => isTracked(pod) || pod.metadata.deletionTimestamp === undefined || isTerminating(pod),
    );
    this.#failedPods = this.#pods.filter((pod) => hasFailed(job, pod) && (isTracked(pod) || !isTerminating(pod)));
    this.#now = cluster.host.now();
    this.#isIndexed = textAt(job, "spec", "completionMode") === "Indexed";
    this.#limitPerIndex = numberAt(job, "spec", "backoffLimitPerIndex");
    this.#conditions = objectsAt(job, "status", "conditions");
    this.#active = own.filter(isActive);
    this.#waitMs = untilDeadline(job, this.#now);
  }

  async step(): Promise<number | undefined> {
    const job = this.#job;
    const counts = await this.#count();
    if (counts === undefined) return undefined; // the new status triggers the next round
    const outcome = outcomeOf(job, this.#pods, counts, this.#now);
    const isSuspended = valueAt(job, "spec", "suspend") === true;
    if (outcome !== undefined) await this.#finish(outcome);
    else {
      await (isSuspended ? this.#discard(this.#active) : this.#scale(counts));
      await this.#noteSuspension(isSuspended);
    }
    const time = formatTime(this.#now);
    await this.#cluster.writeStatus(job, {
      ...(this.#conditions.length === 0 ? {} : { conditions: this.#conditions }),
      ...(isSuspended && outcome === undefined ? {} : { startTime: textAt(job, "status", "startTime") || time }),
      ...(this.#conditions.some(({ type }) => type === "Complete") ? { completionTime: time } : {}),
      ...positive({ active: this.#active.length, succeeded: counts.succeeded, failed: counts.failed }),
      terminating: this.#pods.filter(isTerminating).length,
      ...this.#indexFields(counts),
      uncountedTerminatedPods: {},
      ready: this.#active.filter(isReady).length,
    });
    return outcome === undefined && Number.isFinite(this.#waitMs) ? this.#waitMs : undefined;
  }

  /**
   * Counts each ended pod exactly once, even if the controller stops halfway: first the status lists it as uncounted, then
   * its finalizer is removed, then the status counts it. Resolves to `undefined` after the first of these steps.
   */
  async #count(): Promise<JobCounts | undefined> {
    const status = objectAt(this.#job, "status");
    const [won = [], lost = []] = ["succeeded", "failed"].map((result) =>
      textsAt(status, "uncountedTerminatedPods", result),
    );
    const indexes = this.#indexes();
    const counts = {
      ...indexes,
      succeeded: this.#isIndexed ? indexes.completedIndexes.size : (numberAt(status, "succeeded") ?? 0) + won.length,
      failed: (numberAt(status, "failed") ?? 0) + lost.length,
    };
    const outcome = outcomeOf(this.#job, this.#pods, counts, this.#now);
    if (outcome !== undefined) this.#setCondition(outcome, "True");
    const listed = new Set([...won, ...lost]);
    const isNew = (pod: KubernetesObject): boolean => isTracked(pod) && !listed.has(uidOf(pod));
    const failures = this.#failedPods.filter(
      (pod) => isNew(pod) && (outcome !== undefined || !this.#awaitsRetry(pod, counts)),
    );
    const ignored = failures.filter((pod) => failureAction(this.#job, pod).action === "Ignore");
    const succeeded = [...won, ...this.#pods.filter((pod) => isNew(pod) && hasSucceeded(pod)).map(uidOf)];
    const failed = [...lost, ...failures.filter((pod) => !ignored.includes(pod)).map(uidOf)];
    if (succeeded.length + failed.length > won.length + lost.length) {
      const noted = {
        conditions: this.#conditions,
        ...this.#indexFields(counts),
        uncountedTerminatedPods: { succeeded, failed },
      };
      await this.#cluster.writeStatus(this.#job, { ...status, ...noted });
      return undefined;
    }
    for (const pod of [...ignored, ...this.#pods.filter((each) => listed.has(uidOf(each)))])
      await release(this.#cluster, pod);
    return counts;
  }

  #indexes(): Pick<JobCounts, "completedIndexes" | "failedIndexes"> {
    const job = this.#job;
    const completions = this.#isIndexed ? (numberAt(job, "spec", "completions") ?? 0) : 0;
    const extended = (field: string, ended: readonly KubernetesObject[]): IndexSet => {
      const added = ended
        .filter(isTracked)
        .map(indexOf)
        .filter((index) => index >= 0 && index < completions);
      return IndexSet.parse(textAt(job, "status", field), completions).union(IndexSet.of(added));
    };
    const completedIndexes = extended("completedIndexes", this.#pods.filter(hasSucceeded));
    const isFinal = (pod: KubernetesObject): boolean =>
      this.#limitPerIndex !== undefined &&
      !completedIndexes.has(indexOf(pod)) &&
      (failureAction(job, pod).action === "FailIndex" || indexFailures(job, pod) > this.#limitPerIndex);
    return { completedIndexes, failedIndexes: extended("failedIndexes", this.#failedPods.filter(isFinal)) };
  }

  #indexFields({ completedIndexes, failedIndexes }: JobCounts): JsonObject {
    return {
      ...(completedIndexes.size === 0 ? {} : { completedIndexes: `${completedIndexes}` }),
      ...(this.#limitPerIndex === undefined ? {} : { failedIndexes: `${failedIndexes}` }),
    };
  }

  /** The failure count of an index lives in its last pod, which must therefore stay until it has a replacement. */
  #awaitsRetry(pod: KubernetesObject, { completedIndexes, failedIndexes }: JobCounts): boolean {
    const index = indexOf(pod);
    if (this.#limitPerIndex === undefined || completedIndexes.has(index) || failedIndexes.has(index)) return false;
    return !this.#active.some((other) => indexOf(other) === index);
  }

  /** Deletes the remaining pods. The Job is complete or failed once they have ended. */
  async #finish(outcome: JobCondition): Promise<void> {
    const isSuccess = outcome.type === "SuccessCriteriaMet";
    await (isSuccess ? this.#discard(this.#active) : this.#delete(this.#active));
    if (!this.#pods.every(isOver)) return;
    this.#setCondition({ ...outcome, type: isSuccess ? "Complete" : "Failed" }, "True");
    await (isSuccess
      ? this.#recordEvent("Completed", "Job completed")
      : this.#recordEvent(outcome.reason, outcome.message, "Warning"));
  }

  async #noteSuspension(isSuspended: boolean): Promise<void> {
    if (isTrue(this.#job, "Suspended") === isSuspended) return;
    const reason = isSuspended ? "Suspended" : "Resumed";
    const message = `Job ${reason.toLowerCase()}`;
    await this.#recordEvent(reason, message);
    this.#setCondition({ type: "Suspended", reason: `Job${reason}`, message }, isSuspended ? "True" : "False");
  }

  async #scale({ succeeded, completedIndexes, failedIndexes }: JobCounts): Promise<void> {
    const job = this.#job;
    const parallelism = numberAt(job, "spec", "parallelism") ?? 1;
    const completions = numberAt(job, "spec", "completions");
    const left =
      completions === undefined ? (succeeded > 0 ? this.#active.length : parallelism) : completions - succeeded;
    const wanted = Math.max(0, Math.min(parallelism, left));
    await this.#discard(this.#active.toSorted(byUse).slice(0, Math.max(0, this.#active.length - wanted)));
    if (
      this.#limitPerIndex === undefined &&
      this.#mustWait(backOffEnd(this.#failedPods, this.#pods.filter(hasSucceeded)))
    )
      return;
    const running = [...this.#active, ...this.#pods.filter((pod) => isTerminating(pod) && !hasFailed(job, pod))];
    const taken = completedIndexes.union(failedIndexes).union(IndexSet.of(running.map(indexOf)));
    let missing = Math.min(wanted - running.length, podsPerRound);
    for (const index of taken.missing(completions ?? parallelism)) {
      if (missing <= 0) return;
      const pod = this.#isIndexed ? this.#podFor(index) : newPod(job);
      if (pod === undefined) continue;
      this.#active = [...this.#active, await createPod(this.#cluster, job, pod, component)];
      missing--;
    }
  }

  /** Builds the pod for an index; `undefined` while the index is in backoff. */
  #podFor(index: number): KubernetesObject | undefined {
    const failed = this.#limitPerIndex === undefined ? [] : this.#failedPods.filter((pod) => indexOf(pod) === index);
    if (this.#mustWait(backOffEnd(failed, []))) return undefined;
    return newIndexedPod(this.#job, index, Math.max(0, ...failed.map((pod) => indexFailures(this.#job, pod))));
  }

  /** Whether `untilMs` is in the future. If so, requeues the Job for that time. */
  #mustWait(untilMs: number): boolean {
    const leftMs = untilMs - this.#now.getTime();
    if (leftMs > 0) this.#waitMs = Math.min(this.#waitMs, leftMs);
    return leftMs > 0;
  }

  /** Deletes pods without counting them as failed. */
  async #discard(unwanted: readonly KubernetesObject[]): Promise<void> {
    for (const pod of unwanted) {
      await release(this.#cluster, pod);
      await this.#delete([pod]);
    }
  }

  async #delete(unwanted: readonly KubernetesObject[]): Promise<void> {
    for (const pod of unwanted) {
      await this.#cluster.delete(pod);
      this.#active = this.#active.filter((other) => other !== pod);
      await this.#recordEvent("SuccessfulDelete", `Deleted pod: ${pod.metadata.name}`);
    }
  }

  #setCondition(condition: JobCondition, status: "True" | "False"): void {
    if (this.#conditions.some((each) => each.type === condition.type && each.status === status)) return;
    const time = formatTime(this.#now);
    this.#conditions = withCondition(this.#conditions, { ...condition, status, lastProbeTime: time }, time);
  }

  #recordEvent(reason: string, message: string, type: "Normal" | "Warning" = "Normal"): Promise<void> {
    return this.#cluster.recordEvent(this.#job, { reason, message, type, component });
  }
}

function uidOf({ metadata }: KubernetesObject): string {
  return metadata.uid ?? "";
}
