import type { Change } from "@slipway/deploy";
import { entryOf, jobSpecOf, type SharedField } from "@slipway/deploy/engine";
import type { JsonObject, KubernetesObject, ObjectKey } from "@slipway/objects";
import { isCompleteJob, valueAtPath } from "@slipway/objects/facts";
import { toChild } from "../../../record/children.ts";
import { recordPending } from "../cause/child-cause.ts";
import { reconciledAfter } from "../cause/pass-cause.ts";
import { isUndo } from "../cause/undo.ts";
import type { ChildPass } from "../child-pass.ts";
import { withListedData } from "../consequences/find-data.ts";
import { type ChildEntry, digestOfValues } from "../plan/applied-values.ts";
import { mayKeepValues } from "../plan/immutable-fields.ts";
import { findUnreachable } from "../prune/left-behind.ts";
import { recordRuns } from "../workloads/job-runs.ts";
import { awaitedKinds } from "./awaited-kinds.ts";

/** Notes a child that is in its wanted state. It is absent if it is a Job that was cleaned up, or is marked not to be created. */
export function settle(change: Change, live: KubernetesObject | undefined, pass: ChildPass): void {
  const { key } = change.target;
  const { plan, parent, readiness, entries } = pass;
  const previous = plan.entries.get(key);
  if (live === undefined) {
    readiness.excuse(key);
    // The Events that have shown a Job's end expire.
    if (previous && change.action === "unchanged" && change.isComplete)
      entries.set(key, { ...previous, isComplete: true });
    return;
  }
  const applied = entryOf(change, live, previous, parent.fieldManager);
  const entry: ChildEntry = {
    ...applied,
    values: applied.fingerprint && digestOfValues(live, parent.fieldManager),
    sharedFields: sharedFieldsAfter(change, live, previous),
  };
  readiness.judge(change, live, entry);
  if (!isCompleteJob(live)) entries.set(key, entry);
  else if (entry.jobSpec !== undefined) entries.set(key, { ...entry, isComplete: true });
  else entries.set(key, { ...entry, completedSpec: jobSpecOf(change.target) });
}

/** Records the wanted children in apply order. A child that was never created has no record. */
export function recordChildren(pass: ChildPass): undefined {
  const { order, live, entries } = pass.plan;
  const awaited = new Set([...new Set(pass.targets.map(({ key }) => order.awaits(key)))].flat());
  const isPostponed = pass.rendered.charts?.isPostponed === true;
  const kinds = awaited.size === 0 ? undefined : awaitedKinds(pass.targets, order);
  const keeping = new Set(pass.plan.changes.flatMap(({ target, keptNotes }) => (keptNotes?.length ? target.key : [])));
  const depths = new Map<ObjectKey, number>();
  const depthOf = (key: ObjectKey): number => depths.get(key) ?? 0;
  for (const target of pass.targets) {
    const { key, ref } = target;
    const awaits = order.awaits(key).map((other) => depthOf(other) + 1);
    depths.set(key, Math.max(0, ...awaits, ...order.uses(key).map(depthOf)));
    const entry = pass.entries.get(key) ?? entries.get(key) ?? (live.has(key) ? { ref, uid: "" } : undefined);
    const outdated = pass.deferred.has(key) ? live.get(key) : undefined;
    const awaitsUndo = pass.deferred.has(key) && isUndo(key, pass);
    const more = {
      awaitsUndo,
      mayKeepValues: (keeping.has(key) || outdated !== undefined) && mayKeepValues(key, pass),
      order: depthOf(key),
      after: kinds?.get(key),
      isAwaited: awaited.has(key),
      ...(outdated && recordPending({ live: outdated, target }, pass)),
      ...pass.readiness.notesOn(key),
      ...recordRuns(target, isPostponed ? undefined : pass.entries.get(key), pass),
    };
    if (entry !== undefined) pass.children.set(key, toChild(entry, more));
  }
}

/** Keeps the status of a parent small. */
const maxSharedFields = 5;

/** The shared fields to record. After the apply only the record shows that they were the parent's, so it keeps them while they stay. */
function sharedFieldsAfter(
  { target, sharedFields = [] }: Change,
  live: KubernetesObject,
  previous: ChildEntry | undefined,
): readonly SharedField[] | undefined {
  const fields = [...sharedFields, ...(previous?.sharedFields ?? [])].filter(
    ({ path }) => valueAtPath(live, path) !== undefined && valueAtPath(target.body, path) === undefined,
  );
  return fields.length === 0 ? undefined : fields.slice(0, maxSharedFields);
}

/** `children` and `reconciled`. Even if a child is refused, they say what this spec and revision have dropped. */
export function recordOf(pass: ChildPass): JsonObject {
  const { children, parent, revision, rendered, hookStore, kind } = pass;
  return {
    children: [...withListedData([...children.values()], pass), ...findUnreachable(parent.object, kind.state)],
    reconciled: { ...reconciledAfter(parent.object, revision, rendered), ...(hookStore && { hooks: hookStore.text }) },
  };
}
