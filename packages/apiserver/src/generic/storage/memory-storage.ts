import { SlipwayError } from "@slipway/objects";
import { assertStorableKey } from "./keys.ts";
import { refusalOf, type Write } from "./refusals.ts";
import type { ObjectStorage } from "./storage.ts";
import { VersionedMap, type VersionedMapOptions } from "./versioned-map.ts";

/** Creates an in-memory storage. Its data is lost when the process exits. */
export function createMemoryStorage(options: VersionedMapOptions = {}): ObjectStorage {
  const map = new VersionedMap(options);
  const commit = (write: Write): number => {
    const refusal = refusalOf(write, map.get(write.key)?.revision, map.newest());
    if (refusal !== undefined) throw refusal;
    const revision = map.newest() + 1;
    map.set(write.key, write.action === "delete" ? undefined : write.value, revision);
    return revision;
  };
  return {
    revision: async () => map.newest(),
    get: async (key) => map.get(key),
    list: async (prefix, page) => map.list(prefix, page),
    async create(key, value) {
      assertStorableKey(key);
      return { key, revision: commit({ action: "create", key, value }), value };
    },
    async update(key, value, expected) {
      return { key, revision: commit({ action: "update", key, value, expected }), value };
    },
    delete: async (key, expected) => commit({ action: "delete", key, expected }),
    watch: (prefix, range) => map.events.watch(prefix, range),
    follow: (prefix, listener) => map.events.follow(prefix, listener),
    compact: async (revision) => map.compact(revision),
    async [Symbol.asyncDispose]() {
      map.close(new SlipwayError("storage in memory: closed. Open another.", { code: "STORAGE_FAILED" }));
    },
  };
}
