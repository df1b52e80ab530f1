import { availableParallelism } from "node:os";
import { MachineLacksError, ModuleRefusedError } from "../../testbed/src/index.ts";
import { makeLanes } from "./lanes.ts";
import { createProvider } from "./needs.ts";
import type { Part } from "./parts.ts";
import { type Outcome, runPart } from "./run-part.ts";
import { checksOf } from "./suite.ts";

export interface Result extends Outcome {
  readonly part: Part;
  /** A part is stopped if the time ran out, or the run was interrupted. */
  readonly verdict: "passed" | "failed" | "skipped" | "stopped";
  readonly minutes: number;
  /** How long it waited for its needs. */
  readonly setUpMinutes: number;
}

export interface Schedule {
  /** The time for all parts, their needs included. A part that would not end in it is not started. @default no limit */
  readonly minutes?: number | undefined;
  readonly signal: AbortSignal;
  readonly onResult: (result: Result) => void;
}

const now = (): number => performance.now() / 60_000;

/** Starts the parts in their order, as lanes become free. */
export async function runParts(parts: readonly Part[], schedule: Schedule): Promise<void> {
  const deadline = now() + (schedule.minutes ?? Number.POSITIVE_INFINITY);
  const timeUp = new AbortController();
  const timer = schedule.minutes && setTimeout(() => timeUp.abort(), schedule.minutes * 60_000);
  const signal = AbortSignal.any([schedule.signal, timeUp.signal]);
  const provide = createProvider(signal);

  const attempt = async (part: Part): Promise<Result> => {
    const began = now();
    let setUp: number | undefined;
    const outcome = await provide(part.suite.needs ?? [])
      .then((surroundings) => {
        setUp = now();
        return runPart(part, { ...surroundings, signal, isAlone: parts.length === 1 });
      })
      .then((ran) => failIfEmpty(ran, part), outcomeOfError);
    setUp ??= now();
    return { part, minutes: now() - setUp, setUpMinutes: setUp - began, ...judge(outcome, signal.aborted) };
  };
  const work = async (queue: Part[]): Promise<void> => {
    for (let part = queue.shift(); part !== undefined && !signal.aborted; part = queue.shift()) {
      if (now() + part.minutes <= deadline) schedule.onResult(await attempt(part));
    }
  };
  // A named context has room for one controller, so the parts that use it take turns.
  const inContext = parts.filter(({ suite }) => process.env.SLIPWAY_PODS_CONTEXT && suite.needs?.includes("pods"));
  const others = parts.filter((part) => !inContext.includes(part));
  await Promise.all([inContext, ...makeLanes(others, availableParallelism())].map(work));
  clearTimeout(timer);
}

function outcomeOfError(error: Error): Outcome {
  return error instanceof MachineLacksError || error instanceof ModuleRefusedError
    ? { counts: { passed: 0, failed: 0, skipped: 1 }, skips: [error.message], files: [], output: "" }
    : { counts: { passed: 0, failed: 1, skipped: 0 }, skips: [], files: [], output: error.message };
}

function judge(outcome: Outcome, isAborted: boolean): Outcome & Pick<Result, "verdict"> {
  const { passed, failed } = outcome.counts;
  // Vitest writes no report when it is stopped, but it has marked the tests that failed until then.
  if (isAborted && !outcome.output.includes("×"))
    return { ...outcome, counts: { passed: 0, failed: 0, skipped: 0 }, skips: [], files: [], verdict: "stopped" };
  return { ...outcome, verdict: failed > 0 ? "failed" : passed + outcome.files.length > 0 ? "passed" : "skipped" };
}

/** Only a need that the machine lacks excuses a suite from running any test. Some of its files may skip all of theirs. */
function failIfEmpty(outcome: Outcome, { suite, checks }: Part): Outcome {
  const { passed, failed, skipped } = outcome.counts;
  if (passed + failed > 0 || (skipped > 0 && suite.cases === undefined && checks.length < checksOf(suite).length))
    return outcome;
  return {
    ...outcome,
    counts: { ...outcome.counts, failed: 1 },
    files: [],
    output: `${outcome.output}No test has run.`,
  };
}
