/** `npm run check -- changed`: the tests that are nearest to a change, for as long as somebody would wait. */
import { root } from "../setup.mjs";
import { changedSince } from "./commit.ts";
import { findNearest } from "./nearest.ts";
import { split } from "./parts.ts";
import { print, printNames, printTotal } from "./print.ts";
import { type Limits, runAndRecord } from "./run-and-record.ts";
import { bySuite, type Check, checksOf, type Suite } from "./suite.ts";
import { minutesOf } from "./times.ts";
import { WorkingTree } from "./working-tree.ts";

const MINUTES = 5;
/** A part that is stopped has no result, so they are short. */
const PART_MINUTES = 0.5;
const always = ["types", "lint"];

export async function runChanged(
  table: readonly Suite[],
  base: string,
  limits: Limits,
  onlyLists = false,
): Promise<number> {
  const changed = changedSince(base);
  print(`Since ${base}, ${changed.length === 1 ? "1 file has" : `${changed.length} files have`} changed.`);
  const whole = table.filter(({ tag }) => tag === undefined).flatMap(checksOf);
  const checks = [
    ...whole.filter(({ name }) => always.includes(name)),
    ...findNearest(whole, changed, new WorkingTree(root, changed)),
  ];
  if (onlyLists) {
    for (const check of checks) print(`${minutesOf([check]).toFixed(1).padStart(4)} min  ${check.name}`);
    return 0;
  }
  const rankOf = ([first]: readonly Check[]): number => checks.indexOf(first as Check);
  const parts = split(checks, () => PART_MINUTES).sort((a, b) => rankOf(a.checks) - rankOf(b.checks));
  const results = await runAndRecord(parts, { ...limits, minutes: limits.minutes ?? MINUTES });
  const judged = results.filter(({ verdict }) => verdict === "passed" || verdict === "failed");
  const ran = new Set(judged.flatMap(({ part }) => part.checks));
  const left = checks.filter((check) => !ran.has(check));
  printLeft(left);
  print("Tests that are further from the change have not run either. `npm run check` runs all that CI runs.");
  printNames(
    "failed",
    judged.filter(({ verdict }) => verdict === "failed").map(({ part }) => part.suite),
  );
  return printTotal(results, limits.signal.aborted ? 1 : left.filter(({ name }) => always.includes(name)).length);
}

/** Names the nearest few of each suite. */
function printLeft(left: readonly Check[]): void {
  if (left.length === 0) return;
  print("These are near to the change, and have not run:");
  for (const [{ name: suite }, some] of bySuite(left)) {
    const more = some.length > 3 ? [`and ${some.length - 3} more`] : [];
    print(`  ${suite}: ${[...some.slice(0, 3).map(({ name }) => name), ...more].join(", ")}`);
  }
  const names = [...bySuite(left).keys()].map(({ name }) => name);
  print(`To run their suites: npm run check -- ${names.join(" ")}`);
}
