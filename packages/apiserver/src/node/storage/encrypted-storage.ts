import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { SlipwayError } from "@slipway/objects";
import { toEvent } from "../../generic/storage/event-hub.ts";
import { internalPrefix } from "../../generic/storage/keys.ts";
import {
  type ObjectStorage,
  StorageError,
  type StorageEvent,
  type StoredValue,
} from "../../generic/storage/storage.ts";
import type { EncryptionKey, EncryptionRule } from "./encryption-config.ts";

/** An encrypted value is this prefix, the name of the key, a colon, the nonce, the ciphertext and the tag, as in Kubernetes. */
const scheme = "k8s:enc:aesgcm:v1:";
const nonceBytes = 12;
const tagBytes = 16;

/** Exists once encryption has been used. Without it, a start without encryption need not look at every value. */
const usedKey = `${internalPrefix}encryption`;

/**
 * Encrypts the resources that the rules name with AES-GCM. Values that are stored in plain text or with an older key are
 * rewritten first. Disposing the result disposes `storage`.
 *
 * If another process writes with a key that the rules lack, `onMissingKey` is called and the storage closes: a server that
 * went on without those objects would act as if they had been deleted.
 *
 * @throws {SlipwayError} `DECRYPTION_FAILED` when a stored value needs a key that the rules lack; nothing is changed then.
 */
export async function encryptAtRest(
  storage: ObjectStorage,
  rules: readonly EncryptionRule[],
  onMissingKey?: (error: SlipwayError) => void,
): Promise<ObjectStorage> {
  const keyring = new Keyring(rules);
  if (storage.catchUp !== undefined) {
    storage.follow("", (event) => {
      if (event.type !== "put" || keyring.decrypt(event.key, event.value) !== undefined) return;
      onMissingKey?.(missingKey(event));
      void storage[Symbol.asyncDispose]();
    });
  }
  const wasUsed = (await storage.get(usedKey)) !== undefined;
  if (rules.length === 0 && !wasUsed) return storage;
  if (!wasUsed) await storage.create(usedKey, new Uint8Array()).catch(ignoreLostRace);
  await rewriteOutdated(storage, keyring);
  return withKeyring(storage, keyring);
}

/** Checks all values first, then rewrites those that are not stored as the rules say. */
async function rewriteOutdated(storage: ObjectStorage, keyring: Keyring): Promise<void> {
  const outdated = (await storage.list("")).items.flatMap((stored) => {
    const plain = keyring.decrypt(stored.key, stored.value);
    if (plain === undefined) throw missingKey(stored);
    if (keyNameOf(stored.value) !== undefined && keyring.ruleFor(stored.key) === undefined) throw missingRule(stored);
    return stored.key === usedKey || keyring.isCurrent(stored) ? [] : [{ ...stored, plain }];
  });
  for (const { key, plain, revision } of outdated) {
    await storage.update(key, keyring.encrypt(key, plain), revision).catch(ignoreLostRace);
  }
}

function withKeyring(storage: ObjectStorage, keyring: Keyring): ObjectStorage {
  // A value that cannot be decrypted is passed on as it is, and its reader reports that one object as unreadable.
  const read = (key: string, value: Uint8Array): Uint8Array => keyring.decrypt(key, value) ?? value;
  const readStored = (stored: StoredValue): StoredValue => ({ ...stored, value: read(stored.key, stored.value) });
  const readEvent = (event: StorageEvent): StorageEvent => {
    const { key, revision, previous } = event;
    const value = event.type === "put" ? read(key, event.value) : undefined;
    return toEvent(key, revision, value, previous && read(key, previous));
  };
  return {
    revision: () => storage.revision(),
    get: (key) => storage.get(key).then((stored) => stored && readStored(stored)),
    list: (prefix, page) => storage.list(prefix, page).then((list) => ({ ...list, items: list.items.map(readStored) })),
    create: async (key, value, fence) => ({
      ...(await storage.create(key, keyring.encrypt(key, value), fence)),
      value,
    }),
    update: async (key, value, at, fence) => ({
      ...(await storage.update(key, keyring.encrypt(key, value), at, fence)),
      value,
    }),
    delete: (key, expected) => storage.delete(key, expected),
    watch: (prefix, range) => mapEvents(storage.watch(prefix, range), readEvent),
    follow: (prefix, listener) => storage.follow(prefix, (event) => listener(readEvent(event))),
    compact: (revision) => storage.compact(revision),
    assertRoom: async () => storage.assertRoom?.(),
    ...(storage.catchUp && { catchUp: storage.catchUp.bind(storage) }),
    [Symbol.asyncDispose]: () => storage[Symbol.asyncDispose](),
  };
}

/** Not a generator, whose `return` would wait behind a pending `next`. */
function mapEvents<Event>(events: AsyncIterable<Event>, map: (event: Event) => Event): AsyncIterable<Event> {
  return {
    [Symbol.asyncIterator]() {
      const source = events[Symbol.asyncIterator]();
      return {
        next: () => source.next().then((result) => (result.done ? result : { done: false, value: map(result.value) })),
        return: async () => (await source.return?.()) ?? { done: true, value: undefined },
      };
    },
  };
}

/** The storage key is authenticated with each value, so a ciphertext cannot be copied to another object. */
class Keyring {
  readonly #rules: readonly EncryptionRule[];
  readonly #keys: readonly EncryptionKey[];

  constructor(rules: readonly EncryptionRule[]) {
    this.#rules = rules;
    this.#keys = rules.flatMap(({ keys }) => keys.filter((key) => key !== "identity"));
  }

  encrypt(storageKey: string, plain: Uint8Array): Uint8Array {
    const key = this.#writeKey(storageKey);
    if (key === undefined) return plain;
    const nonce = randomBytes(nonceBytes);
    const cipher = createCipheriv(algorithmOf(key), key.secret, nonce).setAAD(Buffer.from(storageKey));
    const header = Buffer.from(`${scheme}${key.name}:`);
    return Buffer.concat([header, nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  /** `undefined` when no key fits. */
  decrypt(storageKey: string, value: Uint8Array): Uint8Array | undefined {
    const name = keyNameOf(value);
    if (name === undefined) return value;
    const sealed = value.subarray(Buffer.byteLength(`${scheme}${name}:`));
    for (const key of this.#keys.filter((each) => each.name === name)) {
      try {
        const decipher = createDecipheriv(algorithmOf(key), key.secret, sealed.subarray(0, nonceBytes), {
          authTagLength: tagBytes,
        });
        decipher.setAAD(Buffer.from(storageKey)).setAuthTag(sealed.subarray(-tagBytes));
        const plain = decipher.update(sealed.subarray(nonceBytes, -tagBytes));
        decipher.final();
        return new Uint8Array(plain);
      } catch {
        // Another rule may have a key of the same name.
      }
    }
    return undefined;
  }

  isCurrent({ key, value }: StoredValue): boolean {
    return keyNameOf(value) === this.#writeKey(key)?.name;
  }

  ruleFor(storageKey: string): EncryptionRule | undefined {
    // The server's own records hold its signing keys, and are protected like Secrets.
    const [, group = "", resource = ""] = (storageKey.startsWith(internalPrefix) ? "//secrets" : storageKey).split("/");
    const names = ["*.*", `*.${group}`, `${resource}.${group}`, ...(group === "" ? [resource] : [])];
    return this.#rules.find(({ resources }) => resources.some((name) => names.includes(name)));
  }

  #writeKey(storageKey: string): EncryptionKey | undefined {
    const key = this.ruleFor(storageKey)?.keys[0];
    return key === "identity" ? undefined : key;
  }
}

function algorithmOf({ secret }: EncryptionKey): "aes-128-gcm" | "aes-192-gcm" | "aes-256-gcm" {
  return `aes-${(secret.length * 8) as 128 | 192 | 256}-gcm`;
}

/** `undefined` for plain text. */
function keyNameOf(value: Uint8Array): string | undefined {
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
  if (bytes.toString("latin1", 0, scheme.length) !== scheme) return undefined;
  return bytes.toString("utf8", scheme.length, bytes.indexOf(":", scheme.length));
}

function missingKey({ key, value }: StoredValue): SlipwayError {
  return new SlipwayError(
    `the stored value ${key} is encrypted with the key "${keyNameOf(value)}", which is missing or has another secret. ` +
      "Start with an encryption configuration that contains this key (--encryption-provider-config).",
    { code: "DECRYPTION_FAILED" },
  );
}

function missingRule({ key }: StoredValue): SlipwayError {
  return new SlipwayError(
    `the stored value ${key} is encrypted, but the encryption configuration does not list its resource. ` +
      "Check the spelling. To decrypt a resource, list it with identity as the first provider.",
    { code: "DECRYPTION_FAILED" },
  );
}

function ignoreLostRace(error: unknown): void {
  if (!StorageError.isStorageError(error)) throw error;
}
