/** The candidates for a cure of random output or of fixed names. */
import { formatJson } from "@slipway/objects";
import type { Change } from "./outline.ts";
import type { Prober } from "./prober.ts";
import { isUnset, type Leaf, likeness, type Setting } from "./value-paths.ts";

/** How many values are tried one by one, after the marks have shown no cure. */
const maxGuesses = 12;

export function describeSetting({ leaf, content, mark }: Setting): string {
  return `${leaf.path}${mark === undefined ? ` to ${formatJson(content)}` : ""}`;
}

export interface Reach {
  readonly setting: Setting;
  /** The wanted ones. */
  readonly places: readonly Change[];
  readonly allPlaces: readonly Change[];
  /** How many other objects it renames. */
  readonly renames: number;
}

/** The values that reach a wanted place. The best come first: they rename nothing else, are not global, and are declared. */
export async function reaching(
  prober: Prober,
  leaves: readonly Leaf[],
  isWanted: (place: Change) => boolean,
): Promise<Reach[]> {
  const settings = prober.marked(leaves);
  const effects = await prober.effectsOf(settings, "marks");
  const rankOf = ({ renames, setting: { leaf } }: Reach): number =>
    renames * 4 + (leaf.steps.includes("global") ? 2 : 0) + (leaf.value === undefined ? 1 : 0);
  return settings
    .map((setting) => {
      const effect = effects.get(setting);
      const all = typeof effect === "object" ? effect : [];
      const renames = all.filter((place) => place.field === "metadata.name" && !isWanted(place)).length;
      return { setting, places: all.filter(isWanted), allPlaces: all, renames };
    })
    .filter(({ places }) => places.length > 0)
    .toSorted((a, b) => rankOf(a) - rankOf(b));
}

/**
 * The unset values and switches that a template names just before the cause, or that resemble the places. Switches come last,
 * because they may cost a feature. What `--values` sets is the author's choice.
 */
export function guessesFor(prober: Prober, places: readonly string[], cause: RegExp): Setting[] {
  if (places.length === 0) return [];
  const near = prober.templates.flatMap((lines) =>
    lines.flatMap((line, at) => (cause.test(line) ? lines.slice(Math.max(at - 6, 0), at + 1) : [])),
  );
  const named = new Set(near.join("\n").match(/(?<=\.)\w+/g));
  const scored = prober.leaves
    .filter((leaf) => typeof leaf.value === "boolean" || isUnset(leaf))
    .filter((leaf) => !prober.isGiven(leaf))
    .map((leaf) => {
      const nearness =
        leaf.steps.slice(-2).filter((step) => named.has(String(step))).length / Math.min(leaf.steps.length, 2);
      return { leaf, score: nearness + Math.max(...places.map((place) => likeness(place, leaf.path))) };
    });
  return prober.marked(
    scored
      .toSorted((a, b) => b.score - a.score)
      .slice(0, maxGuesses)
      .map(({ leaf }) => leaf)
      .toSorted((a, b) => Number(isUnset(b)) - Number(isUnset(a))),
  );
}
