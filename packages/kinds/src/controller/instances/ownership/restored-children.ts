/** Children that come back from a backup: with another uid, often without their field managers, and without completed Jobs. */

import { jobSpecOf, type Parent } from "@slipway/deploy/engine";
import type { JsonObject, JsonPatchOperation, KubernetesObject } from "@slipway/objects";
import {
  appliedBy,
  fieldsOf,
  type ManagedFieldsEntry,
  managedFieldsOf,
  metadataPatch,
  otherOwnersOf,
  treeAt,
} from "@slipway/objects/facts";
import { recordAnnotation } from "../../../record/instance-record.ts";
import { appliedEntryOf, hasLabelsOf, labelPathsOf } from "../../../record/owners.ts";
import { isSecondOwner } from "../../../record/second-owner.ts";
import { mapTexts } from "../render/mask-object.ts";

function labelHoldersOf(live: KubernetesObject, parent: Parent): readonly ManagedFieldsEntry[] {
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
    labelHoldersOf(live, parent).every(({ manager }) => tools.has(manager))
  );
}

/**
 * The patch that makes a restored object the parent's child again; `undefined` if it needs none.
 *
 * The tool that has restored it holds all its fields, so none could ever leave. That tool is known by holding the parent's
 * labels. Its fields become nobody's: the next apply claims those of the parent, and what others had added stays.
 *
 * @param formerManagers those of the same parent in the namespace of the backup
 */
export function reclaimPatch(
  live: KubernetesObject,
  parent: Parent,
  formerManagers: readonly string[],
): readonly JsonPatchOperation[] | undefined {
  const { fieldManager: manager, labels } = parent;
  const entries = managedFieldsOf(live);
  const holders = labelHoldersOf(live, parent);
  if (holders.length === 0 && entries.length > 0 && hasLabelsOf(parent, live)) return undefined;
  const applied = [manager, ...formerManagers].flatMap((name) => appliedBy(live, name) ?? []);
  const own = appliedEntryOf(parent, live, applied[0], fieldsOf(applied));
  const others = entries.filter((entry) => !holders.includes(entry) && !applied.includes(entry));
  const managedFields = [own, ...others, ...holders.flatMap(withOnlyRecord)];
  return metadataPatch(live, { labels: { ...live.metadata.labels, ...labels }, managedFields });
}

/** The tool stays the manager of a nested instance's record, so that {@link isRestoredWith} still knows that instance's children. */
function withOnlyRecord(entry: ManagedFieldsEntry): readonly ManagedFieldsEntry[] {
  const record = `f:${recordAnnotation}`;
  if (treeAt(entry.fieldsV1, ["f:metadata", "f:annotations", record]) === undefined) return [];
  return [{ ...entry, fieldsV1: { "f:metadata": { "f:annotations": { [record]: {} } } } }];
}

/**
 * The members of a child's record which say that a Job has run, although a backup has left it out.
 *
 * @param jobIn gives the Job with the checksum that its configuration has in a namespace
 * @param completedSpec from its record before the backup
 * @param namespaces the Job's input counts as unchanged if only the name of the namespace in it differs
 */
export function completionOf(
  jobIn: (namespace: string) => JsonObject,
  completedSpec: string,
  namespaces: { readonly former: string; readonly present: string },
): JsonObject {
  const { former, present } = namespaces;
  const { spec } = jobIn(former);
  const renamed = mapTexts(spec, (text) => text.split(present).join(former));
  const isRenamed =
    present !== "" && [spec, renamed].some((each) => jobSpecOf({ body: { spec: each } }) === completedSpec);
  return { jobSpec: isRenamed ? jobSpecOf({ body: jobIn(present) }) : completedSpec, isComplete: true };
}
