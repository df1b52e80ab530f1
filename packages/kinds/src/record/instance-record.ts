/**
 * What a backup must keep of an instance's status. A tenant can write it, so it only ever concerns objects that carry the
 * instance's own labels, and selects neither a revision nor a Secret.
 */
import { isJsonObject, type JsonObject, type KubernetesObject, objectsAt, textAt } from "@slipway/objects";
import { jsonAnnotationOf } from "../definition/rollout-record.ts";

export const instanceRecordAnnotation = "slipway/record";

const instanceRecordFormat = 1;

export interface InstanceRecord {
  /** The uid of the instance for which the record was written. */
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly children: readonly RecordedChild[];
}

export interface RecordedChild extends JsonObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** The child's namespace. @default that of the instance */
  readonly namespace?: string | undefined;
  readonly name: string;
  /** For a Job that has completed, a hash of its spec. */
  readonly completedSpec?: string | undefined;
  /** Whether the child was known to hold data. */
  readonly holdsData?: true | undefined;
  /** The most that the child's operator had said about it. */
  readonly reported?: "readiness" | "status" | undefined;
  readonly nested?: NestedRecord | undefined;
}

/** What an outer instance keeps of a nested one, in case that is created anew before its backup arrives. */
export interface NestedRecord extends JsonObject {
  readonly children: readonly RecordedChild[];
  /** The values of the nested instance's annotations for the hook record and for the generated Secret. */
  readonly hooks?: string | undefined;
  readonly secret?: string | undefined;
  /** The value of the nested instance's annotation for the grants that it awaits. */
  readonly awaited?: string | undefined;
}

/** How deep nested records are read, which bounds the work for a forged one. */
const maxDepth = 8;

/** The record that an instance has brought from a backup: it was written for another object of the same name. */
export function restoredRecordOf(instance: KubernetesObject): InstanceRecord | undefined {
  const stored = jsonAnnotationOf(instance, instanceRecordAnnotation);
  const { uid, name } = instance.metadata;
  return stored?.uid === uid || stored?.name !== name ? undefined : recordIn(stored);
}

export function instanceRecordOf(instance: KubernetesObject): InstanceRecord | undefined {
  return recordIn(jsonAnnotationOf(instance, instanceRecordAnnotation));
}

function recordIn(stored: JsonObject | undefined): InstanceRecord | undefined {
  if (stored?.format !== instanceRecordFormat) return undefined;
  return {
    uid: textAt(stored, "uid"),
    namespace: textAt(stored, "namespace"),
    name: textAt(stored, "name"),
    children: childrenIn(stored, 0),
  };
}

function childrenIn(stored: JsonObject, depth: number): readonly RecordedChild[] {
  const nestedIn = (nested: JsonObject): NestedRecord => ({
    children: childrenIn(nested, depth + 1),
    hooks: textAt(nested, "hooks") || undefined,
    awaited: textAt(nested, "awaited") || undefined,
    secret: textAt(nested, "secret") || undefined,
  });
  return objectsAt(stored, "children").map((child) => ({
    ...recordedChildOf(child),
    nested: isJsonObject(child.nested) && depth < maxDepth ? nestedIn(child.nested) : undefined,
  }));
}

/** Reads a child's entry in a status or in a record. */
export function recordedChildOf(child: JsonObject): RecordedChild {
  return {
    apiVersion: textAt(child, "apiVersion"),
    kind: textAt(child, "kind"),
    namespace: textAt(child, "namespace") || undefined,
    name: textAt(child, "name"),
    completedSpec: textAt(child, "completedSpec") || undefined,
    holdsData: child.holdsData ? true : undefined,
    reported: child.reported === "readiness" || child.reported === "status" ? child.reported : undefined,
  };
}

export function formatInstanceRecord(record: InstanceRecord): string {
  return JSON.stringify({ format: instanceRecordFormat, ...record });
}
