/** The entries under which an instance's generated Secret holds the values of `secret(key)`. They never change. */
import { hashOf } from "../definition/hash.ts";

const validEntry = /^(?!\.$|\.\.|__proto__$)[-.\w]{1,253}$/;
const hashSuffix = /\.slipway-[0-9a-f]{24}$/;
const maxStemLength = 200;

/**
 * The entry that holds the value of a key. A key that a Secret accepts is its own entry. Any other is escaped, and
 * followed by its hash: `jane_40example.com.slipway-HASH`. So is a key that has this form itself, so that no two keys
 * share a value.
 */
export function secretEntryOfKey(key: string): string {
  if (validEntry.test(key) && !hashSuffix.test(key)) return key;
  const escaped = encodeURIComponent(key.toWellFormed())
    .replace(/^\.|[_!~*'()]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll("%", "_");
  return `${escaped.slice(0, maxStemLength)}.slipway-${hashOf(key)}`;
}

/** The key as the author wrote it, for messages. The entry stands in for one that is too long to be read from it. */
export function keyOfSecretEntry(entry: string): string {
  try {
    const key = decodeURIComponent(entry.replace(hashSuffix, "").replaceAll("_", "%"));
    return secretEntryOfKey(key) === entry ? key : entry;
  } catch {
    return entry;
  }
}
