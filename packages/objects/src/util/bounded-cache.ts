/** The estimated overhead per entry, so that many tiny entries also count towards the limit. */
const entryOverhead = 64;

/**
 * A cache that is limited by the size of its entries. Use it wherever clients choose what is cached: a limit on the number of
 * entries is no limit on memory when each can be as large as a request.
 *
 * Entries that have not been used recently are evicted first.
 */
export class BoundedCache<Value> {
  readonly #generationSize: number;
  readonly #sizeOf: (value: Value) => number;
  #recent = new Map<string, Value>();
  #older = new Map<string, Value>();
  #recentSize = 0;

  /**
   * @param maxSize Limit for all entries together, in characters or bytes. An entry larger than half of it is not cached.
   * @param sizeOf Size of a value. By default only the length of its key counts.
   */
  constructor(maxSize: number, sizeOf: (value: Value) => number = () => 0) {
    this.#generationSize = maxSize / 2;
    this.#sizeOf = sizeOf;
  }

  /** Returns the cached value, or `undefined`. */
  get(key: string): Value | undefined {
    const recent = this.#recent.get(key);
    if (recent !== undefined) return recent;
    const older = this.#older.get(key);
    if (older !== undefined) this.set(key, older);
    return older;
  }

  set(key: string, value: Value): void {
    this.delete(key);
    const size = this.#entrySize(key, value);
    if (size > this.#generationSize) return;
    if (this.#recentSize + size > this.#generationSize) {
      this.#older = this.#recent;
      this.#recent = new Map();
      this.#recentSize = 0;
    }
    this.#recent.set(key, value);
    this.#recentSize += size;
  }

  delete(key: string): void {
    const recent = this.#recent.get(key);
    if (recent !== undefined) this.#recentSize -= this.#entrySize(key, recent);
    this.#recent.delete(key);
    this.#older.delete(key);
  }

  #entrySize(key: string, value: Value): number {
    return entryOverhead + key.length + this.#sizeOf(value);
  }
}
