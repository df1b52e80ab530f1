import type { ReleaseView } from "@slipway/kinds/release";
import { Badge, counted, Section } from "../shell/parts.tsx";
import { healthOfPhase } from "./definition.ts";

/** The stages of a release that is under way. The page has said already what holds the present one. */
export function Stages({ release: { stages, phase, gate } }: { release: ReleaseView }) {
  if (stages.length === 0) return null;
  const badges = {
    done: { state: "ready", label: "Passed" },
    current: healthOfPhase(phase, gate),
    next: { state: "unknown", label: "Later" },
    empty: { state: "unknown", label: "Empty" },
  } as const;
  return (
    <Section title="Stages">
      <ol class="stages">
        {stages.map(({ number, title, instances, updated, state, holds }) => (
          <li key={number} aria-current={state === "current" ? "step" : undefined}>
            <h3>{title}</h3>
            <Badge state={badges[state].state}>{badges[state].label}</Badge>
            {instances > 0 && (
              <span class="muted">
                {updated} of {counted(instances, "tree")} updated
              </span>
            )}
            {holds && state !== "current" && <p>{holds}</p>}
          </li>
        ))}
      </ol>
    </Section>
  );
}
