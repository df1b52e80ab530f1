/** An instance has one slot, in which it runs a hook or an action. This file says which of them gets it. */

import type { HookEvent } from "@slipway/objects/facts";
import { remedy } from "@slipway/objects/facts";
import { emptyHookRecord } from "../record/hook-record.ts";
import { kubectlArgumentsFor } from "../record/kubectl-arguments.ts";
import { ActionRunner } from "./actions/action-runner.ts";
import { announceHookToNested, withdrawHookFromNested } from "./actions/parent-hook.ts";
import type { MayBeginAction } from "./actions/run-actions.ts";
import type { JudgedChildren } from "./apply/await-children.ts";
import { ifForbidden } from "./cluster/faults.ts";
import type { PassContext } from "./context.ts";
import type { HookSlot } from "./hooks/hook-runner.ts";
import type { PassHooks } from "./hooks/run-hooks.ts";
import { suspectDeadlockAfterMs } from "./timing.ts";
import { activePodsOf, isStuckPod } from "./workloads/pods.ts";

export interface ActionFacts {
  /** Whether a hook runs, or is about to. */
  readonly isHookBusy: boolean;
  /** The events of the hooks that have yet to succeed. */
  readonly pending: readonly HookEvent[];
  /** Whether others have the names of the instance's children or unique values, so that the action might work on their objects. */
  readonly isTaken: boolean;
  /** Whether the instance's last install, restore or change has yet to become ready. */
  readonly isChanging: boolean;
  /** Whether the last install, restore or change gets nowhere. */
  readonly isStuck: boolean;
  /** Whether the action only passes the request on to nested instances, which judge their own state. */
  readonly isNested: boolean;
}

/**
 * Whether an action may begin. A tenant needs a backup most when a release has failed, so it waits only for a change
 * that may still succeed.
 */
export function mayBeginAction({ isHookBusy, pending, isTaken, isChanging, isStuck, isNested }: ActionFacts): boolean {
  // An install hook may be what brings the data.
  if (isHookBusy || isTaken || pending.some((event) => event.endsWith("-install"))) return false;
  return !isChanging || isStuck || (isNested && pending.length === 0);
}

export function jobSlotForActions(hooks: PassHooks | undefined, judged: JudgedChildren): MayBeginAction {
  const { problems } = judged;
  const { phase, inherited } = hooks?.store.record ?? emptyHookRecord;
  return async (isNested) =>
    mayBeginAction({
      isHookBusy: hooks?.runner.state === "busy",
      pending: hooks?.runner.pending(hooks.due).map(({ event }) => event) ?? [],
      isTaken: problems.some(({ is }) => is === "foreign" || (is === "value taken" && !isNested)),
      isChanging: phase.is !== "resting" || inherited?.isSettling === true,
      isStuck: hooks?.runner.state === "failed" || (await getsNowhere(judged)),
      isNested,
    });
}

async function getsNowhere({ problems, waitingFor, context }: JudgedChildren): Promise<boolean> {
  const { kind, waitedMs = 0 } = context;
  if (problems.length > 0 || waitingFor?.hasFailed || waitedMs >= kind.deadlineMs) return true;
  if (waitingFor?.live === undefined || waitedMs < suspectDeadlockAfterMs) return false;
  return (await activePodsOf(waitingFor.live, context).catch(ifForbidden(() => []))).some(isStuckPod);
}

/**
 * The slot as hooks take it. A hook waits for the running action of its instance, and then for those of the nested
 * instances. It ends only a verification, because any other may be a restore.
 */
export function jobSlotForHooks(context: PassContext): HookSlot {
  return {
    async take() {
      const actions = new ActionRunner(context);
      await actions.endVerification();
      const wait = await actions.advance();
      if (wait === undefined) return announceHookToNested(context);
      const { live, recheckMs } = wait;
      const advice = live ? `. To give the action up: ${remedy("DeleteJobOrPod", kubectlArgumentsFor(live))}` : "";
      const message = `it starts when the action ${actions.running?.action} has finished: ${wait.message.replace(/\.$/, "")}${advice}`;
      return { message, hasFailed: false, recheckMs };
    },
    end: () => withdrawHookFromNested(context),
  };
}
