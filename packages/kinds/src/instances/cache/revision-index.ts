interface InstanceCounts {
  readonly instances: number;
  /** The number of instances that run the latest revision. */
  readonly updatedInstances: number;
}

/** Hears that an instance has taken another revision, or without `hasMoved`, that it has appeared or is gone. */
type Listener = (key: string, hasMoved: boolean) => void;

/** Which revision each instance of a kind runs, so that they can be counted without a look at all of them. */
export class RevisionIndex {
  readonly #byKey = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  readonly #listeners: Listener[] = [];

  /**
   * Notes which revision an instance runs.
   * @param revision `""` before the instance's first pass, and `undefined` if it is gone
   */
  set(key: string, revision: string | undefined): void {
    const before = this.#byKey.get(key);
    if (before === revision) return;
    if (revision === undefined) this.#byKey.delete(key);
    else this.#byKey.set(key, revision);
    this.#count(before, -1);
    this.#count(revision, 1);
    for (const listener of this.#listeners) listener(key, before !== undefined && revision !== undefined);
  }

  onChange(listener: Listener): void {
    this.#listeners.push(listener);
  }

  counts(latest: string): InstanceCounts {
    return { instances: this.#byKey.size, updatedInstances: this.#counts.get(latest) ?? 0 };
  }

  inUse(): readonly string[] {
    return [...this.#counts.keys()];
  }

  #count(revision: string | undefined, change: number): void {
    if (revision === undefined) return;
    const count = (this.#counts.get(revision) ?? 0) + change;
    if (count === 0) this.#counts.delete(revision);
    else this.#counts.set(revision, count);
  }
}
