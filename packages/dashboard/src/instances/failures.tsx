import { groupFailures, type ReleaseView } from "@slipway/kinds/release";
import { idOf, type Kind } from "../catalog/kind.ts";
import { Badge, counted, Section } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import { nameOf, type Row } from "./use-instances.ts";

const causesShown = 10;
const instancesShown = 8;

interface Place {
  /** For the links to cluster-scoped instances. */
  namespace: string;
  /** Whether to show each cause's next command, which may need the rights of the platform team. */
  showsCommands: boolean;
}

/** The instances of one kind that are not ready, grouped as `slipway kinds status` groups them. */
export function Failures({
  kind,
  rows,
  ...place
}: Place & { kind: Pick<Kind, "group" | "kind" | "plural">; rows: readonly Row[] }) {
  const troubled = rows.flatMap((row) => (row.trouble === undefined ? [] : { ...row, key: nameOf(row) }));
  const groups = groupFailures(kind.kind, troubled).map((group) => ({
    ...group,
    kind: kind.kind,
    definition: idOf(kind),
  }));
  return <FailureGroups groups={groups} {...place} />;
}

export function FailureGroups({ groups, namespace, showsCommands }: Place & { groups: ReleaseView["failures"] }) {
  if (groups.length === 0) return null;
  return (
    <Section title="Not ready, by cause">
      <ul class="failures">
        {groups.slice(0, causesShown).map(({ kind, definition, reason, isStalled, message, instances, next }) => (
          <li key={`${definition} ${instances[0]}`} class="failure">
            <h3>
              {kind}: {reason}{" "}
              <Badge state={isStalled ? "failed" : "waiting"}>
                {counted(instances.length, "instance")} {isStalled ? "stalled" : "in progress"}
              </Badge>
            </h3>
            <p>
              {instances.length > 1 && `${instances[0]}: `}
              {message}
            </p>
            <p class="failure-instances">
              {instances.slice(0, instancesShown).map((key) => (
                <a key={key} href={linkToKey(definition, key, namespace)}>
                  {key}
                </a>
              ))}
              {instances.length > instancesShown && <span>and {instances.length - instancesShown} more</span>}
            </p>
            {showsCommands && (
              <p class="muted">
                To see more: <code>{next}</code>
              </p>
            )}
          </li>
        ))}
      </ul>
      {groups.length > causesShown && <p class="muted">And {counted(groups.length - causesShown, "more cause")}.</p>}
    </Section>
  );
}

/**
 * @param key `namespace/name`
 * @param fallback the namespace in which a cluster-scoped instance is shown
 */
export function linkToKey(definition: string, key: string, fallback: string): string {
  const [name = "", namespace = fallback] = key.split("/").reverse();
  return linkTo(namespace, "instances", definition, name);
}
