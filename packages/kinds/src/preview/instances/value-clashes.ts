/** Finds the unique values that several instances have or will want, which the preview of one cannot see. */
import { groupBy } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import type { PreviewAttempt } from "./preview.ts";

/** Warns of the duplicates that exist, and fails each ready instance that the revision would make one. */
export function withValueClashes(previews: readonly PreviewAttempt[]): readonly PreviewAttempt[] {
  const all = previews.flatMap(({ instance, values = [] }) => values.map(({ value }) => ({ instance, value })));
  const users = new Map(
    [...groupBy(all, ({ value }) => value)].map(([value, uses]) => [
      value,
      [...new Set(uses.map((it) => it.instance))],
    ]),
  );
  return previews.map(({ values = [], ...preview }) => {
    const warnings = new Set(preview.warnings);
    for (const { value, description, isNew, isDuplicate } of values) {
      const names = users.get(value) ?? [];
      if (names.length < 2 && !isDuplicate) continue;
      if (isNew) {
        const message = `${description} is wanted by ${listSome(names)}, and only one can hold it.`;
        return { instance: preview.instance, failure: { reason: "ApplyFailed", message, isNew }, changes: [] };
      }
      const who = names.length < 2 ? "another instance holds it" : `it is used by ${listSome(names)}`;
      warnings.add(`${description} must be unique, but ${who}. The duplicates keep running, with a warning`);
    }
    return warnings.size === 0 ? preview : { ...preview, warnings: [...warnings] };
  });
}
