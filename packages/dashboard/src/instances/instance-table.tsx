import { useState } from "preact/hooks";
import { idOf, type Kind, keyOf } from "../catalog/kind.ts";
import { KindIcon } from "../catalog/kind-icon.tsx";
import { Age, Badge } from "../shell/parts.tsx";
import { linkTo } from "../shell/route.ts";
import type { Placed } from "./instance-trees.ts";
import { ProtectedMark } from "./protection.tsx";
import type { Cell, Row } from "./use-instances.ts";

/** The height of a row in instances.css. */
const rowHeight = 52;
/** Rows beyond the visible ones, which also give the Tab key somewhere to go. */
const margin = 6;

interface InstanceTableProps {
  rows: readonly Placed<Row>[];
  kinds: readonly Kind[];
  namespace: string;
}

/** Draws only the rows in view. Where kinds are mixed or the screen is narrow, a kind's columns go below the name. */
export function InstanceTable({ rows, kinds, namespace }: InstanceTableProps) {
  const [top, setTop] = useState(0);
  const count = Math.ceil(Math.max(innerHeight, screen.height) / rowHeight) + 2 * margin;
  const first = Math.max(0, Math.min(top - margin, rows.length - count));
  const shown = rows.slice(first, first + count);
  const padding = {
    paddingTop: `${first * rowHeight}px`,
    paddingBottom: `${(rows.length - first - shown.length) * rowHeight}px`,
  };
  const byKey = new Map(kinds.map((kind) => [keyOf(kind), kind]));
  const isMixed = kinds.length > 1;
  const columns = isMixed ? [] : (rows[0]?.cells ?? []);
  return (
    <div class="card rows" onScroll={({ currentTarget }) => setTop(Math.floor(currentTarget.scrollTop / rowHeight))}>
      <div style={padding}>
        <table aria-label="Instances" aria-rowcount={rows.length + 1}>
          <thead>
            <tr aria-rowindex={1}>
              <th class={isMixed ? "column-name" : undefined}>Name</th>
              {isMixed && <th class="column-kind wide">Kind</th>}
              <th class="column-state">Status</th>
              {columns.map(({ name }) => (
                <th key={name} class="wide">
                  {name}
                </th>
              ))}
              <th class="wide">Message</th>
              <th class="column-age wide">Created</th>
            </tr>
          </thead>
          <tbody>
            {shown.map((row, index) => {
              const kind = byKey.get(row.kind);
              return (
                kind && (
                  <tr key={`${row.kind}/${row.name}`} aria-rowindex={first + index + 2}>
                    <td class={row.depth > 0 ? "row-nested" : undefined} style={{ "--depth": row.depth }}>
                      <a
                        class="row-name"
                        href={linkTo(namespace, "instances", idOf(kind), row.name)}
                        title={row.depth > 0 ? "A nested instance" : undefined}
                      >
                        <KindIcon kind={kind} />
                        <span>{row.name}</span>
                        {row.isProtected && <ProtectedMark />}
                      </a>
                      <div class={`row-cells muted${isMixed ? "" : " narrow"}`}>
                        {isMixed && <span class="narrow">{kind.title}</span>}
                        {row.cells
                          .filter(({ text }) => text !== "")
                          .map((cell) => (
                            <span key={cell.name} title={cell.text}>
                              {cell.name}: {contentOf(cell)}
                            </span>
                          ))}
                      </div>
                    </td>
                    {isMixed && <td class="wide">{kind.title}</td>}
                    <td>
                      <Badge state={row.state} />
                    </td>
                    {!isMixed &&
                      row.cells.map((cell) => (
                        <td key={cell.name} class="wide" title={cell.text}>
                          {contentOf(cell)}
                        </td>
                      ))}
                    <td class="wide muted" title={row.message}>
                      {row.state === "ready" ? "" : row.message}
                    </td>
                    <td class="wide muted">
                      <Age time={row.created} />
                    </td>
                  </tr>
                )
              );
            })}
          </tbody>
        </table>
      </div>
    </div>
  );
}

/** A date in the past is shown as an age. */
function contentOf({ text, isDate }: Cell) {
  return isDate && Date.parse(text) <= Date.now() ? <Age time={text} /> : text;
}
