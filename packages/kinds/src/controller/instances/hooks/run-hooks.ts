import { isSecret } from "@slipway/objects";
import type { Finding } from "../../../record/findings.ts";
import type { ChildPass } from "../child-pass.ts";
import { deadlineOf, deadlockMs } from "../timing.ts";
import { digestOf } from "./due-hooks.ts";
import { HookRunner } from "./hook-runner.ts";
import { findingOfHook } from "./instance-hooks.ts";
import { PassHooks } from "./pass-hooks.ts";
import { planHooks } from "./plan-hooks.ts";

/** Stores what the pass owes, before it writes a child. No hook runs for a partial render. */
export async function beginHooks(pass: ChildPass): Promise<undefined> {
  const { hookStore: store, plan, targets } = pass;
  if (store === undefined) return;
  const { record, due } = planHooks(store.record, plan, pass);
  if (pass.isPartial) return void (await store.save(record));
  const runner = new HookRunner(record, store, pass);
  pass.hooks = new PassHooks(runner, due, plan, targets);
  // A Secret is left out, because its hash would help to guess a weak password.
  const released = targets.flatMap(({ body }) => (isSecret(body) ? [] : digestOf(body)));
  await runner.save(pass.hooks.isHolding ? {} : { released });
}

export async function runHooks(pass: ChildPass): Promise<readonly Finding[]> {
  const { hooks, readiness, refusal, waitingFor, rendered, parent, kind, waitedMs = 0 } = pass;
  const applied = waitingFor !== undefined || rendered.unserved !== undefined ? "waiting" : "ready";
  const children = refusal === undefined ? applied : refusal.reason === "NotOwned" ? "taken" : "refused";
  const { wait, next } = (await hooks?.advance(readiness, children)) ?? {};
  if (wait !== undefined) return [findingOfHook(wait, parent.object)];
  const isStuck = waitingFor?.hasFailed || waitedMs >= Math.min(deadlockMs, deadlineOf(kind.state.definition));
  return next && isStuck ? [{ reason: "HookAwaitsChildren", event: next.event, child: next.target.ref }] : [];
}
