import { resolve } from "node:path";
import type { Problem, Synthesis } from "@slipway/inputs/synth";
import {
  describeLeftOut,
  describeLeftovers,
  describeOverwritten,
  findObjectProblems,
  findStaleIndexes,
  planFiles,
  planFolder,
  planStream,
  type SynthResult,
  shortPath,
  sortProblems,
} from "@slipway/inputs/synth";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { SynthArguments } from "./arguments.ts";
import { checkFolders, type PlannedFolder, updateFolder } from "./deliver-folder.ts";
import { formatDiff } from "./format-diff.ts";
import { formatAllowed, formatDoubts, formatErrors } from "./format-problems.ts";
import { warnOfSecrets } from "./secret-files.ts";
import type { SynthHost } from "./synth-host.ts";
import type { Tracing } from "./trace.ts";

export interface DeliveryOptions
  extends Pick<SynthArguments, "output" | "stdout" | "check" | "format" | "order" | "allow" | "judge">,
    Omit<SynthResult, "syntheses"> {
  /** The absolute path of the program or its `cdk8s.yaml`. */
  readonly source: string;
  readonly tracing?: Tracing | undefined;
  readonly warn: (message: string) => void;
}

/** Writes, prints or compares what was synthesised, or reports what is wrong with it: all or nothing. */
export function deliver(syntheses: readonly Synthesis[], options: DeliveryOptions, host: SynthHost): ExitCode {
  const { allow, stdout, order, output } = options;
  const folderOf = ({ outdir = options.defaultOutdir }: Synthesis): string =>
    output === undefined ? outdir : resolve(host.cwd, output);
  const isOneStream = stdout || order === "apply";
  const ofObjects = findObjectProblems(syntheses, options.definitions, options.warn);
  const { judge } = options;
  const isSkipped = ({ code, isOfSchemas, isDoubt }: Problem): boolean => {
    if (code === "LOST_ORDER") return isOneStream;
    if (code === "CHART_HOOK") return judge !== undefined || order === "apply"; // the hook is run as one, or left out
    return judge !== undefined && isOfSchemas === true && (judge === "caller" || isDoubt !== true);
  };
  const {
    errors,
    allowed,
    doubts: all,
  } = sortProblems(syntheses, { ofObjects, allow, isOneStream, folderOf, isSkipped });
  // It is about the layout, so it needs no line of the program.
  const doubts = all.filter(({ code }) => code !== "LOST_ORDER");
  for (const { code, message } of all) if (code === "LOST_ORDER") options.warn(message);
  if (judge === "caller") {
    host.stdout.write(`${JSON.stringify([...errors, ...allowed, ...doubts])}\n${planStream(syntheses, options)}`);
    return exitCodes.success;
  }
  const report =
    (errors.length > 0 ? formatErrors(errors, host.cwd) : "") +
    (doubts.length > 0 ? formatDoubts(doubts, host.cwd) : "");
  if (options.tracing?.isRerun === true) {
    host.stdout.write(report);
    return exitCodes.success;
  }
  const traced = report && (options.tracing?.retrace(syntheses) ?? report);
  if (errors.length > 0) {
    host.stderr.write(traced);
    return exitCodes.failure;
  }
  const results = stdout ? [] : planFolders(syntheses, options, folderOf);
  const stream = stdout ? planStream(syntheses, options) : "";
  if (allowed.length > 0) host.stderr.write(formatAllowed(allowed, host.cwd));
  if (doubts.length > 0) host.stderr.write(traced);
  for (const { folder, files, plan } of results) {
    const overwritten = options.check ? undefined : describeOverwritten(folder, plan.changes, host.cwd);
    for (const message of [
      describeLeftOut(folder, files, host.cwd),
      describeLeftovers(folder, files, host.cwd),
      overwritten,
    ])
      if (message !== undefined) options.warn(message);
  }
  const stale = results.flatMap(({ folder, files, plan }) => findStaleIndexes(folder, files, plan.changes, host.cwd));
  for (const { message, isError } of stale) {
    if (isError) host.stderr.write(`error: ${message}\n`);
    else options.warn(message);
  }
  if (stale.some(({ isError }) => isError)) return exitCodes.failure;
  host.stdout.write(stream);
  if (options.check) return checkFolders(results, { command: "slipway synth", formatDiff }, host);
  for (const result of results) {
    host.stderr.write(warnOfSecrets(result.syntheses, shortPath(result.folder, host.cwd)));
    updateFolder(result, host);
  }
  return exitCodes.success;
}

interface FolderResult extends PlannedFolder {
  readonly syntheses: readonly Synthesis[];
}

/** One for each output folder. Everything is rendered and compared before the first is written. */
function planFolders(
  syntheses: readonly Synthesis[],
  options: DeliveryOptions,
  folderOf: (synthesis: Synthesis) => string,
): FolderResult[] {
  const byFolder = new Map<string, Synthesis[]>();
  for (const synthesis of syntheses) {
    const folder = folderOf(synthesis);
    byFolder.set(folder, [...(byFolder.get(folder) ?? []), synthesis]);
  }
  return Array.from(byFolder, ([folder, inFolder]) => {
    const files = planFiles(inFolder, options);
    const folders = options.order === "apply" ? [] : inFolder.flatMap((synthesis) => synthesis.folders);
    return {
      syntheses: inFolder,
      folder,
      files,
      folders,
      plan: planFolder(folder, files, {
        source: options.source,
        mayOverwrite: options.allow.includes("OUTPUT_COLLISION"),
      }),
    };
  });
}
