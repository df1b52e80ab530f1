import { isDeepStrictEqual } from "node:util";
import { SlipwayError } from "@slipway/objects";
import { abortScope, pause } from "@slipway/objects/cluster";
import type { StoredValue } from "../../../generic/storage/storage.ts";
import { defaultHistorySize, VersionedMap } from "../../../generic/storage/versioned-map.ts";
import { type EtcdEvent, type EtcdGateway, isEtcdError, type KeyValue, probe, toBase64 } from "./gateway.ts";
import { markerKey, markLayout, refusalOfMarker } from "./layout.ts";

const replacedData = "its data was replaced or restored from a backup";
const missedChanges = "it has compacted changes that this server has not seen";

const reconnectMs = 100;

/** etcd limits a page by its number of keys only, so that number follows from the size of the page before. */
const page = { bytes: 8 * 2 ** 20, firstKeys: 8, maxKeys: 200 } as const;

/** etcd reads all of the history that a watch asks for before it sends the first change. This many timeouts may pass. */
const replayTimeouts = 24;

/**
 * A copy in memory of the keys below a prefix, with their recent history, kept up to date by one watch.
 *
 * The watch covers all keys of etcd, not only the prefix. It therefore sees every revision, and the replica knows that it
 * is up to date as soon as it has reached the revision that etcd reports.
 */
export class EtcdReplica {
  readonly map: VersionedMap = new VersionedMap({});
  readonly #gateway: EtcdGateway;
  readonly #prefix: string;
  readonly #markerKey: string;
  /** Changes up to this one are history, which is only replayed. */
  #startRevision = 0;
  readonly #stop = new AbortController();
  readonly #waiters = new Set<() => void>();
  #reconnect = (): void => {};
  #lastCatchUp: Promise<unknown> = Promise.resolve();
  #nextCatchUp: Promise<void> | undefined;

  constructor(gateway: EtcdGateway, prefix: string) {
    this.#gateway = gateway;
    this.#prefix = prefix;
    this.#markerKey = markerKey(prefix);
  }

  /** Aborts when the replica is closed or can no longer follow etcd. */
  get closed(): AbortSignal {
    return this.#stop.signal;
  }

  /** Checks the layout's version. Then loads a past state and replays the changes since, so that watches from other servers can resume here. */
  async start(): Promise<void> {
    this.#startRevision = await markLayout(this.#gateway, this.#prefix);
    for (;;) {
      const revision = await this.#findOldestRevision(await this.#askRevision());
      try {
        this.map.load(await this.#readAll(revision), revision);
        break;
      } catch (error) {
        if (!isEtcdError(error, "compacted")) throw error;
      }
    }
    void this.#follow();
    const newest = await this.#askRevision();
    for (let timeouts = 0; this.map.newest() < newest; ) {
      timeouts = (await this.#progress()) ? 0 : timeouts + 1;
      if (timeouts === replayTimeouts) throw this.#gateway.unavailable("its watch delivers no changes");
    }
    await this.catchUp();
  }

  /** Resolves when the replica has every write that etcd acknowledged before this call. Concurrent calls share a request. */
  catchUp(): Promise<void> {
    // A request that is already under way may have been answered before this call, so it cannot be shared.
    this.#nextCatchUp ??= this.#lastCatchUp.then(async () => {
      this.#nextCatchUp = undefined;
      await this.reach(await this.#askRevision());
    });
    this.#lastCatchUp = this.#nextCatchUp.catch(() => {});
    return this.#nextCatchUp;
  }

  /** Resolves when the watch has delivered a revision. A watch that stays silent is reconnected once. */
  async reach(revision: number): Promise<void> {
    let timeouts = 0;
    while (this.map.newest() < revision) {
      if (await this.#progress()) continue;
      if (++timeouts > 1) throw this.#gateway.unavailable("its watch delivers no changes");
      this.#reconnect();
    }
  }

  close(reason: Error): void {
    this.map.close(reason);
    this.#stop.abort(reason);
    for (const wake of this.#waiters) wake();
  }

  /** Resolves to `false` when no change arrives in time. */
  #progress(): Promise<boolean> {
    return new Promise((resolve) => {
      const wake = (inTime = true): void => {
        clearTimeout(timer);
        this.#waiters.delete(wake);
        resolve(inTime);
      };
      const timer = setTimeout(wake, this.#gateway.timeoutMs, false);
      this.#waiters.add(wake);
    });
  }

  async #askRevision(): Promise<number> {
    const known = this.map.newest();
    const { header } = await this.#gateway.call("range", probe).catch((error: unknown) => {
      this.closed.throwIfAborted(); // closing cuts the connections, which says nothing about etcd
      throw error;
    });
    if (Number(header.revision) < known) {
      this.#fail(replacedData);
    }
    return Number(header.revision);
  }

  /** Bisects, because etcd's range API does not tell how far it has compacted. */
  async #findOldestRevision(newest: number): Promise<number> {
    let [low, high] = [Math.max(1, newest - defaultHistorySize), newest];
    while (low < high) {
      const revision = Math.floor((low + high) / 2);
      try {
        await this.#gateway.call("range", { ...probe, revision });
        high = revision;
      } catch (error) {
        if (!isEtcdError(error, "compacted")) throw error;
        low = revision + 1;
      }
    }
    return low;
  }

  async #readAll(revision: number): Promise<StoredValue[]> {
    const items: StoredValue[] = [];
    const range = { range_end: toBase64(`${this.#prefix};`), revision }; // ";" follows ":"
    for (let limit: number = page.firstKeys; ; ) {
      const key = this.encodeKey(items.length === 0 ? "" : `${items.at(-1)?.key}\0`);
      const response = await this.#gateway.call("range", { ...range, key, limit }).catch((error: SlipwayError) => {
        // Where large values follow small ones, a page can be too large to arrive in time.
        if (error.code !== "STORAGE_UNAVAILABLE" || limit <= page.firstKeys) throw error;
        return undefined;
      });
      if (response === undefined) {
        limit = page.firstKeys;
        continue;
      }
      const read = (response.kvs ?? []).flatMap((kv) => this.#decode(kv) ?? []);
      items.push(...read);
      if (response.more !== true) return items;
      const largest = Math.max(1, ...read.map(({ value }) => value.byteLength));
      limit = Math.min(Math.ceil(page.bytes / largest), limit * 2, page.maxKeys);
    }
  }

  async #follow(): Promise<void> {
    for (let isFirst = true; !this.closed.aborted; isFirst = false) {
      const connection = abortScope(this.closed);
      this.#reconnect = () => connection.end();
      // Failures need no report here: every read and write reports them while they last.
      await (isFirst ? Promise.resolve() : this.#verify()).then(() => this.#watch(connection.signal)).catch(() => {});
      connection.end();
      await pause(reconnectMs, this.closed);
    }
  }

  /** While the watch was down, etcd may have been restored and have reached the same revision again with other writes. */
  async #verify(): Promise<void> {
    await this.#askRevision();
    const { items, revision } = this.map.list("");
    const stored = await this.#readAll(revision).catch((error: unknown) => {
      throw isEtcdError(error, "compacted") ? this.#fail(missedChanges) : error;
    });
    if (!isDeepStrictEqual(stored, items)) this.#fail(replacedData);
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const all = { key: probe.key, range_end: probe.key, start_revision: this.map.newest() + 1, fragment: true };
    let held: EtcdEvent[] = [];
    for await (const response of this.#gateway.watch(all, signal)) {
      if (response.compact_revision !== undefined) this.#fail(missedChanges);
      if (response.canceled === true) return;
      const events = [...held, ...(response.events ?? [])];
      // The last revision of a fragment may go on in the next one, and must be applied as a whole.
      const open = response.fragment === true ? events.at(-1)?.kv.mod_revision : undefined;
      held = events.filter(({ kv }) => kv.mod_revision === open);
      try {
        this.#apply(events.slice(0, events.length - held.length));
      } catch (error) {
        this.#fail(`one of its changes could not be applied (${error})`);
      }
    }
  }

  #apply(events: readonly EtcdEvent[]): void {
    if (events.length === 0) return;
    for (const { type, kv } of events) {
      if (kv.key === this.#markerKey && type !== "DELETE" && Number(kv.mod_revision) > this.#startRevision) {
        // A newer server may have upgraded the data. Nothing that follows can be trusted then.
        const refusal = refusalOfMarker(this.#gateway, kv);
        if (refusal !== undefined) {
          this.close(refusal);
          return;
        }
      }
      const own = this.#decode(kv);
      if (own === undefined) this.map.advance(Number(kv.mod_revision));
      else this.map.set(own.key, type === "DELETE" ? undefined : own.value, own.revision);
    }
    for (const wake of this.#waiters) wake();
  }

  /** The key under which etcd keeps a key of the storage, in base64. */
  encodeKey(key: string): string {
    return toBase64(`${this.#prefix}:${key}`);
  }

  /** `undefined` for a key outside the prefix. */
  #decode({ key, value = "", mod_revision }: KeyValue): StoredValue | undefined {
    const name = Buffer.from(key, "base64").toString();
    if (!name.startsWith(`${this.#prefix}:`)) return undefined;
    const bytes = new Uint8Array(Buffer.from(value, "base64"));
    return { key: name.slice(this.#prefix.length + 1), revision: Number(mod_revision), value: bytes };
  }

  /** Caches and open watches depend on a history without gaps, so the replica stops rather than skip changes. */
  #fail(fact: string): never {
    const error = new SlipwayError(`${this.#gateway.name}: ${fact}. Restart this server.`, { code: "STORAGE_FAILED" });
    this.close(error);
    throw error;
  }
}
