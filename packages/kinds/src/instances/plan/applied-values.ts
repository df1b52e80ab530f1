/**
 * What a child's record keeps of its applied values. A fingerprint shows that nobody else has changed a child. It
 * cannot show that the parent itself has, in a pass that ended before it could record that. A digest of the values
 * does.
 */

import type { Change } from "@slipway/deploy";
import { entryOf, jobSpecOf, type RecordEntry, type SharedField, sha256 } from "@slipway/deploy/engine";
import { formatJson, isJsonObject, type JsonValue, type KubernetesObject, memberAt } from "@slipway/objects";
import { appliedBy, type FieldTree, isCompleteJob, valueAtPath } from "@slipway/objects/facts";
import { sortedKeys } from "@slipway/objects/internal";

export interface ChildEntry extends RecordEntry {
  /** A digest of the applied values, from {@link digestOfValues}. */
  readonly values?: string | undefined;
  /** The fields that are no longer rendered, and that stay for another manager, or for lack of any. */
  readonly sharedFields?: readonly SharedField[] | undefined;
}

/** A digest of the fields that `manager` has applied, except those for which a generation stands. The uid hides a Secret's values. */
function digestOfValues(live: KubernetesObject, manager: string): string {
  const { uid = "", generation } = live.metadata;
  const fields = appliedBy(live, manager)?.fieldsV1 ?? {};
  const covered = generation === undefined ? fields : { "f:metadata": fields["f:metadata"] ?? {} };
  return sha256(formatJson([uid, valuesAt(live, covered)])).slice(0, 11);
}

/** The values of some managed fields. A list counts as a whole. */
function valuesAt(value: JsonValue | undefined, fields: FieldTree): JsonValue {
  const names = sortedKeys(fields).filter((name) => name.startsWith("f:"));
  if (!isJsonObject(value) || names.length === 0) return value ?? null;
  return names.map((name) => {
    const below = fields[name];
    return valuesAt(memberAt(value, name.slice("f:".length)), isJsonObject(below) ? below : {});
  });
}

/** The entry without its fingerprint, unless the child still has the recorded values. */
export function withValidFingerprint(
  entry: ChildEntry,
  live: KubernetesObject | undefined,
  manager: string,
): ChildEntry {
  const isValid = live !== undefined && entry.values === digestOfValues(live, manager);
  return isValid ? entry : { ...entry, fingerprint: undefined };
}

/** What to record about a child that is in its wanted state. */
export function childEntryAfterApply(
  change: Change,
  live: KubernetesObject,
  previous: ChildEntry | undefined,
  manager: string,
): ChildEntry {
  const applied = entryOf(change, live, previous, manager);
  const values = applied.fingerprint && digestOfValues(live, manager);
  const entry = { ...applied, values, sharedFields: sharedFieldsAfter(change, live, previous) };
  if (!isCompleteJob(live)) return entry;
  return {
    ...entry,
    ...(entry.jobSpec === undefined ? { completedSpec: jobSpecOf(change.target) } : { isComplete: true }),
  };
}

/** The most shared fields that a child's record has, which keeps its parent's status small. */
export const maxSharedFields = 5;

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
