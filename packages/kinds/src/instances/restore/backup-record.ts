/** Keeps the record of an instance where a backup finds it, and reads it after a restore. */

import { isLostRace } from "@slipway/controller";
import { type ChildRecord, jobSpecOf } from "@slipway/deploy/engine";
import {
  groupOf,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { completedSpecOf } from "../../record/child-fields.ts";
import {
  formatInstanceRecord,
  type InstanceRecord,
  instanceRecordAnnotation,
  type RecordedChild,
  recordedChildOf,
  restoredRecordOf,
} from "../../record/instance-record.ts";
import { mayRenderVary } from "../../render/read-record.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { isWriteRefusal } from "../cluster/faults.ts";
import { InstanceWriter } from "../cluster/instance-writer.ts";
import { isObjectTooLarge } from "../conditions.ts";
import { mapTexts } from "../render/mask-object.ts";
import type { InstanceRender } from "../render/render-instance.ts";
import { withChecksumForNamespace } from "./config-checksums.ts";
import { withNestedRecords } from "./nested-records.ts";

/**
 * Copies what a restore needs from a status into the instance's annotation. Returns the instance.
 *
 * @param status the one that is about to be written
 * @param restored a record to keep. It gains only the Jobs that have completed since the restore.
 */
export async function saveBackupRecord(
  instance: KubernetesObject,
  status: JsonValue | undefined,
  kind: RunningKind,
  restored?: InstanceRecord,
): Promise<KubernetesObject> {
  const { uid = "", namespace = "", name = "" } = instance.metadata;
  if (instance.metadata.deletionTimestamp !== undefined || objectsAt(status, "conditions").length === 0)
    return instance;
  const children = objectsAt(status, "children").map((child) =>
    recordedChildOf({
      ...child,
      namespace: namespace === "" ? child.namespace : undefined,
      completedSpec: completedSpecOf(child),
    }),
  );
  const record = restored
    ? withCompleted(restored, children, instance)
    : { uid, namespace, name, children: withNestedRecords(children, instance, kind) };
  if (record === restored) return instance;
  const writer = new InstanceWriter(instance, kind);
  try {
    await writer.annotate({ [instanceRecordAnnotation]: formatInstanceRecord(record) });
    return writer.instance;
  } catch (error) {
    // The instance still gets its status if it has changed meanwhile, which causes another pass, or if the record is refused.
    if (isWriteRefusal(error) || isObjectTooLarge(error) || isLostRace(error)) return instance;
    throw error;
  }
}

/** Adds the completed Jobs among `children` to a record. Returns the same record if it has them all. */
function withCompleted(
  record: InstanceRecord,
  children: readonly RecordedChild[],
  instance: KubernetesObject,
): InstanceRecord {
  const known = new Map(record.children.map((child) => [childKeyInBackup(instance, child), child]));
  const completed = children.filter(
    (child) =>
      child.completedSpec && child.completedSpec !== known.get(childKeyInBackup(instance, child))?.completedSpec,
  );
  for (const child of completed) known.set(childKeyInBackup(instance, child), child);
  return completed.length === 0 ? record : { ...record, children: [...known.values()] };
}

/** Identifies a child of one instance, whichever version and namespace the backup had. */
export function childKeyInBackup(instance: KubernetesObject, child: JsonValue | undefined): string {
  const metadata = isJsonObject(child) && isJsonObject(child.metadata) ? child.metadata : child;
  const namespace = instance.metadata.namespace ?? textAt(metadata, "namespace");
  return [groupOf(textAt(child, "apiVersion")), textAt(child, "kind"), namespace, textAt(metadata, "name")].join("/");
}

/** Records for the children that the status lacks, with what only the backup's record knows, such as that a Job has completed. */
export function restoredChildren(
  instance: KubernetesObject,
  rendered: InstanceRender,
  kind: RunningKind,
): ChildRecord[] {
  const { kinds } = kind.state;
  const record = restoredRecordOf(instance);
  if (record === undefined) return [];
  const known = new Set(objectsAt(instance, "status", "children").map((child) => childKeyInBackup(instance, child)));
  const bodies = rendered.children.map(({ value }) => value.toJSON());
  const wanted = new Map(bodies.map((each) => [childKeyInBackup(instance, each), each]));
  const namespaces = { former: record.namespace, present: instance.metadata.namespace ?? "" };
  return record.children.flatMap(({ completedSpec, holdsData, reported, nested: _, ...recorded }): ChildRecord[] => {
    if (known.has(childKeyInBackup(instance, recorded))) return [];
    const resource = kinds.find(({ group, kind }) => group === groupOf(recorded.apiVersion) && kind === recorded.kind);
    const namespace = resource?.namespaced === false ? undefined : (instance.metadata.namespace ?? recorded.namespace);
    const child = { ...recorded, namespace };
    const body = wanted.get(childKeyInBackup(instance, child));
    const data = holdsData && { holdsData: "it did before the restore" };
    if (!isJsonObject(body)) {
      const prune =
        mayRenderVary(rendered.reads) || rendered.missingKind !== undefined ? "AfterNextChange" : "WhenReady";
      return data && rendered.needs === undefined ? [{ ...child, ...data, prune }] : [];
    }
    if (completedSpec !== undefined) {
      const jobIn = (place: string): JsonObject =>
        withChecksumForNamespace(place, body, rendered.children, instance, kinds);
      return [{ ...child, ...completionOf(jobIn, completedSpec, namespaces) }];
    }
    return data || reported ? [{ ...child, ...data, reported }] : [];
  });
}

/**
 * The fields of a child's record which say that a Job has run, although a backup has left it out.
 * @param jobIn gives the Job with the checksum that its configuration has in a namespace
 * @param completedSpec from its record before the backup
 * @param namespaces the Job's input counts as unchanged if only the name of the namespace in it differs
 */
function completionOf(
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
