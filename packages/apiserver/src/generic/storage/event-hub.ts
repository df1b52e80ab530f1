import { future, slow } from "./refusals.ts";
import { type Following, StorageError, type StorageEvent, type StorageWatchOptions } from "./storage.ts";

/** Past events for new watches. All methods are synchronous, so no write can happen between calls. */
export interface EventHistory {
  /** The newest revision. Throws when the storage is closed. */
  newest(): number;
  /** The oldest revision that has not been compacted. */
  oldest(): number;
  /**
   * The first `limit` changes below `prefix` after a revision.
   *
   * @throws {StorageError} `compacted` when changes after `after` are no longer kept.
   */
  read(prefix: string, after: number, limit: number): HistoryPage;
}

export interface HistoryPage {
  readonly events: readonly StorageEvent[];
  /** `events` is complete for the prefix up to and including this revision. */
  readonly through: number;
}

export interface EventHubOptions {
  /** Maximum number of events buffered per watch. @default 10_000 */
  readonly watchBufferSize?: number | undefined;
}

const hubDefaults = { watchBufferSize: 10_000 } as const satisfies EventHubOptions;

/** Kept small because each watch holds a page while catching up, but large enough to avoid many queries. */
const historyPageSize = 100;

/** Receives changes under a prefix as they happen. */
interface Receiver {
  readonly prefix: string;
  push(event: StorageEvent): void;
  end(): void;
}

/**
 * Dispatches changes to watchers within one process.
 *
 * Watches on other prefixes add no cost, and neither does a watch that is not yet being iterated.
 */
export class EventHub {
  readonly history: EventHistory;
  readonly bufferSize: number;
  /** Live watches, indexed by prefix length and then by prefix. */
  readonly #live = new Map<number, Map<string, Set<Receiver>>>();
  readonly #started = new Set<Receiver>();

  constructor(history: EventHistory, options: EventHubOptions = {}) {
    this.history = history;
    this.bufferSize = options.watchBufferSize ?? hubDefaults.watchBufferSize;
  }

  /** Call once per change, in revision order, after it is durable and visible in `history`. */
  publish(event: StorageEvent): void {
    for (const [length, byPrefix] of this.#live) {
      if (length > event.key.length) continue;
      for (const receiver of byPrefix.get(event.key.slice(0, length)) ?? []) receiver.push(event);
    }
  }

  /** As {@link ObjectStorage.watch}. Holds nothing until it is iterated; can be iterated more than once. */
  watch(prefix: string, options: StorageWatchOptions): AsyncIterable<StorageEvent> {
    return { [Symbol.asyncIterator]: () => new Watch(this, prefix, options) };
  }

  /** As {@link ObjectStorage.follow}. */
  follow(prefix: string, listener: (event: StorageEvent) => void): Following {
    const { history } = this;
    history.newest(); // throws when the storage is closed
    const receiver: Receiver = { prefix, push: listener, end: () => this.leave(receiver) };
    this.start(receiver);
    this.goLive(receiver);
    return {
      get revision() {
        return history.newest();
      },
      get oldest() {
        return history.oldest();
      },
      end: receiver.end,
    };
  }

  /** Ends every watch, without an error. */
  close(): void {
    for (const receiver of [...this.#started]) receiver.end();
  }

  /** @internal */
  start(receiver: Receiver): void {
    this.#started.add(receiver);
  }

  /** @internal */
  goLive(receiver: Receiver): void {
    const { prefix } = receiver;
    const byPrefix = this.#live.get(prefix.length) ?? new Map<string, Set<Receiver>>();
    const receivers = byPrefix.get(prefix) ?? new Set<Receiver>();
    this.#live.set(prefix.length, byPrefix.set(prefix, receivers.add(receiver)));
  }

  /** @internal */
  leave(receiver: Receiver): void {
    this.#started.delete(receiver);
    const { prefix } = receiver;
    const byPrefix = this.#live.get(prefix.length);
    const receivers = byPrefix?.get(prefix);
    if (receivers?.delete(receiver) && receivers.size === 0) byPrefix?.delete(prefix);
    if (byPrefix?.size === 0) this.#live.delete(prefix.length);
  }
}

/** @param value absent in a deletion */
export function toEvent(
  key: string,
  revision: number,
  value: Uint8Array | undefined,
  previous: Uint8Array | undefined,
): StorageEvent {
  if (value === undefined) return { type: "delete", key, revision, previous: previous as Uint8Array };
  return { type: "put", key, revision, value, ...(previous !== undefined && { previous }) };
}

interface Waiter {
  resolve(result: IteratorResult<StorageEvent, undefined>): void;
  reject(error: unknown): void;
}

/**
 * One iteration of a watch. It reads history on demand, one page at a time, and switches to live events in the same
 * tick as it catches up. This avoids gaps and duplicates without loading a long history into memory.
 */
class Watch implements AsyncIterator<StorageEvent, undefined>, Receiver {
  readonly prefix: string;
  readonly #hub: EventHub;
  readonly #signal: AbortSignal | undefined;
  /** Nothing after this revision is delivered. */
  readonly #through: number;
  readonly #end = (): void => this.end();
  #state: "new" | "catching up" | "live" | "ended" = "new";
  /** The last revision processed. */
  #seen: number;
  #events: StorageEvent[] = [];
  /** Index of the first undelivered entry in `#events`. */
  #head = 0;
  #failure: StorageError | undefined;
  readonly #waiters: Waiter[] = [];

  constructor(hub: EventHub, prefix: string, options: StorageWatchOptions) {
    this.#hub = hub;
    this.prefix = prefix;
    this.#seen = options.after;
    this.#through = options.through ?? Number.POSITIVE_INFINITY;
    this.#signal = options.signal;
  }

  async next(): Promise<IteratorResult<StorageEvent, undefined>> {
    if (this.#failure !== undefined) {
      const failure = this.#failure;
      this.#failure = undefined;
      throw failure;
    }
    if (this.#head === this.#events.length && (this.#state === "new" || this.#state === "catching up")) {
      this.#catchUp();
    }
    const event = this.#take();
    if (event !== undefined) return { done: false, value: event };
    if (this.#state === "ended") return { done: true, value: undefined };
    return new Promise((resolve, reject) => this.#waiters.push({ resolve, reject }));
  }

  async return(): Promise<IteratorResult<StorageEvent, undefined>> {
    this.end();
    return { done: true, value: undefined };
  }

  push(event: StorageEvent): void {
    if (event.revision <= this.#seen) return; // the watch waits for a revision of the future
    const waiter = this.#waiters.shift();
    if (waiter !== undefined) {
      waiter.resolve({ done: false, value: event });
    } else if (this.#events.length - this.#head >= this.#hub.bufferSize) {
      this.end();
      this.#failure = slow(this.prefix, `${this.#hub.bufferSize} changes`, event.revision);
    } else {
      this.#events.push(event);
    }
  }

  end(): void {
    if (this.#state === "ended") return;
    this.#state = "ended";
    this.#hub.leave(this);
    this.#signal?.removeEventListener("abort", this.#end);
    this.#events = [];
    this.#head = 0;
    for (const waiter of this.#waiters.splice(0)) waiter.resolve({ done: true, value: undefined });
  }

  #take(): StorageEvent | undefined {
    const event = this.#events[this.#head];
    if (event === undefined) return undefined;
    this.#head++;
    // Compact once half of the array is consumed, for an amortized cost of one move per event.
    if (this.#head * 2 >= this.#events.length) {
      this.#events = this.#events.slice(this.#head);
      this.#head = 0;
    }
    return event;
  }

  #catchUp(): void {
    const isStart = this.#state === "new";
    try {
      if (isStart) this.#start();
      while (this.#state === "catching up" && this.#events.length === 0) {
        if (this.#seen >= this.#through) {
          this.end();
        } else if (this.#seen >= this.#hub.history.newest()) {
          this.#state = "live";
          this.#hub.goLive(this);
        } else {
          const page = this.#hub.history.read(this.prefix, this.#seen, historyPageSize);
          this.#events = page.events.filter(({ revision }) => revision <= this.#through);
          this.#seen = page.through;
        }
      }
    } catch (error) {
      this.end();
      const fellBehind = !isStart && StorageError.isStorageError(error) && error.reason === "compacted";
      throw fellBehind ? slow(this.prefix, "the history that is kept", error.revision) : error;
    }
  }

  #start(): void {
    if (this.#signal?.aborted === true) {
      this.end();
      return;
    }
    const newest = this.#hub.history.newest(); // throws when the storage is closed
    if (this.#through !== Number.POSITIVE_INFINITY && this.#through > newest) throw future(this.#through, newest);
    this.#state = "catching up";
    this.#hub.start(this);
    this.#signal?.addEventListener("abort", this.#end);
  }
}
