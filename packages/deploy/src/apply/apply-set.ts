import type { Compiled } from "@slipway/objects";
import { restatesRelease } from "../model/change.ts";
import { changesOf, isEmptyPlan, maskPlan, obstaclesOf, planRun, type RunPlan } from "../plan/plan.ts";
import { PlanExecutor } from "./plan-executor.ts";
import type { Run } from "./run.ts";

/** A run that is about to carry out its plan. It holds the lease, unless it writes no object. */
export interface Started {
  readonly compiled: readonly Compiled[];
  readonly plan: RunPlan;
  readonly run: Run;
}

export type OnStart = (started: Started) => Promise<void>;

/** Plans, locks the set, applies stage by stage, waits, and prunes. */
export async function applySet(compiled: readonly Compiled[], run: Run, onStart?: OnStart): Promise<void> {
  const plan = await proposePlan(compiled, run);
  if (plan === undefined) return;
  const executor = new PlanExecutor(plan, run);
  if (isEmptyPlan(plan) && !changesOf(plan).some(restatesRelease)) {
    await onStart?.({ compiled, plan, run });
    await executor.execute(); // needs no lease: at most it adds the fingerprints that an interrupted run left out
    return run.finish();
  }
  await executor.createHome();
  if (!run.mayContinue) return run.finish();
  const isExecuted = await run.locked(plan.stored, async (isStale) => {
    const current = isStale ? await proposePlan(compiled, run) : plan;
    if (current !== undefined) await onStart?.({ compiled, plan: current, run });
    if (current !== undefined) await (isStale ? new PlanExecutor(current, run) : executor).execute();
    return current !== undefined;
  });
  if (isExecuted) run.finish();
}

/** Returns `undefined` if the plan is blocked or declined. */
async function proposePlan(compiled: readonly Compiled[], run: Run): Promise<RunPlan | undefined> {
  const { confirm } = run.options;
  const plan = await planRun(compiled, run.context.client, run.options);
  const shown = maskPlan(plan);
  run.targets = changesOf(plan).map(({ target }) => target);
  run.context.emit({ type: "planned", plan: shown });
  run.counts.failed += obstaclesOf(plan).length;
  for (const { action, ref, reason } of plan.removals) {
    if (action === "blocked") run.context.emit({ type: "failed", ref, message: reason });
  }
  if (run.counts.failed > 0) {
    run.finish();
    return undefined;
  }
  if (confirm === undefined) return plan;
  // An empty plan needs no consent. It may still write the record, so the caller has to see it first, and can end the run.
  const isEmpty = isEmptyPlan(plan);
  const isAccepted = await run.ask(async () => isEmpty || confirm(shown));
  return isAccepted || (isEmpty && run.context.isStopping()) ? plan : undefined;
}
