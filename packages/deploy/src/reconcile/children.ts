import {
  formatApiVersion,
  formatObjectKey,
  groupOf,
  type JsonObject,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  parseApiVersion,
} from "@slipway/objects";
import type { RecordEntry } from "../inventory/record.ts";
import { fieldsOf, managedFieldsOf, treeAt } from "../model/managed-fields.ts";
import { hasKeepMark, isKept, type PruneTime } from "../plan/prune-rules.ts";
import type { StatusNotes } from "./status-notes.ts";

/** The object that a reconciled set belongs to, and how its children are marked. */
export interface Parent {
  /** It becomes the controller of the children. Its namespace, if it has one, is their default. */
  readonly object: KubernetesObject;
  /** Together they identify the parent, and outlast its uid. */
  readonly labels: Readonly<Record<string, string>>;
  readonly fieldManager: string;
}

/** What a parent remembers about a child, in its status. If that is lost, the next pass rebuilds it. */
export interface ChildRecord extends StatusNotes {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string | undefined;
  readonly name: string;
  /** The length of the longest chain of children that it waits for. @default 0 */
  readonly order?: number | undefined;
  /** Present if other children wait for it. On a dropped child, it says that one of them may still be wanted. */
  readonly isAwaited?: boolean | undefined;
  /** Present if it is no longer wanted. */
  readonly prune?: PruneTime | undefined;
  /** Present if no tenant has asked for its pending deletion (`prune` is `Now`) or change, which must then delete no data. */
  readonly sparesData?: boolean | undefined;
  /** Present if the parent may no longer see or delete it. */
  readonly isLeftBehind?: boolean | undefined;
  /** How it is known to hold data. With `prune`, this is why it stays. */
  readonly holdsData?: string | undefined;
  /** Why it stays for now, if it cannot be ruled out that it holds data. */
  readonly mayHoldData?: string | undefined;
  /** Present on a dropped Namespace that goes once nothing can be seen in it. */
  readonly awaitsEmpty?: boolean | undefined;
  /** Checksums of the values that a workload's pods have started with; see `workloads/stale-pods.ts`. */
  readonly startedConfig?: JsonObject | undefined;
  /** Checksums of the values whose change restarts a workload; see `workloads/follow-config.ts`. */
  readonly followedConfig?: JsonObject | undefined;
  /** The child as it was when its parent's deletion began, if `post-delete` hooks are made from it. */
  readonly lastSeen?: JsonObject | undefined;
}

/** Why a child must not be deleted. */
export interface HeldData {
  /** For people: `it owns the claim shop-1`. */
  readonly fact: string;
  /** `false` if something that would tell cannot be read. */
  readonly isCertain: boolean;
}

export function refOfChild({ apiVersion, kind, namespace = "", name }: ChildRecord): ObjectRef {
  return { ...parseApiVersion(apiVersion), kind, namespace, name };
}

export function indexChildren(children: readonly ChildRecord[]): ReadonlyMap<ObjectKey, ChildRecord> {
  return new Map(children.map((child) => [formatObjectKey(refOfChild(child)), child]));
}

export function toEntry(child: ChildRecord): RecordEntry {
  const {
    apiVersion: _a,
    kind: _k,
    namespace: _s,
    name: _n,
    order: _o,
    isAwaited: _i,
    prune: _p,
    sparesData: _d,
    holdsData: _h,
    waits: _w,
    mayHoldData: _m,
    awaitsEmpty: _e,
    ...entry
  } = child;
  return { uid: "", ...entry, ref: refOfChild(child) };
}

export function toChild(
  { ref, dependsOn: _, ...entry }: RecordEntry,
  more: Pick<
    ChildRecord,
    "order" | "isAwaited" | "prune" | "sparesData" | "holdsData" | "mayHoldData" | "awaitsEmpty"
  > &
    StatusNotes,
): ChildRecord {
  const { group, version, kind, namespace, name } = ref;
  const all = { apiVersion: formatApiVersion(group, version), kind, namespace, name, ...entry, ...more };
  // Empty values are left out, as the server would do.
  return Object.fromEntries(Object.entries(all).filter(([, value]) => Boolean(value))) as ChildRecord;
}

export function hasLabelsOf({ labels }: Parent, { metadata }: KubernetesObject): boolean {
  return Object.entries(labels).every(([name, value]) => metadata.labels?.[name] === value);
}

export function isManagedBy({ fieldManager }: Parent, live: KubernetesObject): boolean {
  return managedFieldsOf(live).some(({ manager }) => manager === fieldManager);
}

/** The owner references to anything but the parent, whose uid a restore changes. */
export function otherOwnersOf(
  live: KubernetesObject,
  { object }: Parent,
): readonly { readonly controller?: boolean | undefined }[] {
  return (live.metadata.ownerReferences ?? []).filter(
    ({ apiVersion, kind, name }) =>
      groupOf(apiVersion) !== groupOf(object.apiVersion) || kind !== object.kind || name !== object.metadata.name,
  );
}

export function isControlledByOther(live: KubernetesObject, parent: Parent): boolean {
  return otherOwnersOf(live, parent).some(({ controller }) => controller === true);
}

/** Whether somebody else has marked a child to be kept. The parent's own marks go with the next apply. */
export function isKeptByOthers(live: KubernetesObject, { fieldManager }: Parent): boolean {
  const own = fieldsOf(managedFieldsOf(live).filter(({ manager }) => manager === fieldManager));
  const others = (member: "annotations" | "labels"): Record<string, string> =>
    Object.fromEntries(
      Object.entries(live.metadata[member] ?? {}).filter(
        ([name]) => treeAt(own, ["f:metadata", `f:${member}`, `f:${name}`]) === undefined,
      ),
    );
  return hasKeepMark({ ...live, metadata: { annotations: others("annotations"), labels: others("labels") } });
}

/** Whether an object is cluster-scoped and its parent is not, so that the parent cannot be its owner. */
export function isBeyondNamespace({ metadata }: KubernetesObject, parent: KubernetesObject): boolean {
  return !metadata.namespace && Boolean(parent.metadata.namespace);
}

/** Adds the owner reference that lets Kubernetes collect the child. */
export function withOwner(
  body: KubernetesObject,
  live: KubernetesObject | undefined,
  parent: Parent,
): KubernetesObject {
  if (isBeyondNamespace(body, parent.object)) return body;
  if (isKept(body) || (live !== undefined && isKept(live) && isKeptByOthers(live, parent))) return body;
  const { apiVersion, kind, metadata } = parent.object;
  const { name = "", uid = "" } = metadata;
  const owner = { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true };
  return {
    ...body,
    metadata: { ...body.metadata, ownerReferences: [...(body.metadata.ownerReferences ?? []), owner] },
  };
}
