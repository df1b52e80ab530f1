import type { Bindings } from "./bindings.ts";
import type { Difference } from "./difference.ts";
import { isAge, matchText } from "./text-comparison.ts";

/** What kubectl printed, line by line; `name` says where. */
export function compareOutput(name: string, recorded: string, ours: string, bindings: Bindings): Difference[] {
  const [theirs, own] = [inOrder(lines(recorded)), inOrder(lines(ours))];
  const hasAges = theirs.some((line) => /\bAGE\b|\bAge\b|LAST SEEN| {2}(?:\d+[smhdy]){1,2}$/.test(line));
  for (let index = 0; index < Math.max(theirs.length, own.length); index++) {
    const [before, after] = [theirs[index], own[index]];
    if (before !== undefined && after !== undefined && matchLine(before, after, hasAges, bindings)) continue;
    const rest = theirs.length === own.length ? "" : `, ${theirs.length} lines were expected and ${own.length} came`;
    const path = `${name}, line ${index + 1}${rest}`;
    return [{ path, expected: before ?? "(no line)", got: after ?? "(no line)", ours: own.slice(index) }];
  }
  return [];
}

/** The problems of one object, a line each, come in any order. */
function inOrder(all: readonly string[]): string[] {
  const problems = all.filter((line) => line.startsWith("* ")).sort();
  return all.map((line) => (line.startsWith("* ") ? (problems.shift() ?? line) : line));
}

/** When a wait runs into its timeout, kubectl cuts the watch behind it: whether and how it still says so is chance. */
const cutWatch =
  /^[EI] reflector\.go:\d+\] ("Failed to watch" err="context deadline exceeded"|"Warning: watch ended with error" .* err="very short watch: )/;

function lines(text: string): string[] {
  const hasTimedOut = text.includes("timed out waiting for the condition");
  return text
    .split("\n")
    .map((line) =>
      line
        // the prefix of klog lines, times in the heads of diffs and in descriptions, names of temporary files, tokens
        .replace(/^([IWEF])\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ /, "$1 ")
        .replace(/\t\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+ \+0000$/, "\tTIME")
        .replace(/\b\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d \+0000$/, "TIME")
        .replace(/\b\d{4}-\d\d-\d\d \d\d:\d\d:\d\d \+0000 UTC$/, "TIME")
        .replace(/\((?:\d+[smhdy]){1,2} ago\)/, "(AGE ago)") // the last restart of a pod, counted from today
        .replace(/kubectl-edit-\d+/g, "kubectl-edit-N")
        .replace(/\beyJ[\w-]+\.[\w-]+\.[\w-]+/g, "TOKEN"),
    )
    .filter((line) => !(hasTimedOut && cutWatch.test(line)));
}

/** An age is as wide as it is, and so is the column: around ages the number of spaces is free. */
function matchLine(recorded: string, ours: string, hasAges: boolean, bindings: Bindings): boolean {
  if (matchText(recorded, ours, bindings)) return true;
  if (!hasAges) return false;
  const [theirs, own] = [recorded.split(/ {2,}/), ours.split(/ {2,}/)];
  return (
    theirs.length === own.length &&
    theirs.every((cell, index) => {
      const other = own[index] ?? "";
      return (isAge(cell) && isAge(other)) || matchText(cell, other, bindings);
    })
  );
}
