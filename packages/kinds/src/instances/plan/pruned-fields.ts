/**
 * Notices the fields that a server has pruned from a child. A server prunes the fields of a custom object that its
 * schema lacks, and may do so without refusing the apply. Neither the generation nor the managed fields show when the
 * schema has them again, so a fingerprint proves nothing about them.
 */

import type { Target } from "@slipway/deploy";
import { builtInScope, isJsonObject, type JsonValue, type KubernetesObject, memberAt } from "@slipway/objects";
import type { LiveObjects } from "../../record/children.ts";
import type { Findings } from "../../record/findings.ts";
import type { PassContext } from "../context.ts";
import { unwatchedFinding } from "../timing.ts";

/** Whether an apply would now store a field that the child lacks. Only a child that lacks one costs a dry run. */
export async function regainsPrunedField(
  target: Target,
  live: KubernetesObject | undefined,
  { client, parent, signal }: PassContext,
): Promise<boolean> {
  const pruned = countPruned(target, live);
  if (pruned === 0) return false;
  const options = { dryRun: true, force: true, fieldManager: parent.fieldManager, signal };
  // A refusal must not stall a child that needs no write. A later pass asks again.
  const next = await client.apply(target.body, options).catch(() => live);
  return countPruned(target, next) < pruned;
}

/** Asks for a later pass if the server has pruned a child's field, because no watch reports a change to the child's schema. */
export function findPrunedFields(targets: readonly Target[], live: LiveObjects): Findings {
  return targets.some((target) => countPruned(target, live.get(target.key)) > 0) ? [unwatchedFinding] : [];
}

function countPruned({ ref, body }: Target, live: KubernetesObject | undefined): number {
  if (live === undefined || builtInScope(ref) !== undefined) return 0;
  const { metadata: _metadata, status: _status, ...wanted } = body;
  const missing = missingLeaves(wanted, live);
  // The webhooks of operators commonly leave out false, zero and what is empty.
  const isInstance = memberAt(live, "status", "reconciled") !== undefined;
  return (isInstance ? missing : missing.filter((value) => value && typeof value !== "object")).length;
}

function missingLeaves(wanted: JsonValue | undefined, live: JsonValue | undefined): JsonValue[] {
  if (wanted === undefined || wanted === null) return [];
  if (Array.isArray(wanted) && wanted.length > 0)
    return wanted.flatMap((item, index) => missingLeaves(item, Array.isArray(live) ? live[index] : undefined));
  if (isJsonObject(wanted) && Object.keys(wanted).length > 0)
    return Object.entries(wanted).flatMap(([name, value]) => missingLeaves(value, memberAt(live, name)));
  return live === undefined ? [wanted] : [];
}
