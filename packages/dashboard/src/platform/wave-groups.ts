import type { TreeRow } from "@slipway/kinds/release";
import { groupBy } from "@slipway/objects/facts";

export interface WaveGroup {
  readonly title: string;
  readonly isForecast?: boolean;
  readonly trees: readonly TreeRow[];
}

/** The last of this many forecast groups holds all further waves, of which a large stage has dozens. */
const mostForecast = 5;

/** Parts the instances of one stage into the boxes of the picture, in the order of time. */
export function groupByWave(trees: readonly TreeRow[]): readonly WaveGroup[] {
  const unplaced = trees.filter(({ wave }) => wave === undefined);
  const coming = trees.filter(({ wave = 0 }) => wave > 0).sort((a, b) => (a.wave ?? 0) - (b.wave ?? 0));
  const waves = [...groupBy(coming, ({ wave }) => wave).values()];
  const rest = waves.length > mostForecast ? waves.splice(mostForecast - 1) : [];
  const hasBegun = trees.some(isReached);
  return [
    { title: "So far", trees: unplaced.filter(isReached) },
    { title: "Latest wave", trees: trees.filter(({ wave }) => wave === 0) },
    ...waves.map((own, index) => ({
      title: index > 0 || hasBegun ? "Then" : "First wave",
      isForecast: true,
      trees: own,
    })),
    { title: `Then about ${rest.length} more waves`, isForecast: true, trees: rest.flat() },
    { title: "Later", trees: unplaced.filter(({ standing }) => standing === "behind") },
    { title: "Left out", trees: unplaced.filter(({ standing }) => standing === "left out") },
  ].filter((group) => group.trees.length > 0);
}

function isReached({ standing }: TreeRow): boolean {
  return standing !== "behind" && standing !== "left out";
}
