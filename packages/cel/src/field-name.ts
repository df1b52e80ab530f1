const reserved: ReadonlySet<string> = new Set([
  ..."true false null in as break const continue else for function if import let".split(" "),
  ..."loop package namespace return var void while".split(" "),
]);

const escapes: ReadonlyMap<string, string> = new Map([
  ["__", "underscores"],
  [".", "dot"],
  ["-", "dash"],
  ["/", "slash"],
]);
const characters = new Map(Array.from(escapes, ([character, name]) => [name, character]));

/**
 * Escapes a property name for CEL: `dash-ed` becomes `dash__dash__ed`, and `if` becomes `__if__`. Returns `undefined`
 * if the name has characters that cannot be escaped.
 */
export function escapeFieldName(name: string): string | undefined {
  if (!/^[A-Za-z_./-][\w./-]*$/.test(name)) return undefined;
  if (reserved.has(name)) return `__${name}__`;
  return name.replace(/__|[-./]/g, (character) => `__${escapes.get(character)}__`);
}

/** Reverses {@link escapeFieldName}. Returns `undefined` for an invalid escape. */
export function unescapeFieldName(escaped: string): string | undefined {
  if (!escaped.includes("__")) return escaped;
  let isRight = true;
  const name = escaped.replace(/__([^_]+)__/g, (whole, word: string) => {
    const isWord = reserved.has(word) && whole === escaped;
    if (!isWord && !characters.has(word)) isRight = false;
    return characters.get(word) ?? word;
  });
  return isRight ? name : undefined;
}

export function isReservedWord(name: string): boolean {
  return reserved.has(name);
}
