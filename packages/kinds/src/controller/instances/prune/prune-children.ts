import type { Removal, Target } from "@slipway/deploy";
import {
  type ChildRecord,
  CONCURRENCY,
  createRecord,
  deleteObject,
  hasPruneConsent,
  hasStatusCode,
  isKept,
  judgeRemoval,
  mapBounded,
  mayLoseData,
  protectContents,
  recordedUid,
} from "@slipway/deploy/engine";
import {
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type RequestOptions,
} from "@slipway/objects";
import { type HeldData, indexChildren, toChild } from "../../../record/children.ts";
import type { ReconcileOptions } from "../apply/options.ts";
import { type Dropped, factsOf } from "../apply/plan-pass.ts";
import { setOf } from "../apply/prepare-pass.ts";
import { type DropDecision, type DropFacts, decideDropped, hadDependents } from "./dropped-child.ts";
import { findUsedByPods } from "./used-by-pods.ts";

/** How far the pass has got with the wanted children. */
interface Progress extends Pick<DropFacts, "others" | "hadDependents"> {
  readonly targets: readonly Target[];
  /** The dropped children whose deletion lets a wanted one fit into its quota. */
  readonly room: readonly Dropped[];
  /** Whether a wanted child may still take the dropped one over, or waits for it to finish. */
  readonly isNeeded: (child: KubernetesObject) => Promise<boolean>;
}

interface DropForecast {
  readonly goes: boolean;
  /** The data for which the child stays. */
  readonly data?: HeldData | undefined;
}

/** Tells what a pass does with a dropped child once the wanted ones are ready. */
export function forecastDropped(
  child: Dropped,
  recorded: ChildRecord | undefined,
  options: ReconcileOptions,
): Promise<DropForecast> {
  return examineDropped(child, recorded, options, {
    others: "ready",
    targets: [],
    room: [],
    isNeeded: async () => false,
  });
}

/** Gathers the facts about a dropped child, and asks `decideDropped`. */
async function examineDropped(
  child: Dropped,
  recorded: ChildRecord | undefined,
  options: ReconcileOptions,
  { others, room, isNeeded, hadDependents }: Progress,
): Promise<DropDecision & DropForecast> {
  const { live } = child;
  const facts = { ...factsOf(live, recorded, options), others, hadDependents, makesRoom: room.includes(child) };
  const decision = decideDropped(facts);
  if (!decision.goes) return decision;
  if (await isNeeded(live)) return decideDropped({ ...facts, isNeeded: true });
  // The search for data takes requests, so it is made only where its result decides.
  if (decideDropped({ ...facts, data: { fact: "", isCertain: true } }).goes) return decision;
  const data = await options.findData?.(live);
  return { ...decideDropped({ ...facts, data }), data };
}

/** Deletes the dropped children that `decideDropped` lets go. Returns the records of those that stay. */
export async function pruneChildren(
  dropped: readonly Dropped[],
  progress: Progress,
  client: KubeClient,
  options: ReconcileOptions,
): Promise<readonly ChildRecord[]> {
  const known = indexChildren(options.recorded);
  const records = new Map<ObjectKey, ChildRecord>();
  const reasons = new Map<ObjectKey, string>();
  const wanted = progress.targets.map(({ key }) => known.get(key));
  for (const child of dropped) {
    const { ref, live, prune, sparesData } = child;
    const key = formatObjectKey(ref);
    const isAwaited = hadDependents(known.get(key), wanted);
    const { goes, why, awaitsEmpty, data } = await examineDropped(child, known.get(key), options, {
      ...progress,
      hadDependents: isAwaited,
    });
    if (goes) reasons.set(key, why);
    const isConsented = mayLoseData(child) || hasPruneConsent(live);
    const holdsData = isConsented ? undefined : data?.isCertain ? data.fact : known.get(key)?.holdsData;
    const mayHoldData = data?.isCertain === false ? data.fact : undefined;
    records.set(
      key,
      toChild({ ref, uid: recordedUid(live) }, { prune, isAwaited, sparesData, holdsData, mayHoldData, awaitsEmpty }),
    );
  }
  const due = dropped.filter(({ ref }) => reasons.has(formatObjectKey(ref)));
  for (const removal of await confirmUnused(due, progress.targets, client, options)) {
    const key = formatObjectKey(removal.ref);
    const record = records.get(key);
    if (removal.action === "blocked" && record) records.set(key, { ...record, mayHoldData: removal.reason });
    if (removal.action !== "delete") continue;
    await options.onDeleting?.(removal.live, reasons.get(key) ?? "");
    await deleteObject(client, removal.ref, removal.live.metadata.uid, "Background", options.signal);
    records.delete(key);
  }
  return [...records.values()];
}

/** Checks in the cluster that no running pod uses the children, and that none has been protected or contains others' objects. */
async function confirmUnused(
  due: readonly Dropped[],
  targets: readonly Target[],
  client: KubeClient,
  options: ReconcileOptions,
): Promise<readonly Removal[]> {
  if (due.length === 0) return [];
  const { parent, kinds, reader, signal, concurrency = CONCURRENCY } = options;
  const used = await findUsedByPods(due, reader, { signal });
  const unused = due.filter(({ live }) => !used.has(live));
  const free = (await mapBounded(unused, concurrency, (child) => readAgain(child, client, options))).flat();
  const context = {
    kinds,
    set: setOf(options),
    manager: parent.fieldManager,
    desired: new Map(targets.map(({ key, ref }) => [key, ref])),
    isDeletion: false,
  };
  const entries = free.map(({ ref, live }) => ({ ref, uid: recordedUid(live) }));
  const candidates = free.map(({ ref, live }) => judgeRemoval({ ref, uid: recordedUid(live) }, live, context));
  return protectContents(candidates, createRecord(entries), {
    ...context,
    client: listingVisible(client, options),
    signal,
  });
}

/**
 * A client that lists, in a Namespace, what the parent or the reader may see. No parent may list all that it can contain,
 * and it is pruned only if its author has marked it. An owner may be out of sight, so each object counts by itself.
 */
function listingVisible(client: KubeClient, { reader }: ReconcileOptions): KubeClient {
  return {
    ...client,
    async listMetadata(kind, options) {
      if (options?.namespace === undefined) return client.listMetadata(kind, options);
      const { items } = await client
        .listMetadata(kind, options)
        .catch((error) => (hasStatusCode(error, 403) ? reader.list(kind, options) : Promise.reject(error)))
        .catch((error) => (hasStatusCode(error, 403) ? { items: [] } : Promise.reject(error)));
      const ownerless = items.map((each) => ({ ...each, metadata: { ...each.metadata, ownerReferences: [] } }));
      return { items: ownerless, resourceVersion: "" };
    },
  };
}

/** Returns the child as it is now, or nothing if somebody has protected it since the cache saw it. */
async function readAgain(child: Dropped, client: KubeClient, { signal }: RequestOptions): Promise<readonly Dropped[]> {
  const live = await client.get(child.ref, { signal });
  if (live === undefined || live.metadata.uid !== child.live.metadata.uid) return [child]; // its delete finds it gone
  return isKept(live) || (hasPruneConsent(child.live) && !hasPruneConsent(live)) ? [] : [{ ...child, live }];
}
