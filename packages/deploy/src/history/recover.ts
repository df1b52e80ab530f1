/** Reads back from the cluster what a set has applied, and what it is about to adopt. */
import {
  formatReference,
  isJsonArray,
  isJsonObject,
  isSecret,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  lastAppliedAnnotation,
  memberAt,
  type ObjectKey,
  objectAt,
  parseJson,
  SlipwayError,
} from "@slipway/objects";
import { appliedBy, fieldsOf, isHook, type ManagedFieldsEntry, managedFieldsOf } from "@slipway/objects/facts";
import type { RunContext } from "../apply/run-context.ts";
import { isMember, ownerOf } from "../inventory/owners.ts";
import type { RecordEntry } from "../inventory/record.ts";
import { survey } from "../live/survey.ts";
import { mapBounded } from "../live/timing.ts";
import type { Change } from "../model/change.ts";
import { formerEntries } from "../model/take-over.ts";
import type { Member } from "./snapshot.ts";

/**
 * Returns the fields that the set manages in these members, with their present values. Members that are gone are left out.
 *
 * @throws {SlipwayError} `READ_FAILED` if the cluster does not say which fields those are.
 */
export async function recoverMembers(
  entries: readonly (readonly [ObjectKey, RecordEntry])[],
  { client, manager, signal }: RunContext,
): Promise<readonly Member[]> {
  if (entries.length === 0) return [];
  const refs = entries.map(([, { ref }]) => ref);
  const present = await survey(refs, client, await client.kinds({ signal }), signal, () => true);
  return entries.flatMap(([key, entry]) => {
    const live = present.live.get(key);
    if (live === undefined || isHook(live) || !isMember(live, entry, manager)) return [];
    const own = appliedBy(live, manager);
    if (own?.apiVersion !== live.apiVersion) {
      const fact = "the cluster does not say which of its fields the set has applied";
      throw new SlipwayError(`${formatReference(entry.ref)}: ${fact}`, { code: "READ_FAILED" });
    }
    return [{ key, body: bodyOf(live, [own]), dependsOn: entry.dependsOn }];
  });
}

/** Returns the objects that a run is about to adopt, with the fields that their former managers have set. */
export async function recoverAdopted(
  changes: readonly Change[],
  { client, manager, signal, concurrency }: RunContext,
  takesFrom: readonly string[] = [],
): Promise<readonly Member[]> {
  const adoptions = changes.filter(
    (change) =>
      change.action === "adopt" || (change.action === "recreate" && !isMember(change.live, undefined, manager)),
  );
  const members = await mapBounded(adoptions, concurrency, async (change) => {
    const { key, ref, dependsOn } = change.target;
    const live = await client.get(ref, { signal });
    if (live === undefined) return [];
    const former = formerEntries(live, {
      manager,
      from: new Set([...takesFrom, ...(ownerOf(live, manager)?.managers ?? [])]),
    });
    // A forced apply also takes fields from managers that stay.
    const isFormerEnough = former.length > 0 && !("force" in change && change.force);
    const body = bodyOf(
      live,
      isFormerEnough ? former : managedFieldsOf(live).filter(({ subresource }) => !subresource),
    );
    // Whoever has applied `stringData` owns none of `data`.
    return [
      { key, body: withoutLastApplied(isSecret(live) ? { ...body, data: objectAt(live, "data") } : body), dependsOn },
    ];
  });
  return members.flat();
}

function withoutLastApplied(body: KubernetesObject): KubernetesObject {
  const { [lastAppliedAnnotation]: _, ...annotations } = body.metadata.annotations ?? {};
  return body.metadata.annotations === undefined ? body : { ...body, metadata: { ...body.metadata, annotations } };
}

/** The fields of `live` that these entries own. If no manager is known, that is all but its status and system metadata. */
function bodyOf(live: KubernetesObject, owners: readonly ManagedFieldsEntry[]): KubernetesObject {
  const { apiVersion, kind, metadata, status: _, ...content } = live;
  const { name, namespace, labels = {}, annotations = {} } = metadata;
  const others = managedFieldsOf(live).flatMap((each) => (owners.includes(each) ? [] : [objectAt(each, "fieldsV1")]));
  const fields =
    owners.length === 0
      ? { ...content, metadata: { labels, annotations } }
      : (extract(live, fieldsOf(owners), others) as JsonObject); // an object yields an object
  const identity = { name, ...(namespace !== undefined && { namespace }) };
  return {
    apiVersion,
    kind,
    ...fields,
    metadata: { ...identity, ...objectAt(fields, "metadata") },
  } as KubernetesObject;
}

/** The part of `value` that a FieldsV1 tree names. */
function extract(value: JsonValue, own: JsonObject, others: readonly JsonObject[]): JsonValue {
  const stepsOf = (tree: JsonObject): string[] => Object.keys(tree).filter((step) => step !== ".");
  // A leaf stands for a whole value, unless it was applied empty and others have filled it.
  if (Object.keys(own).length === 0 && others.every((tree) => stepsOf(tree).length === 0)) return value;
  const below = (child: JsonValue, step: string): JsonValue =>
    extract(
      child,
      objectAt(own, step),
      others.map((tree) => objectAt(tree, step)),
    );
  if (isJsonObject(value)) {
    const owned = Object.entries(value).filter(([name]) => own[`f:${name}`] !== undefined);
    return Object.fromEntries(owned.map(([name, child]) => [name, below(child ?? null, `f:${name}`)]));
  }
  if (!isJsonArray(value)) return value;
  const selectors = stepsOf(own).map((step) => ({ step, wanted: parseJson(step.slice(2)) }));
  return value.flatMap((item): JsonValue[] => {
    const found = selectors.find(({ step, wanted }) =>
      step.startsWith("k:") && isJsonObject(wanted)
        ? Object.entries(wanted).every(([name, part]) => jsonEquals(memberAt(item, name), part))
        : jsonEquals(item, wanted),
    );
    if (found === undefined) return [];
    return [found.step.startsWith("k:") ? below(item, found.step) : item];
  });
}
