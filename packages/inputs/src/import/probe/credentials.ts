/** Tells credentials from settings. */
import { confidentialParts } from "@slipway/objects/secrets";
import type { Entry } from "./outline.ts";
import { MARK } from "./prober.ts";
import { type Leaf, wordsOf } from "./value-paths.ts";

/** Only the end of a name counts, so that `passwordLength` and `tokenPath` are settings. */
export function namesCredential(name: string): boolean {
  const words = wordsOf(name)
    .join(" ")
    .replace(/ (?:value|hash|hashed|base|base64|b64|sha\d*|md5|\d+)$/, "");
  const ending =
    /(?:pass ?(?:word|wd|phrase|code)s?|\b(?:require|db|admin|root)?pass|\bpwd?|token|secret|\bsalt|erlang cookie|(?:api|app|access|secret|private|master|admin|root|auth|shared|signing|session|license|encryption|jwt) ?key)$/;
  return ending.test(words) && !/\bexisting\b|(?:tls|pull|cert|password|credentials) secret$/.test(words);
}

/** The key of a Secret or a map, or the name of a variable. */
export function keyOf({ field }: Entry): string {
  return /\[([^\]]*)\]\.value$/.exec(field)?.[1] ?? field.replace(/^data\./, "");
}

/** A switch, a path, a reference to a variable or a template. */
export function isPlainSetting(text: string): boolean {
  return /^(?:true|false|yes|no|on|off|none|null|[01]|\/[\w./-]*|\$[({]\w+[)}]|\$[A-Z_]+|\{\{.*\}\}|)$/i.test(
    text.trim(),
  );
}

/** The passwords that a line has in a URL, in an assignment or after an option. */
export function passwordsIn(line: string): string[] {
  const afterOptions = line.match(/(?<=--[\w-]*pass(?:word)? +["']?)[^\s"'-][^\s"']*/g) ?? [];
  const parts = /pass|pwd|token|key|secret|@/i.test(line) ? confidentialParts("", line) : [];
  return [...parts, ...afterOptions].filter(
    (part) => part.trim() !== line.trim() && !/^[$<`]/.test(part) && !isPlainSetting(part),
  );
}

/** @param places where its mark shows */
export function isCredential(leaf: Leaf, places: readonly Entry[]): boolean {
  const sample = "a1b2c3d4";
  const holdsOne = (place: Entry): boolean =>
    place.lines.some((line) =>
      line === MARK ? namesCredential(keyOf(place)) : passwordsIn(line.replaceAll(MARK, sample)).includes(sample),
    );
  return namesCredential(leaf.path) || places.some(holdsOne);
}
