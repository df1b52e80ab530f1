import { stat } from "node:fs/promises";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { type Foreseen, foreseeRenderProblems, type NestedKind } from "../../render/foresee.ts";
import type { Cast } from "../../render/offline-play.ts";
import type { Renderer } from "../../render/renderer.ts";
import type { ChildChecker } from "../../render/trial/child-checker.ts";
import { withNestedKinds } from "../../render/trial/nested-stand-ins.ts";
import type { UncheckedCode } from "../../render/trial/unchecked-code.ts";
import type { LocateProperty } from "../../render/trial/unknown-status.ts";
import { tryKind } from "../../render/trial.ts";
import { findHelm } from "../helm/find-helm.ts";
import { createRenderer } from "../sandbox/index.ts";
import { readBuildCache, writeBuildCache } from "./cache.ts";

interface Trial {
  readonly kind: KindSpec;
  /** Whether the renders must come to their end, for the warnings that they print. */
  readonly isWhole: boolean;
  /** The text of the module's own files. @default fewer mistyped names are found */
  readonly source?: string | undefined;
  readonly locate?: LocateProperty | undefined;
  /** How children are validated. `inputs` differs whenever the checker's verdicts may. @default children are not validated */
  readonly checks?: { readonly inputs: unknown; load(): Promise<ChildChecker> } | undefined;
  /** For a caller that wants all of the code checked. @default a `need` ends the renders, and nothing says so */
  readonly inFull?: { loadStandIns(): Promise<Cast>; onUnchecked(code: UncheckedCode): void } | undefined;
}

/** Tries each kind, and logs the warnings. A trial that depends only on its definitions and on helm runs once, and is then replayed. */
export async function logTrials(trials: readonly Trial[], log: (line: string) => void): Promise<void> {
  const printed: string[] = [];
  const sandbox = createRenderer({
    log: (line) => line.startsWith("warning: ") && printed.push(line.slice("warning: ".length)),
  });
  const helm = trials.some(({ kind }) => kind.charts) ? await identifyHelm() : undefined;
  const run = async (
    { kind, isWhole, source, locate, checks }: Trial,
    nested: readonly NestedKind[],
    key: readonly unknown[],
  ): Promise<Foreseen> => {
    let isRepeatable = true;
    const renderer: Renderer = {
      ...sandbox,
      async render(...args) {
        const result = await sandbox.render(...args);
        // A failure without a place in the module may be the machine's, such as a thread that could not start.
        if (result.outcome === "failed" && !result.unanswered)
          isRepeatable &&= /^\S+:\d+(?::\d+)?: /.test(result.message);
        return result;
      },
      async renderChart(request) {
        const output = (await sandbox.renderChart?.(request)) ?? "";
        isRepeatable &&= typeof output === "object";
        return output;
      },
    };
    const ofTexts = isWhole || kind.charts ? await tryKind(kind, renderer, isWhole) : [];
    const own = printed.splice(0);
    const foreseen =
      kind.charts && helm === undefined
        ? withoutHelm(kind)
        : await foreseeRenderProblems(kind, renderer, { nested, source, locate, checker: await checks?.load() });
    printed.length = 0; // what the code says about made-up edits helps nobody
    const result = { ...foreseen, warnings: [...own, ...ofTexts, ...foreseen.warnings] };
    if (isRepeatable) writeBuildCache(key, result);
    return result;
  };
  // Stand-ins run outside the sandbox and may read anything, so this trial is never replayed.
  const play = async (
    { kind, source, locate, checks }: Trial,
    nested: readonly NestedKind[],
    own: Cast,
  ): Promise<Foreseen> => {
    const checker = await checks?.load();
    const others = trials.map((each) => each.kind).filter((each) => each !== kind);
    const cast = withNestedKinds({ ...own, schemaOf: checker?.schemaOf }, others, sandbox);
    const foreseen = await foreseeRenderProblems(kind, sandbox, { nested, source, locate, checker, cast });
    printed.length = 0;
    return foreseen;
  };
  try {
    for (const { inFull, ...trial } of trials) {
      const nested = trials
        .filter(({ kind: { plural, group } }) => trial.kind.creates.includes(`${plural}.${group}`))
        .map(({ kind: { group, kind, schema } }) => ({ group, kind, schema }));
      const key = ["trial", trial, nested, trial.kind.charts && helm];
      const plain = readBuildCache<Foreseen>(key) ?? (await run(trial, nested, key));
      const lacksCluster = plain.hasWaited || plain.unchecked.some(({ lacks }) => lacks === "cluster");
      const last = inFull && lacksCluster ? await play(trial, nested, await inFull.loadStandIns()) : plain;
      for (const warning of new Set([...plain.warnings, ...last.warnings])) log(`warning: ${warning}`);
      const nestsChart = trials.some(({ kind }) => kind.charts && nested.some((each) => each.kind === kind.kind));
      for (const code of last.unchecked)
        inFull?.onUnchecked(nestsChart && helm === undefined ? { ...code, lacks: "helm" } : code);
    }
  } finally {
    await sandbox[Symbol.asyncDispose]();
  }
}

function withoutHelm({ kind }: KindSpec): Foreseen {
  const message = `${kind} is not checked, because it has a chart. To go on, put helm on the PATH.`;
  return { warnings: [], unchecked: [{ message, lacks: "helm" }] };
}

/** A text that differs for another helm, or `undefined` if there is none. */
async function identifyHelm(): Promise<string | undefined> {
  const path = await findHelm(process.env.PATH ?? "").catch(() => undefined);
  return path && `${path} ${(await stat(path)).ctimeMs}`;
}
