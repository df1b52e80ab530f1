const maxTold = 100;

/** Describes the first 100 items, followed by a count of the rest. */
export function tellFirst<Item>(items: readonly Item[], describe: (item: Item) => string = String): readonly string[] {
  const more = items.length - maxTold;
  const told = items.slice(0, maxTold).map((item) => describe(item));
  return more <= 0 ? told : [...told, `${more} more`];
}
