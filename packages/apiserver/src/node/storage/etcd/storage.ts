import { SlipwayError, unclassified } from "@slipway/objects";
import { assertStorableKey, isStorableKey } from "../../../generic/storage/keys.ts";
import { refusalOf, type Write } from "../../../generic/storage/refusals.ts";
import { type Fence, type ObjectStorage, StorageError } from "../../../generic/storage/storage.ts";
import { compactRegularly } from "../compaction.ts";
import { type EtcdConnection, EtcdGateway, isEtcdError, toBase64 } from "./gateway.ts";
import { EtcdReplica } from "./replica.ts";

export interface EtcdStorageOptions extends EtcdConnection {
  /** Keys in etcd start with this and a colon. Servers with the same prefix form one cluster. @default "/slipway" */
  readonly prefix?: string | undefined;
  /**
   * How often etcd's history is compacted, in milliseconds; the last interval is kept. 0 leaves compaction to others.
   * @default 270_000
   */
  readonly compactionIntervalMs?: number | undefined;
}

export interface EtcdStorage extends ObjectStorage {
  /**
   * Aborts when the storage is disposed, or has failed for good: etcd was restored from a backup, has compacted changes
   * that this process missed, or a newer version has upgraded the data. The reason is the error that all further calls reject with.
   */
  readonly closed: AbortSignal;
}

/**
 * Opens a storage in etcd that any number of servers can share. Revisions are etcd's own, and reads are linearizable.
 * A write that rejects with `STORAGE_UNAVAILABLE` may or may not have been stored.
 *
 * @throws {SlipwayError} `STORAGE_UNAVAILABLE` when no member answers, `STORAGE_FAILED` when etcd rejects the client,
 * `DATA_FORMAT_TOO_NEW` when a newer version wrote the data.
 */
export async function openEtcdStorage(options: EtcdStorageOptions): Promise<EtcdStorage> {
  const { prefix = "/slipway", compactionIntervalMs } = options;
  const gateway = new EtcdGateway(options);
  const replica = new EtcdReplica(gateway, prefix);
  const { map, closed } = replica;
  const writer = new EtcdWriter(gateway, replica);
  closed.addEventListener("abort", () => gateway[Symbol.dispose]());
  await replica.start().catch((error: Error) => {
    replica.close(error);
    throw error;
  });
  const storage: EtcdStorage = {
    closed,
    catchUp: () => replica.catchUp(),
    revision: () => replica.catchUp().then(() => map.newest()),
    get: (key) => replica.catchUp().then(() => map.get(key)),
    list: (below, page) => replica.catchUp().then(() => map.list(below, page)),
    async create(key, value, fence) {
      assertStorableKey(key);
      return { key, revision: await writer.write({ action: "create", key, value }, fence), value };
    },
    async update(key, value, expected, fence) {
      return { key, revision: await writer.write({ action: "update", key, value, expected }, fence), value };
    },
    delete: (key, expected) => writer.write({ action: "delete", key, expected }),
    watch: (below, range) => map.events.watch(below, range),
    follow: (below, listener) => map.events.follow(below, listener),
    async compact(revision) {
      await replica.catchUp();
      map.compact(revision);
      await gateway.call("compaction", { revision }).catch((error: unknown) => {
        if (!isEtcdError(error, "compacted")) throw error;
      });
    },
    async [Symbol.asyncDispose]() {
      await writer.settled();
      replica.close(new SlipwayError(`${gateway.name}: closed. Open it again.`, { code: "STORAGE_FAILED" }));
    },
  };
  const stopCompacting = compactRegularly(storage, () => replica.map.newest(), compactionIntervalMs);
  replica.closed.addEventListener("abort", stopCompacting);
  return storage;
}

/** Sends each write as a compare-and-swap transaction: those of one key in order, those of different keys concurrently. */
class EtcdWriter {
  readonly #gateway: EtcdGateway;
  readonly #replica: EtcdReplica;
  readonly #lastWrites = new Map<string, Promise<unknown>>();

  constructor(gateway: EtcdGateway, replica: EtcdReplica) {
    this.#gateway = gateway;
    this.#replica = replica;
  }

  /** Resolves to the revision of the write once the replica has it. */
  async write(write: Write, fence?: Fence): Promise<number> {
    const commit = (): Promise<number> => this.#commit(write, fence);
    const result = this.#lastWrites.get(write.key)?.then(commit, commit) ?? commit();
    this.#lastWrites.set(write.key, result);
    try {
      return await result;
    } finally {
      if (this.#lastWrites.get(write.key) === result) this.#lastWrites.delete(write.key);
    }
  }

  async settled(): Promise<void> {
    await Promise.allSettled(this.#lastWrites.values());
  }

  async #commit(write: Write, fence: Fence | undefined): Promise<number> {
    const { map } = this.#replica;
    const known = map.get(write.key)?.revision;
    // Revisions only grow, so a write that is stale here is stale in etcd too. To etcd, 0 would mean "does not exist".
    const isStale = write.action !== "create" && write.expected < (known ?? 1);
    if (isStale || !isStorableKey(write.key)) throw refusalOf(write, known, map.newest());

    const request = transaction(write, fence, (key) => this.#replica.encodeKey(key));
    const { header, succeeded, responses } = await this.#gateway.call("txn", request).catch(tellClient);
    const revision = Number(header.revision);
    await this.#replica.reach(revision);
    if (succeeded === true) return revision;
    const present = responses?.[0]?.response_range?.kvs?.[0];
    throw (
      refusalOf(write, present && Number(present.mod_revision), revision) ??
      new StorageError("conflict", `${write.key}: the lock ${fence?.key} was lost. Take it again.`, revision)
    );
  }
}

function transaction(write: Write, fence: Fence | undefined, encodeKey: (key: string) => string): object {
  const key = encodeKey(write.key);
  return {
    compare: [
      { key, target: "MOD", mod_revision: write.action === "create" ? 0 : write.expected },
      ...(fence === undefined ? [] : [{ key: encodeKey(fence.key), target: "MOD", mod_revision: fence.revision }]),
    ],
    success: [
      write.action === "delete"
        ? { request_delete_range: { key } }
        : { request_put: { key, value: toBase64(write.value) } },
    ],
    failure: [{ request_range: { key, keys_only: true } }],
  };
}

/** kube-apiserver passes these refusals of etcd on to its clients. */
function tellClient(error: unknown): never {
  if (isEtcdError(error, "space exceeded")) throw unclassified("etcdserver: mvcc: database space exceeded");
  const isTooLarge = isEtcdError(error, "too large") || isEtcdError(error, "larger than max");
  throw isTooLarge ? unclassified("etcdserver: request is too large") : error;
}
