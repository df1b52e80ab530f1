import { pause } from "@slipway/objects/cluster";
import { type Fence, type ObjectStorage, StorageError } from "./storage.ts";

/**
 * Runs `work` when no other work holds the lock. A process that stalls can lose the lock without noticing, so `work` must
 * pass the fence, if it gets one, to its writes.
 */
export type Lock = <Result>(work: (fence?: Fence) => Promise<Result>, signal: AbortSignal) => Promise<Result>;

const pollMs = 20;
/** A lock that has not changed for this many polls, at least 15 seconds, was left behind by a process that died. */
const pollsUntilAbandoned = 750;

/** Creates a lock for short operations. If processes share the storage, it excludes them too, by holding `key`. */
export function createLock(storage: ObjectStorage, key: string): Lock {
  let last: Promise<unknown> = Promise.resolve();
  const acrossProcesses: Lock = async (work, signal) => {
    const revision = await acquire(storage, key, signal);
    try {
      return await work({ key, revision });
    } finally {
      await storage.delete(key, revision).catch(() => {}); // it will count as abandoned
    }
  };
  return (work, signal) => {
    const result = last.then(() => (storage.catchUp === undefined ? work() : acrossProcesses(work, signal)));
    last = result.catch(() => {});
    return result;
  };
}

async function acquire(storage: ObjectStorage, key: string, signal: AbortSignal): Promise<number> {
  const value = new Uint8Array();
  let seen = { revision: 0, polls: 0 };
  for (;;) {
    signal.throwIfAborted();
    const held = await storage.get(key);
    try {
      if (held === undefined) return (await storage.create(key, value)).revision;
      if (held.revision !== seen.revision) seen = { revision: held.revision, polls: 0 };
      if (++seen.polls > pollsUntilAbandoned) return (await storage.update(key, value, held.revision)).revision;
    } catch (error) {
      if (!StorageError.isStorageError(error)) throw error;
    }
    await pause(pollMs, signal);
  }
}
