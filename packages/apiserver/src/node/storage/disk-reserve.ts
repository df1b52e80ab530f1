import { randomFillSync } from "node:crypto";
import { closeSync, openSync, statfsSync, statSync, truncateSync, writeSync } from "node:fs";
import { dirname } from "node:path";
import { SlipwayError } from "@slipway/objects";

/** Larger than the amount that SQLite writes in one checkpoint. */
const reservedBytes = 6 * 1024 * 1024;

/** How much of the reserve is released at a time. */
const sliceBytes = 512 * 1024;

/** With less free space than this, ordinary writes sometimes fail. */
const neededBytes = 1024 * 1024;

/** Returns the space available to an unprivileged user on the file system of `path`. */
export function freeBytes(path: string): number {
  const { bavail, bsize } = statfsSync(dirname(path));
  return bavail * bsize;
}

/** Whether the error was caused by a full disk or a file size limit. */
export function isFull(error: unknown): boolean {
  return SlipwayError.isSlipwayError(error) && error.code === "DISK_FULL";
}

/** Reserves disk space in a file, for work that must succeed on a full disk: deletions, startup and shutdown. */
export class DiskReserve {
  readonly #path: string;
  /** The size of the reserve file when nothing is lent. */
  #held: number;

  constructor(path: string) {
    this.#path = path;
    this.#held = this.#size();
  }

  /** Refills the whole reserve if twice the needed space is free. Otherwise reclaims only what was lent. */
  restore(): void {
    if (freeBytes(this.#path) >= 2 * (reservedBytes - this.#size())) this.#held = reservedBytes;
    this.#fill();
  }

  /** Retries `work` while it fails on a full disk, releasing more of the reserve each time. */
  lend<Result>(work: () => Result): Result {
    try {
      for (;;) {
        try {
          return work();
        } catch (error) {
          if (!isFull(error) || !this.#release()) throw error;
        }
      }
    } finally {
      this.#fill();
    }
  }

  /** Lends room to a server that starts on a full disk, until {@link restore} is called. */
  lendSome(): void {
    if (freeBytes(this.#path) < neededBytes) this.#release();
  }

  /** @throws {SlipwayError} `DISK_FULL` */
  assertRoom(): void {
    const free = freeBytes(this.#path);
    if (free >= neededBytes) return;
    throw new SlipwayError(
      `${dirname(this.#path)}: the disk is full: ${free} bytes are free. Make room; until then only deletions are taken.`,
      { code: "DISK_FULL" },
    );
  }

  #size(): number {
    return statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** `false`: nothing is left. */
  #release(): boolean {
    const size = this.#size();
    if (size > 0) truncateSync(this.#path, Math.max(0, size - sliceBytes));
    return size > 0;
  }

  /** Grows the reserve as far as free space allows. */
  #fill(): void {
    if (this.#size() >= this.#held) return;
    const file = openSync(this.#path, "a", 0o600);
    try {
      for (let size = this.#size(); size < this.#held; ) {
        // Write random bytes, because some file systems do not allocate space for zeros.
        size += writeSync(file, randomFillSync(new Uint8Array(Math.min(sliceBytes, this.#held - size))));
      }
    } catch {
      // Something else has taken the space.
    } finally {
      closeSync(file);
    }
  }
}
