import { availableParallelism } from "node:os";
import { SetupError } from "../setup.mjs";
import { currentCommit } from "./commit.ts";
import { Inputs } from "./inputs.ts";
import { longestFirst } from "./lanes.ts";
import { describeOwed, findOwed } from "./owed.ts";
import { splitForCores } from "./parts.ts";
import { print, printNames, printTotal } from "./print.ts";
import { type Limits, runAndRecord } from "./run-and-record.ts";
import { bySuite, type Check } from "./suite.ts";

const lacksNode = ({ suite }: Check): boolean =>
  Boolean(process.env.SLIPWAY_PODS_CONTEXT) && suite.needs?.includes("own-node") === true;

/** Runs those checks of the tier that have no pass with their present inputs. Resolves to the exit code, which is 0 once all have. */
export async function runRelease(
  tier: readonly Check[],
  limits: Limits,
  readInputs: () => Inputs = () => new Inputs(),
): Promise<number> {
  const commit = currentCommit();
  if (commit.endsWith("+"))
    throw new SetupError(
      "A release is a commit, but files have been changed or added since. Commit them, or run: git stash --include-untracked",
    );
  const { owed: due, skips } = findOwed(tier, readInputs());
  if (due.length < tier.length)
    print(`${tier.length - due.length} of ${tier.length} files and cases have passed before.`);
  const parts = splitForCores(
    due.filter((check) => !lacksNode(check)),
    availableParallelism(),
  );
  const results = await runAndRecord(longestFirst(parts), limits, readInputs);
  const { owed } = findOwed(tier, readInputs());
  const failed = results.filter(({ verdict }) => verdict === "failed").map(({ part }) => part.suite);
  printRelease(owed);
  printNames("failed", failed);
  return printTotal(results, [...bySuite(owed).keys()].filter((suite) => !failed.includes(suite)).length, skips);
}

/** Says what the tier still owes. */
export function printRelease(owed: readonly Check[]): void {
  const commit = currentCommit();
  const [elsewhere, here] = [owed.filter(lacksNode), owed.filter((check) => !lacksNode(check))];
  if (here.length > 0) print([`The release tier still owes at ${commit}:`, ...describeOwed(here)].join("\n  "));
  const title = "These suites need the testbed's own node, so run them without --context, as root and with cgroup v1";
  printNames(
    title,
    elsewhere.map(({ suite }) => suite),
  );
  print(owed.length === 0 ? `The release tier has passed at ${commit}.` : "The release tier is incomplete.");
}
