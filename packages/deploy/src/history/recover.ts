/** Reads back from the cluster what a set has applied. */
import {
  formatReference,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  memberAt,
  type ObjectKey,
  objectAt,
  parseJson,
  SlipwayError,
} from "@slipway/objects";
import type { RunContext } from "../apply/run-context.ts";
import { isMember } from "../inventory/owners.ts";
import type { RecordEntry } from "../inventory/record.ts";
import { survey } from "../live/survey.ts";
import { isHook } from "../model/hook.ts";
import { appliedBy, managedFieldsOf } from "../model/managed-fields.ts";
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
    const { apiVersion, kind, metadata } = live;
    const own = appliedBy(live, manager);
    if (own?.apiVersion !== apiVersion) {
      const fact = "the cluster does not say which of its fields the set has applied";
      throw new SlipwayError(`${formatReference(entry.ref)}: ${fact}`, { code: "READ_FAILED" });
    }
    const others = managedFieldsOf(live).flatMap((each) => (each === own ? [] : [objectAt(each, "fieldsV1")]));
    const fields = extract(live, objectAt(own, "fieldsV1"), others) as JsonObject; // an object yields an object
    const { name, namespace } = metadata;
    const identity = { name, ...(namespace !== undefined && { namespace }) };
    const body = { apiVersion, kind, ...fields, metadata: { ...identity, ...objectAt(fields, "metadata") } };
    return [{ key, body: body as KubernetesObject, dependsOn: entry.dependsOn }];
  });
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
