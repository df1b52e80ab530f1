import type { ObjectStorage, StoredValue } from "../generic/storage/storage.ts";

/** The objects of a storage at one moment. */
export type SavedState = ReadonlyMap<string, StoredValue>;

export async function saveState(storage: ObjectStorage): Promise<SavedState> {
  const { items } = await storage.list("");
  return new Map(items.map((item) => [item.key, item]));
}

/**
 * Writes what has changed since, so that watches, caches and controllers hear of it as of any other change. All writes begin
 * before anybody hears of the first: no controller mends what is about to go.
 */
export async function restoreState(storage: ObjectStorage, saved: SavedState): Promise<void> {
  const present = await saveState(storage);
  const writes: Promise<unknown>[] = [];
  for (const [key, { revision }] of present) if (!saved.has(key)) writes.push(storage.delete(key, revision));
  for (const [key, { revision, value }] of saved) {
    const now = present.get(key);
    if (now === undefined) writes.push(storage.create(key, value));
    else if (now.revision !== revision) writes.push(storage.update(key, value, now.revision));
  }
  await Promise.all(writes);
}
