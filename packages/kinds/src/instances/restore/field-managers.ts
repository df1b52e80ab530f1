/** Gives a restored child back to its parent's field manager, in whose place it often has the restoring tool. */

import type { Parent } from "@slipway/deploy/engine";
import type { JsonPatchOperation, KubernetesObject } from "@slipway/objects";
import {
  appliedBy,
  fieldsOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  metadataPatch,
  otherOwnersOf,
  treeAt,
} from "@slipway/objects/facts";
import { instanceRecordAnnotation } from "../../record/instance-record.ts";
import { hasLabelsOf, labelPathsOf, managedFieldsEntryOf } from "../../record/owners.ts";
import { isSecondOwner } from "../../record/second-owner.ts";

function labelManagersOf(live: KubernetesObject, parent: Parent): readonly ManagedFieldsEntry[] {
  const paths = labelPathsOf(parent);
  return managedFieldsOf(live).filter(
    ({ manager, fieldsV1 }) =>
      manager !== parent.fieldManager && paths.every((path) => treeAt(fieldsV1, path) !== undefined),
  );
}

/** Whether an object has no other owner, and has its labels from a tool that has also written the parent, as a restore does. */
export function isRestoredWith(live: KubernetesObject, parent: Parent): boolean {
  const tools = new Set(managedFieldsOf(parent.object).map(({ manager }) => manager));
  return (
    otherOwnersOf(live, parent.object).every((owner) => isSecondOwner(owner, live)) &&
    labelManagersOf(live, parent).every(({ manager }) => tools.has(manager))
  );
}

/**
 * The patch that makes a restored object the parent's child again; `undefined` if it needs none.
 *
 * The restoring tool manages all its fields, so no apply could remove one. That tool is recognized by managing the parent's
 * labels. The patch leaves its fields without a manager: the next apply takes those that it sets, and what others had added stays.
 *
 * @param formers the same parent in the namespace of the backup
 */
export function reclaimPatch(
  live: KubernetesObject,
  parent: Parent,
  formers: readonly Parent[],
): readonly JsonPatchOperation[] | undefined {
  const entries = managedFieldsOf(live);
  const restorers = labelManagersOf(live, parent);
  if (restorers.length === 0 && entries.length > 0 && hasLabelsOf(parent, live)) return undefined;
  const applied = [parent, ...formers].flatMap(({ fieldManager }) => appliedBy(live, fieldManager) ?? []);
  const own = managedFieldsEntryOf(parent, live, applied[0], fieldsOf(applied));
  const others = entries.filter((entry) => !restorers.includes(entry) && !applied.includes(entry));
  const managedFields = [own, ...others, ...restorers.flatMap(withOnlyRecord)];
  return metadataPatch(live, { labels: { ...live.metadata.labels, ...parent.labels }, managedFields });
}

/** Reduces a restoring tool's entry to a nested instance's record, by which {@link isRestoredWith} still knows that instance's children. */
function withOnlyRecord(entry: ManagedFieldsEntry): readonly ManagedFieldsEntry[] {
  const record = `f:${instanceRecordAnnotation}`;
  if (treeAt(entry.fieldsV1, ["f:metadata", "f:annotations", record]) === undefined) return [];
  return [{ ...entry, fieldsV1: { "f:metadata": { "f:annotations": { [record]: {} } } } }];
}
