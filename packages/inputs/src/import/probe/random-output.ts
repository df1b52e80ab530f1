/** Finds the values that cure random output. Only a cure that a render has shown to work, and to do no harm, is named. */
import type { ChartOutput } from "@slipway/kinds/helm";
import { diffObjects } from "@slipway/objects";
import { listFirst } from "@slipway/objects/internal";
import { warningAbout } from "../chart-advice.ts";
import {
  asksForForm,
  isCredential,
  keyOf,
  looksEncoded,
  notesOnSecrets,
  takingRandomText,
  withRandomText,
} from "./credentials.ts";
import { describeSetting, guessesFor, type Reach, reaching } from "./cures.ts";
import { deadReferences, losesParts, referencesTo } from "./harm.ts";
import { Baseline, type Entry, entriesOf, isChecksum, type Outline, placeOf } from "./outline.ts";
import type { Prober } from "./prober.ts";
import { isReference, isUnset, type Leaf, likeliest, type Setting } from "./value-paths.ts";

const randomCall = /\b(?:rand[A-Z]|gen[A-Z]|uuidv4|now\b|bcrypt|htpasswd)/;

/** The chart with some cures. */
interface Attempt {
  readonly cures: readonly Setting[];
  readonly output: ChartOutput;
  readonly outline: Outline;
  /** What is still random. */
  readonly left: readonly Entry[];
}

export async function warnOfRandomOutput(prober: Prober): Promise<string[]> {
  const random = randomPlaces(prober.output);
  if (random.length === 0) return [];
  const plain = attemptOf([], prober.output);
  const fillers = await findFillers(prober, plain.left);
  const likely = fillers.flatMap((each) => (isPassword(each, prober) ? each.setting.leaf : []));
  // With two runs, the same remembered render also shows what the passwords cure.
  const accepted = await takingRandomText(prober, likely, false);
  const others = fillers.flatMap(({ setting }) => (accepted.includes(setting.leaf) ? [] : setting));
  const filled = await fill(prober, await fill(prober, plain, withRandomText(accepted)), others);
  const best = await guess(prober, filled);
  // A Secret of the author's own makes the values needless that filled the chart's.
  const used = fillers.filter(
    ({ setting, places }) =>
      best.cures.some(({ leaf }) => leaf === setting.leaf) &&
      places.some(({ object, field }) => best.outline.get(object)?.has(field)),
  );
  const passwords = accepted.filter((leaf) => used.some(({ setting }) => setting.leaf === leaf));
  const formed = used
    .filter(({ setting }) => !passwords.includes(setting.leaf))
    .map((each) => `${each.setting.leaf.path} (${formOf(generatedFor(each, prober))})`);
  const steps = [
    ...(passwords.length > 0 ? [`pass secret() for ${passwords.map(({ path }) => path).join(", ")}`] : []),
    ...best.cures.slice(filled.cures.length).map((cure) => describeGuess(cure, plain.outline, best.outline)),
  ];
  const advised = used
    .filter(({ setting }) => passwords.includes(setting.leaf))
    .map((each) => ({ leaf: each.setting.leaf, text: generatedFor(each, prober)[0] ?? "", places: each.allPlaces }));
  const left = randomPlaces(best.output);
  const remedy = [
    steps.length > 0 && `In a kind, ${steps.join(", and ")}.`,
    ...notesOnSecrets(advised),
    formed.length > 0 &&
      `For these, each instance needs a lasting content of its own, in the form that the chart generates: ${formed.join(", ")}.`,
    left.length > 0 && `No value was found that cures ${best === plain ? "this" : listFirst(left, 10)}.`,
  ];
  return warningAbout("its output differs between two runs", random, remedy.filter(Boolean).join(" "), 10);
}

function randomPlaces({ objects, repeated = [] }: ChartOutput): string[] {
  const places = repeated.flatMap((second, index) => {
    const first = objects[index] ?? second;
    const name = first.metadata.name === second.metadata.name ? first.metadata.name : "*";
    return diffObjects(first, second, { showSecrets: true }).map(({ path }) => `${first.kind}/${name} ${path}`);
  });
  return withoutFollowers(places, (place) => /annotations.*checksum/.test(place));
}

/** A checksum counts only when nothing is left that it could follow. */
function withoutFollowers<Place>(places: Place[], follows: (place: Place) => boolean): Place[] {
  return places.every(follows) ? places : places.filter((place) => !follows(place));
}

function attemptOf(cures: readonly Setting[], output: ChartOutput): Attempt {
  const baseline = new Baseline(output);
  return {
    cures,
    output,
    outline: baseline.outline,
    left: entriesOf(baseline.outline).filter((each) => baseline.isRandom(each)),
  };
}

/** Returns nothing if the settings do harm, or are a guess that cures nothing. */
async function improve(
  prober: Prober,
  from: Attempt,
  settings: readonly Setting[],
  isGuess = true,
): Promise<Attempt | undefined> {
  const cures = [...from.cures, ...settings];
  // The chart's own checks may refuse a mark, but they do judge a switch.
  const isChecked = settings.some(({ mark }) => mark === undefined);
  if (isGuess) {
    const first = await prober.render(cures, { isChecked });
    if (typeof first === "string" || !isPromising(prober, from, first)) return undefined;
  }
  const output = await prober.render(cures, { isChecked, isOnce: false });
  if (typeof output === "string" || isHarmed(prober, output)) return undefined;
  const next = attemptOf(cures, output);
  // One file may have several generated texts, of which a filler cures only its own.
  return next.left.length < from.left.length + (isGuess ? 0 : 1) ? next : undefined;
}

function isHarmed({ baseline }: Prober, { objects }: ChartOutput): boolean {
  const after = baseline.outlineOf(objects);
  return losesParts(baseline.outline, after) || deadReferences(baseline.outline, after).length > 0;
}

/** One run rules most guesses out: what is still generated keeps its length, apart from a few bytes of a key. */
function isPromising(prober: Prober, { left }: Attempt, output: ChartOutput): boolean {
  const after = prober.baseline.outlineOf(output.objects);
  const isDifferent = ({ object, field, lines }: Entry): boolean => {
    const [old, now] = [lines.join(), after.get(object)?.get(field)?.join() ?? ""];
    return Math.abs(old.length - now.length) > (old.includes("-----BEGIN ") ? 16 : 0);
  };
  return left.some(isDifferent) && !isHarmed(prober, output);
}

/** For each generated text, the best value that takes its place. */
async function findFillers(prober: Prober, random: readonly Entry[]): Promise<Reach[]> {
  const unset = prober.leaves.filter((leaf) => isUnset(leaf) && !isReference(leaf));
  const likely = new Set([
    ...unset.filter((leaf) => isCredential(leaf, [])),
    ...unset.filter(prober.passedTo(randomCall)),
    ...causesAmong(random).flatMap((entry) => likeliest(unset, keyOf(entry), unset.length > 40 ? 3 : 40)),
  ]);
  const reaches = await reaching(prober, [...likely], ({ isRandom }) => isRandom === true);
  const taken = new Set<string>();
  return reaches.filter((reach) => {
    const texts = reach.renames > 0 ? [] : generatedFor(reach, prober).filter((text) => !taken.has(text));
    for (const text of texts) taken.add(text);
    return texts.length > 0;
  });
}

function causesAmong(random: readonly Entry[]): Entry[] {
  return withoutFollowers([...random], ({ object, field, lines }) => isChecksum(object, field, lines));
}

function generatedFor({ places }: Reach, prober: Prober): string[] {
  return places.flatMap((place) => prober.replacedAt(place)).flatMap(({ text, isRandom }) => (isRandom ? text : []));
}

/** If the fillers fail together, those are kept that work. */
async function fill(prober: Prober, from: Attempt, fillers: readonly Setting[]): Promise<Attempt> {
  const all = fillers.length > 0 ? await improve(prober, from, fillers, false) : undefined;
  if (all !== undefined || fillers.length <= 1) return all ?? from;
  const middle = fillers.length >> 1;
  return fill(prober, await fill(prober, from, fillers.slice(0, middle)), fillers.slice(middle));
}

/** Tries Secrets of the author's own, and then other values and switches. */
async function guess(prober: Prober, from: Attempt): Promise<Attempt> {
  const unset = prober.leaves.filter((leaf) => isUnset(leaf) && !from.cures.some((cure) => cure.leaf === leaf));
  const marked = prober.marked(unset);
  const secrets = unset.filter(({ steps }) => /secret/i.test(steps.slice(-2).join()));
  const parentOf = ({ steps }: Leaf): string => steps.slice(0, -1).join();
  const tried = new Set<Leaf>();
  let best = from;
  for (const place of from.left.map(placeOf).filter((each) => each.startsWith("Secret/"))) {
    for (const leaf of likeliest(secrets, place)) {
      if (tried.has(leaf) || !best.left.some((each) => placeOf(each) === place)) continue;
      tried.add(leaf);
      let settings = marked.filter((each) => each.leaf === leaf);
      const fails = async (some: readonly Setting[]): Promise<boolean> =>
        typeof (await prober.render([...best.cures, ...some])) === "string";
      // With a Secret of the author's own, a chart may ask for the names of its keys too.
      const siblings = marked.filter((each) => each.leaf !== leaf && parentOf(each.leaf) === parentOf(leaf));
      if ((await fails(settings)) && !(await fails([...settings, ...siblings]))) {
        settings = [...settings, ...siblings];
        for (const sibling of siblings) {
          const others = settings.filter((each) => each !== sibling);
          if (!(await fails(others))) settings = others;
        }
      }
      best = (await improve(prober, best, settings)) ?? best;
    }
  }
  for (const setting of guessesFor(prober, causesAmong(best.left).map(placeOf), randomCall)) {
    const isNew = !tried.has(setting.leaf) && !best.cures.some(({ leaf }) => leaf === setting.leaf);
    if (isNew && best.left.length > 0) best = (await improve(prober, best, [setting])) ?? best;
  }
  return best;
}

/** Whether the chart itself generates a credential of plain random text. */
function isPassword(reach: Reach, prober: Prober): boolean {
  const [{ leaf }, { places }] = [reach.setting, reach];
  const isNamed = isCredential(leaf, places);
  const isPlain = (text: string): boolean =>
    (isNamed ? /^(?!\d+$).+$/ : /^(?!\d+$)[a-z\d]+$/i).test(text) && !looksEncoded(text);
  return (
    (isNamed ||
      (!/(?:id|name|user|suffix)$/i.test(leaf.path) && places.some(({ object }) => object.startsWith("Secret/")))) &&
    generatedFor(reach, prober).every(isPlain) &&
    !asksForForm(prober.chart, leaf, places)
  );
}

function formOf([text = ""]: readonly string[]): string {
  if (text.includes("-----BEGIN ")) return "PEM";
  if (/\$2[aby]\$/.test(text)) return "a bcrypt hash, which must match its password";
  if (/^\d+$/.test(text)) return `${text.length} digits`;
  if (/^[\da-f]{8}-[\da-f-]{27}$/.test(text)) return "a UUID";
  const encoding = /^[\da-f]+$/.test(text) ? " of hex" : " of base64";
  return `${text.length} characters${looksEncoded(text) ? encoding : ""}`;
}

function describeGuess(cure: Setting, before: Outline, after: Outline): string {
  const uses = cure.mark === undefined ? [] : referencesTo(`Secret/${cure.mark}`, after);
  const keys = uses.flatMap(({ object, field }) => {
    if (field.endsWith("secretKeyRef.name")) return after.get(object)?.get(field.replace(/name$/, "key")) ?? [];
    const replaced =
      before
        .get(object)
        ?.get(field)
        ?.filter((name) => !after.get(object)?.get(field)?.includes(name)) ?? [];
    const fields = replaced.flatMap((name) =>
      [...(before.get(`Secret/${name}`)?.keys() ?? [])].filter((each) => !after.get(`Secret/${name}`)?.has(each)),
    );
    return fields.flatMap((each) => /^data\.(.*)/.exec(each)?.[1] ?? []);
  });
  const own = ` to the name of a Secret of your own (keys: ${[...new Set(keys)].join(", ")})`;
  return `set ${describeSetting(cure)}${keys.length > 0 ? own : ""}`;
}
