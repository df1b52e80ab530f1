/** Reads from the cluster what the rules of `prune-rules.ts` need to know. */
import {
  formatObjectKey,
  formatReference,
  type KubeClient,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  type ObjectRef,
  parseApiVersion,
  type RequestOptions,
  referenceOf,
} from "@slipway/objects";
import { hasStatusCode, isNamespace, keyOf } from "@slipway/objects/facts";
import { otherSetOf } from "../inventory/owners.ts";
import { createRecord, recordedUid, type SetRecord } from "../inventory/record.ts";
import { listContents } from "../live/contents.ts";
import { findVersion } from "../live/definitions.ts";
import { survey as readLive, type Survey } from "../live/survey.ts";
import { CONCURRENCY, mapBounded } from "../live/timing.ts";
import { findUnavailableApis } from "../live/unavailable.ts";
import type { Removal } from "../model/change.ts";
import type { Target } from "../model/target.ts";
import { protectKindsInUse } from "./kinds-in-use.ts";
import { sparingMoved } from "./moved-members.ts";
import type { PlanOptions } from "./options.ts";
import { blockProtected } from "./protected-members.ts";
import {
  checkSetLimit,
  isExpendable,
  judgeClaims,
  judgeMember,
  judgeRemoval,
  mayLeaveClaims,
  type PruneContext,
  type SetPruneContext,
} from "./prune-rules.ts";

/** A `PruneContext` with the means to read the cluster. */
export interface PruneReader extends PruneContext, RequestOptions {
  readonly client: KubeClient;
}

export interface PruneOptions extends PruneReader, SetPruneContext, Pick<PlanOptions, "keepsUndeletable"> {}

/** Decides what happens to each member of `record` that is no longer desired, and why. */
export async function planRemovals(
  record: SetRecord,
  survey: Survey,
  options: PruneOptions,
  targets: readonly Target[] = [],
): Promise<readonly Removal[]> {
  const stale = [...record].filter(([key]) => !options.desired.has(key));
  // Two groups can serve the same objects, such as Events, so another key may still mean an object of the input.
  const staying = new Set([...options.desired.keys()].flatMap((key) => survey.live.get(key)?.metadata.uid ?? []));
  const spareMoved = sparingMoved(options);
  const judged = await mapBounded(stale, CONCURRENCY, async ([key, entry]): Promise<Removal> => {
    const live = survey.live.get(key);
    if (staying.has(live?.metadata.uid ?? ""))
      return { action: "forget", ref: entry.ref, reason: "the input has it in another API group" };
    if (survey.unserved.has(key)) return planUnserved(entry.ref, options);
    return considerClaims(await spareMoved(judgeMember(entry, live, options), live), options);
  });
  const allowed = await blockProtected(judged, options);
  const candidates = options.isDeletion ? allowed : await protectKindsInUse(allowed, targets, options);
  const deletions = candidates.filter(({ action }) => action === "delete").length;
  const tooMany = options.isDeletion ? undefined : checkSetLimit(deletions, record.size, options);
  const removals =
    tooMany === undefined
      ? await protectContents(candidates, record, options)
      : candidates.map(
          (each): Removal => (each.action === "delete" ? { action: "blocked", ref: each.ref, reason: tooMany } : each),
        );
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

/** Reads a StatefulSet whole if only its metadata is known, because the rule about its claims needs the spec. */
async function considerClaims(removal: Removal, options: PruneOptions): Promise<Removal> {
  if (removal.action !== "delete" || !mayLeaveClaims(removal.ref, options)) return removal;
  const { client, signal } = options;
  const whole = removal.live.spec === undefined ? await client.get(removal.ref, { signal }) : removal.live;
  return judgeClaims(removal, whole, options);
}

/** Decides about objects that have just been read, apart from consent and limits. */
export function judgeRemovals(
  objects: readonly { readonly ref: ObjectRef; readonly live: KubernetesObject }[],
  options: PruneReader,
): Promise<readonly Removal[]> {
  const entries = objects.map(({ ref, live }) => ({ ref, uid: recordedUid(live) }));
  const candidates = entries.map((entry, index) => judgeRemoval(entry, objects[index]?.live, options));
  return protectContents(candidates, createRecord(entries), options);
}

/**
 * Blocks the deletion of each namespace and definition that contains an object which has to stay. A set that is being deleted
 * lets go of such a namespace instead, so that it can end.
 */
function protectContents(
  removals: readonly Removal[],
  record: SetRecord,
  options: PruneReader,
): Promise<readonly Removal[]> {
  const deleted = new Set(removals.filter(({ action }) => action === "delete").map(({ ref }) => formatObjectKey(ref)));
  return mapBounded(removals, 2, async (removal): Promise<Removal> => {
    if (removal.action !== "delete") return removal;
    const { ref, live } = removal;
    const survivor = await findSurvivor(ref, deleted, record, options);
    if (survivor === undefined) return removal;
    const { fact, remedy, isTemporary } = survivor;
    if (options.isDeletion && isNamespace(ref) && !isTemporary) return { action: "forget", ref, live, reason: fact };
    return { action: "blocked", ref, reason: remedy === undefined ? fact : `${fact}. ${remedy}` };
  });
}

/** Why a namespace or definition must stay. */
interface Survivor {
  readonly fact: string;
  readonly remedy?: string;
  readonly isTemporary?: true;
}

/** Explains why a namespace or definition must stay: it contains an object that this run does not delete. */
async function findSurvivor(
  ref: ObjectRef,
  deleted: ReadonlySet<ObjectKey>,
  record: SetRecord,
  options: PruneReader,
): Promise<Survivor | undefined> {
  // Once its APIService is gone, the namespace controller cannot reach the objects of an API either.
  const unavailable = isNamespace(ref) ? await findUnavailableApis(options.client, options) : [];
  const down = unavailable.find(({ service }) => !deleted.has(formatObjectKey(service)));
  if (down !== undefined) {
    const fact = `${formatReference(down.service)} is unavailable, so it may contain objects of others`;
    return { fact, remedy: "Try again when that is back.", isTemporary: true };
  }
  const reachable = options.kinds.filter((kind) => !unavailable.some(({ group }) => group === kind.group));
  const { objects, forbidden } = await listContents(ref, { ...options, kinds: reachable });
  for (const object of objects) {
    const contains = `it contains ${formatReference(referenceOf(object))}`;
    if (deleted.has(keyOf(object))) continue;
    if (record.has(keyOf(object))) return { fact: `${contains}, which is not being deleted` };
    // In a namespace, the owners are among the contents and are judged themselves.
    const isDependent = isNamespace(ref)
      ? (object.metadata.ownerReferences ?? []).length > 0
      : await losesItsOwners(object, deleted, options);
    if (isDependent || isExpendable(object, options)) continue;
    const other = otherSetOf(object, options.manager);
    if (other !== undefined) return { fact: `set ${other.name} of namespace ${other.namespace} has objects in it` };
    return {
      fact: `${contains}, which does not belong to this set`,
      remedy: "Delete that first if it is no longer needed.",
    };
  }
  const [hidden] = forbidden;
  return hidden === undefined
    ? undefined
    : { fact: `you are not allowed to list ${hidden}, so it may contain objects of others` };
}

/** Whether the garbage collector would delete the object anyway, because all of its owners are being deleted. */
async function losesItsOwners(
  { metadata }: KubernetesObject,
  deleted: ReadonlySet<ObjectKey>,
  options: PruneReader,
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
