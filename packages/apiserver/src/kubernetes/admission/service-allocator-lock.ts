import type { KubernetesObject } from "@slipway/objects";
import { numberAt, objectsAt, textAt } from "@slipway/objects";
import type { Caller, ObjectStore } from "../../generic/kinds/objects.ts";
import { StaleAdmission } from "../../generic/registry/write-object.ts";
import type { Lock } from "../../generic/storage/lock.ts";
import { type Fence, StorageError } from "../../generic/storage/storage.ts";

/**
 * Guards the store of Services. Admission allocates addresses from what is stored at that moment, so concurrent writes can
 * get the same one. Here the first of them wins, and the others go through admission again.
 */
export function withUniqueAddresses(
  store: ObjectStore,
  lock: Lock,
  services: () => Promise<readonly KubernetesObject[]>,
): ObjectStore {
  /** Resolves to `undefined`, without writing, if an address that `next` adds is taken or the lock was lost. */
  async function ifFree<Result>(
    { signal }: Caller,
    [old, next]: readonly [KubernetesObject | undefined, KubernetesObject],
    write: (fence?: Fence) => Promise<Result>,
  ): Promise<Result | undefined> {
    const own = addressesOf(old);
    const added = new Set(addressesOf(next).filter((address) => !own.includes(address)));
    if (added.size === 0) return write();
    const { namespace, name } = next.metadata;
    const clashes = (other: KubernetesObject): boolean =>
      (other.metadata.name !== name || other.metadata.namespace !== namespace) &&
      addressesOf(other).some((address) => added.has(address));
    try {
      return await lock(async (fence) => ((await services()).some(clashes) ? undefined : write(fence)), signal);
    } catch (error) {
      if (StorageError.isStorageError(error) && error.reason === "conflict") return undefined;
      throw error;
    }
  }
  return {
    async create(caller, object, how) {
      const write = (fence?: Fence) => store.create(caller, object, { ...how, fence });
      const created = await (how.dryRun ? write() : ifFree(caller, [undefined, object], write));
      if (created === undefined) throw new StaleAdmission();
      return created;
    },
    async read(caller, key) {
      const live = await store.read(caller, key);
      if (live === undefined) return undefined;
      return {
        object: live.object,
        damage: live.damage,
        remove: (how, last) => live.remove(how, last),
        replace: (next, how) =>
          how.dryRun
            ? live.replace(next, how)
            : ifFree(caller, [live.object, next], (fence) => live.replace(next, { ...how, fence })),
      };
    },
  };
}

/** The cluster IP and the node ports. */
function addressesOf(service: KubernetesObject | undefined): (string | number)[] {
  const ports = objectsAt(service, "spec", "ports").map((port) => numberAt(port, "nodePort") ?? 0);
  return [textAt(service, "spec", "clusterIP"), ...ports].filter((address) => address && address !== "None");
}
