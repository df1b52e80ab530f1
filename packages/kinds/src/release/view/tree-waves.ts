/** The wave of each tree, for a picture of the release. Earlier waves are not stored, so their trees have none. */

import { groupBy } from "@slipway/objects/facts";
import type { Release } from "../decide/release.ts";
import { isAtSelfOpeningGate } from "../decide/stages.ts";
import type { Tree } from "../decide/trees.ts";
import type { JudgedTree } from "../decide/verdict.ts";
import { forecastWaves } from "../decide/waves.ts";

/** The numbers are those of `TreeRow.wave`. Without `hasNamespaces`, stages and windows are unknown, so nothing is forecast. */
export function wavesOfTrees(
  judged: readonly JudgedTree[],
  release: Release,
  hasNamespaces: boolean,
): ReadonlyMap<Tree, number> {
  const waves = new Map(Array.from(release.wave, ({ tree }) => [tree, 0]));
  if (!hasNamespaces) return waves;
  for (const stage of groupBy(judged, ({ standing }) => standing.stage).values()) {
    const due = stage.flatMap(({ standing, verdict }) =>
      verdict === "behind" && standing.is === "behind" && !standing.target.isUrgent && !isAtSelfOpeningGate(standing)
        ? standing
        : [],
    );
    // A tree that has returned goes first when the release goes on.
    const before = stage.filter(
      ({ standing, verdict, wayBack }) => verdict !== "failed" && (wayBack || waves.has(standing.tree)),
    );
    // The outermost kind is the likeliest to have one member in each tree.
    const forecast = release.activeKinds
      .map((kind) => forecastWaves(kind, due, release, before.length))
      .findLast(({ length }) => length > 0);
    for (const [index, members] of (forecast ?? []).entries())
      for (const { tree } of members) if (!waves.has(tree)) waves.set(tree, index + 1);
  }
  return waves;
}
