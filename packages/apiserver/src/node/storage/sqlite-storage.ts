import { existsSync, statSync } from "node:fs";
import { basename } from "node:path";
import { setImmediate } from "node:timers";
import { setImmediate as nextTurn } from "node:timers/promises";
import { SlipwayError } from "@slipway/objects";
import { EventHub, type EventHubOptions, type HistoryPage, toEvent } from "../../generic/storage/event-hub.ts";
import { assertStorableKey, compareKeys, isStorableKey, prefixEnd } from "../../generic/storage/keys.ts";
import { compacted, future, refusalOf, type Write } from "../../generic/storage/refusals.ts";
import {
  type Following,
  type ObjectStorage,
  StorageError,
  type StorageEvent,
  type StorageList,
  type StorageListOptions,
  type StorageWatchOptions,
  type StoredValue,
} from "../../generic/storage/storage.ts";
import { compactRegularly } from "./compaction.ts";
import { DiskReserve, isFull } from "./disk-reserve.ts";
import { RevisionRecord } from "./revision-record.ts";
import { SqliteFile } from "./sqlite-file.ts";

export interface SqliteStorageOptions extends EventHubOptions {
  /** The database file; created when missing. Its folder must exist. */
  readonly path: string;
  /** Number of recent revisions retained for reads and watches. @default 10_000 */
  readonly historySize?: number | undefined;
  /** How often history is compacted, in milliseconds; the last interval is kept. 0 turns this off. @default 270_000 */
  readonly compactionIntervalMs?: number | undefined;
  /**
   * Maximum size of the database file, excluding its log. At the limit, history is discarded first, and then writes
   * fail with `DISK_FULL`. Deletions may exceed it by one megabyte. @default unlimited
   */
  readonly maxBytes?: number | undefined;
  /**
   * A file that records the latest revision. Opening a database that is behind it fails with `DATA_LOST`. @default data
   * loss is not detected
   */
  readonly recordPath?: string | undefined;
  /** A file that reserves disk space so that deletions work on a full disk. @default deletions may fail too */
  readonly reservePath?: string | undefined;
}

const sqliteDefaults = { historySize: 10_000 } as const satisfies Partial<SqliteStorageOptions>;

/** Limits how long a transaction blocks the event loop: a few milliseconds for typical objects. */
const maxWritesPerCommit = 500;
const maxRevisionsPerCompaction = 200;

/**
 * Stores objects and their history in one SQLite file. As in kine, each change is a row whose ID is the revision.
 *
 * A resolved write is durable: it survives `kill -9` and power failure. Writes from the same event loop turn share a
 * commit. Superseded rows are deleted gradually once they are `historySize` revisions old. SQLite reuses their space,
 * so the file stays at its peak size.
 *
 * Only one storage, in any process, can open the file at a time. After disposal, the database is a single file that can
 * be copied.
 *
 * @throws {SlipwayError} `DATA_FORMAT_TOO_NEW` if a newer Slipway wrote the file; `DATA_LOST` if revisions recorded in
 * `recordPath` are missing; `STORAGE_FAILED` if the file is not ours, in use, corrupt or inaccessible. Later calls
 * reject with `DISK_FULL`, or with `STORAGE_FAILED` if the disk fails; no part of such a write is stored.
 */
export async function openSqliteStorage(options: SqliteStorageOptions): Promise<ObjectStorage> {
  const record = options.recordPath === undefined ? undefined : new RevisionRecord(options.recordPath);
  const reserve = options.reservePath === undefined ? undefined : new DiskReserve(options.reservePath);
  reserve?.lendSome(); // before: a database that failed to open stays locked for a while
  const file = openComplete(options, record);
  try {
    return new SqliteStorage(file, { record, reserve }, options);
  } catch (error) {
    file.abandon();
    throw error;
  }
}

/** Refuses a database that has lost revisions. What is left of it stays as it is. */
function openComplete({ path, maxBytes }: SqliteStorageOptions, record: RevisionRecord | undefined): SqliteFile {
  if (record === undefined || record.newest === 0) return SqliteFile.open(path, { schema, maxBytes });
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  if (size === undefined) throw dataLost(path, "is missing", record);
  if (size === 0) throw dataLost(path, "is empty", record);
  const hasLog = existsSync(`${path}-wal`); // opening the database makes one
  return SqliteFile.open(path, {
    schema,
    maxBytes,
    inspect(file, { isNew }) {
      const newest = isNew ? 0 : newestRevision(file);
      if (newest >= record.newest) return;
      const why = hasLog ? "its log objects.db-wal is cut or damaged" : "its log objects.db-wal is missing";
      const cause = why.replace("objects.db", basename(path));
      throw dataLost(path, `ends at revision ${newest}: ${cause}, or an older copy took its place`, record);
    },
  });
}

function dataLost(path: string, fact: string, { path: record, newest }: RevisionRecord): SlipwayError {
  return new SlipwayError(
    `${path}: ${fact}. Objects up to revision ${newest} were stored in it. Restore the whole folder from a copy, ` +
      `or delete ${record} to go on without them.`,
    { code: "DATA_LOST" },
  );
}

function newestRevision(file: SqliteFile): number {
  const read = file.prepare<[], [revision: number]>("SELECT seq FROM sqlite_sequence WHERE name = 'revisions'");
  return read.all([])[0]?.[0] ?? 0;
}

const schema = {
  version: 1,
  create: `
    CREATE TABLE revisions (
      id INTEGER PRIMARY KEY AUTOINCREMENT,
      key TEXT COLLATE BINARY NOT NULL,
      -- The revision that this one replaced; NULL when it created the key.
      previous INTEGER,
      deleted INTEGER NOT NULL,
      value BLOB
    ) STRICT;
    CREATE INDEX revisions_by_key ON revisions (key, id, deleted);`,
} as const;

/** Parameters: start key, exclusive end key, maximum revision (twice). BINARY collation compares UTF-8 bytes. */
const presentRows = `
  FROM revisions r
  WHERE r.key >= ? AND r.key < ? AND r.id <= ? AND r.deleted = 0
    AND NOT EXISTS (SELECT 1 FROM revisions n WHERE n.key = r.key AND n.id > r.id AND n.id <= ?)`;

/** Greater than every key: SQLite orders every BLOB after every TEXT. */
const afterEveryKey = new Uint8Array(0);

type KeyBound = string | Uint8Array;

function prepareStatements(file: SqliteFile) {
  return {
    latest: file.prepare<[key: string], [id: number, value: Uint8Array | null]>(
      "SELECT id, value FROM revisions WHERE key = ? ORDER BY id DESC LIMIT 1",
    ),
    insert: file.prepare<[key: string, previous: number | null, deleted: number, value: Uint8Array | null], never>(
      "INSERT INTO revisions (key, previous, deleted, value) VALUES (?, ?, ?, ?)",
    ),
    list: file.prepare<
      [from: string, before: KeyBound, at: number, at: number, limit: number],
      [id: number, key: string, value: Uint8Array]
    >(`SELECT r.id, r.key, r.value ${presentRows} ORDER BY r.key LIMIT ?`),
    count: file.prepare<[from: string, before: KeyBound, at: number, at: number], [count: number]>(
      `SELECT count(*) ${presentRows}`,
    ),
    // The plus keeps SQLite from searching by key, which would have to sort.
    history: file.prepare<
      [after: number, from: string, before: KeyBound, limit: number],
      [id: number, key: string, value: Uint8Array | null, previous: Uint8Array | null]
    >(`SELECT r.id, r.key, r.value, p.value FROM revisions r LEFT JOIN revisions p ON p.id = r.previous
      WHERE r.id > ? AND +r.key >= ? AND +r.key < ? ORDER BY r.id LIMIT ?`),
    deleteSuperseded: file.prepare<[after: number, to: number], never>(
      `DELETE FROM revisions WHERE id IN
        (SELECT previous FROM revisions WHERE id > ? AND id <= ? AND previous IS NOT NULL)`,
    ),
    deleteDeletions: file.prepare<[after: number, to: number], never>(
      "DELETE FROM revisions WHERE id > ? AND id <= ? AND deleted = 1",
    ),
    setCompacted: file.prepare<[revision: number], never>("INSERT OR REPLACE INTO meta VALUES ('compacted', ?)"),
  };
}

interface PendingWrite {
  readonly write: Write;
  resolve(revision: number): void;
  reject(error: unknown): void;
}

/** Files beside the database. */
interface Companions {
  readonly record: RevisionRecord | undefined;
  readonly reserve: DiskReserve | undefined;
}

class SqliteStorage implements ObjectStorage {
  readonly #file: SqliteFile;
  readonly #record: RevisionRecord | undefined;
  readonly #reserve: DiskReserve | undefined;
  readonly #sql: ReturnType<typeof prepareStatements>;
  readonly #hub: EventHub;
  readonly #historySize: number;
  readonly #stopCompacting: () => void;
  readonly #pending: PendingWrite[] = [];
  #isCommitPlanned = false;
  #isCleaning = false;
  #newest: number;
  /** The oldest readable revision. Rows for older revisions may not have been deleted yet. */
  #oldest: number;
  /** Rows needed only by revisions before this one have been deleted. */
  #cleanedTo: number;

  constructor(file: SqliteFile, { record, reserve }: Companions, options: SqliteStorageOptions) {
    this.#file = file;
    this.#record = record;
    this.#reserve = reserve;
    this.#sql = prepareStatements(file);
    this.#historySize = options.historySize ?? sqliteDefaults.historySize;
    this.#newest = newestRevision(file);
    this.#cleanedTo = file.readMeta("compacted") ?? 0;
    this.#oldest = Math.max(this.#cleanedTo, this.#newest - this.#historySize);
    const newest = (): number => {
      file.assertOpen();
      return this.#newest;
    };
    this.#hub = new EventHub(
      { newest, oldest: () => this.#oldest, read: (...args) => this.#readHistory(...args) },
      options,
    );
    this.#stopCompacting = compactRegularly(this, () => this.#newest, options.compactionIntervalMs);
  }

  async revision(): Promise<number> {
    this.#file.assertOpen();
    return this.#newest;
  }

  async get(key: string): Promise<StoredValue | undefined> {
    const latest = this.#latest(key);
    return latest?.value === undefined ? undefined : { key, revision: latest.revision, value: latest.value };
  }

  async list(prefix: string, options: StorageListOptions = {}): Promise<StorageList> {
    this.#file.assertOpen();
    const { revision = this.#newest, limit, after } = options;
    if (revision < this.#oldest) throw compacted(revision, this.#oldest);
    if (revision > this.#newest) throw future(revision, this.#newest);
    const start = after !== undefined && compareKeys(after, prefix) >= 0 ? keyAfter(after) : prefix;
    const end = prefixEnd(prefix) ?? afterEveryKey;
    // Fetch one extra row to find out whether there are more.
    const rows = this.#sql.list.all([start, end, revision, revision, limit === undefined ? -1 : limit + 1]);
    const items = rows.map(([id, key, value]) => ({ key, revision: id, value: plainBytes(value) }));
    if (limit === undefined || items.length <= limit) return { items, revision, more: false, remaining: 0 };
    items.pop();
    const last = items.at(-1)?.key;
    const rest = last === undefined ? start : keyAfter(last);
    const remaining = this.#sql.count.all([rest, end, revision, revision])[0]?.[0] ?? 0;
    return { items, revision, more: true, remaining };
  }

  async create(key: string, value: Uint8Array): Promise<StoredValue> {
    assertStorableKey(key);
    const revision = await this.#write({ action: "create", key, value });
    return { key, revision, value };
  }

  async update(key: string, value: Uint8Array, expected: number): Promise<StoredValue> {
    const revision = await this.#write({ action: "update", key, value, expected });
    return { key, revision, value };
  }

  async delete(key: string, expected: number): Promise<number> {
    return this.#write({ action: "delete", key, expected });
  }

  watch(prefix: string, options: StorageWatchOptions): AsyncIterable<StorageEvent> {
    return this.#hub.watch(prefix, options);
  }

  follow(prefix: string, listener: (event: StorageEvent) => void): Following {
    return this.#hub.follow(prefix, listener);
  }

  async compact(revision: number): Promise<void> {
    this.#file.assertOpen();
    if (revision > this.#newest) throw future(revision, this.#newest);
    this.#oldest = Math.max(this.#oldest, revision);
    while (this.#cleanedTo < revision) {
      this.#cleanSome();
      await nextTurn();
    }
  }

  async assertRoom(): Promise<void> {
    this.#file.assertOpen();
    this.#reserve?.restore();
    this.#reserve?.assertRoom();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    while (this.#pending.length > 0) this.#commit();
    this.#stopCompacting();
    this.#hub.close();
    this.#record?.close();
    this.#file.close((work) => (this.#reserve === undefined ? work() : this.#reserve.lend(work)));
  }

  #write(write: Write): Promise<number> {
    this.#file.assertOpen();
    return new Promise((resolve, reject) => {
      this.#pending.push({ write, resolve, reject });
      this.#planCommit();
    });
  }

  /**
   * Uses `setImmediate` rather than a microtask, so that all requests in one event loop turn can queue their writes
   * first. On an idle server this adds no delay.
   */
  #planCommit(): void {
    if (this.#isCommitPlanned) return;
    this.#isCommitPlanned = true;
    setImmediate(() => {
      this.#isCommitPlanned = false;
      this.#commit();
      if (this.#pending.length > 0) this.#planCommit();
    });
  }

  /** Checks the oldest pending writes in order, commits them as a batch, then notifies writers and watchers. */
  #commit(): void {
    const writes = this.#pending.splice(0, maxWritesPerCommit);
    if (writes.length === 0) return;
    const { stored, outcomes } = this.#store(writes);
    this.#settle(stored, outcomes);
    this.#forgetOld();
  }

  /** Stores what can be stored, and rejects the rest. */
  #store(writes: readonly PendingWrite[]): Stored {
    try {
      return this.#transaction(writes);
    } catch (error) {
      return isFull(error) ? this.#storeWhenFull(writes, error) : rejected(writes, error);
    }
  }

  /** Discards history first. If that is not enough, accepts only deletions, which may use the reserve. */
  #storeWhenFull(writes: readonly PendingWrite[], full: unknown): Stored {
    try {
      this.#file.beyondLimit(() => this.#makeRoom());
      return this.#transaction(writes);
    } catch (error) {
      if (!isFull(error)) return rejected(writes, error);
    }
    const others = writes.filter(({ write }) => write.action !== "delete");
    rejected(others, full);
    const deletions = writes.filter(({ write }) => write.action === "delete");
    if (deletions.length === 0) return { stored: [], outcomes: [] };
    const store = (): Stored => {
      this.#makeRoom();
      return this.#transaction(deletions);
    };
    try {
      return this.#file.beyondLimit(() => (this.#reserve === undefined ? store() : this.#reserve.lend(store)));
    } catch (error) {
      return rejected(deletions, error);
    }
  }

  /** Frees space by discarding all history and checkpointing the log so that it can be reused. */
  #makeRoom(): void {
    this.#oldest = this.#newest;
    this.#file.checkpoint();
    while (this.#cleanedTo < this.#oldest) this.#cleanSome();
  }

  #transaction(writes: readonly PendingWrite[]): Stored {
    const outcomes = this.#file.transaction(() => this.#applyAll(writes.map(({ write }) => write)));
    return { stored: writes, outcomes };
  }

  /** Notifies writers and watchers. Writes resolve even if a listener throws, because they are already durable. */
  #settle(writes: readonly PendingWrite[], outcomes: Stored["outcomes"]): void {
    const newest = outcomes.findLast((outcome) => !StorageError.isStorageError(outcome))?.revision;
    if (newest !== undefined) this.#record?.write(newest);
    try {
      for (const outcome of outcomes) {
        if (StorageError.isStorageError(outcome)) continue;
        this.#newest = outcome.revision;
        this.#hub.publish(outcome);
      }
    } finally {
      for (const [i, outcome] of outcomes.entries()) {
        if (StorageError.isStorageError(outcome)) writes[i]?.reject(outcome);
        else writes[i]?.resolve(outcome.revision);
      }
    }
  }

  #applyAll(writes: readonly Write[]): (StorageEvent | StorageError)[] {
    let newest = this.#newest;
    return writes.map((write) => {
      const { key } = write;
      const latest = this.#latest(key);
      const present = latest?.value === undefined ? undefined : latest.revision;
      const refusal = refusalOf(write, present, newest);
      if (refusal !== undefined) return refusal;
      const value = write.action === "delete" ? undefined : write.value;
      newest = this.#sql.insert.run([key, present ?? null, value === undefined ? 1 : 0, value ?? null]);
      return toEvent(key, newest, value, latest?.value);
    });
  }

  #latest(key: string): { readonly revision: number; readonly value: Uint8Array | undefined } | undefined {
    this.#file.assertOpen();
    if (!isStorableKey(key)) return undefined; // SQLite would look for what UTF-8 makes of it
    const [row] = this.#sql.latest.all([key]);
    if (row === undefined) return undefined;
    return { revision: row[0], value: plainBytes(row[1]) };
  }

  #readHistory(prefix: string, after: number, limit: number): HistoryPage {
    this.#file.assertOpen();
    if (after < this.#oldest) throw compacted(after, this.#oldest);
    const rows = this.#sql.history.all([after, prefix, prefixEnd(prefix) ?? afterEveryKey, limit]);
    const events = rows.map(([id, key, value, previous]) => toEvent(key, id, plainBytes(value), plainBytes(previous)));
    return { events, through: rows.length < limit ? this.#newest : (events.at(-1)?.revision ?? after) };
  }

  /** Advances the history window after a commit. Rows are deleted later, so that writers do not wait. */
  #forgetOld(): void {
    this.#oldest = Math.max(this.#oldest, this.#newest - this.#historySize);
    const worthACommit = Math.min(maxRevisionsPerCompaction, Math.max(1, this.#historySize / 10));
    if (this.#isCleaning || this.#oldest - this.#cleanedTo < worthACommit) return;
    this.#isCleaning = true;
    void this.#cleanUp();
  }

  async #cleanUp(): Promise<void> {
    try {
      while (this.#cleanedTo < this.#oldest) {
        await nextTurn();
        this.#cleanSome();
      }
    } catch {
      // A disk failure will surface on the next write. If the storage was closed, the cleanup can wait.
    } finally {
      this.#isCleaning = false;
    }
  }

  #cleanSome(): void {
    const from = this.#cleanedTo;
    const to = Math.min(from + maxRevisionsPerCompaction, this.#oldest);
    this.#file.transaction(() => {
      this.#sql.deleteSuperseded.run([from, to]);
      this.#sql.deleteDeletions.run([from, to]); // after the others: they name what they superseded
      this.#sql.setCompacted.run([to]);
    });
    this.#cleanedTo = to;
  }
}

/** A committed batch of writes and their outcomes. */
interface Stored {
  readonly stored: readonly PendingWrite[];
  readonly outcomes: readonly (StorageEvent | StorageError)[];
}

function rejected(writes: readonly PendingWrite[], error: unknown): Stored {
  for (const { reject } of writes) reject(error);
  return { stored: [], outcomes: [] };
}

/** Returns the smallest key after `key`, given that keys contain no NUL. */
function keyAfter(key: string): string {
  return `${key}\u0001`;
}

/** libsql returns Buffers, whose `slice` and `toString` behave differently from those of Uint8Array. */
function plainBytes(bytes: Uint8Array): Uint8Array;
function plainBytes(bytes: Uint8Array | null): Uint8Array | undefined;
function plainBytes(bytes: Uint8Array | null): Uint8Array | undefined {
  return bytes === null ? undefined : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
