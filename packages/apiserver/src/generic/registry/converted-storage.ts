import type { NamespacedName } from "@slipway/objects";
import { BoundedCache, expired, type KubernetesObject } from "@slipway/objects";
import { type AbortScope, abortScope } from "@slipway/objects/cluster";
import { requireRevision, tooLargeVersion } from "../cacher/resource-version.ts";
import type { Caller, ObjectReader, RestEvent } from "../kinds/objects.ts";
import type {
  Following,
  ObjectStorage,
  StorageEvent,
  StorageList,
  StorageListOptions,
  StorageWatchOptions,
  StoredValue,
} from "../storage/storage.ts";
import type { ByteConversion } from "./codec.ts";
import { sameBytes } from "./store.ts";

/** Limit for the changes that wait for conversion, in bytes. Beyond it, watches end and the cache is filled again. */
const maxPendingBytes = 32 * 1024 * 1024;
const maxBatch = 500;
/** Limit for cached conversions, in stored bytes. Each write is read twice: by its writer and by the watch cache. */
const cacheBytes = 8 * 1024 * 1024;
/** The back-off for failed conversions of changes. Each request also triggers a retry. */
const retryMs = { first: 1_000, most: 30_000 } as const;

interface Shown {
  readonly revision: number;
  readonly stored: Uint8Array;
  readonly value: Promise<Uint8Array>;
}

/**
 * A view of one kind's storage in a version that needs external conversion. Reads and writes wait for the conversion
 * and fail if it does. Changes are delivered in order as they are converted.
 */
export class ConvertedStorage implements ObjectStorage {
  readonly #storage: ObjectStorage;
  readonly #prefix: string;
  readonly #conversion: ByteConversion;
  readonly #shown = new BoundedCache<Shown>(cacheBytes, ({ stored }) => stored.length);
  #pending: StorageEvent[] = [];
  #pendingBytes = 0;
  #listener: ((event: StorageEvent) => void) | undefined;
  #following: Following | undefined;
  #converting: Promise<void> | undefined;
  #retry: ReturnType<typeof setTimeout> | undefined;
  #retryMs: number = retryMs.first;
  #isLost = false;
  /** Called when {@link isLost} becomes true. */
  onLost: () => void = () => {};
  /** Whether any watch is open. If not, changes are converted on demand. */
  isWatched: () => boolean = () => false;

  /** @param prefix what the keys of the kind start with */
  constructor(storage: ObjectStorage, prefix: string, conversion: ByteConversion) {
    this.#storage = storage;
    this.#prefix = prefix;
    this.#conversion = conversion;
  }

  /** Whether changes were dropped because conversion failed. Followers must then start over. */
  get isLost(): boolean {
    return this.#isLost;
  }

  /** Resolves once all earlier changes have been delivered. Rejects if they cannot be converted. */
  async settled(): Promise<void> {
    const last = this.#pending.at(-1)?.revision;
    while (last !== undefined && (this.#pending[0]?.revision ?? Number.POSITIVE_INFINITY) <= last) {
      await this.#convertPending();
    }
  }

  /** Counts the objects without converting them. */
  async count(): Promise<number> {
    const { items, remaining } = await this.#storage.list(this.#prefix, { limit: 1 });
    return items.length + remaining;
  }

  revision(): Promise<number> {
    return this.#storage.revision();
  }

  async get(key: string): Promise<StoredValue | undefined> {
    const stored = await this.#storage.get(key);
    return stored && (await this.#show([stored]))[0];
  }

  async create(key: string, value: Uint8Array): Promise<StoredValue> {
    return this.#written(await this.#storage.create(key, await this.#conversion.store(value)));
  }

  async update(key: string, value: Uint8Array, expected: number): Promise<StoredValue> {
    const stored = await this.#conversion.store(value);
    const present = this.#shown.get(key);
    // Changes that the storage version cannot represent are a no-op.
    if (present?.revision === expected && sameBytes(present.stored, stored)) {
      return { key, revision: expected, value: await present.value };
    }
    return this.#written(await this.#storage.update(key, stored, expected));
  }

  delete(key: string, expected: number): Promise<number> {
    return this.#storage.delete(key, expected);
  }

  async list(prefix: string, options?: StorageListOptions): Promise<StorageList> {
    const list = await this.#storage.list(prefix, options);
    return { ...list, items: await this.#show(list.items) };
  }

  async *watch(prefix: string, options: StorageWatchOptions): AsyncGenerator<StorageEvent> {
    for await (const event of this.#storage.watch(prefix, options)) {
      const values = [event.previous, event.type === "put" ? event.value : undefined];
      const shown = await this.#conversion.show(values.filter((value) => value !== undefined));
      const previous = event.previous === undefined ? undefined : shown[0];
      if (event.type === "put") yield { ...event, previous, value: shown.at(-1) as Uint8Array };
      else yield { ...event, previous: previous as Uint8Array };
    }
  }

  /** For one listener at a time. */
  follow(prefix: string, listener: (event: StorageEvent) => void): Following {
    this.#following?.end();
    this.#setPending([]);
    this.#isLost = false;
    this.#listener = listener;
    const following = this.#storage.follow(prefix, (event) => this.#take(event));
    this.#following = following;
    const revision = (): number => (this.#pending[0]?.revision ?? following.revision + 1) - 1;
    return {
      get revision() {
        return revision();
      },
      end: () => {
        following.end();
        clearTimeout(this.#retry);
        this.#setPending([]);
        this.#listener = undefined;
      },
    };
  }

  compact(revision: number): Promise<void> {
    return this.#storage.compact(revision);
  }

  async assertRoom(): Promise<void> {
    await this.#storage.assertRoom?.();
  }

  /** The caller is responsible for closing the underlying storage. */
  async [Symbol.asyncDispose](): Promise<void> {
    clearTimeout(this.#retry);
  }

  async #written(stored: StoredValue): Promise<StoredValue> {
    return (await this.#show([stored]))[0] as StoredValue;
  }

  /** Converts all uncached values in one batch. */
  async #show(items: readonly StoredValue[]): Promise<readonly StoredValue[]> {
    const unknown = items.filter(({ key, revision }) => this.#shown.get(key)?.revision !== revision);
    if (unknown.length > 0) {
      const converted = this.#conversion.show(unknown.map(({ value }) => value));
      for (const [index, { key, revision, value: stored }] of unknown.entries()) {
        const value = converted.then((values) => values[index] as Uint8Array);
        value.catch(() => {
          if (this.#shown.get(key)?.revision === revision) this.#shown.delete(key);
        });
        this.#shown.set(key, { revision, stored, value });
      }
      const values = await converted;
      if (unknown.length === items.length)
        return items.map((item, index) => ({ ...item, value: values[index] ?? item.value }));
    }
    return Promise.all(items.map(async (item) => ({ ...item, value: await this.#known(item) })));
  }

  /** A batch may have failed because of another object, so retry this one alone. */
  async #known({ key, value }: StoredValue): Promise<Uint8Array> {
    const alone = async (): Promise<Uint8Array> => (await this.#conversion.show([value]))[0] as Uint8Array;
    return this.#shown.get(key)?.value.catch(alone) ?? alone();
  }

  #take(event: StorageEvent): void {
    if (this.#isLost) return;
    const value = event.type === "put" ? this.#conversion.showNow(event.value) : undefined;
    if (this.#pending.length === 0 && (event.type === "delete" || value !== undefined)) {
      this.#listener?.(value === undefined ? event : ({ ...event, value } as StorageEvent));
      return;
    }
    this.#pending.push(event);
    this.#pendingBytes += sizeOf(event);
    if (this.#pendingBytes > maxPendingBytes) {
      this.#setPending([]);
      this.#isLost = true;
      this.#following?.end();
      this.onLost();
      return;
    }
    this.#convertForWatches();
  }

  #setPending(events: StorageEvent[]): void {
    this.#pending = events;
    this.#pendingBytes = events.reduce((sum, event) => sum + sizeOf(event), 0);
  }

  #convertForWatches(): void {
    if (this.isWatched()) this.#convertPending().catch(() => {}); // tried again
  }

  #convertPending(): Promise<void> {
    this.#converting ??= this.#convertAll()
      .catch((error: unknown) => {
        const latest = latestOnly(this.#pending);
        const isShorter = latest.length < this.#pending.length;
        this.#setPending(latest);
        if (!isShorter) throw error;
        return this.#convertAll();
      })
      .catch((error: unknown) => {
        clearTimeout(this.#retry);
        this.#retry = setTimeout(() => this.#convertForWatches(), this.#retryMs);
        this.#retryMs = Math.min(this.#retryMs * 2, retryMs.most);
        throw error;
      })
      .finally(() => {
        this.#converting = undefined;
      });
    return this.#converting;
  }

  async #convertAll(): Promise<void> {
    const listener = this.#listener;
    while (this.#pending.length > 0) {
      const batch = this.#pending.slice(0, maxBatch);
      const shown = await this.#show(batch.filter((event) => event.type === "put"));
      if (this.#listener !== listener || this.#isLost) return;
      this.#retryMs = retryMs.first;
      this.#setPending(this.#pending.slice(batch.length));
      const values = new Map(shown.map(({ revision, value }) => [revision, value]));
      for (const event of batch) {
        listener?.(event.type === "delete" ? event : { ...event, value: values.get(event.revision) ?? event.value });
      }
    }
  }
}

/** Keeps each object's last change, so that an unconvertible state that was since fixed or deleted blocks nothing. */
function latestOnly(events: readonly StorageEvent[]): StorageEvent[] {
  const first = new Map<string, StorageEvent>();
  const last = new Map<string, StorageEvent>();
  for (const event of events) {
    if (!first.has(event.key)) first.set(event.key, event);
    last.set(event.key, event);
  }
  return [...last.values()]
    .map((event) => ({ ...event, previous: first.get(event.key)?.previous }) as StorageEvent)
    .filter(({ type, previous }) => type === "put" || previous !== undefined)
    .sort((a, b) => a.revision - b.revision);
}

/** The reader of a {@link ConvertedStorage}: its answers wait until what was written before is converted. */
export function convertedReader(
  storage: ConvertedStorage,
  open: () => ObjectReader,
  read: (caller: Caller, key: NamespacedName) => Promise<KubernetesObject | undefined>,
): ObjectReader {
  let reader = open();
  const watches = new Set<AbortScope>();
  storage.onLost = () => {
    for (const watch of watches) watch.end();
  };
  storage.isWatched = () => watches.size > 0;
  const current = async (): Promise<ObjectReader> => {
    if (storage.isLost) reader = open();
    await storage.settled();
    return reader;
  };
  async function* until(scope: AbortScope, events: AsyncIterable<RestEvent>): AsyncGenerator<RestEvent> {
    watches.add(scope);
    try {
      await current();
      yield* events;
      if (storage.isLost) throw expired("changes could not be converted; list again and watch from there");
    } finally {
      watches.delete(scope);
      scope.end();
    }
  }
  return {
    /** Reads the object directly, so that other unconvertible objects do not affect it. */
    async get(caller, key, notOlderThan = "") {
      const asked = notOlderThan === "" ? 0 : requireRevision(notOlderThan);
      const revision = asked === 0 ? 0 : await storage.revision();
      if (asked > revision) throw tooLargeVersion(asked, revision);
      return read(caller, key);
    },
    list: async (...asked) => (await current()).list(...asked),
    watch(caller, request) {
      const scope = abortScope(caller.signal);
      return until(scope, reader.watch({ ...caller, signal: scope.signal }, request));
    },
    count: () => storage.count(),
    retire: () => reader.retire?.(),
  };
}

function sizeOf(event: StorageEvent): number {
  return (event.previous?.length ?? 0) + (event.type === "put" ? event.value.length : 0);
}
