import { type KubernetesObject, memberAt, type ObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import {
  deletePoliciesOf,
  hasEnded,
  isCompleteJob,
  isJob,
  isOfAction,
  keyOf,
  metadataPatch,
  runsToEnd,
} from "@slipway/objects/facts";
import { definitionStatusOf } from "../../definition/definition-status.ts";
import { actionRecordOf, reportedActionRecordOf } from "../../record/action-record.ts";
import { hookRunOf, isOfVerification } from "../../record/hook-run.ts";
import { unlessRefused } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { isRequiredByPods } from "../hooks/hook-needs.ts";
import type { HookObjects } from "../hooks/hook-objects.ts";
import { pauseTimeToLivePatch, resumeTimeToLivePatch } from "../hooks/time-to-live.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { listsAllChildren } from "../render/extent.ts";

/** Applies delete policies and times to live once the status has the result, and keeps a restored Job from running again. */
export async function tidyActions(
  objects: HookObjects,
  { cached, rendered, kind, writer: { instance } }: PassContext,
  plan: PassPlan,
): Promise<void> {
  const isDropped = (key: ObjectKey): boolean =>
    listsAllChildren(rendered) && ![...plan.hooks, ...plan.targets].some((each) => each.key === key);
  const { runs } = reportedActionRecordOf(instance);
  // An action stalls nothing, even if admission protects its object.
  const remove = (live: KubernetesObject): Promise<unknown> => objects.delete(live).catch(unlessRefused);
  for (const key of cached.filter(isOfAction).map(keyOf)) {
    const live = objects.at(key);
    if (live === undefined || !isOfAction(live) || live.metadata.deletionTimestamp !== undefined) continue;
    const [id, ref] = [hookRunOf(live, instance)?.id, refOf(live)];
    const run = runs.find((each) => each.id === id);
    const hasSucceeded = run?.state === "Succeeded";
    if (isOfVerification(live) && isDropped(key)) {
      // The log says why the instance has returned to code that lacks this Job.
      if (run?.state === "Failed" && definitionStatusOf(kind.state.definition).rollout?.release?.returns) continue;
      if (!actionRecordOf(instance)?.runs.some((each) => each.id === id && !hasEnded(each))) await remove(live);
    } else if (id === undefined) {
      if (runsToEnd(ref) && !isCompleteJob(live)) await remove(live);
    } else if (run === undefined || !hasEnded(run)) {
      if (run !== undefined) await objects.patch(live, pauseTimeToLivePatch(live));
    } else if (deletePoliciesOf(live).includes(hasSucceeded ? "hook-succeeded" : "hook-failed")) {
      if (!isRequiredByPods(key, cached)) await remove(live);
    } else if (isJob(ref)) {
      // A finished Job is suspended. A restore drops its status, and Kubernetes would start it again before any controller sees it.
      if (memberAt(live, "spec", "suspend") !== true)
        await objects.patch(live, [...metadataPatch(live, {}), { op: "add", path: "/spec/suspend", value: true }]);
      const job = objects.at(key);
      if (job && hasSucceeded) await objects.patch(job, resumeTimeToLivePatch(job));
    }
  }
}
