import type { Change } from "@slipway/deploy";
import { type KubernetesObject, type ObjectKey, objectsAt } from "@slipway/objects";
import { isJob } from "@slipway/objects/facts";
import type { PassContext } from "../context.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import type { ChildWait } from "../timing.ts";
import { waitForPredecessor } from "../workloads/running-jobs.ts";

/** The Jobs that are still running, by the key of the successor that has to wait for them. */
export type PredecessorJobs = ReadonlyMap<ObjectKey, readonly ChildWait[]>;

export async function findPredecessorJobs(plan: PassPlan, context: PassContext): Promise<PredecessorJobs> {
  const found = new Map<ObjectKey, readonly ChildWait[]>();
  for (const change of plan.changes.filter(({ target }) => isJob(target.ref))) {
    for (const live of predecessorsOf(change, plan)) {
      const [wait, { key }] = [await waitForPredecessor(live, context), change.target];
      if (wait !== undefined) found.set(key, [...(found.get(key) ?? []), wait]);
    }
  }
  return found;
}

/** The Jobs that a Job succeeds: the one that it replaces, or for a new name the dropped ones whose containers have the same names. */
function predecessorsOf(change: Change, { dropped }: PassPlan): readonly KubernetesObject[] {
  if (change.action !== "create") return change.action === "recreate" ? [change.live] : [];
  const containersOf = (job: KubernetesObject): unknown[] =>
    objectsAt(job, "spec", "template", "spec", "containers").map(({ name }) => name);
  const shapeOf = (job: KubernetesObject): string => [job.metadata.namespace, ...containersOf(job)].join();
  return dropped.flatMap(({ ref, live }) => (isJob(ref) && shapeOf(live) === shapeOf(change.target.body) ? live : []));
}
