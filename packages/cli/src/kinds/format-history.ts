/** The history of some kinds, for `slipway history` and `slipway kinds status`. */
import { printable } from "@slipway/kinds/operations";
import { describeActor, describeCommit, type HistoryRow } from "@slipway/kinds/release";
import { fitColumns } from "../output/fit-columns.ts";

export function formatHistory(rows: readonly HistoryRow[]): readonly string[] {
  const cells = rows.map((row) => {
    const commit = row.commit === undefined ? "" : ` from commit ${describeCommit(row)}`;
    const parts = row.parts.map(
      ({ revisions, message }) => `${revisions.join(", ")}${commit}${message ? `: ${message}` : ""}`,
    );
    const time = row.time.slice(0, 19).replace("T", " ");
    return [...[time, row.event, describeActor(row)].map(printable), parts.map(printable).join("\n")];
  });
  return rows.length === 0 ? [] : fitColumns([["TIME (UTC)", "EVENT", "BY", "REVISIONS"], ...cells], "wrap");
}
