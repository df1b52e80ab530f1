/** Places the install and upgrade hooks of one pass before and after its children. */

import { membersBefore, stepsOf } from "@slipway/deploy/engine";
import { isSecret, type ObjectKey } from "@slipway/objects";
import { isBefore } from "@slipway/objects/facts";
import type { Finding } from "../../../record/findings.ts";
import { digestOf } from "../cause/digests.ts";
import type { ChildPass, PassHooks } from "../child-pass.ts";
import { deadlineOf, deadlockMs } from "../timing.ts";
import { type DueHook, isAwaited } from "./hook-ids.ts";
import { childrenNamedBy, isNamedByChild } from "./hook-needs.ts";
import { HookRunner } from "./hook-runner.ts";
import { findingOfHook, type HookWait } from "./instance-hooks.ts";
import { planHooks } from "./plan-hooks.ts";

/** With "false", a `post-` hook starts before the children are ready. */
const waitAnnotation = "slipway/hook-wait";

/** Stores what the pass owes, before it writes a child. No hook runs for a partial render. */
export async function beginHooks(pass: ChildPass): Promise<undefined> {
  const { hookStore: store, plan, targets } = pass;
  if (store === undefined) return;
  const { record, due: all } = planHooks(store.record, plan, pass);
  if (pass.isPartial) return void (await store.save(record));
  const runner = new HookRunner(record, store, pass);
  const bodies = new Map(targets.map(({ key, body }) => [key, body]));
  const early = all.map(({ target }) => target.key).filter((key) => bodies.has(key));
  const due = all.filter(({ target }) => !bodies.has(target.key));
  const next = runner.pending(due).find(({ event }) => isBefore(event));
  const needed = next && needsOf(next, early, pass);
  const blocks = (key: ObjectKey): boolean => {
    if (needed === undefined || needed.has(key)) return false;
    // The record has no hash of a Secret, so only its deletion is known to call for a repair.
    if (isSecret(bodies.get(key))) return plan.live.has(key) || !plan.entries.has(key);
    return record.released?.includes(digestOf(bodies.get(key) ?? null)) !== true;
  };
  const own = plan.hooks.filter(({ key }) => !bodies.has(key));
  pass.hooks = { runner, own, due, early, blocksChildren: next !== undefined, blocks };
  // A Secret is left out, because its hash would help to guess a weak password.
  const released = targets.flatMap(({ body }) => (isSecret(body) ? [] : digestOf(body)));
  await runner.save(pass.hooks.blocksChildren ? {} : { released });
}

export async function runHooks(pass: ChildPass): Promise<readonly Finding[]> {
  const { hooks, refusal, parent } = pass;
  if (hooks === undefined) return [];
  const isTaken = refusal?.reason === "NotOwned";
  if (!isTaken) await hooks.runner.inherit(hooks.own);
  const unrepaired = hooks.blocksChildren || isTaken ? undefined : await repair(hooks, pass);
  const findings = unrepaired ? [findingOfHook(unrepaired, parent.object)] : await advance(hooks, pass);
  await hooks.runner.tidy(hooks.due, pass.targets);
  return findings;
}

function repair({ runner, own }: PassHooks, { plan, targets }: ChildPass): Promise<HookWait | undefined> {
  const lasting = [...stepsOf("pre-install", own, plan.order), ...stepsOf("pre-upgrade", own, plan.order)].filter(
    ({ target, deletePolicies }) => !isAwaited(target) && !deletePolicies.includes("hook-succeeded"),
  );
  return runner.repair(lasting, ({ target }) => isNamedByChild(target, targets));
}

async function advance(hooks: PassHooks, pass: ChildPass): Promise<readonly Finding[]> {
  const { runner, own, due, early } = hooks;
  const { plan, targets, readiness, refusal, waitingFor, rendered, parent, kind, waitedMs = 0 } = pass;
  // A claim may be bound only once the hook's pod uses it.
  const isUsable = (key: ObjectKey): boolean =>
    readiness.isReady(key) || targets.find((each) => each.key === key)?.ref.kind === "PersistentVolumeClaim";
  const hasNeeds = (hook: DueHook): boolean =>
    [...needsOf(hook, early, pass)].every((key) => readiness.has(key)) && (hook.target.dependsOn ?? []).every(isUsable);
  const pre = due.filter(({ event }) => isBefore(event));
  const before = await runner.advance(pre, (hook) => refusal?.reason !== "NotOwned" && hasNeeds(hook));
  if (before !== "done") return before === "blocked" ? [] : [findingOfHook(before, parent.object)];
  if (hooks.blocksChildren) return []; // the record's change causes the pass that applies the children

  const post = due
    .filter(({ event }) => !isBefore(event))
    .sort((a, b) => Number(waitsForChildren(a)) - Number(waitsForChildren(b)));
  const isReady = refusal === undefined && waitingFor === undefined && rendered.unserved === undefined;
  const owed = runner.record.owed.filter((event) => !isReady || (!isBefore(event) && post.length > 0));
  await runner.save({ owed, ...(isReady && { isSettling: undefined }) });
  const mayStart = (hook: DueHook): boolean => isReady || (!refusal && !waitsForChildren(hook) && hasNeeds(hook));
  const after = await runner.advance(post, mayStart);
  if (after === "blocked") {
    const next = runner.pending(post).find(waitsForChildren);
    // An operator often takes minutes, and that is no sign of a deadlock.
    const patienceMs = waitingFor?.live?.apiVersion.includes(".") ? Infinity : deadlockMs;
    const isStuck = waitingFor?.hasFailed || waitedMs >= Math.min(patienceMs, deadlineOf(kind.state.definition));
    return next && isStuck ? [{ reason: "HookAwaitsChildren", event: next.event, child: next.target.ref }] : [];
  }
  if (after !== "done") return [findingOfHook(after, parent.object)];
  if (!isReady) return [];
  await runner.save({ owed: [], failure: undefined });
  return runner.check([...stepsOf("pre-delete", own, plan.order), ...stepsOf("post-delete", own, plan.order)]);
}

/** The children that may be written although this hook is pending. */
function needsOf({ target }: DueHook, early: PassHooks["early"], { plan, targets }: ChildPass): ReadonlySet<ObjectKey> {
  const missing = [...childrenNamedBy(target, targets, plan.order)].filter((key) => !plan.live.has(key));
  const dependsOn = [...(target.dependsOn ?? []), ...missing, ...early];
  return membersBefore({ ...target, dependsOn }, plan.changes, plan.order);
}

function waitsForChildren({ target }: DueHook): boolean {
  return target.body.metadata.annotations?.[waitAnnotation] !== "false";
}
