import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { SetupError } from "../setup.mjs";
import { runChanged } from "./changed.ts";
import { chooseChecks, chooseFiles } from "./choose.ts";
import { Inputs } from "./inputs.ts";
import { longestFirst, planMinutes } from "./lanes.ts";
import { byOldestPass, describeOwed, findOwed } from "./owed.ts";
import { type Part, splitForCores } from "./parts.ts";
import { print, printNames, printTotal } from "./print.ts";
import { printRelease, runRelease } from "./release.ts";
import { type Limits, runAndRecord, withdrawFailed } from "./run-and-record.ts";
import { bySuite, type Check, findGaps } from "./suite.ts";
import { table } from "./table.ts";
import { minutesOf, saveTimes, timesFile } from "./times.ts";

const usage = `npm test [-- FILE…]                 runs the quick suites, or some files; further arguments are Vitest's
npm run check [-- NAME…]            runs what CI runs, or the suites or tiers of these names
npm run check -- changed [COMMIT]   runs, for five minutes, what is nearest to the changes since origin/main or that commit
npm run check -- release            runs what a release has to pass, apart from what has passed with the same inputs
npm run test:long [-- NAME…]        runs these long suites, or all that are owed, first those longest without a pass

  --list           runs nothing, and shows what would run and what is owed; npm run check -- --list shows every tier
  --minutes N      starts only what fits into that time, and stops when it is up
  --context NAME   runs pods in that context of your kubeconfig, and installs and removes Slipway's controller there.
                   The images are loaded into a cluster of kind. Load \`npm run testbed -- images\` into any other.
  --save-times     writes the times of this machine's latest passes to ${timesFile}, and runs nothing`;

const options = {
  help: { type: "boolean", short: "h" },
  list: { type: "boolean" },
  minutes: { type: "string" },
  context: { type: "string" },
  "save-times": { type: "boolean" },
} as const;

const tiersOf: Readonly<Record<string, readonly string[]>> = {
  test: ["quick"],
  check: ["quick", "ci"],
  long: ["long"],
};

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
  if (values.help) {
    print(usage);
    return 0;
  }
  const minutes = values.minutes === undefined ? undefined : Number(values.minutes);
  if (minutes !== undefined && !(minutes > 0 && minutes <= 10_000))
    throw new SetupError("--minutes takes a number above 0 and up to 10000.");
  if (values.context === "") throw new SetupError("--context takes the name of a context, such as kind-kind.");
  process.env.SLIPWAY_PODS_CONTEXT = values.context ?? "";
  const gaps = findGaps(table);
  if (gaps.length > 0) throw new SetupError([...gaps, "Correct scripts/suites/table.ts."].join("\n"));

  if (values["save-times"]) {
    const kept = saveTimes(table);
    print(
      `${timesFile} now has this machine's latest times for ${table.length - kept.length} of ${table.length} suites.`,
    );
    printNames(
      "These of CI have not passed here, and keep their times",
      kept.filter(({ tier }) => tiersOf.check?.includes(tier)),
    );
    return 0;
  }
  if (positionals[0] === "changed") {
    if (positionals.length > 2) throw new SetupError("changed takes one commit at most, as in: changed HEAD~1");
    return runChanged(table, positionals[1] ?? "origin/main", { minutes, signal }, values.list);
  }
  const isRelease = positionals.includes("release");
  const listsAll = values.list && script === "check" && positionals.length === 0;
  const names = positionals.length > 0 ? positionals : listsAll ? ["release", "long"] : (tiersOf[script] ?? []);
  const checks = chooseChecks(table, names);
  const isLong = names.length === 1 && names[0] === "long";
  if (values.list) {
    list(checks);
    if (isRelease) printRelease(findOwed(checks, new Inputs()).owed);
    if (isLong) printOwed(checks);
    return 0;
  }
  if (isRelease) return runRelease(checks, { minutes, signal });

  const due = isLong ? byOldestPass(findOwed(checks, new Inputs()).owed) : checks;
  const parts = splitForCores(due, availableParallelism());
  const shortest = Math.ceil(Math.min(...parts.map((part) => part.minutes)));
  if (parts.length > 0 && minutes !== undefined && parts.every((part) => part.minutes >= minutes))
    throw new SetupError(`Nothing fits into ${minutes} min. Allow more than the ${shortest} min of the shortest part.`);
  return run(isLong ? parts : longestFirst(parts), { minutes, signal }, isLong ? checks : undefined);
}

function list(checks: readonly Check[]): void {
  print(`${"NAME".padEnd(24)}TIER     MINUTES  NEEDS`);
  for (const [{ name, tier, needs = [] }, some] of bySuite(checks))
    print(`${name.padEnd(24)}${tier.padEnd(9)}${minutesOf(some).toFixed(1).padEnd(9)}${needs.join(", ")}`);
  const minutes = planMinutes(splitForCores(checks, 2), 2);
  print(`Side by side on two cores, they take about ${Math.ceil(minutes)} min, builds aside.`);
}

/** @param long the long tier, if that is what runs. What has no time then stays owed, whereas any other part has to end. */
async function run(parts: readonly Part[], limits: Limits, long?: readonly Check[]): Promise<number> {
  const results = await runAndRecord(parts, limits);
  if (parts.some(({ args }) => args !== undefined)) withdrawFailed(table, results);
  if (long !== undefined) printOwed(long);
  const suitesThat = (verdict: string) =>
    parts
      .filter((part) => (results.find((result) => result.part === part)?.verdict ?? "stopped") === verdict)
      .map(({ suite }) => suite);
  const unfinished = long === undefined || limits.signal.aborted ? suitesThat("stopped") : [];
  for (const [title, some] of Object.entries({
    skipped: suitesThat("skipped"),
    unfinished,
    failed: suitesThat("failed"),
  }))
    printNames(title, some);
  return printTotal(results, new Set(unfinished).size);
}

function printOwed(long: readonly Check[]): void {
  const owed = describeOwed(byOldestPass(findOwed(long, new Inputs()).owed));
  print(
    owed.length === 0 ? "Every long suite has passed with its present inputs." : ["Still owed:", ...owed].join("\n  "),
  );
}
