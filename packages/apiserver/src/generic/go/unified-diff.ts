import { type JsonValue, jsonEquals } from "@slipway/objects";

type Line = readonly [mark: " " | "-" | "+", text: string];

const CONTEXT = 3;
/** Limits the size of the comparison. Beyond it, all lines count as changed. */
const MAX_CELLS = 4_000_000;

/** A unified diff of two values as Kubernetes prints it in error messages. */
export function unifiedDiff(before: JsonValue, after: JsonValue): string {
  if (jsonEquals(before, after)) return "";
  const lines = compare(linesOf(before), linesOf(after));
  const changed = lines.flatMap(([mark], index) => (mark === " " ? [] : [index]));
  const hunks: [start: number, end: number][] = [];
  for (const index of changed) {
    const last = hunks.at(-1);
    if (last !== undefined && index - CONTEXT <= last[1]) last[1] = index + CONTEXT + 1;
    else hunks.push([Math.max(0, index - CONTEXT), index + CONTEXT + 1]);
  }
  return hunks.map(([start, end]) => formatHunk(lines, start, end)).join("");
}

function linesOf(value: JsonValue): readonly string[] {
  return JSON.stringify(value, (_name, member) => (typeof member === "bigint" ? Number(member) : member), 1).split(
    "\n",
  );
}

function formatHunk(lines: readonly Line[], start: number, end: number): string {
  const hunk = lines.slice(start, end);
  const count = (mark: "-" | "+", part: readonly Line[]): number =>
    part.filter(([own]) => own === " " || own === mark).length;
  const range = (mark: "-" | "+"): string => {
    const length = count(mark, hunk);
    const first = count(mark, lines.slice(0, start)) + (length === 0 ? 0 : 1);
    return length === 1 ? `${first}` : `${first},${length}`;
  };
  return `@@ -${range("-")} +${range("+")} @@\n${hunk.map(([mark, text]) => `${mark}${text}\n`).join("")}`;
}

function compare(before: readonly string[], after: readonly string[]): readonly Line[] {
  let start = 0;
  while (start < before.length && start < after.length && before[start] === after[start]) start++;
  let end = 0;
  const most = Math.min(before.length, after.length) - start;
  while (end < most && before.at(-1 - end) === after.at(-1 - end)) end++;
  const same = (texts: readonly string[]): Line[] => texts.map((text) => [" ", text]);
  return [
    ...same(before.slice(0, start)),
    ...middle(before.slice(start, before.length - end), after.slice(start, after.length - end)),
    ...same(before.slice(before.length - end)),
  ];
}

/** Finds the longest common subsequence of lines. */
function middle(before: readonly string[], after: readonly string[]): Line[] {
  const width = after.length + 1;
  if ((before.length + 1) * width > MAX_CELLS) {
    return [...before.map((text): Line => ["-", text]), ...after.map((text): Line => ["+", text])];
  }
  const lengths = new Uint32Array((before.length + 1) * width);
  const at = (row: number, column: number): number => lengths[row * width + column] ?? 0;
  for (let row = before.length - 1; row >= 0; row--) {
    for (let column = after.length - 1; column >= 0; column--) {
      const isSame = before[row] === after[column];
      const best = isSame ? at(row + 1, column + 1) + 1 : Math.max(at(row + 1, column), at(row, column + 1));
      lengths[row * width + column] = best;
    }
  }
  const lines: Line[] = [];
  let [row, column] = [0, 0];
  while (row < before.length || column < after.length) {
    const [old, text] = [before[row], after[column]];
    if (old !== undefined && old === text) {
      lines.push([" ", old]);
      row++;
      column++;
    } else if (old !== undefined && (text === undefined || at(row + 1, column) >= at(row, column + 1))) {
      lines.push(["-", old]);
      row++;
    } else {
      lines.push(["+", text ?? ""]);
      column++;
    }
  }
  return lines;
}
