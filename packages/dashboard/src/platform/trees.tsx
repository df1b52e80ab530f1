import type { TreeRow } from "@slipway/kinds/release";
import { useState } from "preact/hooks";
import { linkToKey } from "../instances/failures.tsx";
import { Badge, Chip, counted, Search, Section } from "../shell/parts.tsx";
import { countStandings, type Standing, standings } from "./standings.ts";

const pageSize = 10;

/** One row for each tree, the failed ones first. */
export function Trees({ trees, namespace }: { trees: readonly TreeRow[]; namespace: string }) {
  const [chosen, setChosen] = useState<Standing>();
  const [search, setSearch] = useState("");
  const [limit, setLimit] = useState(pageSize);
  const counts = countStandings(trees, chosen);
  const matching = trees.filter(
    ({ standing, key }) => standing === (chosen ?? standing) && key.includes(search.trim()),
  );
  const hasStages = trees.some(({ stage }) => stage !== undefined);
  const hasVerifications = trees.some(({ verification }) => verification !== undefined);
  const hasMessages = trees.some(({ message }) => message !== "");
  if (trees.length === 0)
    return (
      <Section title="Instances">
        <p class="muted">There are no instances.</p>
      </Section>
    );
  return (
    <Section title="Instances">
      <div class="toolbar">
        {trees.length > pageSize && <Search label="Search by namespace or name" value={search} onInput={setSearch} />}
        <Chip isOn={chosen === undefined} onClick={() => setChosen(undefined)}>
          All {trees.length}
        </Chip>
        {counts.map(([word, count]) => (
          <Chip key={word} isOn={chosen === word} onClick={() => setChosen(word)}>
            {standings[word].label} {count}
          </Chip>
        ))}
      </div>
      <table class="plain stacked">
        <thead>
          <tr>
            <th>Instance</th>
            <th>State</th>
            {hasStages && <th>Stage</th>}
            {hasVerifications && <th>Verification</th>}
            {hasMessages && <th>Why</th>}
          </tr>
        </thead>
        <tbody>
          {matching.slice(0, limit).map((tree) => (
            <tr key={`${tree.definition} ${tree.key}`}>
              <td class="subject">
                <a href={linkToKey(tree.definition, tree.key, namespace)}>{tree.key}</a>{" "}
                <span class="muted">{tree.kind}</span>
              </td>
              <td>
                <Badge state={standings[tree.standing].state}>{standings[tree.standing].label}</Badge>
              </td>
              {hasStages && <td data-label="Stage">{tree.stage}</td>}
              {hasVerifications && <td data-label="Verification">{tree.verification}</td>}
              {hasMessages && <td class="text">{tree.message && <span class="clamped">{tree.message}</span>}</td>}
            </tr>
          ))}
        </tbody>
      </table>
      {matching.length === 0 && <p class="muted">No instance matches.</p>}
      {matching.length > limit && (
        <p>
          <button type="button" class="button" onClick={() => setLimit(limit * 5)}>
            Show more ({counted(matching.length - limit, "instance")} left)
          </button>
        </p>
      )}
    </Section>
  );
}
