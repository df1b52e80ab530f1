import type { CacheEvent, ChangeLog } from "./watch-cache.ts";

/**
 * A reader's position in a kind's change log. The cursor buffers nothing, so a slow reader uses no extra memory. It
 * gets an error once its next change has been dropped from the log.
 */
export class WatchCursor<T> {
  readonly #log: ChangeLog;
  readonly #show: (change: CacheEvent) => T | undefined;
  /** The number of the next change to look at. */
  #position: number;
  /** Reading stops before the change with this number. */
  #end = Number.POSITIVE_INFINITY;
  /** Set while the reader is caught up and waiting. */
  #wake: ((event: T | undefined) => void) | undefined;

  /**
   * @param position the number of the first change
   * @param show converts a change to an event, or returns `undefined` to skip it
   */
  constructor(log: ChangeLog, position: number, show: (change: CacheEvent) => T | undefined) {
    this.#log = log;
    this.#position = position;
    this.#show = show;
  }

  get isWaiting(): boolean {
    return this.#wake !== undefined;
  }

  /**
   * Returns the next event, or `undefined` at the end. Returns a promise only if it has to wait. Supports only one reader.
   *
   * @param tooSlow creates the error to throw if the next change has been dropped from the log
   */
  next(tooSlow: () => Error): T | undefined | Promise<T | undefined> {
    const end = Math.min(this.#log.end, this.#end);
    while (this.#position < end) {
      const change = this.#log.at(this.#position);
      if (change === undefined) throw tooSlow();
      this.#position++;
      const event = this.#show(change);
      if (event !== undefined) return event;
    }
    if (this.#position >= this.#end) return undefined;
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /** To be called with each change, once it is in the log. */
  notice(change: CacheEvent): void {
    if (!this.isWaiting) return; // it will be read when its turn comes
    this.#position++;
    const event = this.#show(change);
    if (event !== undefined) this.tell(event);
  }

  /** Delivers `event` if the reader is waiting. */
  tell(event: T): void {
    this.#wakeWith(event);
  }

  /** Ends the cursor after the changes that are already in the log. */
  end(): void {
    this.#end = Math.min(this.#end, this.#log.end);
    this.#wakeWith(undefined);
  }

  #wakeWith(event: T | undefined): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.(event);
  }
}
