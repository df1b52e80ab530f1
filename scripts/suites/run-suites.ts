import { availableParallelism } from "node:os";
import { MachineLacksError, ModuleRefusedError } from "../../testbed/src/index.ts";
import { makeLanes } from "./lanes.ts";
import { createProvider } from "./needs.ts";
import { type Outcome, runSuite } from "./run-suite.ts";
import type { Suite } from "./suite.ts";

export interface Result extends Outcome {
  readonly suite: Suite;
  /** A suite is stopped if the time ran out, or the run was interrupted. */
  readonly verdict: "passed" | "failed" | "skipped" | "stopped";
  readonly minutes: number;
  /** How long it waited for its needs. */
  readonly setUpMinutes: number;
}

export interface Schedule {
  /** The time for all suites, their needs included. A suite that would not end in it is not started. @default no limit */
  readonly minutes?: number | undefined;
  readonly signal: AbortSignal;
  readonly onResult: (result: Result) => void;
}

const now = (): number => performance.now() / 60_000;

/** Starts the suites in their order, as lanes become free. */
export async function runSuites(suites: readonly Suite[], schedule: Schedule): Promise<void> {
  const deadline = now() + (schedule.minutes ?? Number.POSITIVE_INFINITY);
  const timeUp = new AbortController();
  const timer = schedule.minutes && setTimeout(() => timeUp.abort(), schedule.minutes * 60_000);
  const signal = AbortSignal.any([schedule.signal, timeUp.signal]);
  const provide = createProvider(signal);

  const attempt = async (suite: Suite): Promise<Result> => {
    const began = now();
    let setUp: number | undefined;
    const outcome = await provide(suite.needs ?? [])
      .then((surroundings) => {
        setUp = now();
        return runSuite(suite, { ...surroundings, signal, isAlone: suites.length === 1 });
      })
      .then(failIfEmpty, outcomeOfError);
    setUp ??= now();
    return { suite, minutes: now() - setUp, setUpMinutes: setUp - began, ...judge(outcome, signal.aborted) };
  };
  const work = async (queue: Suite[]): Promise<void> => {
    for (let suite = queue.shift(); suite !== undefined && !signal.aborted; suite = queue.shift()) {
      if (now() + suite.minutes <= deadline) schedule.onResult(await attempt(suite));
    }
  };
  // A named context has room for one controller, so the suites that use it take turns.
  const inContext = suites.filter(({ needs }) => process.env.SLIPWAY_PODS_CONTEXT && needs?.includes("pods"));
  const others = suites.filter((suite) => !inContext.includes(suite));
  await Promise.all([inContext, ...makeLanes(others, availableParallelism())].map(work));
  clearTimeout(timer);
}

function outcomeOfError(error: Error): Outcome {
  return error instanceof MachineLacksError || error instanceof ModuleRefusedError
    ? { counts: { passed: 0, failed: 0, skipped: 1 }, skips: [error.message], output: "" }
    : { counts: { passed: 0, failed: 1, skipped: 0 }, skips: [], output: error.message };
}

function judge(outcome: Outcome, isAborted: boolean): Outcome & Pick<Result, "verdict"> {
  const { passed, failed } = outcome.counts;
  // Vitest writes no report when it is stopped, but it has marked the tests that failed until then.
  if (isAborted && !outcome.output.includes("×"))
    return { ...outcome, counts: { passed: 0, failed: 0, skipped: 0 }, skips: [], verdict: "stopped" };
  return { ...outcome, verdict: failed > 0 ? "failed" : passed > 0 ? "passed" : "skipped" };
}

/** Only a need that the machine lacks excuses a suite from running any test. */
function failIfEmpty(outcome: Outcome): Outcome {
  if (outcome.counts.passed + outcome.counts.failed > 0) return outcome;
  return { ...outcome, counts: { ...outcome.counts, failed: 1 }, output: `${outcome.output}No test has run.` };
}
