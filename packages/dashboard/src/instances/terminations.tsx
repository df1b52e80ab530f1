import type { Termination } from "@slipway/objects/internal";
import { Section } from "../shell/parts.tsx";

export function Terminations({ terminations }: { terminations: readonly Termination[] }) {
  if (terminations.length === 0) return null;
  return (
    <Section title="Why containers ended">
      {terminations.map(({ pod, container, exit, probe, message, log, note }) => (
        <div key={`${pod}/${container}`} class="termination">
          <p>
            <strong>
              {container} in {pod}:
            </strong>{" "}
            {exit}
          </p>
          {probe && <p>{probe}</p>}
          <Output title="Termination message" lines={message} />
          <Output title="Last lines of its log" lines={log} />
          {note && <p class="muted">{note}</p>}
        </div>
      ))}
    </Section>
  );
}

function Output({ title, lines }: { title: string; lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <>
      <p class="muted">{title}</p>
      <pre>{lines.join("\n")}</pre>
    </>
  );
}
