import { type ChildRecord, withNeeds } from "@slipway/deploy/engine";
import { builtInScope, type ObjectKey } from "@slipway/objects";
import { type ChildRecords, toChildRecord } from "../../record/children.ts";
import { recordDeferredChange } from "../cause/child-cause.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { recordJobRuns } from "../workloads/job-runs.ts";
import type { JudgedChildren } from "./await-children.ts";
import type { TendedWorkloads } from "./tend-workloads.ts";

/** Returns the records of the wanted children in apply order. A child that was never created has none. */
export function recordChildren(judged: JudgedChildren, { configs }: TendedWorkloads): ChildRecords {
  const { plan, entries, deferred, readiness, context } = judged;
  const { targets, order, live } = plan;
  const awaited = new Set([...new Set(targets.map(({ key }) => order.awaits(key)))].flat());
  const isPostponed = context.rendered.charts?.isPostponed === true;
  const kinds = awaited.size === 0 ? undefined : awaitedKinds(plan);
  const keeping = new Set(plan.changes.flatMap(({ target, keptNotes }) => (keptNotes?.length ? target.key : [])));
  const [children, depths] = [new Map<ObjectKey, ChildRecord>(), new Map<ObjectKey, number>()];
  const depthOf = (key: ObjectKey): number => depths.get(key) ?? 0;
  for (const target of targets) {
    const { key, ref } = target;
    const awaits = order.awaits(key).map((other) => depthOf(other) + 1);
    depths.set(key, Math.max(0, ...awaits, ...order.uses(key).map(depthOf)));
    const entry = entries.get(key) ?? plan.entries.get(key) ?? (live.has(key) ? { ref, uid: "" } : undefined);
    const more = {
      order: depthOf(key),
      after: kinds?.get(key),
      isAwaited: awaited.has(key),
      mayKeepValues: keeping.has(key), // only a change that may keep values has such notes
      ...(deferred.has(key) && recordDeferredChange({ target, live: live.get(key) }, context)),
      ...configs.get(key),
      ...readiness.notesOn(key),
      ...recordJobRuns(target, isPostponed ? undefined : entries.get(key), context),
    };
    if (entry !== undefined) children.set(key, toChildRecord(entry, more));
  }
  return children;
}

/** By custom child, the other custom kinds that it waits for, directly or not, each as `GROUP/KIND`. They order the rollouts of nested kinds. */
function awaitedKinds({ targets, order }: PassPlan): ReadonlyMap<ObjectKey, readonly string[]> {
  const found = new Map<ObjectKey, readonly string[]>();
  const custom = new Map(
    targets
      .filter(({ ref }) => builtInScope(ref) === undefined)
      .map(({ key, ref }) => [key, `${ref.group}/${ref.kind}`]),
  );
  if (new Set(custom.values()).size < 2) return found;
  for (const [key, own] of custom) {
    const kinds = new Set([...withNeeds(order.awaits(key), order)].flatMap((each) => custom.get(each) ?? []));
    kinds.delete(own);
    if (kinds.size > 0) found.set(key, [...kinds]);
  }
  return found;
}
