import type { KubernetesObject } from "@slipway/objects";
import { compareKeys } from "../storage/keys.ts";
import type { ChangeSource, Following, StorageEvent, StoredValue } from "../storage/storage.ts";
import { type CacheEvent, ChangeLog, type ChangeLogLimits } from "./watch-cache.ts";

/** An object as everybody shares it: one value per revision, so that what is derived from it can be kept beside it. */
export interface CachedObject {
  readonly key: string;
  readonly revision: number;
  readonly object: KubernetesObject;
}

export interface ResourceCacheOptions<Value> extends ChangeLogLimits {
  readonly source: ChangeSource<Value>;
  /** What all keys of the kind start with. */
  readonly prefix: string;
  readonly decode: (value: Value, revision: number, key: string) => KubernetesObject;
  /** How much memory an object takes, in bytes. */
  readonly sizeOf: (value: Value) => number;
  /** Is told once of each object whose stored data is damaged. The others are served all the same. */
  readonly onUnreadable: (key: string, error: unknown) => void;
}

/** Watches of one namespace have a prefix of their own; a change forgets all. */
const maxSnapshots = 100;

/**
 * The present objects of one kind, decoded, and the last changes to them. It follows the storage synchronously, so a
 * read after a write sees it, and costs no query.
 *
 * Fills itself at the first use.
 */
export class ResourceCache<Value> {
  readonly #options: ResourceCacheOptions<Value>;
  readonly #objects = new Map<string, CachedObject>();
  /** Keys of stored objects that cannot be read. */
  readonly #unreadable = new Set<string>();
  /** The keys of `#objects`, sorted. */
  #keys: string[] = [];
  readonly #log: ChangeLog;
  /** Lists of the present, by their prefix: those who begin to watch at the same state share one. */
  readonly #snapshots = new Map<string, readonly CachedObject[]>();
  /** The last change of the kind. */
  #changed = 0;
  readonly #listeners = new Set<(event: CacheEvent) => void>();
  #following: Following | undefined;
  #filled: Promise<void> | undefined;
  #isRetired = false;

  constructor(options: ResourceCacheOptions<Value>) {
    this.#options = options;
    this.#log = new ChangeLog(options);
  }

  /** The last changes. Watches that start before them find theirs in the storage, or not at all. */
  get log(): ChangeLog {
    return this.#log;
  }

  /** Everything below may be called when this has resolved. A failed fill is tried again at the next call. */
  ready(): Promise<void> {
    this.#filled ??= this.#fill().catch((error: unknown) => {
      this.#filled = undefined;
      throw error;
    });
    return this.#filled;
  }

  /** The newest revision of the storage: the cache shows exactly this state. */
  get revision(): number {
    if (this.#following !== undefined) return this.#following.revision;
    if (this.#isRetired) return this.#changed;
    throw new TypeError("the cache is read before it is ready");
  }

  /** How many objects there are; `undefined` before it is filled. */
  get size(): number | undefined {
    return this.#following === undefined ? undefined : this.#objects.size;
  }

  isCompacted(revision: number): boolean {
    return revision < (this.#following?.oldest ?? 0);
  }

  /** Whether nothing of the kind has changed after `revision`. */
  isUnchangedSince(revision: number): boolean {
    return this.#changed <= revision;
  }

  get(key: string): CachedObject | undefined {
    return this.#objects.get(key);
  }

  /** The keys below `prefix` whose objects cannot be read, and are in no list. */
  unreadable(prefix: string): string[] {
    return [...this.#unreadable].filter((key) => key.startsWith(prefix));
  }

  isUnreadable(key: string): boolean {
    return this.#unreadable.has(key);
  }

  /** The objects below `prefix` in the order of their keys, those after `after` only. */
  *list(prefix: string, after?: string): Generator<CachedObject> {
    const start =
      after !== undefined && compareKeys(after, prefix) > 0 ? this.#indexAfter(after) : this.#indexOf(prefix);
    for (let index = start; index < this.#keys.length; index++) {
      const key = this.#keys[index] ?? "";
      if (!key.startsWith(prefix)) return;
      const cached = this.#objects.get(key);
      if (cached !== undefined) yield cached;
    }
  }

  /** All that {@link list} gives, as it is now, for those who take their time. */
  snapshot(prefix: string): readonly CachedObject[] {
    const known = this.#snapshots.get(prefix);
    if (known !== undefined) return known;
    const snapshot = [...this.list(prefix)];
    if (this.#snapshots.size >= maxSnapshots) this.#snapshots.clear();
    this.#snapshots.set(prefix, snapshot);
    return snapshot;
  }

  /** Watches that start before this moment find their changes in the storage, or not at all. */
  forgetChanges(): void {
    if (this.#following !== undefined) this.#log.startAt(this.#following.revision);
  }

  /** Calls `listener` with each change from now on, in order, until the answer is called. */
  subscribe(listener: (event: CacheEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      this.#releaseIfRetired();
    };
  }

  /** From now on, follows the source only while there are subscribers, so that the cache can be garbage collected. */
  retire(): void {
    this.#isRetired = true;
    this.#releaseIfRetired();
  }

  /** Deferred, because a caller of {@link ready} may be about to read or subscribe. A later caller fills the cache again. */
  #releaseIfRetired(): void {
    if (!this.#isRetired) return;
    setTimeout(() => {
      if (this.#listeners.size > 0 || this.#following === undefined) return;
      this.#following.end();
      this.#following = undefined;
      this.#filled = undefined;
      this.#snapshots.clear();
    });
  }

  async #fill(): Promise<void> {
    const { source, prefix } = this.#options;
    let filled = false;
    const early: StorageEvent<Value>[] = [];
    const following = await source.follow(prefix, (event) => {
      if (filled) this.#apply(event);
      else early.push(event);
    });
    try {
      const { revision } = following;
      const { items } = await source.list(prefix, { revision });
      this.#objects.clear();
      this.#unreadable.clear();
      for (const stored of items) {
        this.#changed = Math.max(this.#changed, stored.revision);
        const object = this.#decode(stored);
        if (object !== undefined) this.#objects.set(stored.key, { key: stored.key, revision: stored.revision, object });
      }
      this.#keys = [...this.#objects.keys()];
      this.#log.clear(revision);
      this.#following = following;
      filled = true;
      this.#releaseIfRetired();
      for (const event of early) if (event.revision > revision) this.#apply(event);
    } catch (error) {
      following.end();
      throw error;
    }
  }

  #apply(event: StorageEvent<Value>): void {
    const { key, revision } = event;
    const { decode, sizeOf } = this.#options;
    const present = this.#objects.get(key);
    // What could not be read was shown to nobody, so nobody is told that it is gone.
    const wasShown = event.previous !== undefined && !this.#unreadable.delete(key);
    const before = wasShown ? atVersion(present?.object ?? decode(event.previous, revision, key), revision) : undefined;
    const object = event.type === "put" ? this.#decode(event) : undefined;
    this.#changed = revision;
    this.#snapshots.clear();
    if (object === undefined) this.#remove(key);
    else this.#put({ key, revision, object });
    // An unreadable object still exists. Reporting it as deleted would make controllers delete what depends on it.
    if (event.type === "put" && object === undefined) return;
    const change: CacheEvent = { key, revision, object, before };
    const previousSize = event.previous === undefined ? 0 : sizeOf(event.previous);
    this.#log.add(change, Math.max(previousSize, event.type === "put" ? sizeOf(event.value) : 0));
    for (const listener of this.#listeners) listener(change);
  }

  /** Returns `undefined` for a value that cannot be read, such as one that another server encrypted with an unknown key. */
  #decode({ key, revision, value }: StoredValue<Value>): KubernetesObject | undefined {
    try {
      return this.#options.decode(value, revision, key);
    } catch (error) {
      this.#unreadable.add(key);
      this.#options.onUnreadable(key, error);
      return undefined;
    }
  }

  #put(cached: CachedObject): void {
    if (!this.#objects.has(cached.key)) this.#keys.splice(this.#indexOf(cached.key), 0, cached.key);
    this.#objects.set(cached.key, cached);
  }

  #remove(key: string): void {
    if (this.#objects.delete(key)) this.#keys.splice(this.#indexOf(key), 1);
  }

  /** The first index whose key is not before `key`. */
  #indexOf(key: string): number {
    let [low, high] = [0, this.#keys.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (compareKeys(this.#keys[middle] ?? "", key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #indexAfter(key: string): number {
    const index = this.#indexOf(key);
    return this.#keys[index] === key ? index + 1 : index;
  }
}

function atVersion(object: KubernetesObject, revision: number): KubernetesObject {
  return { ...object, metadata: { ...object.metadata, resourceVersion: String(revision) } };
}
