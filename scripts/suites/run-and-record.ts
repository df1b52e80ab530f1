import { relative } from "node:path";
import { root } from "../setup.mjs";
import { currentCommit } from "./commit.ts";
import { recordPass } from "./passes.ts";
import { print, printResult } from "./print.ts";
import { logs } from "./run-suite.ts";
import { type Result, runSuites, type Schedule } from "./run-suites.ts";
import type { Suite } from "./suite.ts";

export type Limits = Pick<Schedule, "minutes" | "signal">;

/** Runs the suites, and prints each result at once. With a commit, it records each pass if the working tree is still the same. */
export async function runAndRecord(suites: readonly Suite[], limits: Limits, commit?: string): Promise<Result[]> {
  const results: Result[] = [];
  if (suites.length > 1) print(`Running ${suites.length} suites. Their output goes to ${relative(root, logs)}.`);
  await runSuites(suites, {
    ...limits,
    onResult(result) {
      results.push(result);
      printResult(result);
      if (commit === undefined || result.verdict !== "passed") return;
      if (currentCommit() === commit) recordPass(result.suite, commit, new Date(), result.skips);
      else print(`  not recorded: the working tree is no longer ${commit}`);
    },
  });
  return results;
}
