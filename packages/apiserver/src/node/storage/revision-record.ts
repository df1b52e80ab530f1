import { closeSync, constants, openSync, readFileSync, writeSync } from "node:fs";

/** Revisions are padded to a fixed width, so that each write fully overwrites the previous one. */
const digits = String(Number.MAX_SAFE_INTEGER).length;

/**
 * Records the latest committed revision in a small file, to detect data loss in the database.
 *
 * The file is written after each commit without fsync, so it adds no latency. It is accurate after `kill -9` but may be
 * stale after a power failure. It never gets ahead of the database, so it raises no false alarms.
 */
export class RevisionRecord {
  readonly path: string;
  /** 0 when nothing is recorded, or the record cannot be read. */
  readonly newest: number;
  #file: number | undefined;

  constructor(path: string) {
    this.path = path;
    this.newest = readRevision(path);
  }

  write(revision: number): void {
    try {
      this.#file ??= openSync(this.path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      writeSync(this.#file, `${String(revision).padStart(digits, "0")}\n`, 0);
    } catch {
      // The disk may be full. A stale record can miss data loss but never falsely reports it.
    }
  }

  close(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
  }
}

function readRevision(path: string): number {
  try {
    const text = readFileSync(path, "utf8");
    return /^\d+\n$/.test(text) ? Number(text) : 0;
  } catch {
    return 0;
  }
}
