/** Finds the credentials that would be the same in every instance, wherever the chart puts them. */
import { groupBy } from "@slipway/objects/facts";
import { encodeBase64, isHarmlessKey, isNameKey } from "@slipway/objects/secrets";
import { warningAbout } from "../chart-advice.ts";
import { trialRelease } from "../chart-trial.ts";
import {
  asksForForm,
  isCredential,
  isPlainSetting,
  keyOf,
  looksEncoded,
  namesCredential,
  passwordsIn,
  takingRandomText,
} from "./credentials.ts";
import { type Entry, entriesOf, placeOf } from "./outline.ts";
import { type Prober, readingsOf } from "./prober.ts";
import { isReference, isUnset, type Leaf, likeliest, scalarsOf } from "./value-paths.ts";

const hashCall = /\b(?:sha\d+sum|bcrypt|htpasswd)\b/;

interface Default {
  readonly leaf: Leaf;
  readonly text: string;
  readonly places: readonly Entry[];
}

/** @param isInUse whether instances may already run with these defaults */
export async function warnOfSharedDefaults(prober: Prober, isInUse: boolean): Promise<string[]> {
  const entries = entriesOf(prober.baseline.outline).filter(
    ({ object }) => !object.startsWith("CustomResourceDefinition/"),
  );
  const constants = constantsAmong(entries, prober);
  const found = await findDefaults(prober, entries, constants);
  const explained = new Set(found.flatMap(({ places }) => places.map(placeOf)));
  const builtIn = constants.filter((entry) => !explained.has(placeOf(entry)) && loginsIn(entry).length > 0);
  const credentials = found.filter(({ leaf, text, places }) => isCredential(leaf, places) || holdsCredential(text));
  // Whatever keeps a copy of a password could no longer log in.
  const copies = [...builtIn.flatMap(loginsIn), ...found.flatMap(({ text }) => text.split("\n").flatMap(passwordsIn))];
  const plain = credentials.filter(
    ({ leaf, text, places }) =>
      !/\n|:\/\//.test(text.trim()) &&
      typeof leaf.value !== "number" &&
      !holdsCredential(text) &&
      !looksEncoded(text) &&
      !copies.includes(text) &&
      !asksForForm(prober.chart, leaf, places),
  );
  const accepted = await takingRandomText(
    prober,
    plain.map(({ leaf }) => leaf),
  );
  const passwords = plain.filter(({ leaf }) => accepted.includes(leaf));
  const pathsOf = (some: readonly Default[]): string[] => some.map(({ leaf }) => leaf.path);
  const pairs = [...groupBy(credentials, ({ text }) => text).values()]
    .filter((alike) => alike.length > 1 && alike.some((each) => passwords.includes(each)))
    .map((alike) => ` These are equal now, and must stay so if they are one login: ${pathsOf(alike).join(", ")}.`);
  const caution = isInUse
    ? " A running instance may have stored the default with its data, where a new value does not change it."
    : "";
  return [
    ...warningAbout(
      "it has default passwords",
      pathsOf(passwords),
      `Every instance would share them, so pass secret() for each.${pairs.join("")}${caution}`,
      Number.POSITIVE_INFINITY,
    ),
    ...warningAbout(
      "every instance would share these credentials",
      [...pathsOf(credentials.filter((each) => !passwords.includes(each))), ...builtIn.map(placeOf)],
      "Random text may not work there, because each has a form of its own or must match something else.",
      Number.POSITIVE_INFINITY,
    ),
    ...warningAbout(
      "its Secrets hold other defaults",
      pathsOf(found.filter((each) => !credentials.includes(each) && mayBeCredential(each))),
      "If one is a credential, give each instance its own.",
      10,
    ),
  ];
}

async function findDefaults(
  prober: Prober,
  entries: readonly Entry[],
  constants: readonly Entry[],
): Promise<Default[]> {
  const declared = declaredDefaults(prober, entries);
  // A template may have a fallback for an unset value, as in `.Values.password | default "admin"`.
  const unset = prober.leaves.filter((leaf) => isUnset(leaf) && !isReference(leaf));
  const fallbacks = constants
    .filter((entry) => !declared.some(({ value }) => [...entry.lines, ...loginsIn(entry)].includes(String(value))))
    .flatMap((entry) => likeliest(unset, keyOf(entry), 5));
  const named = unset.filter(({ path }) => namesCredential(path)).filter(prober.passedTo(/\bdefault "[^"]/));
  const isHashed = prober.passedTo(hashCall);
  const settings = prober.marked([...new Set([...declared, ...fallbacks, ...named])]);
  const effects = await prober.effectsOf(settings, "marks");
  return settings.flatMap((setting) => {
    const [{ leaf }, effect] = [setting, effects.get(setting)];
    const places = typeof effect === "object" ? effect : [];
    // A value that names an object or its key is no secret, even if a Secret repeats it.
    if (places.some(({ field }) => /^metadata\.name$|secretName$|Ref\.(?:name|key)$|Secrets\[|\.items\[/.test(field)))
      return [];
    const fallback = places.flatMap((place) => prober.replacedAt(place)).find(({ isRandom }) => !isRandom)?.text;
    const text = isUnset(leaf) ? (fallback ?? "") : String(leaf.value);
    const isOverride =
      isUnset(leaf) && (declared.some(({ value }) => String(value) === text) || isOwnText(text, prober));
    const isUsed = places.length > 0 || effect === "fails" || isHashed(leaf);
    return isUsed && !isOverride && !isPlainSetting(text) ? { leaf, text, places } : [];
  });
}

/** Those that `--values` leaves alone, and whose text is where a credential may be. */
function declaredDefaults(prober: Prober, entries: readonly Entry[]): Leaf[] {
  const everything = entries.flatMap(({ lines }) => lines.flatMap(readingsOf)).join("\n");
  const inSecrets = entries
    .filter(isSecret)
    .flatMap(({ lines }) => [encodeBase64(lines.join("\n")), ...lines.flatMap(readingsOf)])
    .join("\n");
  const isHashed = prober.passedTo(hashCall);
  const logins = new Set(entries.flatMap(loginsIn));
  const withoutItems = ({ path }: Leaf): string => path.replace(/\[\d+\].*/, "");
  const replaced = new Set(scalarsOf(prober.given).map(withoutItems));
  return scalarsOf(prober.chart.defaults).filter((leaf) => {
    const text = String(leaf.value).trim();
    if (isPlainSetting(text) || replaced.has(withoutItems(leaf)) || prober.isLeftOut(leaf)) return false;
    if (prober.baseline.outline.has(`Secret/${text}`) && /secret$/i.test(leaf.path)) return false;
    const [line = ""] = text.split("\n");
    const spellings = [line, encodeURIComponent(line.toWellFormed()), JSON.stringify(line).slice(1, -1)];
    const isIn = (content: string): boolean => spellings.some((each) => content.includes(each));
    if (namesCredential(leaf.path) || holdsCredential(text))
      return isIn(everything) || isIn(inSecrets) || isHashed(leaf);
    return (
      spellings.some((each) => logins.has(each)) ||
      (text.length > 2 && !isHarmless(leaf.path) && !isReference(leaf) && isIn(inSecrets))
    );
  });
}

/** The single lines that may be credentials, and are neither random nor the author's. */
function constantsAmong(entries: readonly Entry[], prober: Prober): Entry[] {
  return entries.filter((entry) => {
    const logins = loginsIn(entry);
    const texts = logins.length === 0 && isSecret(entry) && !isHarmless(keyOf(entry)) ? entry.lines : logins;
    return (
      entry.lines.length === 1 &&
      texts.some((text) => !isPlainSetting(text) && !isOwnText(text, prober)) &&
      !prober.baseline.isRandom(entry)
    );
  });
}

function isOwnText(text: string, { given }: Prober): boolean {
  return text.includes(trialRelease) || scalarsOf(given).some(({ value }) => String(value) === text);
}

function loginsIn(entry: Entry): readonly string[] {
  const { field, lines } = entry;
  if (!/(?:annotations|labels)\./.test(field) && lines.length === 1 && namesCredential(keyOf(entry)))
    return lines.filter((line) => !isPlainSetting(line));
  return lines.flatMap(passwordsIn);
}

function holdsCredential(text: string): boolean {
  return (
    /PRIVATE KEY-----|\$(?:2[aby]|apr1|argon2\w+|[56])\$/.test(text) ||
    text.split("\n").some((line) => !/^\s*#|\{\{/.test(line) && passwordsIn(line).length > 0)
  );
}

function isSecret({ object, field }: Entry): boolean {
  return object.startsWith("Secret/") && field.startsWith("data.");
}

function mayBeCredential({ leaf, text, places }: Default): boolean {
  return (
    !/\n|:\/\//.test(text.trim()) &&
    !isHarmless(leaf.path) &&
    places.some((place) => isSecret(place) && !isHarmless(keyOf(place)))
  );
}

function isHarmless(name: string): boolean {
  return isHarmlessKey(name) || isNameKey(name);
}
