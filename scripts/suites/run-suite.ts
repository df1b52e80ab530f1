import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Counts, countReport, sumCounts } from "../counts.mjs";
import { root } from "../setup.mjs";
import type { Surroundings } from "./needs.ts";
import { parseSkips } from "./skips.ts";
import { findFiles, type Suite } from "./suite.ts";

export interface Outcome {
  readonly counts: Counts;
  /** The reason of each skip. */
  readonly skips: readonly string[];
  /** What the suite printed, unless that was shown at once. */
  readonly output: string;
}

export interface RunOptions extends Surroundings {
  /** A suite that runs alone shows its output at once. */
  readonly isAlone: boolean;
  /** Aborting ends every process of the suite. */
  readonly signal: AbortSignal;
}

/** The folder with each suite's latest output, and Vitest's report with the time of each test. */
export const logs: string = join(root, "node_modules/.cache/suites");

const PATIENCE_MS = 3_000;

export async function runSuite(suite: Suite, options: RunOptions): Promise<Outcome> {
  mkdirSync(logs, { recursive: true });
  if (suite.commands === undefined) return runVitest(suite, options);
  const all: Counts[] = [];
  let printed = "";
  for (const command of suite.commands) {
    const { code, output } = await runNode(suite, command, { ...options, isAlone: false });
    const [, passed = code === 0, failed = 0, skipped = 0] =
      /^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$/.exec(output.trimEnd().split("\n").at(-1) ?? "") ?? [];
    all.push({ passed: Number(passed), failed: Number(failed) || Number(code !== 0), skipped: Number(skipped) });
    printed += output;
  }
  writeFileSync(join(logs, `${suite.name}.log`), printed);
  return { counts: sumCounts(all), skips: parseSkips(printed), output: printed };
}

async function runVitest(suite: Suite, options: RunOptions): Promise<Outcome> {
  const file = join(logs, `${suite.name}.${process.pid}.json`);
  const reporters = ["--reporter=default", "--reporter=./scripts/suites/reporter.ts", `--outputFile.json=${file}`];
  const workers = `--maxWorkers=${suite.tier === "quick" ? "100%" : 1}`;
  const args = [...reporters, workers, ...findFiles(suite.files ?? []), ...(suite.args ?? [])];
  const { code, output } = await runNode(suite, ["node_modules/vitest/vitest.mjs", "run", ...args], options);
  const report = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
  if (report !== undefined) renameSync(file, join(logs, `${suite.name}.json`));
  const skips: readonly string[] = report?.skips ?? [];
  return { counts: { ...countReport(report, code), skipped: skips.length }, skips, output };
}

async function runNode(
  suite: Suite,
  args: readonly string[],
  { env, wrapper, isAlone, signal }: RunOptions,
): Promise<{ readonly code: number; readonly output: string }> {
  signal.throwIfAborted();
  const file = join(logs, `${suite.name}.log`);
  const log = openSync(file, "w");
  const [program = "", ...rest] = [...wrapper, process.execPath, ...args];
  const hasGroups = process.platform !== "win32";
  const child = spawn(program, rest, {
    cwd: root,
    env: { ...env, ...(typeof suite.env === "function" ? suite.env() : suite.env) },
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
