import { relative } from "node:path";
import { root, SetupError } from "../setup.mjs";
import { currentCommit } from "./commit.ts";
import { Inputs } from "./inputs.ts";
import type { Part } from "./parts.ts";
import { type Pass, readPasses, recordPasses, withdrawPasses } from "./passes.ts";
import { print, printResult } from "./print.ts";
import { logs } from "./run-part.ts";
import { type Result, runParts, type Schedule } from "./run-parts.ts";
import { bySuite, type Check, checksOf, type Suite } from "./suite.ts";

export type Limits = Pick<Schedule, "minutes" | "signal">;

/** Runs the parts, prints each result at once, and records the pass of each check whose files have stayed the same meanwhile. */
export async function runAndRecord(
  parts: readonly Part[],
  limits: Limits,
  readInputs: () => Inputs = () => new Inputs(),
): Promise<Result[]> {
  const results: Result[] = [];
  const record = createRecorder(
    parts.flatMap(({ checks }) => checks),
    readInputs,
  );
  if (parts.length > 1) print(`Running ${parts.length} parts of suites. Their output goes to ${relative(root, logs)}.`);
  await runParts(parts, {
    ...limits,
    onResult(result) {
      results.push(result);
      printResult(result);
      record(result);
    },
  });
  return results;
}

/** The tests also run without git, or without a home to write to. Then the run only says that it keeps no record. */
function createRecorder(checks: readonly Check[], readInputs: () => Inputs): (result: Result) => void {
  let isGivenUp = checks.length === 0;
  const attempt = (work: () => void): void => {
    try {
      if (!isGivenUp) work();
    } catch (error) {
      if (!(error instanceof SetupError) && (error as NodeJS.ErrnoException).syscall === undefined) throw error;
      isGivenUp = true;
      print(`Passes are not recorded: ${(error as Error).message}`);
    }
  };
  const before = new Map<Check, string>();
  let commit = "";
  attempt(() => {
    const inputs = readInputs();
    commit = currentCommit();
    for (const check of checks) before.set(check, inputs.stampOf(check));
  });
  return (result) =>
    attempt(() => {
      const { suite, checks } = result.part;
      const passed = findPassed(result);
      const failed =
        result.verdict === "failed" ? checks.filter((each) => !passed.some(({ check }) => check === each)) : [];
      if (passed.length + failed.length === 0) return;
      const inputs = readInputs();
      const unchanged = passed.filter(({ check }) => inputs.stampOf(check) === before.get(check));
      const time = new Date().toISOString();
      const passes = unchanged.map(
        ({ check, ...rest }): Pass => ({
          version: 1,
          check: check.name,
          inputs: inputs.digestOf(check),
          commit,
          time,
          ...rest,
        }),
      );
      recordPasses(suite, passes);
      withdrawPasses(
        suite,
        failed.map((check) => inputs.digestOf(check)),
      );
      if (unchanged.length < passed.length) print("  not recorded: its files have changed during the run");
    });
}

type Passed = Pick<Pass, "seconds" | "skips"> & { readonly check: Check };

/** A file has passed whatever the others of its part did. Cases pass together. All share the time that the part took to start. */
export function findPassed({ part: { suite, checks }, verdict, files, skips, minutes }: Result): Passed[] {
  if (suite.cases !== undefined || suite.commands !== undefined) {
    const seconds = (minutes * 60) / checks.length;
    return verdict === "passed"
      ? checks.map((check, index) => ({ check, seconds, skips: index === 0 ? skips : [] }))
      : [];
  }
  // If Vitest has failed although every file has passed, no file is above suspicion.
  if (verdict !== "passed" && files.every(({ hasPassed }) => hasPassed)) return [];
  const total = files.reduce((sum, { ms }) => sum + ms, 1);
  return checks.flatMap((check) => {
    const report = files.find(({ file }) => file === check.name);
    return report?.hasPassed ? [{ check, seconds: (minutes * 60 * report.ms) / total, skips: report.skips }] : [];
  });
}

/** A run of files that a person has chosen records no pass, because it may be partial. But a file that fails in it is owed again. */
export function withdrawFailed(
  table: readonly Suite[],
  results: readonly Result[],
  readInputs: () => Inputs = () => new Inputs(),
): void {
  const failed = results.flatMap(({ files }) => files).flatMap(({ file, hasPassed }) => (hasPassed ? [] : file));
  const plain = failed.length === 0 ? [] : table.filter((suite) => !suite.cases && readPasses(suite).length > 0);
  const groups = bySuite(plain.flatMap(checksOf).filter(({ name }) => failed.includes(name)));
  const inputs = groups.size === 0 ? undefined : readInputs();
  for (const [suite, checks] of groups)
    withdrawPasses(
      suite,
      checks.flatMap((check) => inputs?.digestOf(check) ?? []),
    );
}
