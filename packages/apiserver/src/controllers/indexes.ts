type Range = readonly [first: number, last: number];

/** The completion indexes of a Job. They are kept as ranges, because `0-2000000000` is a valid list. */
export class IndexSet {
  /** Sorted, and neither overlapping nor adjacent. */
  readonly #ranges: Range[] = [];

  private constructor(ranges: readonly Range[]) {
    for (const [first, last] of ranges.toSorted(([a], [b]) => a - b)) {
      const previous = this.#ranges.at(-1);
      if (previous === undefined || first > previous[1] + 1) this.#ranges.push([first, last]);
      else this.#ranges[this.#ranges.length - 1] = [previous[0], Math.max(previous[1], last)];
    }
  }

  /** Parses `0-2,5`, keeping only indexes below `completions`. */
  static parse(text: string, completions: number): IndexSet {
    const ranges = [...text.matchAll(/(\d+)(?:-(\d+))?/g)].map(
      ([, first, last = first]): Range => [Number(first), Math.min(Number(last), completions - 1)],
    );
    return new IndexSet(ranges.filter(([first, last]) => first <= last));
  }

  static of(indexes: readonly number[]): IndexSet {
    return new IndexSet(indexes.map((index) => [index, index]));
  }

  get size(): number {
    return this.#ranges.reduce((size, [first, last]) => size + last - first + 1, 0);
  }

  has(index: number): boolean {
    return this.#ranges.some(([first, last]) => first <= index && index <= last);
  }

  union(other: IndexSet): IndexSet {
    return new IndexSet([...this.#ranges, ...other.#ranges]);
  }

  /** The indexes below `completions` that are not in the set, in order. */
  *missing(completions: number): Generator<number> {
    let index = 0;
    for (const [first, last] of [...this.#ranges, [completions, completions] as const]) {
      for (; index < Math.min(first, completions); index++) yield index;
      index = last + 1;
    }
  }

  /** As in Kubernetes, three or more consecutive indexes form a range: `0,1` but `0-2`. */
  toString(): string {
    return this.#ranges
      .map(([first, last]) => (first === last ? `${first}` : `${first}${last === first + 1 ? "," : "-"}${last}`))
      .join(",");
  }
}
