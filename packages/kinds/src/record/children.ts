import { type ChildRecord, type RecordEntry, refOfChild } from "@slipway/deploy/engine";
import {
  formatApiVersion,
  formatObjectKey,
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  type ObjectKey,
  objectsAt,
} from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";

/** Why a child must not be deleted. */
export interface FoundData {
  /** For people: `it owns the claim shop-1`. */
  readonly fact: string;
  /** `false` if something that would tell cannot be read. */
  readonly isCertain: boolean;
}

export type ChildRecords = ReadonlyMap<ObjectKey, ChildRecord>;

export function indexChildren(children: readonly ChildRecord[]): ChildRecords {
  return new Map(children.map((child) => [formatObjectKey(refOfChild(child)), child]));
}

/** The fields of a child's record that say what was applied. */
const appliedFields = ["uid", "generation", "fingerprint", "values", "sharedFields"];
/** Those that are noted about a child afterwards, and stay in its record until a pass has reason to replace them. */
const lastingFields = [
  ...["jobSpec", "jobWork", "isComplete", "completedSpec", "startedConfig", "followedConfig"],
  ...["reported", "outdated", "readiness", "mayCrash", "isLeftBehind", "lastSeen"],
];
/** The fields that tell whether a revision has changed an instance. One that changes while no child is written is not among them. */
const comparedFields = [
  ...["apiVersion", "kind", "namespace", "name", "order", "isAwaited", "waits", "pendingEdit", "awaitsUndo"],
  ...["prune", "sparesData", "holdsData", "mayHoldData", "awaitsEmpty", "claimStems"],
].concat(appliedFields, lastingFields);

function pick(child: JsonObject, fields: readonly string[]): JsonObject {
  return Object.fromEntries(Object.entries(child).filter(([name]) => fields.includes(name)));
}

/** What a pass starts from for a child. If it does not write the child, `toChild` stores these fields again. */
export function toEntry(child: ChildRecord): RecordEntry {
  return {
    uid: "",
    ...pick(child, [...appliedFields, ...lastingFields, "upgrade", "failing"]),
    ref: refOfChild(child),
  };
}

export function haveSameChildren(status: JsonObject, other: JsonObject): boolean {
  const [a, b] = [status, other].map((each) => objectsAt(each, "children").map((child) => pick(child, comparedFields)));
  return jsonEquals(a, b);
}

export function toChild({ ref, dependsOn: _, ...entry }: RecordEntry, more: Partial<ChildRecord>): ChildRecord {
  const { group, version, kind, namespace, name } = ref;
  const all = { apiVersion: formatApiVersion(group, version), kind, namespace, name, ...entry, ...more };
  // Empty values are left out, as the server would do.
  return Object.fromEntries(Object.entries(all).filter(([, value]) => Boolean(value))) as ChildRecord;
}

export function recordedChildren(instance: KubernetesObject): readonly ChildRecord[] {
  return objectsAt(instance, "status", "children") as readonly ChildRecord[]; // only this controller writes them
}

/** What an instance's status says about an object. */
export function findRecord(instance: KubernetesObject, object: KubernetesObject): ChildRecord | undefined {
  const namesakes = recordedChildren(instance).filter(({ name }) => name === object.metadata.name);
  return namesakes.find((child) => formatObjectKey(refOfChild(child)) === keyOf(object));
}

export function isWantedBy(instance: KubernetesObject, object: KubernetesObject): boolean {
  const record = findRecord(instance, object);
  return record !== undefined && record.prune === undefined;
}
