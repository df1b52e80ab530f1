import type { ReleaseView } from "@slipway/kinds/release";
import { Badge, counted, Section } from "../shell/parts.tsx";
import { healthOfPhase } from "./definition.ts";
import { Legend, Waves } from "./waves.tsx";

/** With more instances than this, the marks of those that need no attention are small. */
const mostLarge = 150;

/** The picture of a release that is under way. The page has said already what holds the present stage. */
export function Stages({ release: { stages, trees, phase, gate } }: { release: ReleaseView }) {
  if (stages.length === 0 && trees.every(({ standing }) => ["updated", "stable", "left out"].includes(standing)))
    return null;
  // A user who may not list Namespaces does not learn the stage of an instance.
  const unstaged = trees.filter(({ stage }) => !stages.some(({ number }) => number === stage));
  const badges = {
    done: { state: "ready", label: "Passed" },
    current: healthOfPhase(phase, gate),
    next: { state: "unknown", label: "Later" },
    empty: { state: "unknown", label: "Empty" },
  } as const;
  return (
    <Section title={stages.length > 0 ? "Stages and waves" : "Waves"}>
      <Legend trees={trees} />
      <ol class={trees.length > mostLarge ? "stages dense" : "stages"}>
        {stages.map(({ number, title, instances, updated, state, holds }) => (
          <li key={number} aria-current={state === "current" ? "step" : undefined}>
            <h3>{title}</h3>
            <Badge state={badges[state].state}>{badges[state].label}</Badge>
            {instances > 0 && (
              <span class="muted">
                {updated} of {counted(instances, "instance")} updated
              </span>
            )}
            {holds && state !== "current" && <p>{holds}</p>}
            <Waves trees={trees.filter(({ stage }) => stage === number)} />
          </li>
        ))}
        {unstaged.length > 0 && (
          <li class="unstaged">
            <Waves trees={unstaged} />
          </li>
        )}
      </ol>
    </Section>
  );
}
