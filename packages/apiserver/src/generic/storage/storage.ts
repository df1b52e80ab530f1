/**
 * A key's value at one revision. Revisions are global to the storage, so they order changes across all keys. Clients
 * see them as `resourceVersion`.
 */
export interface StoredValue<Value = Uint8Array> {
  /**
   * `/<group>/<resource>/<namespace>/<name>`; the namespace is empty for cluster scope. Well-formed text without NUL:
   * a create with any other key rejects with a `TypeError`.
   */
  readonly key: string;
  /** The change that wrote this value. */
  readonly revision: number;
  /** UTF-8 JSON as it was written. Do not change the bytes. */
  readonly value: Value;
}

export type StorageEvent<Value = Uint8Array> =
  | {
      readonly type: "put";
      readonly key: string;
      readonly revision: number;
      readonly value: Value;
      /** What the put replaced; absent when it created the key. */
      readonly previous?: Value | undefined;
    }
  | {
      readonly type: "delete";
      readonly key: string;
      readonly revision: number;
      /** What was deleted. */
      readonly previous: Value;
    };

export interface StorageList<Value = Uint8Array> {
  /** Sorted by the UTF-8 bytes of the keys, which differs from `<` for astral characters. */
  readonly items: readonly StoredValue<Value>[];
  /** The revision at which the list was taken: at least that of every item. Watch from here to miss nothing. */
  readonly revision: number;
  /** Whether keys follow after the last item, beyond `limit`. */
  readonly more: boolean;
  /** How many keys follow after the last item. */
  readonly remaining: number;
}

export interface StorageListOptions {
  /**
   * Lists the state at this revision. Rejects with `compacted` if it is no longer retained, and with `future` if it has
   * not been reached.
   */
  readonly revision?: number | undefined;
  /** @default unlimited */
  readonly limit?: number | undefined;
  /** Lists only keys strictly after this one, which need not exist. */
  readonly after?: string | undefined;
}

export interface StorageWatchOptions {
  /** Only changes after this revision: that of a list, or of the last change seen. */
  readonly after: number;
  /**
   * Ends the watch after the changes up to and including this revision. Throws `future` if it has not been reached.
   * @default the watch runs indefinitely
   */
  readonly through?: number | undefined;
  /** Aborting ends the iteration without an error. */
  readonly signal?: AbortSignal | undefined;
}

/** `exists`, `missing` and `conflict` apply to writes; `compacted` and `future` apply to requested revisions. */
export type StorageErrorReason = "exists" | "missing" | "conflict" | "compacted" | "future" | "slow";

const STORAGE_ERROR: unique symbol = Symbol.for("slipway.StorageError");

/** An operation that the storage rejected. Any other error indicates a disk failure or a bug in the caller. */
export class StorageError extends Error {
  override readonly name: string = "StorageError";
  readonly reason: StorageErrorReason;
  /** The revision of the storage, or the oldest one kept for `compacted`. */
  readonly revision: number;

  constructor(reason: StorageErrorReason, message: string, revision: number) {
    super(message);
    this.reason = reason;
    this.revision = revision;
    Object.defineProperty(this, STORAGE_ERROR, { value: true });
  }

  static isStorageError(value: unknown): value is StorageError {
    return typeof value === "object" && value !== null && STORAGE_ERROR in value;
  }
}

/** A lock that a write depends on: the write is refused unless the lock's key is still at this revision. */
export interface Fence {
  readonly key: string;
  readonly revision: number;
}

/** The subscription returned by {@link ObjectStorage.follow}. */
export interface Following {
  /** The newest revision of the storage, now. The listener has been called for every change up to it. */
  readonly revision: number;
  /** The oldest revision that has not been compacted, now. @default unknown */
  readonly oldest?: number | undefined;
  /** Unsubscribes the listener. */
  end(): void;
}

/** The data source for lists and watches. */
export interface ChangeSource<Value = Uint8Array> {
  /** The values whose keys start with `prefix`. */
  list(prefix: string, options?: StorageListOptions): Promise<StorageList<Value>>;

  /**
   * Yields each change under `prefix` once, in revision order. Runs indefinitely unless the options end it.
   *
   * The watch starts on the first `next()`, which throws `compacted` if the changes after `after` are no longer
   * retained. Throws `slow` if the consumer falls behind and the buffer overflows. If `after` is a future revision,
   * nothing is delivered until that revision has passed.
   */
  watch(prefix: string, options: StorageWatchOptions): AsyncIterable<StorageEvent<Value>>;

  /**
   * Calls `listener`, in order, for each change under `prefix` after the returned `revision`. The call happens as soon
   * as the change is readable and before the write resolves; caches rely on this. The listener must be fast and must
   * not throw. Closing the storage ends the subscription.
   */
  follow(prefix: string, listener: (event: StorageEvent<Value>) => void): Following | Promise<Following>;
}

/**
 * A key-value store with history.
 *
 * Writes are atomic and ordered. Once a write resolves, it is durable (if the storage is persistent) and visible to all
 * later reads, and each watcher receives its event once. Values are shared, not copied.
 *
 * Disposing waits for pending writes and ends all watches without an error. Later calls reject.
 */
export interface ObjectStorage extends ChangeSource, AsyncDisposable {
  follow(prefix: string, listener: (event: StorageEvent) => void): Following;

  /** Returns the newest revision. An empty storage may start at any revision. */
  revision(): Promise<number>;

  /** Resolves to `undefined` when the key does not exist. */
  get(key: string): Promise<StoredValue | undefined>;

  /**
   * Rejects with `exists` when the key exists, and with `conflict` when the fence no longer holds. Only a storage with
   * {@link catchUp} is given a fence, which it must check atomically with the write.
   */
  create(key: string, value: Uint8Array, fence?: Fence): Promise<StoredValue>;

  /**
   * Replaces the value. Rejects with `missing` when the key does not exist and with `conflict` when its revision
   * is not `expected` or the fence no longer holds; then nothing is written.
   */
  update(key: string, value: Uint8Array, expected: number, fence?: Fence): Promise<StoredValue>;

  /** Deletes the key at a new revision, which it resolves to. Rejects like {@link update}. */
  delete(key: string, expected: number): Promise<number>;

  /**
   * Discards superseded values and deletions up to and including `revision`. Current values are always kept.
   * Afterwards, lists and watches from older revisions fail with `compacted`. Does nothing if already compacted that
   * far, and rejects with `future` if `revision` has not been reached. A storage may also compact automatically.
   */
  compact(revision: number): Promise<void>;

  /** Rejects with `DISK_FULL` while there is no space for new values. Absent if the storage cannot fill up. */
  assertRoom?(): Promise<void>;

  /**
   * Resolves once the listeners of {@link follow} have received every write that another process completed before this
   * call. Absent if only this process writes to the storage.
   */
  catchUp?(): Promise<void>;
}
