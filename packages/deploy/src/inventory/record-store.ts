import {
  formatReference,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  type RequestOptions,
  SlipwayError,
} from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import { type DeployHost, withRetries } from "../live/timing.ts";
import { judge } from "../live/verdict.ts";
import type { DeploySet } from "../model/set.ts";
import { type HookState, parseHookState } from "./hook-state.ts";
import { formatRecord, isRecord, parseRecord, recordName, type SetRecord, SHARD_LABEL, shardNames } from "./record.ts";

/** A record as read, with the state needed to replace it safely. */
export interface StoredRecord {
  readonly record: SetRecord;
  /** `undefined` when there is no record yet. */
  readonly parent: KubernetesObject | undefined;
  /** Written back with the next record. */
  readonly hooks?: HookState | undefined;
}

const configMap = { group: "", version: "v1", kind: "ConfigMap" } as const;

function refOf(set: DeploySet, name: string): ObjectRef {
  return { ...configMap, namespace: set.namespace, name };
}

/** Whether the set has been applied in its namespace. */
export async function hasRecord(client: KubeClient, set: DeploySet, options: RequestOptions = {}): Promise<boolean> {
  const parent = await client.get(refOf(set, recordName(set)), options);
  return parent !== undefined && isRecord(parent);
}

/** @throws {SlipwayError} `INVALID_OBJECT` when a ConfigMap of that name is not ours, or its content is damaged. */
export async function readRecord(
  client: KubeClient,
  set: DeploySet,
  options: RequestOptions = {},
): Promise<StoredRecord> {
  const parent = await client.get(refOf(set, recordName(set)), options);
  if (parent === undefined) return { record: new Map(), parent };
  if (!isRecord(parent)) {
    throw new SlipwayError(
      `${formatReference(refOf(set, recordName(set)))}: the set needs this name for its record, but slipway did not create this ConfigMap. ` +
        "Rename it, or choose another set name.",
      { code: "INVALID_OBJECT" },
    );
  }
  const shards = await Promise.all(
    shardNames(parent).map(async (name) => {
      const shard = await client.get(refOf(set, name), options);
      if (shard !== undefined) return shard;
      throw new SlipwayError(
        `${formatReference(refOf(set, name))}: this part of the record of set ${set.name} is missing. ` +
          "Restore it from a copy; without it nothing can be pruned safely.",
        { code: "INVALID_OBJECT" },
      );
    }),
  );
  return { record: parseRecord([parent, ...shards]), parent, hooks: parseHookState(parent) };
}

export interface WriteRecordOptions extends RequestOptions {
  readonly host: DeployHost;
  readonly fieldManager: string;
  /** The Slipway version to store in the record. */
  readonly version: string;
}

/**
 * Replaces the record that was read as `previous`. New parts are written first and old ones removed last, so an
 * interrupted write leaves the old record or the new one.
 *
 * @throws {SlipwayError} `SET_LOCKED` when another run has written it meanwhile.
 */
export async function writeRecord(
  client: KubeClient,
  set: DeploySet,
  record: SetRecord,
  previous: StoredRecord,
  { host, fieldManager, version, signal }: WriteRecordOptions,
): Promise<StoredRecord> {
  const { parent, shards } = formatRecord(set, record, version, previous.hooks);
  for (const shard of shards) await client.apply(shard, { fieldManager, signal });
  const options = { fieldManager, signal };
  const { resourceVersion, uid } = previous.parent?.metadata ?? {};
  const write = async (): Promise<KubernetesObject> => {
    try {
      return previous.parent === undefined
        ? await client.create(parent, options)
        : await client.update({ ...parent, metadata: { ...parent.metadata, resourceVersion, uid } }, options);
    } catch (error) {
      if (judge(error) !== "retry") throw error;
      const current = await client.get(refOf(set, recordName(set)), { signal });
      if (current !== undefined && jsonEquals(current.data, parent.data)) return current; // only the answer was lost
      if (current?.metadata.resourceVersion === resourceVersion) throw error;
      throw new SlipwayError(
        `set ${set.namespace}/${set.name}: another run has changed its record. Wait for that run to finish, then try again.`,
        { code: "SET_LOCKED", cause: error },
      );
    }
  };
  const written = await withRetries(write, { host, signal });
  await deleteSpareShards(client, set, shardNames(written), previous.parent, { signal });
  return { record, parent: written, hooks: previous.hooks };
}

async function deleteSpareShards(
  client: KubeClient,
  set: DeploySet,
  inUse: readonly string[],
  previous: KubernetesObject | undefined,
  { signal }: RequestOptions,
): Promise<void> {
  const selection = { namespace: set.namespace, labelSelector: `${SHARD_LABEL}=${set.name}`, signal };
  const names = await client.listMetadata(configMap, selection).then(
    ({ items }) => items.filter(isRecord).map(({ metadata }) => metadata.name ?? ""),
    (error: unknown) => {
      if (!hasStatusCode(error, 403)) throw error;
      return previous === undefined ? [] : shardNames(previous);
    },
  );
  for (const name of names) if (!inUse.includes(name)) await deleteIfThere(client, refOf(set, name), { signal });
}

/** Removes the record once nothing is left in it. */
export async function deleteRecord(
  client: KubeClient,
  set: DeploySet,
  { parent }: StoredRecord,
  options: RequestOptions,
): Promise<void> {
  if (parent === undefined) return;
  const { uid, resourceVersion } = parent.metadata;
  await deleteIfThere(client, refOf(set, recordName(set)), { ...options, preconditions: { uid, resourceVersion } });
  await deleteSpareShards(client, set, [], parent, options);
}

export async function deleteIfThere(
  client: KubeClient,
  ref: ObjectRef,
  options: Parameters<KubeClient["delete"]>[1],
): Promise<void> {
  try {
    await client.delete(ref, options);
  } catch (error) {
    if (!hasStatusCode(error, 404)) throw error;
  }
}
