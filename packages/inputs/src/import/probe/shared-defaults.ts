/** Finds the credentials that would be the same in every instance, wherever the chart puts them. */
import { groupBy } from "@slipway/objects/facts";
import { encodeBase64, isHarmlessKey, isNameKey } from "@slipway/objects/secrets";
import { trialRelease } from "../chart-trial.ts";
import { isCredential, isPlainSetting, keyOf, namesCredential, passwordsIn } from "./credentials.ts";
import { type Entry, entriesOf, placeOf } from "./outline.ts";
import { type Prober, readingsOf } from "./prober.ts";
import {
  describeCopy,
  describeSighting,
  fieldsWith,
  isLocal,
  type Sighting,
  type Trace,
  traceTexts,
  traceValues,
  valuesAt,
  warningWith,
} from "./sightings.ts";
import { isReference, isUnset, type Leaf, likeliest, scalarsOf } from "./value-paths.ts";

const hashCall = /\b(?:sha\d+sum|bcrypt|htpasswd)\b/;

/** A value, with the text that the chart has for it. */
interface UsedValue extends Trace {
  readonly text: string;
}

export async function warnOfSharedDefaults(prober: Prober): Promise<string[]> {
  const entries = entriesOf(prober.baseline.outline).filter(
    ({ object }) => !object.startsWith("CustomResourceDefinition/"),
  );
  const constants = constantsAmong(entries, prober);
  const found = await findDefaults(prober, entries, constants);
  const builtIn = constants.map((entry) => withoutValues(entry, found)).filter((entry) => loginsIn(entry).length > 0);
  const credentials = found.filter(({ leaf, text, places }) => isCredential(leaf, places) || holdsCredential(text));
  const others = found.filter((each) => !credentials.includes(each) && mayBeCredential(each));
  const unset = prober.leaves.filter((leaf) => isUnset(leaf) && !isReference(leaf) && namesCredential(leaf.path));
  const overrides = await traceValues(prober, credentials.length + others.length > 0 ? unset : []);
  const describe = async (groups: Iterable<readonly UsedValue[]>): Promise<string[]> => {
    const lines = [...groups].map(async (alike) => [
      ...(await describeDefaults(alike, overrides, prober)),
      ...(await Promise.all(alike.map((each) => describeHashes(each, prober)))).flat(),
    ]);
    return (await Promise.all(lines)).flat();
  };
  return [
    ...warningWith("it has default credentials, which are the same in every release", [
      ...(await describe(groupBy(credentials, ({ text }) => text).values())),
      ...builtIn.map((entry) => `${placeOf(entry)}, in a line that no value was seen to change`),
    ]),
    ...warningWith("its Secrets hold other defaults", await describe(groupByTextOrPlace(others))),
  ];
}

/** A file in a Secret often has many defaults, and is named once for all of them. */
function groupByTextOrPlace(values: readonly UsedValue[]): UsedValue[][] {
  let groups: UsedValue[][] = [];
  for (const value of values) {
    const own = value.places.map(placeOf);
    const isRelated = ({ text, places }: UsedValue): boolean =>
      text === value.text || places.some((place) => own.includes(placeOf(place)));
    const related = groups.filter((group) => group.some(isRelated));
    groups = [...groups.filter((group) => !related.includes(group)), [...related.flat(), value]];
  }
  return groups;
}

/**
 * The places of some defaults, which are never printed themselves.
 *
 * @param holders the values that have them
 * @param overrides unset values, which may take their place
 */
async function describeDefaults(
  holders: readonly UsedValue[],
  overrides: readonly Trace[],
  prober: Prober,
): Promise<string[]> {
  const { outline } = prober.baseline;
  const texts = [...new Set(holders.map(({ text }) => text))];
  const replacesText = (place: Entry): boolean => prober.replacedAt(place).some((old) => texts.includes(old.text));
  const filled = entriesOf(outline).flatMap((entry) => {
    const values = valuesAt(entry, holders, () => true);
    return values.length === 0
      ? []
      : { place: placeOf(entry), values: [...values, ...valuesAt(entry, overrides, replacesText)] };
  });
  const copies = await findCopies(texts, filled, prober);
  const unseen = holders.filter(({ places }) => places.length === 0).map(({ leaf }) => `the value ${leaf.path}`);
  return [...filled.map(describeSighting), ...unseen, ...copies.map(describeCopy)];
}

/** The places beside `filled` that have one of the texts. */
async function findCopies(texts: readonly string[], filled: readonly Sighting[], prober: Prober): Promise<Sighting[]> {
  // A default such as "password", or the product's name, stands in many places by chance.
  const copies = texts
    .filter((text) => !["password", "secret", prober.chart.metadata.name].includes(text))
    .flatMap((text) => fieldsWith(text, prober.baseline.outline).map((entry) => ({ text, entry })))
    .filter(({ entry }) => !isLocal(entry) && !filled.some(({ place }) => place === placeOf(entry)));
  if (copies.length === 0) return [];
  const valuesOf = await traceTexts(prober, texts);
  return [...groupBy(copies, ({ entry }) => placeOf(entry))].map(([place, found]) => ({
    place,
    values: found.flatMap(({ text, entry }) => valuesOf(text, entry)),
  }));
}

/** A mark does not show in a hash, so such a value is tried alone. A salted hash differs anyway, and shows nothing. */
async function describeHashes({ leaf, places }: UsedValue, prober: Prober): Promise<string[]> {
  if (!prober.passedTo(hashCall)(leaf)) return [];
  const result = await prober.render(prober.marked([leaf]));
  const after = typeof result === "string" ? prober.baseline.outline : prober.baseline.outlineOf(result.objects);
  const hashes = entriesOf(prober.baseline.outline)
    .filter(({ object, field, lines }) => lines.join() !== after.get(object)?.get(field)?.join())
    .filter((entry) => !prober.baseline.isRandom(entry) && !places.map(placeOf).includes(placeOf(entry)))
    .map((entry) => describeSighting({ place: placeOf(entry), values: [leaf] }));
  return [...hashes, `  a line of a template has both ${leaf.path} and a hash function`];
}

async function findDefaults(
  prober: Prober,
  entries: readonly Entry[],
  constants: readonly Entry[],
): Promise<UsedValue[]> {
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

/** The lines that may be credentials, and are neither random nor the author's. */
function constantsAmong(entries: readonly Entry[], prober: Prober): Entry[] {
  return entries.flatMap((entry) => {
    if (entry.lines.length > 1) return constantsInFile(entry, prober);
    const logins = loginsIn(entry);
    const texts = logins.length === 0 && isSecret(entry) && !isHarmless(keyOf(entry)) ? entry.lines : logins;
    const isCharts = texts.some((text) => !isPlainSetting(text) && !isOwnText(text, prober));
    return isCharts && !prober.baseline.isRandom(entry) ? entry : [];
  });
}

/** The file with its other lines blanked, or nothing if no line has a literal password. */
function constantsInFile(file: Entry, prober: Prober): Entry[] {
  const lasting = new Set(prober.baseline.repeated.get(file.object)?.get(file.field));
  const isGiven = (line: string): boolean =>
    scalarsOf(prober.given).some(({ value }) => String(value).includes(line.trim()));
  // Brackets show code or a template, which reads the password from elsewhere.
  const isLiteral = (text: string): boolean => !/[()[{]/.test(text) && !isOwnText(text, prober);
  const lines = file.lines.map((line) =>
    lasting.has(line) && !isComment(line) && passwordsIn(line).some(isLiteral) && !isGiven(line) ? line : "",
  );
  return lines.some(Boolean) ? [{ ...file, lines }] : [];
}

/** Blanks the lines that these values fill. A value accounts for one line for each of its marks, so that a literal copy stays. */
function withoutValues(entry: Entry, values: readonly UsedValue[]): Entry {
  let lines = entry.lines;
  for (const { text, places } of values) {
    const place = places.find((each) => placeOf(each) === placeOf(entry));
    if (place === undefined) continue;
    let marks = place.lines.length;
    const hasText = (line: string): boolean =>
      passwordsIn(line)
        .flatMap(readingsOf)
        .some((part) => text.includes(part));
    const isFilled = (line: string): boolean => text.includes(line.trim()) || (hasText(line) && marks-- > 0);
    lines = lines.length === 1 ? [] : lines.map((line) => (isFilled(line) ? "" : line));
  }
  return { ...entry, lines };
}

function isComment(line: string): boolean {
  return /^\s*(?:[#;]|\/[/*]|-- |<!--)/.test(line);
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
    text.split("\n").some((line) => !isComment(line) && !line.includes("{{") && passwordsIn(line).length > 0)
  );
}

function isSecret({ object, field }: Entry): boolean {
  return object.startsWith("Secret/") && field.startsWith("data.");
}

function mayBeCredential({ leaf, text, places }: UsedValue): boolean {
  return (
    !/\n|:\/\//.test(text.trim()) &&
    !isHarmless(leaf.path) &&
    places.some((place) => isSecret(place) && !isHarmless(keyOf(place)))
  );
}

function isHarmless(name: string): boolean {
  return isHarmlessKey(name) || isNameKey(name) || /mail(?:_?address)?$/i.test(name);
}
