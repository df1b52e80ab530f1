/** Finds the value of a chart's next version that does what a value did that is gone. */
import { isJsonArray, isJsonObject, jsonEquals, memberAt } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import type { Change, Outline } from "./outline.ts";
import { MARK, Prober } from "./prober.ts";
import { type Leaf, leafAt, likeliest, likeness, type Setting } from "./value-paths.ts";

interface Lost {
  readonly setting: Setting;
  readonly effect: readonly Change[];
}

/** Some candidates fail a render, and finding those takes more. So of a large chart's values only the likeliest are tried. */
const maxMarked = { all: 150, ofGiven: 40, ofOthers: 3 } as const;
/** A value without a mark takes a trial for each candidate, so only the likeliest are tried. */
const maxUnmarked = { ofEach: 8, ofAll: 24 } as const;

export async function findSuccessors(
  lost: readonly Lost[],
  before: Prober,
  after: Prober,
): Promise<ReadonlyMap<Leaf, string>> {
  const found = await matchEffects(lost, before, after);
  // A value of `--values` may switch on what others configure. So those that are left are tried together, each under its likeliest name.
  const left = lost.filter(({ setting: { leaf } }) => !found.has(leaf) && before.isGiven(leaf));
  const known = new Set(before.leaves.map(({ path }) => path));
  const added = after.leaves.filter((leaf) => !known.has(leaf.path));
  const moved = lost.flatMap(({ setting: { leaf: old } }): Setting[] => {
    const alike = added.filter(({ path, steps }) =>
      found.has(old) ? path === found.get(old) : steps.at(-1) === old.steps.at(-1),
    );
    return likeliest(before.isGiven(old) ? alike : [], old.path, 1).map((leaf) => ({
      leaf,
      content: old.value ?? null,
    }));
  });
  if (left.length === 0 || moved.length === 0) return found;
  const given = after.valuesWith(moved);
  const output = await after.render(moved, { isOnce: false });
  if (typeof output === "string") return found;
  return new Map([...found, ...(await matchEffects(left, before, new Prober({ ...after, given, output })))]);
}

async function matchEffects(lost: readonly Lost[], before: Prober, after: Prober): Promise<ReadonlyMap<Leaf, string>> {
  const translate = translator(before.baseline.outline, after.baseline.outline);
  const wanted = lost.flatMap(({ setting, effect }) => {
    const isMarked = effect.some(({ lines }) => lines.some((line) => line.includes(MARK)));
    // A switch cannot remove a field that the next version does not have.
    const isPossible = ({ object, field, lines }: Change): boolean =>
      isMarked || field === "" || lines.length > 0 || after.baseline.outline.get(object)?.has(field) === true;
    const places = effect.flatMap((place) => translate(place) ?? []).filter(isPossible);
    const isEnough = places.length * 2 > effect.length || places.some(({ field }) => field === "");
    return isEnough ? [{ setting, isMarked, places }] : [];
  });
  const gone = new Set(lost.map(({ setting }) => setting.leaf.path));
  const known = new Set(before.leaves.map(({ path }) => path));
  const ends = new Set(wanted.map(({ setting }) => setting.leaf.steps.at(-1)));
  const leaves = after.leaves.filter(
    ({ path, steps }) => !gone.has(path) && (!known.has(path) || ends.has(steps.at(-1))),
  );
  const moved = wanted.flatMap(({ setting, isMarked }) => (isMarked ? movedTo(leaves, setting.leaf, before) : []));
  const shortlist =
    leaves.length <= maxMarked.all
      ? leaves
      : wanted.flatMap(({ setting: { leaf }, isMarked }) => {
          return isMarked
            ? likeliest(leaves, leaf.path, before.isGiven(leaf) ? maxMarked.ofGiven : maxMarked.ofOthers)
            : [];
        });
  const unmarked = wanted.flatMap(({ setting: { leaf: old, content }, isMarked }) => {
    const isAlike = ({ value }: Leaf): boolean => typeof value === typeof old.value && !jsonEquals(value, content);
    const isNear = ({ steps: [key] }: Leaf): boolean =>
      key === old.steps[0] || !before.chart.subcharts.has(String(key));
    const candidates = isMarked ? [] : likeliest(leaves.filter(isAlike).filter(isNear), old.path, maxUnmarked.ofEach);
    return candidates.map((leaf, rank) => ({ leaf, content, rank }));
  });
  const guesses = new Map(
    unmarked.toSorted((a, b) => a.rank - b.rank).map((each) => [JSON.stringify([each.leaf.path, each.content]), each]),
  );
  const effects = await Promise.all([
    after.effectsOf(
      wanted.some(({ isMarked }) => isMarked) ? after.marked([...moved, ...new Set(shortlist)]) : [],
      "marks",
    ),
    // What one guess switches off would hide what another switches on.
    ...[
      ...groupBy([...guesses.values()].slice(0, maxUnmarked.ofAll), ({ content }) => JSON.stringify(content)).values(),
    ].map((alike) => after.effectsOf(alike, "all")),
  ]);
  const offers = effects
    .flatMap((each) => [...each])
    .flatMap(([setting, effect]) => {
      const places = typeof effect === "object" ? effect : [];
      return places.length === 0 ? [] : [{ ...setting, places, facts: new Set(places.flatMap(factsOf)) }];
    });
  return new Map(
    wanted.flatMap(({ setting: { leaf: old, content }, isMarked, places }) => {
      const [facts, objects] = [places.flatMap(factsOf), new Set(places.map(({ object }) => object))];
      // Any two switches that take lines out of one script look alike, so there the name has to agree too.
      const isVague = places.every(
        ({ object, field, lines }) =>
          lines.length === 0 && (after.baseline.outline.get(object)?.get(field)?.length ?? 0) > 1,
      );
      const isNamesake = ({ leaf }: Setting): boolean => leaf.steps.at(-1) === old.steps.at(-1);
      const [best] = offers
        .filter((offer) => !isVague || isNamesake(offer))
        .filter((offer) => isMarked || jsonEquals(offer.content, content))
        .filter((offer) => facts.every((fact) => offer.facts.has(fact)))
        .filter((offer) => offer.places.every(({ object }) => objects.has(object)))
        .toSorted(
          (a, b) =>
            a.facts.size - b.facts.size ||
            likeness(b.leaf.path, old.path) - likeness(a.leaf.path, old.path) ||
            a.leaf.path.localeCompare(b.leaf.path, "en"),
        );
      return best === undefined ? [] : [[old, best.leaf.path]];
    }),
  );
}

/** A map or a list has no counterpart among single values, so its content is tried in the likeliest maps or lists. */
function movedTo(leaves: readonly Leaf[], old: Leaf, before: Prober): Leaf[] {
  const keys = old.steps.map(String);
  const depth = keys.findIndex((_, at) => memberAt(before.chart.defaults, ...keys.slice(0, at + 1)) === undefined);
  const maps = (): Leaf[] =>
    leaves
      .map((leaf) => (isJsonObject(leaf.value ?? {}) ? leaf : leafAt(leaf.steps.slice(0, -1), {})))
      .filter(({ path }) => path !== "");
  if (depth > 0) {
    const parent = keys.slice(0, depth).join(".");
    return likeliest(maps(), parent).map(({ steps }) => leafAt([...steps, ...keys.slice(depth)], old.value));
  }
  const lists = (): Leaf[] => leaves.filter(({ value }) => isJsonArray(value ?? []));
  const homes = isJsonObject(old.value) ? maps() : isJsonArray(old.value) && old.value.length > 0 ? lists() : [];
  return likeliest(homes, old.path).map(({ steps }) => leafAt(steps, old.value));
}

/** Versions differ in the text around a value, so only its option's name and its neighbours count, as in `--port=` or `image:`. */
function factsOf({ object, field, lines }: Change): string[] {
  const around = new RegExp(`(?:[\\w.-]+["']?(?:=|: | = )["']?|\\W)?${MARK}\\W?`);
  const texts = lines.map((line) => around.exec(line.trim())?.[0].replace(/["']/g, "") ?? line.trim());
  return (texts.length > 0 ? texts : [undefined]).map((text) => JSON.stringify([object, field, text]));
}

/** Maps a place in the earlier output to the next, in which objects and containers may have other names. */
function translator(before: Outline, after: Outline): (place: Change) => Change | undefined {
  const familyOf = (name: string): string =>
    name.replace(/\/.*/, "").replace(/^(?:StatefulSet|DaemonSet)$/, "Deployment");
  const container = /(?<=\.containers\[)[^\]]*/;
  const containersOf = (outline: Outline, object: string): string[] => [
    ...new Set([...(outline.get(object)?.keys() ?? [])].flatMap((field) => container.exec(field) ?? [])),
  ];
  return (place) => {
    const alike = (outline: Outline): string[] =>
      [...outline.keys()].filter((name) => familyOf(name) === familyOf(place.object));
    const object = counterpart(place.object, alike(before), alike(after));
    if (object === undefined) return undefined;
    const [name] = container.exec(place.field) ?? [];
    if (name === undefined) return { ...place, object };
    const next = counterpart(name, containersOf(before, place.object), containersOf(after, object));
    return next === undefined ? undefined : { ...place, object, field: place.field.replace(container, () => next) };
  };
}

/** The same name, or else a new one, if the two are each other's closest. */
function counterpart(name: string, before: readonly string[], after: readonly string[]): string | undefined {
  if (after.includes(name) || !before.includes(name)) return name;
  const closest = (to: string, among: readonly string[], except: readonly string[]): string | undefined => {
    const [first, second] = among
      .filter((each) => !except.includes(each))
      .toSorted((a, b) => likeness(b, to) - likeness(a, to));
    return first !== undefined && second !== undefined && likeness(first, to) === likeness(second, to)
      ? undefined
      : first;
  };
  const next = closest(name, after, before);
  return next !== undefined && closest(next, before, after) === name ? next : undefined;
}
