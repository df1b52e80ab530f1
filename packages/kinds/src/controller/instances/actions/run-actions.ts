/** The step of a pass that works off the requests for actions. None of its findings changes a condition. */

import { actionRequestsOf, hasEnded, isInstance, isOfAction } from "@slipway/objects/facts";
import {
  actionRecordAnnotation,
  actionRecordOf,
  formatActions,
  idOfRequest,
  reportedRecordOf,
} from "../../../record/action-record.ts";
import type { Finding } from "../../../record/findings.ts";
import { isComplete } from "../cause/pass-cause.ts";
import type { ChildPass } from "../child-pass.ts";
import { ifForbidden } from "../cluster/faults.ts";
import { childrenNamedBy } from "../hooks/hook-needs.ts";
import { actionsIn } from "../render/action-marks.ts";
import type { Wait } from "../timing.ts";
import { deadlineOf, deadlockMs, unwatched } from "../timing.ts";
import { activePodsOf, isStuck } from "../workloads/pods.ts";
import { ActionRunner } from "./action-runner.ts";
import { type ActionStep, stepsOfAction } from "./action-steps.ts";
import { type BeginFacts, mayBegin } from "./may-begin.ts";
import { parentDeadlineOf, parentHookWait } from "./parent-hook.ts";
import { tidyActions } from "./tidy-actions.ts";

export async function runActions(pass: ChildPass): Promise<readonly Finding[]> {
  const { writer, rendered, secrets } = pass;
  const offered = isComplete(rendered) ? actionsIn(rendered.actionMarks) : undefined;
  pass.actions = { offered };
  if (actionRecordOf(writer.instance)?.serial === 0 && !pass.cached.some(isOfAction)) return [];
  const runner = new ActionRunner(writer, pass);
  const { sent, serial } = reportedRecordOf(writer.instance);
  const taken = actionRequestsOf(writer.instance).filter((each) => sent.includes(idOfRequest(each)));
  await writer.annotate({
    ...Object.fromEntries(taken.map(({ annotation }) => [annotation, undefined])),
    [actionRecordAnnotation]: formatActions(runner.record, writer.instance),
  });
  const wait =
    parentDeadlineOf(writer.instance, pass.host.now()) === undefined
      ? ((await runner.advance()) ?? (await beginNext(runner, pass)))
      : ((await runner.advanceUntilDeadline()) ?? parentHookWait);
  await tidyActions(runner.objects, pass);
  pass.actions = { offered, record: runner.record, waitsFor: wait && secrets.mask(wait.message) };
  if (wait !== undefined) return [{ ...unwatched, recheckMs: wait.recheckMs ?? unwatched.recheckMs }];
  // Requests and Jobs are tidied once the status has the record, and writing the status causes no pass.
  return serial === runner.record.serial ? [] : [unwatched];
}

/** One run begins in a pass at most. Its record causes the next pass. */
async function beginNext(runner: ActionRunner, pass: ChildPass): Promise<Wait | undefined> {
  const { rendered } = pass;
  const run = runner.record.runs.find((each) => !hasEnded(each));
  if (run === undefined || pass.isPartial || !isComplete(rendered)) return undefined;
  const steps = stepsOfAction(run.action, pass);
  if (!mayBegin(await factsOf(steps, pass)) || !steps.every((step) => hasNeeds(step, pass))) return undefined;
  if (steps.length === 0) {
    return runner.end(
      run,
      `the instance has no such action. It offers ${actionsIn(rendered.actionMarks).join(", ") || "none"}`,
    );
  }
  for (const { target } of steps) {
    const wait = await runner.objects.findRunning(target);
    if (wait !== undefined) return wait;
  }
  await runner.begin(run, steps);
  return runner.advance();
}

async function factsOf(steps: readonly ActionStep[], pass: ChildPass): Promise<BeginFacts> {
  const { hooks, refusal, problems } = pass;
  const isNested = steps.length > 0 && steps.every((step) => step.isNested);
  const { owed = [], isSettling = false } = hooks?.runner.record ?? {};
  return {
    isHookBusy: hooks?.runner.state === "busy",
    pending: hooks?.runner.pending(hooks.due).map(({ event }) => event) ?? [],
    isTaken: refusal?.reason === "NotOwned" || (!isNested && problems.some(({ awaits }) => awaits)),
    isChanging: owed.length > 0 || isSettling,
    isStuck: await getsNowhere(pass),
    isNested,
  };
}

async function getsNowhere(pass: ChildPass): Promise<boolean> {
  const { hooks, refusal, waitingFor, kind, waitedMs = 0 } = pass;
  if (refusal !== undefined || waitingFor?.hasFailed || hooks?.runner.state === "failed") return true;
  if (waitedMs >= deadlineOf(kind.state.definition)) return true;
  if (waitingFor?.live === undefined || waitedMs < deadlockMs) return false;
  return (await activePodsOf(waitingFor.live, pass).catch(ifForbidden(() => []))).some(isStuck);
}

/** A failed change may have left out children that the action uses. */
function hasNeeds({ target, isNested }: ActionStep, { targets, plan, live, readiness }: ChildPass): boolean {
  const own = live.get(target.key);
  if (isNested) return own !== undefined && isInstance(own);
  return (
    [...childrenNamedBy(target, targets, plan.order)].every((key) => live.has(key) || readiness.has(key)) &&
    (target.dependsOn ?? []).every((key) => readiness.isReady(key))
  );
}
