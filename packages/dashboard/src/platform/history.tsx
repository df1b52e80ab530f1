import { describeActor, type HistoryRow } from "@slipway/kinds/release";
import { useState } from "preact/hooks";
import { Folded, Section } from "../shell/parts.tsx";

const firstRows = 20;
const timeFormat = {
  month: "short",
  day: "numeric",
  hour: "2-digit",
  minute: "2-digit",
  second: "2-digit",
  hourCycle: "h23",
  timeZoneName: "short",
} as const;

/** What has happened to the linked kinds, the newest first. `foldsFailures` is for a page that leads with one. */
export function History({ rows, foldsFailures }: { rows: readonly HistoryRow[]; foldsFailures: boolean }) {
  const [limit, setLimit] = useState(firstRows);
  if (rows.length === 0) return null;
  return (
    <Section title="History">
      <table class="plain stacked">
        <thead>
          <tr>
            <th>Time</th>
            <th>Event</th>
            <th>By</th>
            <th>Revisions</th>
          </tr>
        </thead>
        <tbody>
          {rows
            .toReversed()
            .slice(0, limit)
            .map((row) => (
              <tr key={JSON.stringify(row)}>
                <td class="muted">
                  <time dateTime={row.time}>{new Date(row.time).toLocaleString("en", timeFormat)}</time>
                </td>
                <td class={`event ${row.event}`}>{row.event}</td>
                <td class="subject" data-label="by">
                  {describeActor(row)}
                </td>
                <td class="text">
                  {row.parts.map(({ revisions, message }) => (
                    <div key={message}>
                      <code>{revisions.join(", ")}</code>
                      {row.commit && ` from commit ${row.commit.slice(0, 8)}`}
                      {row.isClean === false && <strong>, with uncommitted changes</strong>}
                      {message &&
                        (foldsFailures && ["stopped", "returned"].includes(row.event) ? (
                          <Folded text={message} />
                        ) : (
                          `: ${message}`
                        ))}
                    </div>
                  ))}
                </td>
              </tr>
            ))}
        </tbody>
      </table>
      {rows.length > limit && (
        <p>
          <button type="button" class="button" onClick={() => setLimit(Infinity)}>
            Show all {rows.length}
          </button>
        </p>
      )}
    </Section>
  );
}
