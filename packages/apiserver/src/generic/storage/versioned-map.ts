import { EventHub, type EventHubOptions, type HistoryPage, toEvent } from "./event-hub.ts";
import { compareKeys } from "./keys.ts";
import { compacted, future } from "./refusals.ts";
import type { StorageEvent, StorageList, StorageListOptions, StoredValue } from "./storage.ts";

export interface VersionedMapOptions extends EventHubOptions {
  /**
   * How many revisions can be read and watched from, counted from the newest.
   * @default 10_000
   */
  readonly historySize?: number | undefined;
}

export const defaultHistorySize = 10_000;

/** The history is shortened when the superseded values in it exceed this size. */
const maxHistoryBytes = 256 * 2 ** 20;

interface Version {
  readonly revision: number;
  /** `undefined`: the key was deleted at this revision. */
  readonly value: Uint8Array | undefined;
}

/** A sorted map in memory with a bounded history of its changes. The caller assigns the revisions. */
export class VersionedMap {
  readonly events: EventHub;
  readonly #historySize: number;
  /** The retained versions of each key, oldest first. Never an empty array. */
  readonly #versions = new Map<string, Version[]>();
  /** The keys of `#versions`, sorted. */
  readonly #keys: string[] = [];
  /** Every change after `#oldest`, by its revision. A transaction in etcd can change several keys at one revision. */
  readonly #changes = new Map<number, StorageEvent[]>();
  #historyBytes = 0;
  #newest = 0;
  /** The oldest revision that can be asked for. */
  #oldest = 0;
  #closed: Error | undefined;

  constructor(options: VersionedMapOptions) {
    this.#historySize = options.historySize ?? defaultHistorySize;
    this.events = new EventHub(
      { newest: () => this.newest(), oldest: () => this.#oldest, read: (...args) => this.#readHistory(...args) },
      options,
    );
  }

  /** Fills an empty map with the state at a revision. `items` must be sorted by key. */
  load(items: readonly StoredValue[], revision: number): void {
    for (const item of items) {
      this.#versions.set(item.key, [item]);
      this.#keys.push(item.key);
    }
    this.#oldest = revision;
    this.#newest = revision;
  }

  /** The newest revision. Like all reads, it throws once the map is closed. */
  newest(): number {
    if (this.#closed !== undefined) throw this.#closed;
    return this.#newest;
  }

  get(key: string): StoredValue | undefined {
    return this.#valueAt(key, this.newest());
  }

  list(prefix: string, options: StorageListOptions = {}): StorageList {
    const newest = this.newest();
    const { revision = newest, after, limit = Number.POSITIVE_INFINITY } = options;
    if (revision < this.#oldest) throw compacted(revision, this.#oldest);
    if (revision > newest) throw future(revision, newest);
    const items: StoredValue[] = [];
    let remaining = 0;
    const isAfter = after !== undefined && compareKeys(after, prefix) >= 0;
    for (let i = this.#indexOf(isAfter ? after : prefix); i < this.#keys.length; i++) {
      const key = this.#keys[i] as string;
      if (isAfter && key === after) continue;
      if (!key.startsWith(prefix)) break;
      const item = this.#valueAt(key, revision);
      if (item === undefined) continue;
      if (items.length < limit) items.push(item);
      else remaining++;
    }
    return { items, revision, more: remaining > 0, remaining };
  }

  /** Records a change and publishes its event. A `value` of `undefined` deletes the key, which must exist. */
  set(key: string, value: Uint8Array | undefined, revision: number): void {
    const event = toEvent(key, revision, value, this.get(key)?.value);
    const versions = this.#versions.get(key);
    if (versions === undefined) {
      this.#versions.set(key, [{ revision, value }]);
      this.#keys.splice(this.#indexOf(key), 0, key);
    } else {
      versions.push({ revision, value });
    }
    const changes = this.#changes.get(revision) ?? [];
    changes.push(event);
    this.#changes.set(revision, changes);
    this.#historyBytes += event.previous?.byteLength ?? 0;
    this.advance(revision);
    this.events.publish(event);
  }

  /** Moves on to a revision without changing a key. */
  advance(revision: number): void {
    this.#newest = revision;
    this.compact(revision - this.#historySize);
    while (this.#historyBytes > maxHistoryBytes && this.#oldest < revision - 1) this.compact(this.#oldest + 1);
  }

  compact(revision: number): void {
    if (revision > this.newest()) throw future(revision, this.#newest);
    while (this.#oldest < revision) {
      this.#oldest++;
      for (const { key, previous } of this.#changes.get(this.#oldest) ?? []) {
        this.#historyBytes -= previous?.byteLength ?? 0;
        this.#forgetBefore(key, this.#oldest);
      }
      this.#changes.delete(this.#oldest);
    }
  }

  /** Ends all watches. Later calls throw `reason`. */
  close(reason: Error): void {
    this.#closed ??= reason;
    this.events.close();
  }

  #valueAt(key: string, revision: number): StoredValue | undefined {
    const version = this.#versions.get(key)?.findLast((candidate) => candidate.revision <= revision);
    return version?.value === undefined ? undefined : { key, revision: version.revision, value: version.value };
  }

  #readHistory(prefix: string, after: number, limit: number): HistoryPage {
    if (after < this.#oldest) throw compacted(after, this.#oldest);
    const events: StorageEvent[] = [];
    let through = after;
    while (through < this.#newest && events.length < limit) {
      for (const event of this.#changes.get(++through) ?? []) if (event.key.startsWith(prefix)) events.push(event);
    }
    return { events, through };
  }

  /** Drops the versions of `key` before `revision`, and the change at `revision` too if it is a deletion. */
  #forgetBefore(key: string, revision: number): void {
    const versions = this.#versions.get(key);
    if (versions === undefined) return;
    const kept = versions.findIndex((version) => version.revision === revision);
    versions.splice(0, versions[kept]?.value === undefined ? kept + 1 : kept);
    if (versions.length > 0) return;
    this.#versions.delete(key);
    this.#keys.splice(this.#indexOf(key), 1);
  }

  /** Returns the index of `key` in `#keys`, or its insertion point. */
  #indexOf(key: string): number {
    let from = 0;
    let to = this.#keys.length;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if (compareKeys(this.#keys[middle] as string, key) < 0) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}
