import type { ChildRecord } from "@slipway/deploy/engine";
import type { ObjectKey } from "@slipway/objects";
import { type ChildRecords, toChild } from "../../../record/children.ts";
import { recordDeferred } from "../cause/child-cause.ts";
import { recordRuns } from "../workloads/job-runs.ts";
import type { Judged } from "./await-children.ts";
import { awaitedKinds } from "./awaited-kinds.ts";
import type { Tended } from "./tend-workloads.ts";

/** Returns the records of the wanted children in apply order. A child that was never created has none. */
export function recordChildren(
  { plan, entries, deferred, readiness, context }: Judged,
  { configs }: Tended,
): ChildRecords {
  const { targets, order, live } = plan;
  const awaited = new Set([...new Set(targets.map(({ key }) => order.awaits(key)))].flat());
  const isPostponed = context.rendered.charts?.isPostponed === true;
  const kinds = awaited.size === 0 ? undefined : awaitedKinds(targets, order);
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
      ...(deferred.has(key) && recordDeferred({ target, live: live.get(key) }, context)),
      ...configs.get(key),
      ...readiness.notesOn(key),
      ...recordRuns(target, isPostponed ? undefined : entries.get(key), context),
    };
    if (entry !== undefined) children.set(key, toChild(entry, more));
  }
  return children;
}
