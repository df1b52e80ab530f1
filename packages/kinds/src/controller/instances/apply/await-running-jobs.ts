import type { Change } from "@slipway/deploy";
import { type KubernetesObject, objectsAt } from "@slipway/objects";
import { isJob } from "@slipway/objects/facts";
import type { ChildPass } from "../child-pass.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { waitForPredecessor } from "../workloads/running-jobs.ts";

/** Notes the running Jobs that their successors have to wait for. */
export async function awaitRunningJobs(pass: ChildPass): Promise<undefined> {
  const { plan, predecessors } = pass;
  for (const change of plan.changes.filter(({ target }) => isJob(target.ref))) {
    for (const live of predecessorsOf(change, plan)) {
      const [wait, { key }] = [await waitForPredecessor(live, pass), change.target];
      if (wait !== undefined) predecessors.set(key, [...(predecessors.get(key) ?? []), wait]);
    }
  }
}

/** A Job with a new name succeeds the dropped ones whose containers have the same names. */
function predecessorsOf(change: Change, { dropped }: PassPlan): readonly KubernetesObject[] {
  if (change.action !== "create") return change.action === "recreate" ? [change.live] : [];
  const shapeOf = (job: KubernetesObject): string =>
    [
      job.metadata.namespace,
      ...objectsAt(job, "spec", "template", "spec", "containers").map(({ name }) => name),
    ].join();
  return dropped.flatMap(({ ref, live }) => (isJob(ref) && shapeOf(live) === shapeOf(change.target.body) ? live : []));
}
