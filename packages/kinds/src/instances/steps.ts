/** From a render to the children and their records. No step waits: a change of the instance or of a child causes another pass. */

import { type JsonObject, objectAt } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import type { ChildRecords } from "../record/children.ts";
import type { Findings } from "../record/findings.ts";
import { runActions } from "./actions/run-actions.ts";
import {
  awaitChildren,
  findOtherPodTrouble,
  findStandIns,
  findUnreadyChild,
  type JudgedChildren,
} from "./apply/await-children.ts";
import { growVolumes } from "./apply/grow-volumes.ts";
import { recordChildren } from "./apply/record-children.ts";
import { tendWorkloads } from "./apply/tend-workloads.ts";
import { noteUnmanagedFields } from "./apply/unmanaged-fields.ts";
import { watchFailingPod } from "./apply/watch-failing-pod.ts";
import { writeChildren } from "./apply/write-children.ts";
import { withListedData } from "./consequences/find-data.ts";
import type { PassContext } from "./context.ts";
import { keepDeletionOrder } from "./deletion/prepare-deletion.ts";
import { dryRunUpgrade } from "./hooks/check-upgrade.ts";
import { InstanceHooks, tracksHooks } from "./hooks/instance-hooks.ts";
import { beginHooks, owesHook, runHooks } from "./hooks/run-hooks.ts";
import { findSkippedInstall } from "./hooks/skipped-install.ts";
import { jobSlotForActions, jobSlotForHooks } from "./job-slot.ts";
import { findKeptReplicas } from "./plan/keep-replicas.ts";
import { planPass } from "./plan/plan-pass.ts";
import { findPrunedFields } from "./plan/pruned-fields.ts";
import { findChildrenLeftBehind, findUnreachableChildren } from "./prune/left-behind.ts";
import { findLeftClaims } from "./prune/left-claims.ts";
import { pruneChildren } from "./prune/prune-children.ts";
import { listsAllChildren } from "./render/extent.ts";
import { findRenderGaps } from "./render/render-instance.ts";
import { digestOfNonListInput } from "./render/unlisted-children.ts";
import type { ActionReport } from "./status/action-status.ts";
import { findFailingConditions } from "./status/failing-conditions.ts";
import { findingOfRefusal, findingsOfProblems } from "./status/refusals.ts";
import { findingsOfNested } from "./status/store-findings.ts";
import { settleUniqueValues } from "./unique/settle-values.ts";

export interface PassStepResults {
  readonly findings: Findings;
  /** What the steps have done. It is absent if the whole render was refused, so that the previous record stays. */
  readonly done?: Done | undefined;
}

interface Done extends JudgedChildren {
  /** `children` and `reconciled` for the status. Even if a child is refused, they say what this spec and revision have dropped. */
  readonly record: JsonObject;
  readonly actions: ActionReport;
}

/**
 * Runs the steps of a pass. Each takes the results that it builds on, so the types keep that order. The order of
 * deletion is stored before any child is written.
 */
export async function runPassSteps(context: PassContext): Promise<PassStepResults> {
  const { rendered, secrets, writer, kind } = context;
  const plan = await planPass(context);
  const refused = plan.refusal && findingOfRefusal(plan, context);
  if (refused !== undefined) return { findings: [refused] };
  await keepDeletionOrder(plan, writer);
  const store = tracksHooks(writer.instance, rendered, kind) ? new InstanceHooks(writer, secrets, kind) : undefined;
  const skipped = store ? await findSkippedInstall(store, plan, context) : [];
  const hooks = store && (await beginHooks(store, plan, jobSlotForHooks(context), context));
  const checked = owesHook(hooks, "pre-upgrade") ? await dryRunUpgrade(plan, context) : plan;
  const written = await noteUnmanagedFields(await writeChildren(checked, hooks?.awaitsHook, context));
  const workloads = await tendWorkloads(written);
  const judged = await awaitChildren(written);
  const wanted = await findFailingConditions(judged, recordChildren(judged, workloads));
  const advanceHooks = async (): Promise<Findings> => (hooks ? runHooks(hooks, judged, context) : []);
  // The pass that sees the hooks of new code succeed also prunes, so that the instance is not ready before that.
  const ranFirst = plan.dropped.some(({ byNewCode }) => byNewCode) ? await advanceHooks() : undefined;
  const children = await pruneChildren(judged, wanted.children, owesHook(hooks, "post-upgrade"));
  const values = await settleUniqueValues(judged);
  const volumes = await growVolumes(judged);
  const ran = ranFirst ?? (await advanceHooks());
  const actions = await runActions(judged, jobSlotForActions(hooks, judged), hooks?.runner.state === "busy");
  const { failingPod, findings: watching } = await watchFailingPod(judged);
  const findings = [
    watching,
    [skipped, workloads.findings, findUnreadyChild(judged), wanted.findings, values, volumes, ran, actions.findings],
    findRefusal(judged, children),
    findRenderGaps(context),
    await findOtherPodTrouble(judged, children),
    findStandIns(judged),
    findKeptReplicas(plan.costs),
    findPrunedFields(
      plan.targets.filter(({ key }) => written.entries.has(key)),
      written.live,
    ),
    findChildrenLeftBehind(children, context),
    await findLeftClaims(judged, children),
    findingsOfNested(context),
  ].flat(2);
  const record = {
    children: [...withListedData([...children.values()], context), ...findUnreachableChildren(context)],
    reconciled: { ...reconciledAfter(context), ...(store && { hooks: store.text }), ...(failingPod && { failingPod }) },
  };
  return { findings, done: { ...judged, record, actions: actions.report } };
}

/** Finds the reason why children were refused. A quota counts a deleted child for a moment, so it needs to know what is pruned. */
function findRefusal({ problems, plan, context }: JudgedChildren, children: ChildRecords): Findings {
  if (problems.length === 0) return [];
  const findings = findingsOfProblems(problems, context);
  const hasPruned = plan.dropped.some(({ live }) => !children.has(keyOf(live)));
  const isSwap = findings[0]?.fault === "quota" && (hasPruned || (context.deleted ?? []).length > 0);

  const isHandover = problems.every((each) => each.is === "value taken" && each.isHandover);
  return findings.map((each) => ({ ...each, fault: isSwap ? "swap" : isHandover ? "handover" : each.fault }));
}

/** The `status.reconciled` after a pass. Children that were made in part by another revision are of none. */
function reconciledAfter({ parent: { object: instance }, revision, rendered }: PassContext): JsonObject {
  const { otherInput: _, failingPod: __, ...before } = objectAt(instance, "status", "reconciled");
  if (!listsAllChildren(rendered)) return before.revision === revision.name ? before : { ...before, revision: "" };
  const otherInput = digestOfNonListInput(instance, revision, rendered.reads);
  const digests = { ...(otherInput && { otherInput }), ...(rendered.charts && { charts: rendered.charts.digests }) };
  return { generation: instance.metadata.generation, revision: revision.name, ...digests };
}
