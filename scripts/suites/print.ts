import { type Counts, formatCounts, sumCounts } from "../counts.mjs";
import type { Result } from "./run-parts.ts";
import { formatSkips } from "./skips.ts";

export function print(text: string): void {
  process.stdout.write(`${text.replace(/^(?=.)/gm, "  ")}\n`);
}

export function printResult({ part, verdict, counts, output, minutes, setUpMinutes }: Result): void {
  if (verdict === "failed" && output !== "") print(output.trimEnd().replace(/^/gm, `${part.name} | `));
  const summary = verdict === "skipped" || verdict === "stopped" ? verdict : formatCounts(counts);
  const setUp = setUpMinutes < 0.1 ? "" : ` (after ${setUpMinutes.toFixed(1)} min of set-up)`;
  print(`${part.name.padEnd(24)}${minutes.toFixed(1).padStart(4)} min  ${summary}${setUp}`);
}

/** Prints the names of some suites after a title, unless there are none. */
export function printNames(title: string, suites: readonly { readonly name: string }[]): void {
  if (suites.length > 0) print(`${title}: ${[...new Set(suites.map(({ name }) => name))].join(" ")}`);
}

/**
 * Prints what was skipped and the total, and returns the exit code. Only the last line has no indent, so that nobody mistakes a suite's counts for the total.
 *
 * @param unfinished the number of suites that had to pass, and have neither passed nor failed. Each counts as one failure.
 * @param earlierSkips those of the suites that have passed in an earlier run, and so are not repeated.
 */
export function printTotal(
  results: readonly Result[],
  unfinished: number,
  earlierSkips: readonly string[] = [],
): number {
  const all: Counts[] = [
    ...results.map(({ counts }) => counts),
    { passed: 0, failed: unfinished, skipped: earlierSkips.length },
  ];
  const total = sumCounts(all);
  for (const line of formatSkips([...earlierSkips, ...results.flatMap(({ skips }) => skips)])) print(line);
  process.stdout.write(`${formatCounts(total)}\n`);
  return total.failed === 0 ? 0 : 1;
}
