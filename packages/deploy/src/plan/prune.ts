import {
  type ApiResource,
  builtInScope,
  formatGroupKind,
  formatObjectKey,
  formatReference,
  isJsonArray,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  type ObjectRef,
  parseApiVersion,
  referenceOf,
} from "@slipway/objects";
import { deleteHooksRef } from "../inventory/delete-hooks.ts";
import { asksForConsent, isMember, keepMark, otherSetOf } from "../inventory/owners.ts";
import { isRecord, type RecordEntry, recordName, type SetRecord } from "../inventory/record.ts";
import { isHistory } from "../inventory/revision-store.ts";
import { contentKinds, listContents } from "../live/contents.ts";
import { findVersion } from "../live/definitions.ts";
import { survey as readLive, type Survey } from "../live/survey.ts";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import { findUnavailableApis } from "../live/unavailable.ts";
import { hasStatusCode } from "../live/verdict.ts";
import type { Removal } from "../model/change.ts";
import { isHook } from "../model/hook.ts";
import { holdsOthers, isDefinition, isNamespace, keyOf } from "../model/target.ts";
import type { PlanOptions } from "./options.ts";

export interface PruneOptions
  extends Pick<PlanOptions, "set" | "mayDelete" | "allowEmpty" | "pruneLimit" | "keepsUndeletable" | "signal"> {
  readonly manager: string;
  readonly client: KubeClient;
  readonly kinds: readonly ApiResource[];
  /** The objects that stay. */
  readonly desired: ReadonlyMap<ObjectKey, ObjectRef>;
  /** Objects that are in the input as Helm hooks. @default none */
  readonly hooks?: ReadonlySet<ObjectKey> | undefined;
  /** The whole set is being deleted. Some tools use different annotations for deleting and for pruning. */
  readonly isDeletion: boolean;
}

/** Decides what happens to each member of `record` that is no longer desired, and why. */
export async function planRemovals(
  record: SetRecord,
  survey: Survey,
  options: PruneOptions,
): Promise<readonly Removal[]> {
  const stale = [...record].filter(([key]) => !options.desired.has(key));
  // Two groups can serve the same objects, such as Events, so another key may still mean an object of the input.
  const staying = new Set([...options.desired.keys()].flatMap((key) => survey.live.get(key)?.metadata.uid ?? []));
  const candidates = await mapBounded(stale, CONCURRENCY, async ([key, entry]): Promise<Removal> => {
    const live = survey.live.get(key);
    if (staying.has(live?.metadata.uid ?? ""))
      return { action: "forget", ref: entry.ref, reason: "the input has it in another API group" };
    if (survey.unserved.has(key)) return planUnserved(entry.ref, options);
    return considerClaims(planRemoval(entry, live, options), options);
  });
  const deleted = new Set(
    candidates.filter(({ action }) => action === "delete").map(({ ref }) => formatObjectKey(ref)),
  );
  const tooMany = options.isDeletion ? undefined : refuseAtOnce(deleted.size, record.size, options);
  const removals = await mapBounded(candidates, 2, async (removal): Promise<Removal> => {
    if (removal.action !== "delete") return removal;
    const reason = tooMany ?? (await findSurvivor(removal.ref, deleted, record, options));
    return reason === undefined ? removal : { action: "blocked", ref: removal.ref, reason };
  });
  if (options.keepsUndeletable !== true) return removals;
  return removals.map((each) =>
    each.action === "blocked" ? { action: "keep", ref: each.ref, reason: each.reason } : each,
  );
}

/** Checks the planned deletions again just before they happen. A prompt or a rollout may have taken minutes. */
export async function confirmRemovals(
  planned: readonly Removal[],
  record: SetRecord,
  options: PruneOptions,
): Promise<readonly Removal[]> {
  const { client, signal } = options;
  const refs = planned.filter(({ action }) => action === "delete").map(({ ref }) => ref);
  if (refs.length === 0) return planned;
  const kinds = await client.kinds({ refresh: refs.some(isNamespace), signal });
  const keys = new Set(refs.map(formatObjectKey));
  const doomed = new Map([...record].filter(([key]) => keys.has(key)));
  // The order of deletion depends on what the objects use.
  const present = await readLive(refs, client, kinds, signal, ({ kind }) => kind !== "Secret" && kind !== "ConfigMap");
  const current = await planRemovals(doomed, present, { ...options, kinds, pruneLimit: 1 });
  return [...planned.filter(({ action }) => action !== "delete"), ...current];
}

/** The prune limit applies to sets of at least this size. */
const MIN_LIMITED_SIZE = 10;

export function exceedsPruneLimit(deletions: number, members: number, pruneLimit = 0.5): boolean {
  return members >= MIN_LIMITED_SIZE && deletions > members * pruneLimit;
}

/** When a set loses most of its members, the cause is usually a broken renderer. */
function refuseAtOnce(deletions: number, members: number, options: PruneOptions): string | undefined {
  const { desired, set, allowEmpty = false, pruneLimit } = options;
  // `createsNamespace` adds the home namespace even to an empty input.
  if ([...desired.values()].every((ref) => isNamespace(ref) && ref.name === set.namespace)) {
    return allowEmpty ? undefined : "the input is empty. Pass --allow-empty to delete everything.";
  }
  if (!exceedsPruneLimit(deletions, members, pruneLimit)) return undefined;
  return `this would delete ${deletions} of ${members} objects. Pass a higher --prune-limit to allow it.`;
}

/** A kind also disappears from discovery while its aggregated API server is down. Its objects then still exist. */
async function planUnserved(ref: ObjectRef, { client, kinds, signal }: PruneOptions): Promise<Removal> {
  const down = (await findUnavailableApis(client, { signal })).find(({ group }) => group === ref.group);
  const name = down?.service.name ?? `${ref.version}.${ref.group}`;
  const service = { group: "apiregistration.k8s.io", version: "v1", kind: "APIService", namespace: "", name };
  const mayBeDown = findVersion(kinds, service) !== undefined && !kinds.some(({ group }) => group === ref.group);
  try {
    if (down !== undefined || (mayBeDown && memberAt(await client.get(service, { signal }), "spec", "service"))) {
      return { action: "blocked", ref, reason: `APIService/${name} is unavailable. Try again when it is back.` };
    }
  } catch (error) {
    if (!hasStatusCode(error, 403)) throw error;
  }
  return { action: "forget", ref, reason: "its kind is no longer served" };
}

const systemNamespaces: ReadonlySet<string> = new Set(["default", "kube-system", "kube-public", "kube-node-lease"]);

function planRemoval(entry: RecordEntry, live: KubernetesObject | undefined, options: PruneOptions): Removal {
  const { manager, isDeletion, mayDelete } = options;
  if (live === undefined) return { action: "forget", ref: entry.ref, reason: "it no longer exists" };
  const ref = { ...entry.ref, ...parseApiVersion(live.apiVersion) }; // the recorded version may no longer be served
  const forget = (reason: string): Removal => ({ action: "forget", ref, live, reason });
  const other = otherSetOf(live, manager);
  if (other !== undefined) return forget(`it moved to set ${other.namespace}/${other.name}`);
  if (!isMember(live, entry, manager)) return forget("someone else created the current object");
  if (options.hooks?.has(formatObjectKey(ref)))
    return { action: "keep", ref, reason: "still in the input, as a Helm hook" };
  const mark = keepMark(live, isDeletion);
  if (mark !== undefined) return forget(`it is marked ${mark}`);
  if (isNamespace(ref) && systemNamespaces.has(ref.name)) return forget("it is a system namespace");
  const user = findUser(ref, options);
  if (user !== undefined) return { action: "keep", ref, reason: `still used by ${user}` };
  if ((holdsOthers(ref) || asksForConsent(live, isDeletion)) && mayDelete?.(ref) !== true) {
    return { action: "blocked", ref, reason: `it is only deleted with --delete ${ref.kind}/${ref.name}` };
  }
  return {
    action: "delete",
    ref,
    live,
    reason: isDeletion ? "the set is deleted" : "no longer in the input",
    dependsOn: entry.dependsOn,
  };
}

/** The claims of a StatefulSet are not members, but pruning or renaming it deletes or abandons their data. */
async function considerClaims(removal: Removal, options: PruneOptions): Promise<Removal> {
  const { ref } = removal;
  if (removal.action !== "delete" || options.isDeletion || formatGroupKind(ref) !== STATEFUL_SET) return removal;
  const { client, mayDelete, signal } = options;
  const whole = removal.live.spec === undefined ? await client.get(ref, { signal }) : removal.live;
  const templates = memberAt(whole, "spec", "volumeClaimTemplates");
  if (!isJsonArray(templates) || templates.length === 0) return removal;
  const names = templates.map((template) => `${memberAt(template, "metadata", "name")}-${ref.name}-*`);
  const claims = `its claims (${names.join(", ")})`;
  if (memberAt(whole, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted") !== "Delete") {
    return { ...removal, reason: `${removal.reason}; ${claims} stay, but a renamed StatefulSet gets new, empty ones` };
  }
  if (mayDelete?.(ref) === true) return { ...removal, reason: `${removal.reason}; ${claims} are deleted with it` };
  const reason = `${claims} would be deleted with it, so it is only deleted with --delete ${ref.kind}/${ref.name}`;
  return { action: "blocked", ref, reason };
}

const STATEFUL_SET = formatGroupKind({ group: "apps", kind: "StatefulSet" });

/** Names a desired object that needs this namespace or definition. */
function findUser(ref: ObjectRef, { desired, set, kinds, isDeletion }: PruneOptions): string | undefined {
  if (!isNamespace(ref) && !isDefinition(ref)) return undefined;
  const defined = contentKinds(ref, kinds).map(formatGroupKind);
  const user = [...desired.values()].find((other) =>
    isNamespace(ref) ? other.namespace === ref.name : defined.includes(formatGroupKind(other)),
  );
  if (user !== undefined) return formatReference(user);
  return isNamespace(ref) && set.namespace === ref.name && !isDeletion ? "the record of the set" : undefined;
}

/** Explains why a namespace or definition must stay: it contains an object that this run does not delete. */
async function findSurvivor(
  ref: ObjectRef,
  deleted: ReadonlySet<ObjectKey>,
  record: SetRecord,
  options: PruneOptions,
): Promise<string | undefined> {
  // Once its APIService is gone, the namespace controller cannot reach the objects of an API either.
  const unavailable = isNamespace(ref) ? await findUnavailableApis(options.client, options) : [];
  const down = unavailable.find(({ service }) => !deleted.has(formatObjectKey(service)));
  if (down !== undefined) {
    return `${formatReference(down.service)} is unavailable, so it may contain objects of others. Try again when that is back.`;
  }
  const reachable = options.kinds.filter((kind) => !unavailable.some(({ group }) => group === kind.group));
  const { objects, forbidden } = await listContents(ref, { ...options, kinds: reachable });
  for (const object of objects) {
    const contains = `it contains ${formatReference(referenceOf(object))}`;
    if (deleted.has(keyOf(object))) continue;
    if (record.has(keyOf(object))) return `${contains}, which is not being deleted`;
    // In a namespace, the owners are among the contents and are judged themselves.
    const isDependent = isNamespace(ref)
      ? (object.metadata.ownerReferences ?? []).length > 0
      : await losesItsOwners(object, deleted, options);
    if (!isDependent && !isExpendable(object, options))
      return `${contains}, which does not belong to this set. Delete that first if it is no longer needed.`;
  }
  return forbidden[0] && `you are not allowed to list ${forbidden[0]}, so it may contain objects of others`;
}

/** Whether the garbage collector would delete the object anyway, because all of its owners are being deleted. */
async function losesItsOwners(
  { metadata }: KubernetesObject,
  deleted: ReadonlySet<ObjectKey>,
  options: PruneOptions,
  depth = 0,
): Promise<boolean> {
  const { client, kinds, signal } = options;
  const { ownerReferences = [], namespace = "" } = metadata;
  for (const { apiVersion, kind, name } of ownerReferences) {
    const served = findVersion(kinds, { ...parseApiVersion(apiVersion), kind });
    if (served === undefined || depth > MAX_OWNER_DEPTH) return false;
    const ref = { ...served, name, namespace: served.namespaced ? namespace : "" };
    const owner = deleted.has(formatObjectKey(ref)) ? undefined : await client.get(ref, { signal });
    if (owner !== undefined && !(await losesItsOwners(owner, deleted, options, depth + 1))) return false;
  }
  return ownerReferences.length > 0;
}

/** Ends the search if owners form a cycle. */
const MAX_OWNER_DEPTH = 8;

/** Kubernetes creates these in every namespace. */
const automatic: ReadonlySet<string> = new Set(["ServiceAccount/default", "ConfigMap/kube-root-ca.crt"]);

function isExpendable(object: KubernetesObject, { set, manager }: PruneOptions): boolean {
  const { apiVersion, kind, metadata } = object;
  if (metadata.deletionTimestamp !== undefined || isHistory(object)) return true;
  if (isHook(object) && isMember(object, undefined, manager) && !holdsOthers({ ...parseApiVersion(apiVersion), kind }))
    return true; // what a hook of this set has left behind
  if (builtInScope({ ...parseApiVersion(apiVersion), kind }) === undefined) return false;
  const isBookkeeping =
    isRecord(object) ||
    (kind === "Secret" && metadata.name === deleteHooksRef(set).name) ||
    (kind === "Lease" && metadata.name === recordName(set));
  return isBookkeeping ? isMember(object, undefined, manager) : automatic.has(`${kind}/${metadata.name}`);
}
