/**
 * A fingerprint shows that nobody else has changed a child. It cannot show that the parent itself has, in a pass that ended
 * before it could record that. A digest of the values does.
 */

import { type ChildRecord, type RecordEntry, type SharedField, sha256 } from "@slipway/deploy/engine";
import { formatJson, isJsonObject, type JsonValue, type KubernetesObject, memberAt } from "@slipway/objects";
import { appliedBy, type FieldTree } from "@slipway/objects/facts";
import { sortedKeys } from "@slipway/objects/internal";

export interface ChildEntry extends RecordEntry, Pick<ChildRecord, "startedConfig" | "followedConfig"> {
  /** From {@link digestOfValues}. */
  readonly values?: string | undefined;
  /** The fields that are no longer rendered, and that stay for another manager. */
  readonly sharedFields?: readonly SharedField[] | undefined;
}

/** Covers the fields that `manager` has applied, except those for which a generation stands. The uid hides a Secret's values. */
export function digestOfValues(live: KubernetesObject, manager: string): string {
  const { uid = "", generation } = live.metadata;
  const fields = appliedBy(live, manager)?.fieldsV1 ?? {};
  const covered = generation === undefined ? fields : { "f:metadata": fields["f:metadata"] ?? {} };
  return sha256(formatJson([uid, valuesAt(live, covered)])).slice(0, 11);
}

/** A list counts as a whole. */
function valuesAt(value: JsonValue | undefined, fields: FieldTree): JsonValue {
  const names = sortedKeys(fields).filter((name) => name.startsWith("f:"));
  if (!isJsonObject(value) || names.length === 0) return value ?? null;
  return names.map((name) => {
    const below = fields[name];
    return valuesAt(memberAt(value, name.slice("f:".length)), isJsonObject(below) ? below : {});
  });
}

/** The entry without its fingerprint, unless the child still has the recorded values. */
export function withValidProof(entry: ChildEntry, live: KubernetesObject | undefined, manager: string): ChildEntry {
  const isValid = live !== undefined && entry.values === digestOfValues(live, manager);
  return isValid ? entry : { ...entry, fingerprint: undefined };
}
