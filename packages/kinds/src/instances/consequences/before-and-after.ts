/** Which of an instance's objects count when a render is compared with them. */
import type { Change } from "@slipway/deploy";
import { type Comparison, hasPruneConsent, isKept, type Mount, mountsOf } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { appliedBy, isHook, isWorkload, keyOf, treeAt } from "@slipway/objects/facts";
import { restoredRecordOf } from "../../record/instance-record.ts";
import { isForeignTo, isManagedBy } from "../../record/owners.ts";
import type { PassContext } from "../context.ts";
import type { PreparedPass } from "../targets.ts";

export interface ChildrenBeforeAndAfter extends Pick<Comparison, "before" | "after"> {
  /** The wanted mounts of claims that nothing mounts yet. */
  readonly gained: readonly Mount[];
}

/** Whether the children still are as a backup had them. No status then tells who has asked for a render that differs. */
export function isFromBackup({ cause, parent }: PassContext): boolean {
  return cause.isFirst && restoredRecordOf(parent.object) !== undefined;
}

/**
 * Whether somebody other than the kind may have added a mount to a restored workload. A backup without field managers
 * does not say who has added a mount. An apply then leaves it, unless it sets the same path. The mount of a claim
 * template always counts as the kind's own, as it does with field managers.
 */
export function mayBeAddedByOthers(mount: Mount, { targets }: PreparedPass, context: PassContext): boolean {
  const { workload, paths, isFromTemplate } = mount;
  if (isFromTemplate || !isFromBackup(context)) return false;
  if (treeAt(appliedBy(workload, context.parent.fieldManager)?.fieldsV1, ["f:spec"]) !== undefined) return false;
  const wanted = targets.flatMap(({ key, body }) => (key === keyOf(workload) ? mountsOf(body) : []));
  return !wanted.some((each) => each.paths.some((path) => paths.includes(path)));
}

/** The live children that a render is compared with, without those that an earlier change has dropped and answered for. */
export function childrenBefore({ targets, hooks }: PreparedPass, context: PassContext): readonly KubernetesObject[] {
  const { parent, cached, recorded } = context;
  const restored = new Set(
    isFromBackup(context) ? targets.flatMap(({ key, ref }) => (isWorkload(ref) ? key : [])) : [],
  );
  return cached.filter((each) => {
    if (restored.has(keyOf(each))) return !isForeignTo(parent, each);
    if (!isManagedBy(parent, each)) return false;
    // Charts keep a password in a Secret that is a hook. A hook's Job is only the trace of an earlier run.
    if (isHook(each)) return !isWorkload(refOf(each)) && hooks.some(({ key }) => key === keyOf(each));
    const record = recorded.get(keyOf(each));
    if (record?.prune === undefined) return record !== undefined;
    return record.prune === "WhenReady" && !record.claimStems && isWorkload(refOf(each));
  });
}

export function withChildrenAfter(
  before: readonly KubernetesObject[],
  { targets, hooks }: PreparedPass,
  changes: readonly Change[],
  { cause, checksCreations, preview }: PassContext,
): ChildrenBeforeAndAfter {
  const live = new Map(before.map((each) => [keyOf(each), each]));
  const unchanged = new Set(changes.flatMap(({ action, target }) => (action === "unchanged" ? target.key : [])));
  const wanted = [...targets, ...hooks].map(({ key, body }) => (unchanged.has(key) && live.get(key)) || body);
  const had = new Set(before.flatMap((each) => mountsOf(each)).map(({ claim }) => formatObjectKey(claim)));
  const gained = [...targets, ...hooks]
    .flatMap(({ body }) => mountsOf(body))
    .filter(({ claim }) => !had.has(formatObjectKey(claim)));
  const keepsData = !checksCreations || preview?.asker === "undo";
  // A dropped workload that is never pruned goes on serving its data, unless another disk takes the place of its own.
  const lingers = (each: KubernetesObject): boolean =>
    (isKept(each) && isWorkload(refOf(each))) ||
    (keepsData && !hasPruneConsent(each) && mountsOf(each).some(({ isFromTemplate }) => isFromTemplate));
  const keys = new Set(wanted.map(keyOf));
  const staying = before
    .filter((each) => !keys.has(keyOf(each)))
    .filter((each) => !cause.isWholeRender || (gained.length === 0 && lingers(each)));
  return { before, after: [...wanted, ...staying], gained };
}
