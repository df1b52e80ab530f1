import { createRequire } from "node:module";
import { resolve } from "node:path";
import { SlipwayError } from "@slipway/objects";
import type Database from "libsql";
import { createPrivateFile } from "../files/write-file.ts";
import { freeBytes, isFull } from "./disk-reserve.ts";
import { howToGetSqlite } from "./sqlite-platforms.ts";

/** The database schema. Older code must not open a file with a newer version. */
export interface Schema {
  readonly version: number;
  /** Statements that create the tables in an empty file, excluding the `meta` table and its format entry. */
  readonly create: string;
}

type SqlValue = string | number | Uint8Array | null;

/** A prepared statement with positional arguments and array rows. */
export interface Statement<Args extends readonly SqlValue[], Row extends readonly SqlValue[]> {
  all(args: Args): Row[];
  /** The id of the row that an INSERT made. */
  run(args: Args): number;
}

/** "Slip" in ASCII, in the header of the file: tells our files from other people's SQLite databases. */
const applicationId = 0x53_6c_69_70;

/** The size to which the write-ahead log is truncated after a larger transaction. */
const walBytes = 16 * 1024 * 1024;

/** One megabyte, enough for thousands of deletions. */
const reservedPages = 256;

export interface OpenOptions {
  readonly schema: Schema;
  /** @default unlimited */
  readonly maxBytes?: number | undefined;
  /** Inspects the file before any write. Throw to reject it. */
  readonly inspect?: ((file: SqliteFile, state: { readonly isNew: boolean }) => void) | undefined;
}

/**
 * A SQLite file that this process has to itself. Every error is a {@link SlipwayError} that names the path.
 *
 * The lock is one of the kernel on the file, so it ends with the process, however that ends. Opening and closing the
 * file by other means in this process would drop it: POSIX releases all locks of a process on a file with the first
 * descriptor that is closed.
 *
 * @see https://www.sqlite.org/howtocorrupt.html, section 2.2
 */
export class SqliteFile {
  readonly #path: string;
  readonly #database: Database.Database;
  /** In pages of the file. */
  #sizeLimit: number | undefined;
  /** The reason why the file can no longer be used. */
  #end: SlipwayError | undefined;

  private constructor(path: string, database: Database.Database) {
    this.#path = path;
    this.#database = database;
  }

  /**
   * Opens the file, or creates it with private permissions and the tables of `schema`. A rejected file is untouched.
   */
  static open(relativePath: string, { schema, maxBytes, inspect }: OpenOptions): SqliteFile {
    const path = resolve(relativePath); // libsql understands some words and URLs as other things than files
    const file = new SqliteFile(path, openDatabase(path));
    try {
      // Before anything that writes: the file may be someone else's.
      const isNew = file.#assertFormat(schema);
      inspect?.(file, { isNew });
      file.#takeOver();
      if (isNew) file.#create(schema);
      if (maxBytes !== undefined) file.#limitSize(maxBytes);
      return file;
    } catch (error) {
      file.abandon();
      throw error;
    }
  }

  prepare<Args extends readonly SqlValue[], Row extends readonly SqlValue[]>(sql: string): Statement<Args, Row> {
    const statement = this.#attempt(() => this.#database.prepare(sql));
    if (statement.reader) statement.raw(true);
    // Arguments always as one array: libsql takes a lone Uint8Array for an object with named arguments, and aborts.
    return {
      all: (args) => this.#attempt(() => statement.all([...args]) as unknown as Row[]),
      run: (args) => this.#attempt(() => Number(statement.run([...args]).lastInsertRowid)),
    };
  }

  /** Runs `work` in a durable transaction. Rolls back if anything throws. */
  transaction<Result>(work: () => Result): Result {
    this.assertOpen();
    try {
      this.#exec("BEGIN IMMEDIATE");
      const result = work();
      this.#exec("COMMIT");
      return result;
    } catch (error) {
      this.#rollBack();
      throw error;
    }
  }

  /** Lets `work` exceed the size limit slightly, so that it can free space. */
  beyondLimit<Result>(work: () => Result): Result {
    if (this.#sizeLimit === undefined) return work();
    this.#setSizeLimit(this.#sizeLimit + reservedPages);
    try {
      return work();
    } finally {
      this.#setSizeLimit(this.#sizeLimit);
    }
  }

  /**
   * Checkpoints the write-ahead log. The next transaction reuses the log from its start, so it needs no extra disk
   * space.
   */
  checkpoint(): void {
    this.#numbers("PRAGMA wal_checkpoint(PASSIVE)");
  }

  readMeta(name: string): number | undefined {
    const read = this.prepare<[name: string], [value: number]>("SELECT value FROM meta WHERE name = ?");
    return read.all([name])[0]?.[0];
  }

  assertOpen(): void {
    if (this.#end !== undefined) throw this.#end;
  }

  /**
   * Merges the log into the database and releases the lock. Idempotent. On a full disk, the log file remains and no
   * data is lost.
   *
   * @param lendRoom retries the work with more disk space if it runs out
   */
  close(lendRoom: (work: () => void) => void = (work) => work()): void {
    if (this.#end !== undefined) return;
    try {
      // libsql keeps a closed connection and its lock alive until its statements are garbage-collected. Outside WAL and
      // exclusive mode, a connection holds no lock between statements.
      lendRoom(() =>
        this.#exec("PRAGMA journal_mode = DELETE; PRAGMA locking_mode = NORMAL; SELECT count(*) FROM meta;"),
      );
    } catch (error) {
      if (!isFull(error)) throw error;
    } finally {
      this.abandon();
    }
  }

  /** Closes an unusable database without writing to it. Changes that were not checkpointed stay in the log. */
  abandon(): void {
    this.#end ??= failure(this.#path, "closed. Open it again.");
    this.#database.close();
  }

  /** Whether the file is new. */
  #assertFormat(schema: Schema): boolean {
    const [id] = this.#numbers("PRAGMA application_id");
    const [tables] = this.#numbers("SELECT count(*) FROM sqlite_schema");
    if (id === 0 && tables === 0) return true;
    if (id !== applicationId) {
      throw failure(this.#path, "not a database of Slipway. Use another path, or move the file away.");
    }
    const [version] = this.#numbers("SELECT value FROM meta WHERE name = 'format'");
    if (version === schema.version) return false;
    if (version !== undefined && version > schema.version) {
      throw new SlipwayError(
        `${this.#path}: has data format ${version}, and this version of Slipway reads up to ${schema.version}. ` +
          "Use the version of Slipway that wrote it or a later one, or another path.",
        { code: "DATA_FORMAT_TOO_NEW" },
      );
    }
    throw failure(
      this.#path,
      `has data format ${version ?? "none"}, which never existed. Restore the file from a copy.`,
    );
  }

  #takeOver(): void {
    this.#exec("PRAGMA locking_mode = EXCLUSIVE");
    const [[mode]] = this.prepare<[], [mode: string]>("PRAGMA journal_mode = WAL").all([]) as [[string]];
    if (mode !== "wal") throw failure(this.#path, "cannot have a write-ahead log. Use a file on a local disk.");
    this.#exec(`
      PRAGMA synchronous = FULL;
      PRAGMA fullfsync = ON; -- macOS: otherwise a commit only reaches the cache of the disk
      PRAGMA checkpoint_fullfsync = ON;
      PRAGMA journal_size_limit = ${walBytes};
      BEGIN IMMEDIATE; COMMIT; -- takes the lock, when WAL mode was on before`);
  }

  #create(schema: Schema): void {
    this.transaction(() =>
      this.#exec(`
        PRAGMA application_id = ${applicationId};
        CREATE TABLE meta (name TEXT PRIMARY KEY, value INTEGER NOT NULL) STRICT, WITHOUT ROWID;
        INSERT INTO meta VALUES ('format', ${schema.version});
        ${schema.create}`),
    );
  }

  #limitSize(maxBytes: number): void {
    const [pageSize] = this.#numbers("PRAGMA page_size");
    this.#sizeLimit = Math.floor(maxBytes / (pageSize ?? 1));
    this.#setSizeLimit(this.#sizeLimit);
  }

  /** SQLite uses the current size instead if that is larger. */
  #setSizeLimit(pages: number): void {
    this.#numbers(`PRAGMA max_page_count = ${pages}`);
  }

  #numbers(sql: string): number[] {
    return this.prepare<[], [number]>(sql)
      .all([])
      .map(([value]) => value);
  }

  #exec(sql: string): void {
    this.#attempt(() => this.#database.exec(sql));
  }

  #attempt<Result>(work: () => Result): Result {
    this.assertOpen();
    try {
      return work();
    } catch (cause) {
      throw failureOf(this.#path, cause);
    }
  }

  #rollBack(): void {
    try {
      // SQLite rolls back automatically after some errors, including a full disk.
      if (this.#database.inTransaction) this.#database.exec("ROLLBACK");
    } catch (cause) {
      this.#end = failureOf(this.#path, cause, "The last write could not be taken back. Start again.");
      this.abandon();
    }
  }
}

/**
 * Loads the native SQLite library on first use, so that everything else works on a platform that lacks it.
 *
 * @throws {SlipwayError} `STORAGE_FAILED` if it cannot be loaded.
 */
export function loadSqlite(): typeof Database {
  try {
    return createRequire(import.meta.url)("libsql");
  } catch (error) {
    const [reason] = (error as Error).message.split("\n");
    const platform = `${process.platform}-${process.arch}`;
    // biome-ignore lint/style/useErrorCause: the cause would be printed, with its stack of requiring files
    throw new SlipwayError(
      `a control plane needs SQLite, but the package libsql cannot be loaded on ${platform}: ` +
        `${reason}. ${howToGetSqlite(platform)}`,
      { code: "STORAGE_FAILED" },
    );
  }
}

function openDatabase(path: string): Database.Database {
  const Sqlite = loadSqlite();
  try {
    createPrivateFile(path); // SQLite gives the files beside it the same mode
    return new Sqlite(path);
  } catch (cause) {
    throw failureOf(path, cause);
  }
}

/** Matched against the prefix of SQLite's error code. */
const remedies: readonly (readonly [code: string, remedy: string])[] = [
  ["SQLITE_BUSY", "Another process or storage has it open: stop that one, or use another path."],
  ["SQLITE_CORRUPT", "Restore the file from a copy."],
  ["SQLITE_FULL", "The disk is full. Make room, and try again."],
  ["SQLITE_NOTADB", "Use another path, or move the file away."],
];

function failureOf(path: string, cause: unknown, remedy?: string): SlipwayError {
  const { code = "", message } = cause as { readonly code?: string; readonly message: string };
  const isDiskFull = code === "SQLITE_FULL" || (code.startsWith("SQLITE_IOERR") && hasNoRoom(path));
  const known = remedies.find(([prefix]) => (isDiskFull ? "SQLITE_FULL" : code).startsWith(prefix));
  const advice = remedy ?? known?.[1] ?? "Check the path, its permissions and the disk.";
  const fact = `${path}: ${message}${code === "" ? "" : ` (${code})`}. ${advice}`;
  return new SlipwayError(fact, { code: isDiskFull ? "DISK_FULL" : "STORAGE_FAILED", cause });
}

/** SQLite calls it an I/O error when there is no room for a file that it maps into memory. */
function hasNoRoom(path: string): boolean {
  try {
    return freeBytes(path) < 64 * 1024;
  } catch {
    return false;
  }
}

function failure(path: string, fact: string): SlipwayError {
  return new SlipwayError(`${path}: ${fact}`, { code: "STORAGE_FAILED" });
}
