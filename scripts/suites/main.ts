import { parseArgs } from "node:util";
import { SetupError } from "../setup.mjs";
import { chooseFiles, chooseSuites } from "./choose.ts";
import { currentCommit } from "./commit.ts";
import { longestFirst, planMinutes } from "./lanes.ts";
import { byOldestPass, describeOwed } from "./passes.ts";
import { print, printNames, printTotal } from "./print.ts";
import { printRelease, runRelease } from "./release.ts";
import { type Limits, runAndRecord } from "./run-and-record.ts";
import { findGaps, type Suite } from "./suite.ts";
import { table } from "./table.ts";

const usage = `npm test [-- FILE…]              runs the quick suites, or some files; further arguments are Vitest's
npm run check [-- NAME…]         runs what CI runs, or the suites or tiers of these names
npm run check -- release         runs what a release has to pass, apart from what has passed at this commit
npm run test:long [-- NAME…]     runs the long suites, first those that have gone longest without a pass

  --list           shows the suites instead of running them
  --minutes N      starts only suites that fit into that time, and stops when it is up
  --context NAME   runs pods in that context of your kubeconfig, and installs and removes Slipway's controller there.
                   The images are loaded into a cluster of kind. Load \`npm run testbed -- images\` into any other.`;

const options = {
  help: { type: "boolean", short: "h" },
  list: { type: "boolean" },
  minutes: { type: "string" },
  context: { type: "string" },
} as const;

const tiersOf: Readonly<Record<string, readonly Suite["tier"][]>> = {
  test: ["quick"],
  check: ["quick", "ci"],
  long: ["long"],
};

const long = chooseSuites(table, ["long"]);

/** The first argument names the npm script. Resolves to the exit code. */
export async function main([script = "check", ...args]: readonly string[]): Promise<number> {
  const interrupt = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.removeAllListeners(signal).on(signal, () => interrupt.abort());
  const { signal } = interrupt;
  try {
    const hasFiles = script === "test" && args.length > 0 && !["--help", "-h", "--list"].includes(args[0] ?? "");
    return await (hasFiles ? run([chooseFiles(table, args)], { signal }) : runNamed(script, args, signal));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isFlag = code?.startsWith("ERR_PARSE_ARGS") === true;
    if (!isFlag && !(error instanceof SetupError)) throw error;
    process.stderr.write(isFlag ? `${message.split(". ")[0]}.\n\n${usage}\n` : `${message}\n`);
    return 2;
  }
}

async function runNamed(script: string, args: string[], signal: AbortSignal): Promise<number> {
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const isRelease = positionals.includes("release");
  const minutes = values.minutes === undefined ? undefined : Number(values.minutes);
  if (minutes !== undefined && !(minutes > 0 && minutes <= 10_000))
    throw new SetupError("--minutes takes a number above 0 and up to 10000.");
  if (values.context === "") throw new SetupError("--context takes the name of a context, such as kind-kind.");
  if (isRelease && values.context !== undefined)
    throw new SetupError("Some tests of a release run only on the testbed's own node. Leave out --context.");
  const gaps = findGaps(table);
  if (gaps.length > 0) throw new SetupError([...gaps, "Correct scripts/suites/table.ts."].join("\n"));
  const chosen = chooseSuites(table, positionals.length > 0 ? positionals : (tiersOf[script] ?? []));

  const shortest = Math.min(...chosen.map((suite) => suite.minutes));
  if (minutes !== undefined && minutes <= shortest)
    throw new SetupError(`No suite fits into ${minutes} min. Allow more than the ${shortest} min of the shortest.`);

  if (values.help) print(usage);
  else if (values.list) {
    list(script === "check" && positionals.length === 0 ? table : chosen);
    if (isRelease) printRelease(chosen, long, currentCommit());
    else if (chosen.every(({ tier }) => tier === "long")) printOwed(currentCommit());
  } else {
    process.env.SLIPWAY_PODS_CONTEXT = values.context ?? "";
    if (isRelease) return runRelease(chosen, long, { minutes, signal });
    return run(script === "long" ? byOldestPass(chosen) : longestFirst(chosen), { minutes, signal });
  }
  return 0;
}

function list(suites: readonly Suite[]): void {
  print(`${"NAME".padEnd(22)}TIER     MINUTES  NEEDS`);
  for (const { name, tier, minutes, needs = [] } of suites)
    print(`${name.padEnd(22)}${tier.padEnd(9)}${String(minutes).padEnd(9)}${needs.join(", ")}`);
  print(`Side by side on two cores, they take about ${Math.ceil(planMinutes(suites, 2))} min, builds aside.`);
}

async function run(suites: readonly Suite[], limits: Limits): Promise<number> {
  const has = (tier: Suite["tier"]): boolean => suites.some((suite) => suite.tier === tier);
  const commit = has("long") || has("release") ? currentCommit() : undefined;
  const results = await runAndRecord(suites, limits, commit);
  if (commit !== undefined && has("long")) printOwed(commit);
  const verdictOf = (suite: Suite) => results.find((result) => result.suite === suite)?.verdict ?? "stopped";
  // A long suite that has had no time stays owed. Any other suite has to end.
  const unfinished = suites.filter(
    (suite) => verdictOf(suite) === "stopped" && (suite.tier !== "long" || limits.signal.aborted),
  );
  const failed = suites.filter((suite) => verdictOf(suite) === "failed");
  const skipped = suites.filter((suite) => verdictOf(suite) === "skipped");
  for (const [title, some] of Object.entries({ skipped, unfinished, failed })) printNames(title, some);
  return printTotal(results, unfinished.length);
}

function printOwed(commit: string): void {
  const owed = describeOwed(long, commit);
  print(
    owed.length === 0
      ? `Every long suite has passed at ${commit}.`
      : [`Still owed at ${commit}:`, ...owed].join("\n  "),
  );
}
