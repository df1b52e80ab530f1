import type { JsonValue } from "@slipway/objects";
import type { VNode } from "preact";
import type { Change } from "./changes.ts";
import { masked } from "./wording.ts";
import { toYaml } from "./yaml-text.ts";

function Value({ value, name }: { readonly value: JsonValue | undefined; readonly name: string | undefined }): VNode {
  return value === undefined ? (
    <span class="field-hint">not set</span>
  ) : (
    <pre>{toYaml(masked(value, name)).trimEnd()}</pre>
  );
}

interface ChangeTableProps {
  readonly changes: readonly Change[];
  /** The heading of the old values. */
  readonly before: string;
}

export function ChangeTable({ changes, before }: ChangeTableProps): VNode {
  return (
    <table class="changes">
      <thead>
        <tr>
          <th scope="col">Field</th>
          <th scope="col">{before}</th>
          <th scope="col">Yours</th>
        </tr>
      </thead>
      <tbody>
        {changes.map((change) => (
          <tr key={change.path.join("\n")}>
            <th scope="row">{change.path.join(".")}</th>
            <td class="change-before">
              <Value value={change.before} name={change.path.at(-1)} />
            </td>
            <td class="change-after">
              <Value value={change.after} name={change.path.at(-1)} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
