import { releases } from "../../tests/compat/releases.ts";
import { SetupError } from "../setup.mjs";
import { findChanged } from "./changed-suites.ts";
import { currentCommit, isClean } from "./commit.ts";
import { longestFirst } from "./lanes.ts";
import { hasPassed, readPasses } from "./passes.ts";
import { print, printNames, printTotal } from "./print.ts";
import { type Limits, runAndRecord } from "./run-and-record.ts";
import type { Suite } from "./suite.ts";

/** Runs those suites of the tier that have not passed at this commit. Resolves to the exit code, which is 0 once all have. */
export async function runRelease(tier: readonly Suite[], long: readonly Suite[], limits: Limits): Promise<number> {
  const commit = currentCommit();
  if (!isClean(commit))
    throw new SetupError(
      "A release is checked at one commit, but files have been changed or added since. Commit them, or run: git stash --include-untracked",
    );
  const findOwed = (): Suite[] => tier.filter((suite) => !hasPassed(suite, commit));
  const due = findOwed();
  if (due.length < tier.length) print(`${tier.length - due.length} of ${tier.length} suites have passed before.`);
  const earlierSkips = tier.flatMap(readPasses).flatMap((pass) => (pass.commit === commit ? pass.skips : []));
  const results = await runAndRecord(longestFirst(due), limits, commit);
  const failed = results.filter(({ verdict }) => verdict === "failed").map(({ suite }) => suite);
  printRelease(tier, long, commit);
  printNames("failed", failed);
  return printTotal(results, findOwed().length - failed.length, earlierSkips);
}

/** Says what the tier still owes at a commit, and which long suites should run besides. */
export function printRelease(tier: readonly Suite[], long: readonly Suite[], commit: string): void {
  const changed = findChanged(long, releases.at(-1) ?? "").map(({ name }) => name);
  if (changed.length > 0)
    print(`The packages of these long suites have changed. Run them too:\n  npm run test:long -- ${changed.join(" ")}`);
  const owed = tier.filter((suite) => !hasPassed(suite, commit));
  if (owed.length === 0) print(`The release tier has passed at ${commit}.`);
  printNames(`The release tier still owes at ${commit}`, owed);
}
