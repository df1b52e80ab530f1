/** Places the install and upgrade hooks of one pass before and after its children. */

import type { Target } from "@slipway/deploy";
import { membersBefore, stepsOf } from "@slipway/deploy/engine";
import { isSecret, type ObjectKey } from "@slipway/objects";
import { type HookEvent, isBefore } from "@slipway/objects/facts";
import type { Finding } from "../../record/findings.ts";
import { hookPhaseOwing } from "../../record/hook-record.ts";
import type { JudgedChildren } from "../apply/await-children.ts";
import type { WrittenChildren } from "../apply/write-children.ts";
import type { PassContext } from "../context.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { isProvisionalRender } from "../render/extent.ts";
import { foreignObjectsAmong } from "../status/refusals.ts";
import { suspectDeadlockAfterMs } from "../timing.ts";
import { bodyHasherFor, type DueHook, hookHasResult } from "./hook-ids.ts";
import { childrenNeededByHook, isNamedByChild } from "./hook-needs.ts";
import { HookRunner, type HookSlot } from "./hook-runner.ts";
import { findingOfHook, type HookWait, type InstanceHooks } from "./instance-hooks.ts";
import { planHooks } from "./plan-hooks.ts";

/** A `post-` hook on which this annotation is "false" starts before the children are ready. */
const waitAnnotation = "slipway/hook-wait";

/** The hooks of a pass, from the moment at which their record is stored. */
export interface PassHooks {
  readonly store: InstanceHooks;
  readonly runner: HookRunner;
  /** The hooks that are not also children, and their runs in the present install or upgrade. */
  readonly own: readonly Target[];
  readonly due: readonly DueHook[];
  /** The children that are also `pre-` hooks. They are applied as children, before the other hooks. */
  readonly early: readonly ObjectKey[];
  /** Whether a child has to wait for a `pre-` hook. It is absent if no such hook is pending. */
  readonly awaitsHook: WrittenChildren["awaitsHook"];
}

/** Stores what the pass owes, before it writes a child. Returns `undefined` for a provisional render, for which no hook runs. */
export async function beginHooks(
  store: InstanceHooks,
  plan: PassPlan,
  slot: HookSlot,
  context: PassContext,
): Promise<PassHooks | undefined> {
  const [{ targets }, { record, due: all }] = [plan, planHooks(store.stored.record, plan, context)];
  if (isProvisionalRender(context.rendered)) return void (await store.save({}, record));
  const bodies = new Map(targets.map(({ key, body }) => [key, body]));
  const early = all.map(({ target }) => target.key).filter((key) => bodies.has(key));
  const due = all.filter(({ target }) => !bodies.has(target.key));
  const next = due.find(({ id, event }) => isBefore(event) && !record.done.includes(id));
  const needed = next && needsOf(next, early, plan);
  const digestOf = bodyHasherFor(record, context.parent);
  const awaitsHook = (key: ObjectKey): boolean => {
    if (needed?.has(key)) return false;
    const body = bodies.get(key);
    // The record has no hash of a Secret, so only its deletion is known to call for a repair.
    if (isSecret(body)) return plan.live.has(key) || !plan.entries.has(key);
    return body === undefined || record.released?.includes(digestOf(body)) !== true;
  };
  // A Secret is left out, because its hash would help to guess a weak password.
  const released = targets.flatMap(({ body }) => (isSecret(body) ? [] : digestOf(body)));
  await store.save(next ? {} : { released }, record);
  const own = plan.hooks.filter(({ key }) => !bodies.has(key));
  return { store, runner: new HookRunner(store, slot, context), own, due, early, awaitsHook: next && awaitsHook };
}

/** Whether a hook of this event has yet to succeed. */
export function owesHook(hooks: PassHooks | undefined, event: HookEvent): boolean {
  return hooks?.runner.pending(hooks.due).some((each) => each.event === event) === true;
}

export async function runHooks(
  hooks: PassHooks,
  judged: JudgedChildren,
  context: PassContext,
): Promise<readonly Finding[]> {
  const isTaken = foreignObjectsAmong(judged.problems).length > 0;
  if (!isTaken) await hooks.runner.inherit(hooks.own);
  const unrepaired = hooks.awaitsHook || isTaken ? undefined : await repair(hooks, judged.plan);
  const findings = unrepaired
    ? [findingOfHook(unrepaired, context.parent.object)]
    : await advance(hooks, judged, context);
  await hooks.runner.tidy(hooks.due, judged.plan.targets);
  return findings;
}

function repair({ runner, own }: PassHooks, plan: PassPlan): Promise<HookWait | undefined> {
  const lasting = [...stepsOf("pre-install", own, plan.order), ...stepsOf("pre-upgrade", own, plan.order)].filter(
    ({ target, deletePolicies }) => !hookHasResult(target) && !deletePolicies.includes("hook-succeeded"),
  );
  return runner.repair(lasting, ({ target }) => isNamedByChild(target, plan.targets));
}

async function advance(hooks: PassHooks, judged: JudgedChildren, context: PassContext): Promise<readonly Finding[]> {
  const { store, runner, own, due, early } = hooks;
  const [{ plan, readiness, problems, waitingFor }, { rendered, parent, kind, waitedMs = 0 }] = [judged, context];
  // A claim may be bound only once the hook's pod uses it.
  const isUsable = (key: ObjectKey): boolean =>
    readiness.isReady(key) || plan.targets.find((each) => each.key === key)?.ref.kind === "PersistentVolumeClaim";
  const hasNeeds = (hook: DueHook): boolean =>
    [...needsOf(hook, early, plan)].every((key) => readiness.has(key)) && (hook.target.dependsOn ?? []).every(isUsable);
  const pre = due.filter(({ event }) => isBefore(event));
  const isBlocked = problems.some(({ is, holdsHooks }) => is === "foreign" || holdsHooks);
  const before = await runner.advance(pre, (hook) => !isBlocked && hasNeeds(hook));
  if (before !== "done") return before === "blocked" ? [] : [findingOfHook(before, parent.object)];
  if (hooks.awaitsHook) return []; // the record's change causes the pass that applies the children

  const post = due
    .filter(({ event }) => !isBefore(event))
    .sort((a, b) => Number(waitsForChildren(a)) - Number(waitsForChildren(b)));
  const isReady = problems.length === 0 && waitingFor === undefined && rendered.missingKind === undefined;
  const { phase, inherited } = store.record;
  const left = hookPhaseOwing(phase.owed.filter((event) => !isBefore(event) && post.length > 0));
  await store.save(isReady ? { phase: left, inherited: inherited && { ...inherited, isSettling: false } } : {});
  const mayStart = (hook: DueHook): boolean =>
    isReady || (problems.length === 0 && !waitsForChildren(hook) && hasNeeds(hook));
  const after = await runner.advance(post, mayStart);
  if (after === "blocked") {
    const next = runner.pending(post).find(waitsForChildren);
    // A custom resource often needs minutes, which is no sign that it waits for the hook.
    const patienceMs = waitingFor?.live?.apiVersion.includes(".") ? Infinity : suspectDeadlockAfterMs;
    const isStuck = waitingFor?.hasFailed || waitedMs >= Math.min(patienceMs, kind.deadlineMs);
    return next && isStuck ? [{ reason: "HookAwaitsChildren", event: next.event, child: next.target.ref }] : [];
  }
  if (after !== "done") return [findingOfHook(after, parent.object)];
  if (!isReady) return [];
  await store.save({ phase: hookPhaseOwing([]), failure: undefined });
  return runner.check([...stepsOf("pre-delete", own, plan.order), ...stepsOf("post-delete", own, plan.order)]);
}

/** The children that may be written although this hook is pending. */
function needsOf({ target }: DueHook, early: PassHooks["early"], plan: PassPlan): ReadonlySet<ObjectKey> {
  const missing = [...childrenNeededByHook(target, plan.targets, plan.order)].filter((key) => !plan.live.has(key));
  const dependsOn = [...(target.dependsOn ?? []), ...missing, ...early];
  return membersBefore({ ...target, dependsOn }, plan.changes, plan.order);
}

function waitsForChildren({ target }: DueHook): boolean {
  return target.body.metadata.annotations?.[waitAnnotation] !== "false";
}
