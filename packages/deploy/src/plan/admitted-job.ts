/** A webhook may rewrite a Job when it is created. The difference from the input is then no change, and cannot be set back. */
import {
  ApiStatusError,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  memberAt,
  objectAt,
} from "@slipway/objects";
import { jobSpecOf } from "../inventory/entry.ts";
import type { RecordEntry } from "../inventory/record.ts";
import type { Target } from "../model/target.ts";
import type { ExamineContext } from "./examine-context.ts";
import { probe } from "./probe.ts";

/**
 * Returns the Job with the live value of each field of its spec that a new Job would get too, or `undefined` if its template
 * has really changed. The recorded spec also counts, because a webhook may answer differently each time.
 */
export async function withAdmittedSpec(
  target: Target,
  entry: RecordEntry | undefined,
  { client, manager, host, signal }: ExamineContext,
): Promise<KubernetesObject | undefined> {
  const { body, ref } = target;
  const live = await client.get(ref, { signal });
  if (live === undefined) return undefined;
  const isRecorded = entry?.uid === live.metadata.uid && (entry?.jobSpec ?? entry?.completedSpec) === jobSpecOf(target);
  const fresh = await probe(body, client, { fieldManager: manager, host, signal });
  const isAdmitted = (field: string): boolean =>
    (isRecorded && field === "template") ||
    (!ApiStatusError.isApiStatusError(fresh) && jsonEquals(comparable(fresh, field), comparable(live, field)));
  if (!isAdmitted("template")) return undefined;
  const spec = objectAt(body, "spec");
  const kept = Object.keys(spec)
    .filter(isAdmitted)
    .map((field) => [field, comparable(live, field)]);
  return { ...body, spec: { ...spec, ...Object.fromEntries(kept) } };
}

/** A field of a Job's spec, without the labels that the server derives from the Job's name and uid. */
function comparable(job: KubernetesObject, field: string): JsonValue | undefined {
  if (field !== "template") return memberAt(job, "spec", field);
  const template = objectAt(job, "spec", "template");
  const { labels: _l, creationTimestamp: _c, ...metadata } = objectAt(template, "metadata");
  const labels = Object.entries(objectAt(template, "metadata", "labels")).filter(
    ([key]) => !/^(?:batch\.kubernetes\.io\/)?(?:controller-uid|job-name)$/.test(key),
  );
  const own = { ...metadata, ...(labels.length > 0 && { labels: Object.fromEntries(labels) }) };
  return { spec: objectAt(template, "spec"), ...(Object.keys(own).length > 0 && { metadata: own }) };
}
