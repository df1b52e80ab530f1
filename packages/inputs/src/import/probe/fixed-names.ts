/** Finds the values that cure fixed names. Only a cure that leaves no reference to an old name is advised. */
import { listFirst, mergeValues } from "@slipway/objects/internal";
import { trialRelease } from "../chart-trial.ts";
import { describeSetting, guessesFor, reaching } from "./cures.ts";
import { deadReferences, losesParts, mentionOf, nameIn, strayAddresses } from "./harm.ts";
import { type Change, type Outline, placeOf } from "./outline.ts";
import type { Prober } from "./prober.ts";
import { type Leaf, type Setting, scalarsOf } from "./value-paths.ts";

/** A value that holds the name of an object, with the new name in it. */
type Follower = Setting & { readonly targets: readonly string[] };

/** @param fixed the objects whose names are the same in every release */
export async function cureForFixedNames(prober: Prober, fixed: readonly string[]): Promise<string> {
  if (fixed.length === 0) return "";
  const before = prober.baseline.outline;
  const mayName = ({ path, value }: Leaf): boolean =>
    (value ?? "") === "" ? /name/i.test(path) : typeof value === "string" && fixed.some((name) => name.includes(value));
  const isName = ({ object, field }: Change): boolean => field === "metadata.name" && fixed.includes(object);
  const namers = await reaching(prober, prober.leaves.filter(mayName), isName);
  const [cures, followers]: [Setting[], Follower[]] = [[], []];
  const obstacles = new Map<string, string>();
  let left = fixed;
  const attempt = async (setting: Setting): Promise<void> => {
    const settings = [...cures, ...followers, setting];
    const after = await outlineWith(prober, settings);
    const renamed = left.filter((object) => after && nameIn(after, object)?.includes(setting.mark ?? trialRelease));
    if (after === undefined || renamed.length === 0) return;
    const more = await findFollowers(prober, settings, after);
    const cured = (await outlineWith(prober, [...settings, ...more])) ?? after;
    const dead = [...deadReferences(before, cured), ...strayAddresses(before, cured)];
    const places = listFirst([...new Set(dead.map(placeOf))], 3);
    for (const { target } of dead) obstacles.set(target, `After a renaming, ${places} would point at nothing.`);
    if (dead.length > 0) return;
    cures.push(setting);
    followers.push(...more);
    left = left.filter((object) => !renamed.includes(object));
  };
  for (const { setting, places } of namers)
    if (places.some(({ object }) => left.includes(object))) await attempt(setting);
  for (const guess of guessesFor(prober, left, /^ {0,2}name:|\.Release\.Name/))
    if (left.length > 0) await attempt(guess);

  const paths = cures.flatMap(({ leaf, mark }) => (mark === undefined ? [] : leaf.path));
  const steps = [
    ...(paths.length > 0 ? [`put the instance's name into ${paths.join(", ")}`] : []),
    ...cures.flatMap((cure) => (cure.mark === undefined ? `set ${describeSetting(cure)}` : [])),
    ...followers.map(({ leaf, targets }) => `put the new name of ${targets.join(" and ")} into ${leaf.path}`),
  ];
  const rest = `No value was found that cures ${steps.length > 0 ? listFirst(left, 10) : "this"}, so a second instance that wants such a name is refused.`;
  return [
    `Only one instance can own each${steps.length > 0 ? `, so ${steps.join(", and ")}` : ""}.`,
    ...(paths.length > 1 ? ["Give each of those values another ending."] : []),
    ...(left.length > 0 ? [rest] : []),
    ...new Set(left.flatMap((object) => obstacles.get(object) ?? [])),
  ].join(" ");
}

/** Returns nothing if the chart refuses the settings, or loses a part by them. */
async function outlineWith(prober: Prober, settings: readonly Setting[]): Promise<Outline | undefined> {
  const result = await prober.render(settings, { isChecked: true });
  const outline = typeof result === "string" ? undefined : prober.baseline.outlineOf(result.objects);
  return outline && !losesParts(prober.baseline.outline, outline) ? outline : undefined;
}

/** The values from which the dead references come. */
async function findFollowers(prober: Prober, settings: readonly Setting[], after: Outline): Promise<Follower[]> {
  const before = prober.baseline.outline;
  const dead = deadReferences(before, after);
  const mention = (target: string): RegExp => mentionOf(nameIn(before, target) ?? "");
  const targetsIn = ({ value }: Leaf): string[] =>
    [...new Set(dead.map(({ target }) => target))].filter((target) => mention(target).test(String(value)));
  const holders = scalarsOf(mergeValues(prober.chart.defaults, prober.valuesWith(settings))).filter(
    (leaf) => targetsIn(leaf).length > 0,
  );
  const reaches = await reaching(prober, holders, (place) => dead.some((each) => placeOf(each) === placeOf(place)));
  return reaches.map(({ setting: { leaf } }) => {
    const targets = targetsIn(leaf);
    const content = targets.reduce(
      (text, target) => text.replace(mention(target), (old) => nameIn(after, target) ?? old),
      String(leaf.value),
    );
    return { leaf, content, targets };
  });
}
