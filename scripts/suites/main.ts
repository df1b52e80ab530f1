import { relative } from "node:path";
import { parseArgs } from "node:util";
import { formatCounts, sumCounts } from "../counts.mjs";
import { root, SetupError } from "../setup.mjs";
import { chooseFiles, chooseSuites } from "./choose.ts";
import { byOldestPass, currentCommit, describeOwed, recordPass } from "./passes.ts";
import { logs } from "./run-suite.ts";
import { type Result, runSuites } from "./run-suites.ts";
import { findGaps, type Suite } from "./suite.ts";
import { table } from "./table.ts";

const usage = `npm test [-- FILE…]              runs the quick suites, or some files; further arguments are Vitest's
npm run check [-- NAME…]         runs what CI runs, or the suites or tiers of these names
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

/** The first argument names the npm script. Resolves to the exit code. */
export async function main([script = "check", ...args]: readonly string[]): Promise<number> {
  try {
    const hasFiles = script === "test" && args.length > 0 && !["--help", "-h", "--list"].includes(args[0] ?? "");
    return await (hasFiles ? run([chooseFiles(table, args)]) : runNamed(script, args));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isFlag = code?.startsWith("ERR_PARSE_ARGS") === true;
    if (!isFlag && !(error instanceof SetupError)) throw error;
    process.stderr.write(isFlag ? `${message.split(". ")[0]}.\n\n${usage}\n` : `${message}\n`);
    return 2;
  }
}

async function runNamed(script: string, args: string[]): Promise<number> {
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  const minutes = values.minutes === undefined ? undefined : Number(values.minutes);
  if (minutes !== undefined && !(minutes > 0 && minutes <= 10_000))
    throw new SetupError("--minutes takes a number above 0 and up to 10000.");
  if (values.context === "") throw new SetupError("--context takes the name of a context, such as kind-kind.");
  const gaps = findGaps(table);
  if (gaps.length > 0) throw new SetupError([...gaps, "Correct scripts/suites/table.ts."].join("\n"));
  const chosen = chooseSuites(table, positionals.length > 0 ? positionals : (tiersOf[script] ?? []));

  const shortest = Math.min(...chosen.map((suite) => suite.minutes));
  if (minutes !== undefined && minutes <= shortest)
    throw new SetupError(`No suite fits into ${minutes} min. Allow more than the ${shortest} min of the shortest.`);

  if (values.help) print(usage);
  else if (values.list) list(script === "check" && positionals.length === 0 ? table : chosen);
  else {
    process.env.SLIPWAY_PODS_CONTEXT = values.context ?? "";
    return run(script === "long" ? byOldestPass(chosen) : chosen.toSorted((a, b) => b.minutes - a.minutes), minutes);
  }
  return 0;
}

function list(suites: readonly Suite[]): void {
  print(`${"NAME".padEnd(22)}TIER   MINUTES  NEEDS`);
  for (const { name, tier, minutes, needs = [] } of suites)
    print(`${name.padEnd(22)}${tier.padEnd(7)}${String(minutes).padEnd(9)}${needs.join(", ")}`);
  if (suites.every(({ tier }) => tier === "long")) printOwed(currentCommit());
}

/** Only the last line has no indent, so that nobody mistakes a suite's counts for the total. */
async function run(suites: readonly Suite[], minutes?: number): Promise<number> {
  const interrupt = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"])
    process.removeAllListeners(signal).on(signal, () => interrupt.abort());
  const commit = suites.some(({ tier }) => tier === "long") ? currentCommit() : undefined;
  const results: Result[] = [];
  if (suites.length > 1) print(`Running ${suites.length} suites. Their output goes to ${relative(root, logs)}.`);
  await runSuites(suites, {
    minutes,
    signal: interrupt.signal,
    onResult(result) {
      results.push(result);
      printResult(result);
      if (commit !== undefined && result.verdict === "passed") recordPass(result.suite, commit, new Date());
    },
  });
  if (commit !== undefined) printOwed(commit);
  const verdictOf = (suite: Suite) => results.find((result) => result.suite === suite)?.verdict ?? "stopped";
  // A long suite that has had no time stays owed. Any other suite has to end.
  const unfinished = suites.filter(
    (suite) => verdictOf(suite) === "stopped" && (suite.tier !== "long" || interrupt.signal.aborted),
  );
  const failed = suites.filter((suite) => verdictOf(suite) === "failed");
  const skipped = suites.filter((suite) => verdictOf(suite) === "skipped");
  for (const [title, some] of Object.entries({ skipped, unfinished, failed }))
    if (some.length > 0) print(`${title}: ${some.map(({ name }) => name).join(" ")}`);
  const total = sumCounts([
    ...results.map(({ counts }) => counts),
    { passed: 0, failed: unfinished.length, skipped: 0 },
  ]);
  process.stdout.write(`${formatCounts(total)}\n`);
  return total.failed === 0 ? 0 : 1;
}

function printResult({ suite, verdict, counts, skips, output, minutes, setUpMinutes }: Result): void {
  if (verdict === "failed" && output !== "") print(output.trimEnd().replace(/^/gm, `${suite.name} | `));
  const summary = verdict === "skipped" || verdict === "stopped" ? verdict : formatCounts(counts);
  const setUp = setUpMinutes < 0.1 ? "" : ` (after ${setUpMinutes.toFixed(1)} min of set-up)`;
  print(`${suite.name.padEnd(22)}${minutes.toFixed(1).padStart(4)} min  ${summary}${setUp}`);
  for (const skip of skips) print(`  skipped: ${skip}`);
}

function printOwed(commit: string): void {
  const owed = describeOwed(chooseSuites(table, ["long"]), commit);
  print(
    owed.length === 0
      ? `Every long suite has passed at ${commit}.`
      : [`Still owed at ${commit}:`, ...owed].join("\n  "),
  );
}

function print(text: string): void {
  process.stdout.write(`${text.replace(/^(?=.)/gm, "  ")}\n`);
}
