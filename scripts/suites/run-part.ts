import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Counts, countReport, sumCounts } from "../counts.mjs";
import { root } from "../setup.mjs";
import type { Surroundings } from "./needs.ts";
import type { Part } from "./parts.ts";
import type { FileReport } from "./reporter.ts";
import { parseSkips } from "./skips.ts";

export interface Outcome {
  readonly counts: Counts;
  /** The reason of each skip. */
  readonly skips: readonly string[];
  readonly files: readonly FileReport[];
  /** What the part printed, unless that was shown at once. */
  readonly output: string;
}

export interface RunOptions extends Surroundings {
  /** A part that runs alone shows its output at once. */
  readonly isAlone: boolean;
  /** Aborting ends every process of the part. */
  readonly signal: AbortSignal;
}

/** The folder with each part's latest output, and Vitest's report with the time of each test. */
export const logs: string = join(root, "node_modules/.cache/suites");

const PATIENCE_MS = 3_000;

export async function runPart(part: Part, options: RunOptions): Promise<Outcome> {
  mkdirSync(logs, { recursive: true });
  const { commands, env } = part.suite;
  const withSettings = { ...options, env: { ...options.env, ...env } };
  if (commands === undefined) return runVitest(part, withSettings);
  const all: Counts[] = [];
  let printed = "";
  for (const command of commands) {
    const { code, output } = await runNode(part, command, { ...withSettings, isAlone: false });
    const [, passed = code === 0, failed = 0, skipped = 0] =
      /^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$/.exec(output.trimEnd().split("\n").at(-1) ?? "") ?? [];
    all.push({ passed: Number(passed), failed: Number(failed) || Number(code !== 0), skipped: Number(skipped) });
    printed += output;
  }
  writeFileSync(join(logs, `${part.name}.log`), printed);
  return { counts: sumCounts(all), skips: parseSkips(printed), files: [], output: printed };
}

async function runVitest(part: Part, options: RunOptions): Promise<Outcome> {
  const { suite, checks } = part;
  const file = join(logs, `${part.name}.${process.pid}.json`);
  const command = [
    ...["node_modules/vitest/vitest.mjs", "run"],
    ...["--reporter=default", "--reporter=./scripts/suites/reporter.ts", `--outputFile.json=${file}`],
    `--maxWorkers=${part.args !== undefined && suite.tier === "quick" ? "100%" : 1}`,
    ...(suite.tag === undefined ? [] : [`--tagsFilter=${suite.tag}`]),
    ...new Set(checks.flatMap(({ files }) => files)),
    ...(part.args ?? ["--allowOnly=false", "--update=none"]), // a pass means the same here as in CI
  ];
  const env = { ...options.env };
  if (suite.cases !== undefined) env.SLIPWAY_CASES = checks.map(({ name }) => name).join();
  else if (part.args === undefined) delete env.SLIPWAY_CASES; // a file that has passed has run whole
  const { code, output } = await runNode(part, command, { ...options, env });
  const report = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
  if (report !== undefined) renameSync(file, join(logs, `${part.name}.json`));
  const files: readonly FileReport[] = report?.files ?? [];
  const skips = files.flatMap((each) => each.skips);
  return { counts: { ...countReport(report, code), skipped: skips.length }, skips, files, output };
}

async function runNode(
  { name: partName }: Part,
  args: readonly string[],
  { env, wrapper, isAlone, signal }: RunOptions,
): Promise<{ readonly code: number; readonly output: string }> {
  signal.throwIfAborted();
  const file = join(logs, `${partName}.log`);
  const log = openSync(file, "w");
  const [program = "", ...rest] = [...wrapper, process.execPath, ...args];
  const hasGroups = process.platform !== "win32";
  const child = spawn(program, rest, {
    cwd: root,
    env,
    stdio: isAlone ? ["ignore", "inherit", "inherit"] : ["ignore", log, log],
    detached: hasGroups,
  });
  closeSync(log);
  const kill = (name: NodeJS.Signals): void => {
    try {
      if (child.pid !== undefined) process.kill(hasGroups ? -child.pid : child.pid, name);
    } catch {
      // The group has no process left.
    }
  };
  const stop = (): void => {
    kill("SIGTERM");
    setTimeout(() => kill("SIGKILL"), PATIENCE_MS);
  };
  signal.addEventListener("abort", stop);
  const [code] = await once(child, "close").finally(() => signal.removeEventListener("abort", stop));
  return { code: code ?? 1, output: readFileSync(file, "utf8") };
}
