import { groupFailures } from "@slipway/kinds/rollout-model";
import { idOf, type Kind } from "../catalog/kind.ts";
import { Badge, counted, Section } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import { nameOf, type Row } from "./use-instances.ts";

const causesShown = 10;
const instancesShown = 8;

interface FailuresProps {
  kind: Pick<Kind, "group" | "kind" | "plural">;
  rows: readonly Row[];
  /** For the links to cluster-scoped instances. */
  namespace: string;
  /** Whether to show each cause's next command, which may need the rights of the platform team. */
  showsCommands: boolean;
}

/** The instances that are not ready, grouped as `slipway kinds status` groups them. */
export function Failures({ kind, rows, namespace, showsCommands }: FailuresProps) {
  const troubled = new Map(rows.filter(({ trouble }) => trouble !== undefined).map((row) => [nameOf(row), row]));
  const groups = groupFailures(
    kind.kind,
    [...troubled].map(([key, { trouble, revision }]) => ({ key, trouble, revision })),
  );
  if (groups.length === 0) return null;
  return (
    <Section title="Not ready, by cause">
      <ul class="failures">
        {groups.slice(0, causesShown).map(({ reason, isStalled, message, instances, next }) => (
          <li key={instances[0]} class="failure">
            <h3>
              {reason}{" "}
              <Badge state={isStalled ? "failed" : "waiting"}>
                {counted(instances.length, "instance")} {isStalled ? "stalled" : "in progress"}
              </Badge>
            </h3>
            <p>
              {instances.length > 1 && `${instances[0]}: `}
              {message}
            </p>
            <p class="failure-instances">
              {instances.slice(0, instancesShown).map((key) => {
                const row = troubled.get(key);
                return (
                  <a key={key} href={linkTo(row?.namespace || namespace, "instances", idOf(kind), row?.name ?? "")}>
                    {key}
                  </a>
                );
              })}
              {instances.length > instancesShown && <span>and {instances.length - instancesShown} more</span>}
            </p>
            {showsCommands && (
              <p class="muted">
                Next: <code>{next}</code>
              </p>
            )}
          </li>
        ))}
      </ul>
      {groups.length > causesShown && <p class="muted">And {counted(groups.length - causesShown, "more cause")}.</p>}
    </Section>
  );
}
