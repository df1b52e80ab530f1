/** The patterns of a CRD are written for RE2. */

/** Syntax that JavaScript lacks or reads differently: flags, POSIX classes, anchors, quoting and the names of scripts. */
const onlyInRe2 = /\(\?[^:]|\[:\^?[a-z]+:\]|\\[aAzQC]|\\[pP](?!\{[A-Z][a-z]?\})/;

/** Returns a pattern in a form that editors in JavaScript and validators in Go read alike, if there is one. */
export function portablePattern(pattern: string): string | undefined {
  const source = pattern.replace(/\\(?:x\{([0-9a-fA-F]+)\}|.)/g, (escaped, hex: string | undefined) => {
    // With the flag u, JavaScript refuses a backslash before most punctuation.
    if (hex === undefined && /^\\[\w$()*+./?[\\\]^{|}]/.test(escaped) && escaped !== "\\_") return escaped;
    const code = hex === undefined ? escaped.charCodeAt(1) : Number.parseInt(hex, 16);
    return code < 256 ? `\\x${code.toString(16).padStart(2, "0")}` : String.fromCodePoint(code);
  });
  if (onlyInRe2.test(source)) return undefined;
  return compiles(source, "u") || (!/\\p/i.test(source) && compiles(source, "")) ? source : undefined;
}

function compiles(source: string, flags: string): boolean {
  try {
    new RegExp(source, flags);
    return true;
  } catch {
    return false;
  }
}

/** A group's opening, a class, an escape or one character, and then its quantifier. */
const token = /(\((?:\?:)?|\[(?:\\.|[^\]\\])*\]|\\(?:x..|[pP]\{\w+\}|.)|.)(?:([?*+]|\{\d+(?:,\d*)?\})\??)?/gsu;
const characters = [
  ..."a1Abcdefghijklmnopqrstuvwxyz023456789BCDEFGHIJKLMNOPQRSTUVWXYZ-._/:@ =+*,;#%&!?$~^|\\()[]{}<>'\"",
];

/**
 * Makes up a text that is likely to match a pattern, from the first of each group's alternatives.
 *
 * @param extra how many more times than it must the first repeatable part appears, to reach a least length
 */
export function textMatching(pattern: string, extra = 0): string {
  const tokens = [...(portablePattern(pattern) ?? "").matchAll(token)];
  let toAdd = extra;
  const repeat = (text: string, quantifier = ""): string => {
    const least = /^[?*]/.test(quantifier) ? 0 : Number(/\d+/.exec(quantifier)?.[0] ?? 1);
    const more = /[*+,]/.test(quantifier) ? toAdd : Number(quantifier === "?" && extra > 0);
    if (quantifier !== "?") toAdd -= more;
    return text.repeat(least + more);
  };
  const readGroup = (): string => {
    let [text, isFirstAlternative] = ["", true];
    for (let next = tokens.shift(); next !== undefined; next = tokens.shift()) {
      const [, atom = "", quantifier] = next;
      if (atom === ")") return repeat(text, quantifier);
      if (atom === "|") isFirstAlternative = false;
      const part = atom.startsWith("(") ? readGroup() : repeat(characterOf(atom), quantifier);
      if (isFirstAlternative) text += part;
    }
    return text;
  };
  return readGroup();
}

function characterOf(atom: string): string {
  if (/^(?:[$^|]|\\[bB])$/.test(atom)) return "";
  if (!/^[.[\\]/.test(atom)) return atom;
  const matcher = new RegExp(atom, compiles(atom, "u") ? "u" : "");
  return [...characters, ...atom].find((character) => matcher.test(character)) ?? "";
}
