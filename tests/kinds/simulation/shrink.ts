type Fails<T> = (some: readonly T[]) => Promise<boolean>;

/** Leaves out items until no single one and no pair can go without `fails` turning false. */
export async function shrink<T>(items: readonly T[], fails: Fails<T>): Promise<readonly T[]> {
  const kept = await withoutRuns(items, fails);
  // A step and the one that undoes it, such as a bad release and its repair, can only go together.
  for (let second = kept.length - 1; second > 0; second--) {
    for (let first = second - 1; first >= 0; first--) {
      const fewer = kept.filter((_item, index) => index !== first && index !== second);
      if (await fails(fewer)) return shrink(fewer, fails);
    }
  }
  return kept;
}

/** Leaves out runs of items, ever shorter ones, until no single item can go without `fails` turning false. */
async function withoutRuns<T>(items: readonly T[], fails: Fails<T>): Promise<readonly T[]> {
  let kept = items;
  for (let size = Math.ceil(items.length / 2); size > 0; ) {
    const count = kept.length;
    for (let end = count; end > 0; end -= size) {
      const fewer = [...kept.slice(0, Math.max(end - size, 0)), ...kept.slice(end)];
      if (await fails(fewer)) kept = fewer;
    }
    if (size > 1 || kept.length === count) size = Math.floor(size / 2);
  }
  return kept;
}
