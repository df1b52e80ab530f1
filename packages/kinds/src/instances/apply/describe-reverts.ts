/** The Events about what a pass has set back. They have no values, because those may be secret. */
import type { Change } from "@slipway/deploy";
import { GIVE_UP } from "@slipway/deploy/engine";
import { formatObjectKey, formatReference, type KubernetesObject } from "@slipway/objects";
import {
  appliedBy,
  formatSteps,
  groupBy,
  isWithinField,
  leavesOf,
  managedFieldsOf,
  type TreePath,
  treeAt,
  valueAtPath,
} from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { Drift } from "../plan/examine-child.ts";
import type { WrittenChildren } from "./write-children.ts";

/** One message for each child and manager. A changed field is written as `slipway/give-up` takes it. */
export function describeReverts(drift: readonly Drift[], written: WrittenChildren): readonly string[] {
  const { plan, live } = written;
  const changed = [...groupBy(drift, ({ ref, holder }) => `${formatReference(ref)} ${holder}`).values()].map((some) => {
    const [{ ref, holder }] = some;
    const givesUp = live.get(formatObjectKey(ref))?.metadata.annotations?.[GIVE_UP] !== undefined;
    const hint = givesUp ? `. To give up a field, the kind has to render it in ${GIVE_UP}, as it is written here` : "";
    return `${formatReference(ref)}: set back ${listSome(some.map(({ field }) => field))}, which "${holder}" had changed${hint}`;
  });
  return [...changed, ...plan.changes.flatMap((change) => describeRemovals(change, drift, written))];
}

/**
 * Describes the fields that somebody had removed from a child, and that the pass has set back. A removal causes no
 * conflict, and the server does not record who has made it. If a write leads to the recorded fingerprint, the render is
 * as it was, so the fields that the write has regained were taken away.
 */
function describeRemovals(change: Change, drift: readonly Drift[], written: WrittenChildren): readonly string[] {
  const { plan, live, entries, context } = written;
  const { key, ref } = change.target;
  const [before, after, fingerprint] = [plan.live.get(key), live.get(key), entries.get(key)?.fingerprint];
  if (change.action !== "change" || change.differences.length === 0 || !before || !after) return [];
  if (fingerprint === undefined || fingerprint !== context.recorded.get(key)?.fingerprint) return [];
  const conflicts = drift.filter((each) => formatObjectKey(each.ref) === key);
  const missing = leavesOf(appliedBy(after, context.parent.fieldManager)?.fieldsV1 ?? {}).flatMap((path) => {
    const end = path.findIndex((_, index) => valueAtPath(before, path.slice(0, index + 1)) === undefined);
    const steps = path.slice(0, end + 1);
    const field = `.${formatSteps(steps)}`;
    const isNew = end !== -1 && valueAtPath(after, steps) !== undefined;
    if (!isNew || conflicts.some((each) => isWithinField(field, each.field))) return [];
    const holder = findReplacer(steps, before, after);
    return [{ field, how: holder === undefined ? "somebody had removed" : `"${holder}" had changed` }];
  });
  return [...groupBy(missing, ({ how }) => how)].map(
    ([how, some]) =>
      `${formatReference(ref)}: set back ${listSome([...new Set(some.map(({ field }) => field))])}, which ${how}`,
  );
}

/** The manager that had replaced an item of a list by changing its key, such as a port's number. */
function findReplacer(item: TreePath, before: KubernetesObject, after: KubernetesObject): string | undefined {
  const list = item.slice(0, -1);
  const isGone = (step: string): boolean => step.startsWith("k:") && valueAtPath(after, [...list, step]) === undefined;
  return managedFieldsOf(before).find(({ fieldsV1 }) => Object.keys(treeAt(fieldsV1, list) ?? {}).some(isGone))
    ?.manager;
}
