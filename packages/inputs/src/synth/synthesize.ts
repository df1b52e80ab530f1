import { existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import process from "node:process";
import { formatYamlStream } from "@slipway/objects";
import type { InputHost } from "../host.ts";
import { isKindModule, unusedConfig } from "../kind-modules/kind-module.ts";
import { loadKinds, modulesOfFolder } from "../kind-modules/load-kinds.ts";
import { warnAfterTrials } from "../kind-modules/trial-warnings.ts";
import { adviseOnBun } from "../program/bun.ts";
import { defaultProgram } from "../program/default-program.ts";
import { describeFailure } from "../program/describe-failure.ts";
import type { DefinitionPlaces } from "../program/find-definitions.ts";
import { findFile } from "../program/find-file.ts";
import { type ProgramEnd, runProgram } from "../program/run-program.ts";
import { shortPath } from "../short-path.ts";
import { usage } from "../usage.ts";
import type { AppOutput } from "./app-output.ts";
import { CDK8S_FILE, findCdk8sFile, readCdk8sFile, runCdk8sApp } from "./cdk8s-app.ts";
import { childHostFile, preloadOption, RUNS_VARIABLE } from "./child-host.ts";
import { SynthFailure } from "./failure.ts";
import { synthesisOfFiles } from "./from-files.ts";
import type { FileOrder, Format } from "./output-files.ts";
import { ProgramHost } from "./program-host.ts";
import { ProgramOutput } from "./program-output.ts";
import { RunFolder, type RunSettings } from "./run-folder.ts";
import type { Synthesis } from "./synthesis.ts";

/** The output folder if neither the App nor a flag sets one. */
const DEFAULT_OUTDIR = "dist";

export interface SynthOptions extends Pick<InputHost, "cwd" | "env" | "warn"> {
  readonly format: Format;
  readonly order: FileOrder;
  /** Files and folders with definitions of custom kinds. */
  readonly schemas: readonly string[];
  /** The file with the values for a kind module. */
  readonly config?: string | undefined;
  /** The folder that takes all files, in place of those of the Apps. */
  readonly output?: string | undefined;
  /** Handed to the program. */
  readonly programArgs: readonly string[];
  /** Holds the caller's code, whose stack frames are left out of a program's errors. */
  readonly callerFolder: string;
}

/** A file that can be synthesised. */
interface Source {
  readonly type: "program" | "kind module" | "cdk8s app";
  readonly file: string;
}

export interface SynthResult {
  readonly syntheses: readonly Synthesis[];
  /** The absolute output folder for Apps that do not set one. */
  readonly defaultOutdir: string;
  /** Where the definitions of custom kinds are looked for. */
  readonly definitions: DefinitionPlaces;
}

/** Takes the result and returns an exit code. It may be called in an exit handler, so it cannot await. */
type Finish = (collectResult: () => SynthResult) => number;

/** @throws {SlipwayError} `USAGE` when there is nothing to synthesise. */
export function findSource(named: string | undefined, { cwd, config }: SynthOptions): Source {
  const path = resolve(cwd, named ?? ".");
  if (isKindModule(path) || (named !== undefined && modulesOfFolder(path, cwd).length > 0))
    return { type: "kind module", file: path };
  if (config !== undefined) throw unusedConfig([named ?? "."], cwd);
  const file = findCdk8sFile(path);
  return file === undefined ? { type: "program", file: findProgram(path, named) } : { type: "cdk8s app", file };
}

/** Call it only once per process, because a program can change any process state. */
export async function synthesize({ type, file }: Source, options: SynthOptions, finish: Finish): Promise<number> {
  if (type === "program") return runFile(file, options, finish);
  const result = await (type === "kind module" ? runKind(file, options) : runApp(file, options));
  return finish(() => result);
}

function findProgram(path: string, named: string | undefined): string {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const file = isFolder ? defaultProgram(path) : findFile(path, "/");
  if (file === undefined) {
    const subject = named === undefined ? "no program found" : `${named}: no such program`;
    throw usage(`${subject}. Pass a file, or a folder that contains main.ts or ${CDK8S_FILE}.`);
  }
  if (/\.[cm]?[jt]s$/.test(file)) return file;
  throw usage(`${named}: a program is a file that ends in .ts, .mts, .cts, .js, .mjs or .cjs, or a ${CDK8S_FILE}.`);
}

function runFile(file: string, options: SynthOptions, finish: Finish): Promise<number> {
  const { cwd, env, format } = options;
  const defaultOutdir = resolve(cwd, env.CDK8S_OUTDIR ?? DEFAULT_OUTDIR);
  const definitions = placesOfDefinitions(dirname(file), options);
  const output = new ProgramOutput(file, defaultOutdir, options);
  const host = new ProgramHost(output.folder, { order: needsOrder(options), values: format === "json" });
  process.env.CDK8S_OUTDIR = output.privateOutdir;
  const collectResult = (end: ProgramEnd): SynthResult => {
    try {
      return { syntheses: collect(end, host, output, file, options), defaultOutdir, definitions };
    } finally {
      output[Symbol.dispose]();
    }
  };
  return runProgram(file, options.programArgs, {
    useExports: (exports) => host.synthExported(exports),
    finish: (end) => finish(() => collectResult(end)),
  });
}

function needsOrder({ order, format }: SynthOptions): boolean {
  return order === "apply" || format === "compiled";
}

async function runKind(file: string, options: SynthOptions): Promise<SynthResult> {
  if (options.programArgs.length > 0) throw usage("a kind module takes no arguments. Pass its values with --config.");
  const kinds = await loadKinds(
    isKindModule(file) ? [file] : modulesOfFolder(file, options.cwd),
    options.config,
    options,
  );
  await warnAfterTrials(kinds, options);
  const { withSyncOptions } = await import("@slipway/kinds/definitions");
  const files = Array.from(kinds.values(), ({ definition, objects }) => ({
    name: `${definition.metadata.name}.k8s.yaml`,
    text: formatYamlStream(objects.map(withSyncOptions)),
    hasObjects: true,
  }));
  const defaultOutdir = resolve(options.cwd, options.env.CDK8S_OUTDIR ?? DEFAULT_OUTDIR);
  return { syntheses: [synthesisOfFiles(files)], defaultOutdir, definitions: { named: [] } };
}

function placesOfDefinitions(folder: string, { schemas, format, cwd }: SynthOptions): DefinitionPlaces {
  const tellsUnvalidated = format !== "compiled"; // plan and apply have the cluster validate everything
  return { named: schemas.map((path) => resolve(cwd, path)), programFolder: folder, tellsUnvalidated };
}

/** @throws {SynthFailure} when the program failed, or made nothing. */
function collect(
  end: ProgramEnd,
  host: ProgramHost,
  output: ProgramOutput,
  file: string,
  options: SynthOptions,
): Synthesis[] {
  const program = shortPath(file, options.cwd);
  try {
    assertSuccess(end, file, options);
  } catch (error) {
    const message = end.how === "failed" && end.error instanceof Error ? end.error.message : "";
    const lacksFile = /ENOENT|No such file/.test(message);
    throw output.explain(error, host.outputs, lacksFile ? message : "");
  }
  const syntheses = output.collect(host.outputs);
  if (syntheses.length > 0) return syntheses;
  throw new SynthFailure(
    `error: ${program} produced no output. Call app.synth() at its end, or export the App (export default app).`,
  );
}

function assertSuccess(end: ProgramEnd, file: string, { cwd, callerFolder }: SynthOptions): void {
  const program = shortPath(file, cwd);
  switch (end.how) {
    case "done":
      return;
    case "failed": {
      const report = describeFailure(end.error, cwd, callerFolder);
      throw new SynthFailure([report, ...adviseOnBun(report, file, program)].join("\n"), { cause: end.error });
    }
    case "exited":
      if (end.exitCode === 0) return;
      throw new SynthFailure(`error: ${program} ended with exit code ${end.exitCode}, so nothing was written.`);
    case "stuck":
      throw new SynthFailure(
        `error: ${program} did not finish: a top-level await never settled, so nothing was written.`,
      );
  }
}

async function runApp(file: string, options: SynthOptions): Promise<SynthResult> {
  const { cwd, env } = options;
  if (options.programArgs.length > 0)
    throw usage("arguments after -- are for a program. Put them into the app command of cdk8s.yaml.");
  const app = readCdk8sFile(file);
  for (const warning of app.warnings) options.warn(`${shortPath(file, cwd)}: ${warning}.`);
  const definitions = placesOfDefinitions(dirname(file), options);
  const defaultOutdir = resolve(dirname(file), env.CDK8S_OUTDIR ?? app.output ?? DEFAULT_OUTDIR);
  const output = new ProgramOutput(file, defaultOutdir, { ...options, programCwd: dirname(file) });
  try {
    const settings: RunSettings = {
      root: output.folder.root,
      cwd: output.folder.cwd,
      definitions,
      order: needsOrder(options),
    };
    const runs = new RunFolder(settings);
    const collectRuns = (): AppOutput[] => {
      const outputs = runs.collect();
      if (outputs[0] !== undefined && app.command.includes("CDK8S_OUTDIR") && !existsSync(output.privateOutdir)) {
        options.warn(
          `${shortPath(file, cwd)}: app uses $CDK8S_OUTDIR, which has no files, because the App sets another outdir. ` +
            `Set "output: ${shortPath(outputs[0].outdir, dirname(file))}" in this file.`,
        );
      }
      return outputs;
    };
    output.folder.removeOnSignal();
    await runCdk8sApp(app, appEnvironment(env, output.privateOutdir, settings)).catch((error) => {
      throw output.explain(error, collectRuns(), app.command);
    });
    const syntheses = output.collect(collectRuns());
    if (syntheses.length === 0) {
      throw new SynthFailure(
        `error: ${shortPath(file, cwd)}: the app (${app.command}) wrote nothing to CDK8S_OUTDIR. ` +
          "Call app.synth() at its end. With the original cdk8s outside Node, also remove outdir from the App.",
      );
    }
    return { syntheses, defaultOutdir, definitions };
  } finally {
    output[Symbol.dispose]();
  }
}

/** The environment variables that cdk8s sets for an app, plus those that Slipway Apps read. */
function appEnvironment(env: InputHost["env"], outdir: string, settings: RunSettings): NodeJS.ProcessEnv {
  return {
    CDK8S_RECORD_CONSTRUCT_METADATA: "false",
    SLIPWAY_TRACE: "1",
    ...env,
    CDK8S_OUTDIR: outdir,
    [RUNS_VARIABLE]: JSON.stringify(settings),
    SLIPWAY_SYNTH_HOST: childHostFile, // for the preload, and for bun, which ignores NODE_OPTIONS
    NODE_OPTIONS: env.NODE_OPTIONS === undefined ? preloadOption : `${env.NODE_OPTIONS} ${preloadOption}`,
  };
}
