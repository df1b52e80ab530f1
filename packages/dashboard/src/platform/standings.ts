import { type TreeRow, treeVerdicts } from "@slipway/kinds/release";

export type Standing = TreeRow["standing"];

/** How each state of an instance in a release is shown. The sign tells it without its colour. */
export const standings = {
  failed: { state: "failed", label: "Failed", sign: "✕" },
  down: { state: "failed", label: "Down", sign: "!" },
  returning: { state: "waiting", label: "Returning", sign: "←" },
  returned: { state: "waiting", label: "Returned", sign: "↺" },
  moving: { state: "waiting", label: "Moving", sign: "→" },
  behind: { state: "unknown", label: "Behind", sign: "" },
  "left out": { state: "unknown", label: "Left out", sign: "–" },
  updated: { state: "ready", label: "Updated", sign: "✓" },
  stable: { state: "ready", label: "Stable", sign: "=" },
} as const satisfies Record<Standing, object>;

/** The states that occur, the most urgent first. `kept` is listed even if no instance has it. */
export function countStandings(trees: readonly TreeRow[], kept?: Standing): readonly (readonly [Standing, number])[] {
  return treeVerdicts
    .map((word) => [word, trees.filter(({ standing }) => standing === word).length] as const)
    .filter(([word, count]) => count > 0 || word === kept);
}
