import { formatJson, type JsonObject, type KubernetesObject, memberAt, sortMembers } from "@slipway/objects";
import { isJob } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import { sha256 } from "./digest.ts";
import { fingerprintOf } from "./fingerprint.ts";
import { type RecordEntry, recordedUid } from "./record.ts";

/**
 * What to record about an object that has been applied, or found unchanged. Once a Job is seen to complete, the caller
 * adds `isComplete`.
 *
 * @param live the server's answer; for an unchanged object, its metadata is enough
 */
export function entryOf(
  change: Change,
  live: KubernetesObject,
  previous: RecordEntry | undefined,
  manager: string,
): RecordEntry {
  const { target } = change;
  const uid = recordedUid(live);
  const isProven = change.action === "unchanged" && change.isProven === true;
  // If fields were left to other managers, a run with another conflict policy could still change the object.
  // A fingerprint also says nothing about claims, which a new replica gets in the size of the live template.
  const isPartial = ("left" in change && (change.left ?? []).length > 0) || change.claims !== undefined;
  const fingerprint = isProven
    ? previous?.fingerprint
    : isPartial
      ? undefined
      : fingerprintOf(target.body, live, manager);
  const entry = {
    ref: target.ref,
    uid,
    generation: live.metadata.generation,
    fingerprint,
    dependsOn: target.dependsOn,
  };
  const same = previous?.uid === uid ? previous : undefined;
  // Admission may have added the time to live.
  const expires = [target.body, live].some((job) => memberAt(job, "spec", "ttlSecondsAfterFinished") !== undefined);
  if (!isJob(target.ref) || !(expires || (isProven && same?.jobSpec !== undefined))) return entry;
  return { ...entry, jobSpec: jobSpecOf(target), isComplete: same?.isComplete };
}

export function jobSpecOf({ body }: { readonly body: JsonObject }): string {
  return sha256(formatJson(sortMembers(body.spec ?? null))).slice(0, 22);
}
