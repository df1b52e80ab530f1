/** The step of a pass that works off the requests for actions. None of its findings changes a condition. */

import { textAt } from "@slipway/objects";
import { actionRequestsOf, hasEnded, isInstance, isOfAction } from "@slipway/objects/facts";
import {
  actionRecordAnnotation,
  actionRecordOf,
  formatActionRecord,
  idOfActionRequest,
  reportedActionRecordOf,
} from "../../record/action-record.ts";
import type { Findings } from "../../record/findings.ts";
import type { JudgedChildren } from "../apply/await-children.ts";
import type { WrittenChildren } from "../apply/write-children.ts";
import { declareHooks } from "../hooks/declare-hooks.ts";
import { childrenNeededByHook } from "../hooks/hook-needs.ts";
import { actionNamesIn } from "../render/action-marks.ts";
import { listsAllChildren } from "../render/extent.ts";
import type { ActionReport } from "../status/action-status.ts";
import { type ChildWait, unwatchedFinding } from "../timing.ts";
import { ActionRunner } from "./action-runner.ts";
import { type ActionStep, stepsOfAction } from "./action-steps.ts";
import { awaitsParentHook, parentHookWait } from "./parent-hook.ts";
import { renderedVerifications, VerificationRunner } from "./run-verifications.ts";
import { tidyActions } from "./tidy-actions.ts";

/** Whether an action may begin now. With `isNested`, it only passes its request on to nested instances. */
export type MayBeginAction = (isNested: boolean) => Promise<boolean>;

export async function runActions(
  judged: JudgedChildren,
  mayBegin: MayBeginAction,
  isHookBusy: boolean,
): Promise<{ readonly findings: Findings; readonly report: ActionReport }> {
  const { rendered, cached, secrets, writer, host, verifying } = judged.context;
  const offered = listsAllChildren(rendered) ? actionNamesIn(rendered.actionMarks) : undefined;
  const hooks = offered && declareHooks(judged.plan.hooks, judged.context);
  if (actionRecordOf(writer.instance)?.serial === 0 && !cached.some(isOfAction) && !verifying?.request)
    return { findings: [], report: { offered, hooks, verifications: renderedVerifications(judged.context) } };
  const runner = new ActionRunner(judged.context);
  const { sent, serial } = reportedActionRecordOf(writer.instance);
  const taken = actionRequestsOf(writer.instance).filter((each) => sent.includes(idOfActionRequest(each)));
  await writer.annotate({
    ...Object.fromEntries(taken.map(({ annotation }) => [annotation, undefined])),
    [actionRecordAnnotation]: formatActionRecord(runner.record, writer.instance),
  });
  const verifications = new VerificationRunner(runner, judged.context);
  let wait =
    (await verifications.advance()) ??
    (awaitsParentHook(writer.instance, host.now()) ? parentHookWait : await beginNext(runner, judged, mayBegin));
  if (runner.running === undefined && !isHookBusy) wait = (await verifications.beginNext()) ?? wait;
  await tidyActions(runner.objects, judged.context, judged.plan);
  const { findings, all } = verifications;
  const report = {
    offered,
    hooks,
    verifications: all,
    record: runner.record,
    waitsFor: wait && secrets.mask(wait.message),
  };
  // Requests and Jobs are tidied once the status has the record, and writing the status causes no pass.
  if (wait === undefined && serial === runner.record.serial) return { findings, report };
  return {
    findings: [...findings, { ...unwatchedFinding, recheckMs: wait?.recheckMs ?? unwatchedFinding.recheckMs }],
    report,
  };
}

/** Begins the next requested run. A pass begins one at most, and its record causes the next pass. */
async function beginNext(
  runner: ActionRunner,
  judged: JudgedChildren,
  mayBegin: MayBeginAction,
): Promise<ChildWait | undefined> {
  const { rendered, cause, revision, writer } = judged.context;
  const run = runner.record.runs.find((each) => !hasEnded(each));
  if (run === undefined || !cause.isWholeRender) return undefined;
  const steps = stepsOfAction(run.action, judged.context);
  const isNested = steps.length > 0 && steps.every((step) => step.isNested);
  if (!(await mayBegin(isNested)) || !steps.every((step) => hasNeeds(step, judged))) return undefined;
  const offers = actionNamesIn(rendered.actionMarks).join(", ") || "none";
  if (steps.length === 0) return runner.end(run, `the instance has no such action. It offers ${offers}`);
  for (const { target } of steps) {
    const wait = await runner.objects.findRunning(target);
    if (wait !== undefined) return wait;
  }
  // A running action keeps the instance on the revision that its status names, so that has to be this one first.
  if (textAt(writer.instance, "status", "revision") !== revision.name)
    return { message: "it is about to start", hasFailed: false, recheckMs: 1 };
  return runner.begin(run, steps);
}

/** Whether the children that a step uses are there. A failed change may have left some out. */
function hasNeeds({ target, isNested }: ActionStep, { plan, live, readiness }: WrittenChildren): boolean {
  const own = live.get(target.key);
  if (isNested) return own !== undefined && isInstance(own);
  return (
    [...childrenNeededByHook(target, plan.targets, plan.order)].every((key) => live.has(key) || readiness.has(key)) &&
    (target.dependsOn ?? []).every((key) => readiness.isReady(key))
  );
}
