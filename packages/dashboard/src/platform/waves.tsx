import type { TreeRow } from "@slipway/kinds/release";
import { countStandings, type Standing, standings } from "./standings.ts";
import { groupByWave } from "./wave-groups.ts";

/** So many instances have their names beside their marks: all of a small stage, or else the first that are in trouble. */
const mostNamed = 6;
const troubles: readonly Standing[] = ["failed", "down", "returning", "returned"];

/** The waves of one stage, with a mark for each instance. */
export function Waves({ trees }: { trees: readonly TreeRow[] }) {
  if (trees.length === 0) return null;
  const named = trees
    .filter(({ standing }) => trees.length <= mostNamed || troubles.includes(standing))
    .slice(0, mostNamed);
  return (
    <ol class="waves">
      {groupByWave(trees).map(({ title, isForecast, trees: own }, index) => (
        <li key={index} class={isForecast ? "wave forecast" : "wave"}>
          <span class="wave-title">{title}</span>
          <div class="marks" role="img" aria-label={countStandings(own).map(describeCount).join(", ")}>
            {own.map((tree) =>
              named.includes(tree) ? (
                <span key={tree.definition + tree.key} class="named-mark">
                  <Mark standing={tree.standing} name={tree.key} /> {tree.key}
                </span>
              ) : (
                <Mark key={tree.definition + tree.key} standing={tree.standing} name={tree.key} />
              ),
            )}
          </div>
        </li>
      ))}
    </ol>
  );
}

export function Legend({ trees }: { trees: readonly TreeRow[] }) {
  return (
    <p class="legend">
      {countStandings(trees).map((entry) => (
        <span key={entry[0]} class="named-mark">
          <Mark standing={entry[0]} /> {describeCount(entry)}
        </span>
      ))}
      {trees.some(({ wave = 0 }) => wave > 0) && (
        <span class="muted">Dashed waves are a forecast, if the release goes on.</span>
      )}
    </p>
  );
}

function Mark({ standing, name }: { standing: Standing; name?: string }) {
  const { state, label, sign } = standings[standing];
  return <span class={`mark ${state}`} data-sign={sign} title={name && `${name}: ${label}`} aria-hidden="true" />;
}

function describeCount([standing, count]: readonly [Standing, number]): string {
  return `${count.toLocaleString("en")} ${standing}`;
}
