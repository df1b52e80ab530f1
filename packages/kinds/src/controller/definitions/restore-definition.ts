/** Keeps the record of a kind's rollouts where a backup finds it, and reads it back after a restore. */
import { type CachedClient, hasReason } from "@slipway/controller";
import type { KubernetesObject } from "@slipway/objects";
import { definitionStatusOf, withdrawnAnnotation, withdrawnRevisionsOf } from "../../definition/definition-status.ts";
import { formatHistory, historyEntriesOf, newHistoryEntry } from "../../definition/history.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import {
  formatRolloutRecord,
  jsonAnnotationOf,
  type RolloutRecord,
  rolloutAnnotation,
  rolloutRecordFormat,
  rolloutRecordOf,
} from "../../definition/rollout-record.ts";
import { isObjectTooLarge } from "../../instances/conditions.ts";
import { findRevision, readStoredRevisions } from "../../operations/read-revisions.ts";
import { statusAfterRestore } from "../../release/stored/backup.ts";
import { storedRevisions } from "../revisions.ts";

const maxAnnotationBytes = 256 * 1024;

/** Returns the definition with the annotations and the status that it has lost. The caller stores the status. */
export async function recoverDefinition(found: KindDefinition, cluster: CachedClient): Promise<KindDefinition> {
  const definition = await recoverAnnotations(found, cluster);
  const record = definitionStatusOf(definition).revision === undefined ? rolloutRecordOf(definition) : undefined;
  if (record === undefined) return definition;
  const { revision, completedRevisions } = record;
  const published = await findRevision(
    definition,
    { ...definition, status: { revision, completedRevisions } },
    cluster,
  );
  // With an earlier generation, the definition would look edited, and a rejected revision would get another try.
  const observedGeneration = definition.metadata.generation;
  const saved = { ...definition, status: { history: record.history } };
  // `apply` may have recorded already that it has made the definition anew.
  const since = historyEntriesOf({ ...definition, metadata: {} });
  const status = statusAfterRestore(record, published.name);
  const { stopped } = status.rollout ?? {};
  const origin = { time: cluster.host.now().toISOString() };
  const stops =
    stopped && stopped !== record.rollout?.stopped
      ? [newHistoryEntry("stopped", [published.name], origin, stopped.message)]
      : [];
  const history = formatHistory(saved, [...historyEntriesOf(saved), ...since, ...stops]);
  return { ...definition, status: { ...status, history, observedGeneration } };
}

/** Restores the annotations of a definition that was replaced or made anew from Git, from the copy on its revisions. */
async function recoverAnnotations(definition: KindDefinition, cluster: CachedClient): Promise<KindDefinition> {
  const { name = "", annotations } = definition.metadata;
  if (annotations?.[rolloutAnnotation] !== undefined) return definition;
  // The cache may not have the revisions yet that were restored just before a new definition.
  const read = definitionStatusOf(definition).revision === undefined ? readStoredRevisions : storedRevisions;
  const record = (await read(name, cluster)).flatMap((each) => rolloutRecordOf(each) ?? []).at(-1);
  if (record === undefined) return definition;
  const withdrawn = [...new Set([...record.withdrawn, ...withdrawnRevisionsOf(definition)])].join(",");
  const lost = {
    [rolloutAnnotation]: formatRolloutRecord(record),
    ...(withdrawn !== "" && { [withdrawnAnnotation]: withdrawn }),
  };
  return ((await annotate(definition, lost, cluster)) ?? definition) as KindDefinition; // the same object
}

/** Writes the record to the definition and to its newest revision, unless they have it, or have one of a newer format. The history goes only where it fits. */
export async function saveRolloutRecord(
  definition: KindDefinition,
  record: RolloutRecord,
  cluster: CachedClient,
): Promise<void> {
  const whole = formatRolloutRecord(record);
  const newest = storedRevisions(definition.metadata.name ?? "", cluster).slice(-1);
  for (const object of [definition, ...newest]) {
    const annotations = { ...object.metadata.annotations, [rolloutAnnotation]: whole };
    const fits = new Blob(Object.entries(annotations).flat()).size <= maxAnnotationBytes;
    const text = fits ? whole : formatRolloutRecord({ ...record, history: undefined });
    if (object.metadata.annotations?.[rolloutAnnotation] === text) continue;
    if (Number(jsonAnnotationOf(object, rolloutAnnotation)?.format) > rolloutRecordFormat) return;
    if ((await annotate(object, { [rolloutAnnotation]: text }, cluster)) === undefined) return;
  }
}

/** Adds annotations to an object. A refusal, for example of their size, is only logged, and the result is then `undefined`. */
async function annotate(
  object: KubernetesObject,
  added: Readonly<Record<string, string>>,
  cluster: CachedClient,
): Promise<KubernetesObject | undefined> {
  const { name, annotations } = object.metadata;
  try {
    return await cluster.patch(object, [
      { op: "add", path: "/metadata/annotations", value: { ...annotations, ...added } },
    ]);
  } catch (error) {
    if (!hasReason(error, "Invalid") && !hasReason(error, "Forbidden") && !isObjectTooLarge(error)) throw error;
    cluster.host.logError(`${object.kind} ${name}: its release cannot be recorded for backups`, error);
    return undefined;
  }
}
