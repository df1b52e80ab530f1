import { type ChildRecord, type RecordEntry, refOfChild } from "@slipway/deploy/engine";
import { formatApiVersion, formatObjectKey, type KubernetesObject, type ObjectKey, objectsAt } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import { lastingChildFieldsOf } from "./child-fields.ts";

/** Why a child must not be deleted. */
export interface FoundData {
  /** The reason in words for people: `it owns the claim shop-1`. */
  readonly fact: string;
  /** Whether the child is known to hold data. It is `false` if something that would tell cannot be read. */
  readonly isCertain: boolean;
}

export type LiveObjects = ReadonlyMap<ObjectKey, KubernetesObject>;
export type ChildRecords = ReadonlyMap<ObjectKey, ChildRecord>;

export function indexChildren(children: readonly ChildRecord[]): ChildRecords {
  return new Map(children.map((child) => [formatObjectKey(refOfChild(child)), child]));
}

export function toRecordEntry(child: ChildRecord): RecordEntry {
  return { uid: "", ...lastingChildFieldsOf(child), ref: refOfChild(child) };
}

export function toChildRecord({ ref, dependsOn: _, ...entry }: RecordEntry, more: Partial<ChildRecord>): ChildRecord {
  const { group, version, kind, namespace, name } = ref;
  const all = { apiVersion: formatApiVersion(group, version), kind, namespace, name, ...entry, ...more };
  // Empty values are left out, as the server would do.
  return Object.fromEntries(Object.entries(all).filter(([, value]) => Boolean(value))) as ChildRecord;
}

export function recordedChildren(instance: KubernetesObject): readonly ChildRecord[] {
  return objectsAt(instance, "status", "children") as readonly ChildRecord[]; // only this controller writes them
}

/** What an instance's status says about an object. */
export function findChildRecord(instance: KubernetesObject, object: KubernetesObject): ChildRecord | undefined {
  const namesakes = recordedChildren(instance).filter(({ name }) => name === object.metadata.name);
  return namesakes.find((child) => formatObjectKey(refOfChild(child)) === keyOf(object));
}

export function isWantedBy(instance: KubernetesObject, object: KubernetesObject): boolean {
  const record = findChildRecord(instance, object);
  return record !== undefined && record.prune === undefined;
}
