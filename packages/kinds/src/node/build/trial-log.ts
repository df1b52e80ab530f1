import type { KindSpec } from "../../definition/kind-definition.ts";
import type { Renderer } from "../../render/renderer.ts";
import { tryKind } from "../../render/trial.ts";
import { createRenderer } from "../sandbox/index.ts";
import { readCached, writeCached } from "./cache.ts";

/** The arguments of {@link tryKind}. */
interface Trial {
  readonly kind: KindSpec;
  readonly isWhole: boolean;
}

/** Tries each kind, and logs the warnings. A trial that depends only on its definition runs once, and is then replayed. */
export async function logTrials(trials: readonly Trial[], log: (line: string) => void): Promise<void> {
  const printed: string[] = [];
  const sandbox = createRenderer({ log: (line) => line.startsWith("warning: ") && printed.push(line) });
  const run = async (trial: Trial): Promise<readonly string[]> => {
    let isRepeatable = true;
    const renderer: Renderer = {
      ...sandbox,
      async render(...args) {
        const result = await sandbox.render(...args);
        // A failure without a place in the module may be the machine's, such as a thread that could not start.
        if (result.outcome === "failed" && !result.unanswered) isRepeatable &&= /^\S+:\d+: /.test(result.message);
        return result;
      },
      async renderChart(request) {
        isRepeatable = false; // the next command may find another helm
        return (await sandbox.renderChart?.(request)) ?? "";
      },
    };
    const warnings = await tryKind(trial.kind, renderer, trial.isWhole);
    const lines = [...printed.splice(0), ...warnings.map((warning) => `warning: ${warning}`)];
    if (isRepeatable) writeCached(["trial", trial], lines);
    return lines;
  };
  try {
    for (const trial of trials.filter(({ kind, isWhole }) => isWhole || kind.charts !== undefined)) {
      for (const line of readCached<readonly string[]>(["trial", trial]) ?? (await run(trial))) log(line);
    }
  } finally {
    await sandbox[Symbol.asyncDispose]();
  }
}
