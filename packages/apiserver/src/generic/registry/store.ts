import type { NamespacedName } from "@slipway/objects";
import { ApiStatusError, alreadyExists, formatApiVersion, type KubernetesObject } from "@slipway/objects";
import { assertIdentity, parseStorageKey, unreadable } from "../cacher/unreadable.ts";
import { type Form, groupResource } from "../kinds/kind.ts";
import type { Caller, DeleteResult, LiveObject, ObjectStore, WriteHow } from "../kinds/objects.ts";
import { type ObjectStorage, StorageError, type StoredValue } from "../storage/storage.ts";
import { type ObjectCodec, refuseTooLarge } from "./codec.ts";

/** Bytes per budget step. A read here always precedes a write, so this covers reading, validating and writing. */
const bytesPerStep = 2;

/** The key prefix shared by all versions of a kind, which is followed by namespace and name. */
export function keyPrefix({ group, names }: Form): string {
  return `/${group}/${names.plural}/`;
}

/** Throws when the stored data is damaged. */
export function readStored(codec: ObjectCodec, { key, value, revision }: StoredValue): KubernetesObject {
  const object = codec.decode(value, revision);
  assertIdentity(object, key);
  return object;
}

/** The objects of one kind in an {@link ObjectStorage}. */
export function storedObjects(
  form: Form,
  storage: ObjectStorage,
  codec: ObjectCodec,
  prefix: string = keyPrefix(form),
): ObjectStore {
  const keyOf = ({ namespace, name }: NamespacedName): string => `${prefix}${namespace}/${name}`;

  async function exists(key: NamespacedName): Promise<ApiStatusError> {
    const error = alreadyExists(groupResource(form), key.name);
    const stored = await storage.get(keyOf(key));
    const present = stored === undefined ? undefined : new StoredObject(storage, codec, stored, form).object;
    if (present?.metadata.deletionTimestamp === undefined) return error;
    return new ApiStatusError({ ...error.status, message: `object is being deleted: ${error.status.message}` });
  }

  return {
    async read({ budget }: Caller, key: NamespacedName): Promise<LiveObject | undefined> {
      const stored = await storage.get(keyOf(key));
      budget.count((stored?.value.byteLength ?? 0) / bytesPerStep);
      return stored === undefined ? undefined : new StoredObject(storage, codec, stored, form);
    },
    async create(_caller: Caller, object: KubernetesObject, { dryRun, fence }: WriteHow): Promise<KubernetesObject> {
      const key = { namespace: object.metadata.namespace ?? "", name: object.metadata.name ?? "" };
      const bytes = codec.encode(object);
      refuseTooLarge(bytes);
      if (dryRun) {
        if ((await storage.get(keyOf(key))) !== undefined) throw await exists(key);
        const tried = codec.decode(bytes, 0);
        const { resourceVersion: _, ...metadata } = tried.metadata;
        return { ...tried, metadata };
      }
      try {
        return readStored(codec, await storage.create(keyOf(key), bytes, fence));
      } catch (error) {
        if (StorageError.isStorageError(error) && error.reason === "exists") throw await exists(key);
        throw error;
      }
    },
  };
}

class StoredObject implements LiveObject {
  readonly object: KubernetesObject;
  readonly damage: ApiStatusError | undefined;
  readonly #storage: ObjectStorage;
  readonly #codec: ObjectCodec;
  readonly #stored: StoredValue;

  constructor(storage: ObjectStorage, codec: ObjectCodec, stored: StoredValue, form: Form) {
    this.#storage = storage;
    this.#codec = codec;
    this.#stored = stored;
    try {
      this.object = readStored(codec, stored);
    } catch {
      this.damage = unreadable(stored.key); // the reader logs why
      const { namespace, name } = parseStorageKey(stored.key);
      const metadata = { name, ...(namespace === "" ? {} : { namespace }) };
      this.object = { apiVersion: formatApiVersion(form.group, form.version), kind: form.names.kind, metadata };
    }
  }

  /** A no-op update keeps its resourceVersion. */
  async replace(next: KubernetesObject, { dryRun, fence }: WriteHow): Promise<KubernetesObject | undefined> {
    const { key, value, revision } = this.#stored;
    const bytes = this.#codec.encode(next);
    // An oversized object must still be deletable.
    const isMarked = next.metadata.deletionTimestamp !== this.object.metadata.deletionTimestamp;
    if (!isMarked) refuseTooLarge(bytes, value);
    if (dryRun || sameBytes(bytes, value)) return this.#codec.decode(bytes, revision);
    const written = await ifUnchanged(() => this.#storage.update(key, bytes, revision, fence));
    return written && this.#codec.decode(written.value, written.revision);
  }

  async remove({ dryRun }: WriteHow, last?: KubernetesObject): Promise<DeleteResult | undefined> {
    const { key, revision } = this.#stored;
    const ended = last === undefined ? undefined : this.#codec.decode(this.#codec.encode(last), revision);
    if (dryRun) return { done: true, object: ended ?? this.object };
    const removed = await ifUnchanged(() => this.#storage.delete(key, revision));
    return removed === undefined
      ? undefined
      : { done: true, object: ended ?? withVersion(this.object, String(removed)) };
  }
}

/** Returns `undefined` if a concurrent write won. */
async function ifUnchanged<T>(write: () => Promise<T>): Promise<T | undefined> {
  try {
    return await write();
  } catch (error) {
    if (StorageError.isStorageError(error) && (error.reason === "conflict" || error.reason === "missing")) {
      return undefined;
    }
    throw error;
  }
}

function withVersion(object: KubernetesObject, resourceVersion: string): KubernetesObject {
  return { ...object, metadata: { ...object.metadata, resourceVersion } };
}

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index++) if (a[index] !== b[index]) return false;
  return true;
}
