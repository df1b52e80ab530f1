/**
 * What a backup must keep of an instance's status. A tenant can write it, so it only ever concerns objects that carry the
 * instance's own labels, and selects neither a revision nor a Secret.
 */
import { type JsonObject, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { jsonAnnotationOf } from "../definition/rollout-record.ts";

export const recordAnnotation = "slipway/record";

const instanceRecordFormat = 1;

export interface InstanceRecord {
  /** Of the instance for which it was written. */
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly children: readonly RecordedChild[];
}

export interface RecordedChild extends JsonObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** @default that of the instance */
  readonly namespace?: string | undefined;
  readonly name: string;
  /** For a Job that has completed, a hash of its spec. */
  readonly completedSpec?: string | undefined;
  /** Present if it was known to hold data. */
  readonly holdsData?: true | undefined;
  /** The most that its operator had said about it. */
  readonly reported?: "readiness" | "status" | undefined;
}

/** The record that an instance has brought from a backup: it was written for another object of the same name. */
export function restoredRecordOf(instance: KubernetesObject): InstanceRecord | undefined {
  const stored = jsonAnnotationOf(instance, recordAnnotation);
  const { uid, name } = instance.metadata;
  if (stored?.format !== instanceRecordFormat || stored.uid === uid || stored.name !== name) return undefined;
  return {
    uid: textAt(stored, "uid"),
    namespace: textAt(stored, "namespace"),
    name: textAt(stored, "name"),
    children: objectsAt(stored, "children").map((child) => ({
      apiVersion: textAt(child, "apiVersion"),
      kind: textAt(child, "kind"),
      namespace: textAt(child, "namespace") || undefined,
      name: textAt(child, "name"),
      completedSpec: textAt(child, "completedSpec") || undefined,
      ...safeguardsOf(child),
    })),
  };
}

/** What keeps a child from being deleted or called ready, from its entry in a status or in a record. */
export function safeguardsOf({ holdsData, reported }: JsonObject): Pick<RecordedChild, "holdsData" | "reported"> {
  return {
    holdsData: holdsData ? true : undefined,
    reported: reported === "readiness" || reported === "status" ? reported : undefined,
  };
}

export function formatInstanceRecord(record: InstanceRecord): string {
  return JSON.stringify({ format: instanceRecordFormat, ...record });
}
