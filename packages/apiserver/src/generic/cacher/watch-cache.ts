import type { KubernetesObject } from "@slipway/objects";

/** A change with both states decoded, shared by all watchers. */
export interface CacheEvent {
  readonly key: string;
  readonly revision: number;
  /** `undefined` if the object was deleted. */
  readonly object: KubernetesObject | undefined;
  /** The previous state, at the revision of the change. A DELETED event carries it. */
  readonly before: KubernetesObject | undefined;
}

export interface ChangeLogLimits {
  /** The log keeps between this many changes and twice as many. @default 2_000 */
  readonly windowSize?: number | undefined;
  /** Maximum size of the log in bytes; the oldest changes are dropped first. @default 32 MiB */
  readonly windowBytes?: number | undefined;
}

const mebibyte = 1024 * 1024;
const defaults = { windowSize: 2_000, windowBytes: 32 * mebibyte } as const satisfies ChangeLogLimits;

/** A log may keep this much indefinitely. Beyond it, changes expire and count towards `sharedBytes`. */
const smallBytes = mebibyte / 4;
/** Changes expire after one to two of these periods. kube-apiserver's watch cache keeps 75 s as well. */
const expiryMs = 75_000;
/** Maximum size of all large logs together. Memory belongs to the process, so all its servers share this limit. */
const sharedBytes = 96 * mebibyte;

/**
 * The most recent changes to a kind, numbered consecutively. Each watcher holds a position in the log instead of a queue,
 * so the log is all the memory that watchers need, however many and however slow they are.
 */
export class ChangeLog<Change extends { readonly revision: number } = CacheEvent> {
  /** The logs that have outgrown `smallBytes`. Each has a timer running. */
  static readonly #large = new Set<ChangeLog<{ readonly revision: number }>>();

  readonly #windowSize: number;
  readonly #windowBytes: number;
  readonly #changes: Change[] = [];
  /** The size of each change, in bytes. */
  readonly #sizes: number[] = [];
  #bytes = 0;
  /** The number of the first change in `#changes`. */
  #dropped = 0;
  #start = 0;

  constructor(limits: ChangeLogLimits = {}) {
    this.#windowSize = limits.windowSize ?? defaults.windowSize;
    this.#windowBytes = limits.windowBytes ?? defaults.windowBytes;
  }

  /** The log has every change after this revision. */
  get start(): number {
    return this.#start;
  }

  /** The number that the next change gets. */
  get end(): number {
    return this.#dropped + this.#changes.length;
  }

  /** Returns the change with this number; `undefined` if it was dropped or has not happened yet. */
  at(number: number): Change | undefined {
    return this.#changes[number - this.#dropped];
  }

  /** Returns the number of the first change after `revision`; `undefined` if that change was dropped. */
  firstAfter(revision: number): number | undefined {
    if (revision < this.#start) return undefined;
    return this.#dropped + this.#changes.findLastIndex((change) => change.revision <= revision) + 1;
  }

  /** Returns the changes after `revision`, oldest first; `undefined` if some were dropped. */
  after(revision: number): readonly Change[] | undefined {
    const first = this.firstAfter(revision);
    return first === undefined ? undefined : this.#changes.slice(first - this.#dropped);
  }

  /** @param bytes the serialized size of the object that the change keeps in memory */
  add(change: Change, bytes: number): void {
    this.#changes.push(change);
    this.#sizes.push(bytes);
    this.#bytes += bytes;
    // Dropping half at a time costs one move per change on average.
    if (this.#changes.length > this.#windowSize * 2) this.#drop(this.#windowSize);
    if (this.#bytes > this.#windowBytes) this.#shrink(this.#windowBytes / 2, this.end - 1);
    if (this.#bytes <= smallBytes) return;
    if (!ChangeLog.#large.has(this)) this.#expireLater();
    this.#enforceSharedLimit();
  }

  /** Refuses new watches from before `revision`. Open watches continue. */
  startAt(revision: number): void {
    this.#start = revision;
  }

  /** Drops all changes. The next one comes after `revision`. */
  clear(revision: number): void {
    this.#drop(this.#changes.length);
    this.#start = revision;
  }

  #expireLater(): void {
    const { end } = this;
    ChangeLog.#large.add(this);
    setTimeout(() => {
      ChangeLog.#large.delete(this);
      this.#shrink(smallBytes, end);
      if (this.#bytes > smallBytes) this.#expireLater();
    }, expiryMs).unref();
  }

  /** Halves the largest logs first, so that a flood of one kind does not cost the others their history. */
  #enforceSharedLimit(): void {
    let excess = -sharedBytes;
    for (const log of ChangeLog.#large) excess += log.#bytes;
    if (excess <= 0) return;
    for (const log of [...ChangeLog.#large].sort((a, b) => b.#bytes - a.#bytes)) {
      const before = log.#bytes;
      log.#shrink(before / 2, log === this ? log.end - 1 : log.end);
      excess -= before - log.#bytes;
      if (excess <= 0) return;
    }
  }

  /** Drops the oldest changes until the rest fit into `bytes`, but keeps those from number `keepFrom` on. */
  #shrink(bytes: number, keepFrom: number): void {
    let rest = this.#bytes;
    let count = 0;
    while (rest > bytes && this.#dropped + count < keepFrom) rest -= this.#sizes[count++] ?? 0;
    this.#drop(count);
  }

  #drop(count: number): void {
    const last = this.#changes.splice(0, count).at(-1);
    for (const bytes of this.#sizes.splice(0, count)) this.#bytes -= bytes;
    this.#dropped += count;
    this.#start = Math.max(this.#start, last?.revision ?? 0);
  }
}
