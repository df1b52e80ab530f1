/** Whether `key` can be stored. It must have no NUL and be well-formed, so that its UTF-8 encoding is unique. */
export function isStorableKey(key: string): boolean {
  return !/[\0\p{Surrogate}]/u.test(key);
}

/** @throws {TypeError} when the key cannot be stored. */
export function assertStorableKey(key: string): void {
  if (isStorableKey(key)) return;
  throw new TypeError(`${JSON.stringify(key)}: not a key, it contains NUL or half of a character. Use another name.`);
}

/**
 * Compares keys by UTF-8 bytes, which is the same as by code points.
 *
 * `<` gives a different order: it treats an astral character as two surrogates, which sort before U+E000.
 */
export function compareKeys(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const unitA = a.charCodeAt(i);
    const unitB = b.charCodeAt(i);
    if (unitA !== unitB) return surrogatesLast(unitA) - surrogatesLast(unitB);
  }
  return a.length - b.length;
}

function surrogatesLast(unit: number): number {
  if (unit < 0xd800) return unit;
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800;
}

/** Returns the smallest string greater than all strings that start with `prefix`, or `undefined` if there is none. */
export function prefixEnd(prefix: string): string | undefined {
  const characters = [...prefix];
  while (characters.length > 0) {
    const last = characters.pop()?.codePointAt(0) ?? 0;
    if (last === 0x10ffff) continue;
    const next = last === 0xd7ff ? 0xe000 : last + 1; // in between lie the surrogates, which are no characters
    return characters.join("") + String.fromCodePoint(next);
  }
  return undefined;
}

/** The prefix of the server's own records. No API group can have this name. */
export const internalPrefix = "/_slipway/";
