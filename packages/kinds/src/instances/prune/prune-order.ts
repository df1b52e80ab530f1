/** Decides which dropped children wait for the deletion of others. Nothing here reads the cluster. */

import { hasDeleteHooks } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import type { ChildRecords } from "../../record/children.ts";
import { digestOf } from "../cause/digests.ts";

/** How `neededBy` names a child. */
export function dependentIdOf(child: KubernetesObject): string {
  return digestOf(keyOf(child));
}

/**
 * Finds the unwanted children that may depend on a child. No render shows their dependencies any more, so the pass that drops
 * them goes by the recorded order, and the later ones by its result, `neededBy`.
 */
export function dependentsOf(
  key: ObjectKey,
  unwanted: readonly KubernetesObject[],
  recorded: ChildRecords,
): readonly KubernetesObject[] {
  const { isAwaited, prune, order = 0, neededBy } = recorded.get(key) ?? {};
  if (!isAwaited && neededBy === undefined) return [];
  return unwanted.filter((other) => {
    const record = recorded.get(keyOf(other));
    const wereWanted = prune === undefined && record?.prune === undefined;
    return (isAwaited && wereWanted && (record?.order ?? 0) > order) || neededBy?.includes(dependentIdOf(other));
  });
}

/**
 * The children that have to be gone before this one is deleted.
 * @param going the unwanted children that are being deleted, or only wait for others to go first
 */
export function childrenToDeleteBefore(
  child: KubernetesObject,
  going: readonly KubernetesObject[],
  recorded: ChildRecords,
): readonly KubernetesObject[] {
  const dependents = dependentsOf(keyOf(child), going, recorded);
  // The delete hooks of a nested instance may need its siblings. A route that a tenant has closed must not stay open for them.
  if (hasDeleteHooks(child) || /^Ingress$|Route$/.test(child.kind)) return dependents;
  const hooked = going.filter(hasDeleteHooks);
  const goesFirst = hooked.some((each) => dependentsOf(keyOf(each), [child], recorded).length > 0);
  return goesFirst ? dependents : [...dependents, ...hooked];
}
