/** Instances that differ in a little are listed apart. A later group refers to an earlier one for what they share. */
import { groupBy } from "@slipway/objects/facts";
import type { Row } from "../plan/format-plan.ts";

export interface ListedRows {
  /** The first of the group, as `namespace/name`. */
  readonly instance: string;
  readonly rows: readonly Row[];
}

/** Fewer lines are easier to read again than to look up. */
const minSaved = 6;

export function countLines(rows: readonly Row[]): number {
  return rows.reduce((sum, { facts }) => sum + Math.max(facts.length, 1), 0);
}

export function withoutRepeats(own: ListedRows, earlier: readonly ListedRows[]): readonly Row[] {
  for (const other of earlier) {
    const known = groupBy(other.rows, (row) => generalForm(row, other, own));
    const forms = groupBy(own.rows, (row) => generalForm(row, own, other));
    // Two children may have one general form, and then each needs a counterpart.
    const same = [...forms].flatMap(([form, rows]) => (known.get(form)?.length === rows.length ? rows : []));
    if (countLines(same) < minSaved) continue;
    const rest = own.rows.filter((row) => !same.includes(row));
    const isAll = same.length === other.rows.length;
    const facts = [isAll ? "all of its changes" : same.map(({ name }) => name).join(", ")];
    return [{ sign: "~", name: `as for ${other.instance}`, facts }, ...rest];
  }
  return own.rows;
}

/** A chart leaves its own name out after a release's that has it, so `shop-redis` is the counterpart of `my-redis`. */
function generalForm({ sign, name, facts }: Row, own: ListedRows, other: ListedRows): string {
  const names = [own, other].map(({ instance }) => instance.replace(/.*\//, ""));
  const pattern = new RegExp(`(?:<name>|\\b${names[0]?.replace(/[^\w-]/g, "\\$&")}\\b)(?:-([a-z]+))?`, "g");
  return [sign, name, ...facts]
    .join("\n")
    .replace(pattern, (_, word = "") => (names.some((each) => each.includes(word)) ? "<name>" : `<name>-${word}`));
}
