import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { formatYamlStream, SlipwayError } from "@slipway/objects";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import { isKindModule, loadKind, unusedConfig } from "../kinds/kind-input.ts";
import { formatError } from "../output/error.ts";
import { defaultProgram } from "../program/default-program.ts";
import { describeFailure, shortPath } from "../program/describe-failure.ts";
import { findFile } from "../program/find-file.ts";
import { type ProgramEnd, runProgram } from "../program/run-program.ts";
import { usage } from "../usage.ts";
import type { SynthArguments } from "./arguments.ts";
import { CDK8S_FILE, findCdk8sFile, readCdk8sFile, runCdk8sApp } from "./cdk8s-app.ts";
import { childHostUrl, DEFINITIONS_VARIABLE, RUNS_VARIABLE } from "./child-host.ts";
import { DEFAULT_OUTDIR, deliver } from "./deliver.ts";
import { SynthFailure } from "./failure.ts";
import type { DefinitionPlaces } from "./find-definitions.ts";
import { synthesisOfFiles, synthesisOfFolder } from "./from-files.ts";
import { ProgramHost } from "./program-host.ts";
import { RunFolder } from "./run-folder.ts";
import type { SynthHost } from "./synth-host.ts";
import type { Synthesis } from "./synthesis.ts";
import { startTracing } from "./trace.ts";

/**
 * Runs `slipway synth`. Call it only once per process, because the program can change any process state.
 *
 * @returns The exit code. Never rejects.
 */
export async function synth(args: SynthArguments, host: SynthHost): Promise<ExitCode> {
  try {
    return await run(args, host);
  } catch (error) {
    return fail(error, host);
  }
}

function fail(error: unknown, host: SynthHost): ExitCode {
  host.stderr.write(error instanceof SynthFailure ? `${error.message}\n` : formatError(error));
  return SlipwayError.isSlipwayError(error) && error.code === "USAGE" ? exitCodes.usage : exitCodes.failure;
}

function run(args: SynthArguments, host: SynthHost): Promise<ExitCode> {
  const { output } = args;
  if (output === "json" || output === "yaml") {
    host.stderr.write(
      `warning: -o sets the output folder, not the format. Use --format ${output} for the format, or -o ./${output} for the folder.\n`,
    );
  }
  const path = resolve(host.cwd, args.program ?? ".");
  if (isKindModule(path)) return runKind(path, args, host);
  if (args.config !== undefined) throw unusedConfig();
  const cdk8sFile = findCdk8sFile(path);
  return cdk8sFile === undefined ? runFile(findProgram(path, args.program), args, host) : runApp(cdk8sFile, args, host);
}

/** @throws {SlipwayError} `USAGE` when there is no program. */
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

async function runFile(file: string, args: SynthArguments, host: SynthHost): Promise<ExitCode> {
  const defaultOutdir = resolve(host.cwd, host.env.CDK8S_OUTDIR ?? DEFAULT_OUTDIR);
  const definitions = placesOfDefinitions(dirname(file), args, host);
  const tracing = startTracing(args, host);
  const programHost = new ProgramHost({
    order: args.order === "apply" || args.format === "compiled",
    values: args.format === "json",
  });
  const exitCode = await runProgram(file, args.programArgs, (end) => {
    try {
      return deliver(
        collect(end, programHost, file, host),
        { ...args, tracing, defaultOutdir, definitions, source: file },
        host,
      );
    } catch (error) {
      return fail(error, host);
    } finally {
      programHost[Symbol.dispose]();
    }
  });
  return exitCode as ExitCode;
}

async function runKind(file: string, args: SynthArguments, host: SynthHost): Promise<ExitCode> {
  if (args.programArgs.length > 0) throw usage("a kind module takes no arguments. Pass its values with --config.");
  const { definition, objects } = await loadKind(file, args.config, host);
  const synthesis = synthesisOfFiles([
    { name: `${definition.metadata.name}.k8s.yaml`, text: formatYamlStream(objects) },
  ]);
  const defaultOutdir = resolve(host.cwd, host.env.CDK8S_OUTDIR ?? DEFAULT_OUTDIR);
  return deliver([synthesis], { ...args, defaultOutdir, definitions: { named: [] }, source: file }, host);
}

function placesOfDefinitions(
  folder: string,
  { schemas, format }: SynthArguments,
  { cwd }: SynthHost,
): DefinitionPlaces {
  const tellsUnvalidated = format !== "compiled"; // plan and apply have the cluster validate everything
  return { named: schemas.map((path) => resolve(cwd, path)), programFolder: folder, tellsUnvalidated };
}

/** @throws {SynthFailure} when the program failed, or made nothing. */
function collect(end: ProgramEnd, programHost: ProgramHost, file: string, { cwd }: SynthHost): Synthesis[] {
  const program = shortPath(file, cwd);
  const exports = exportsAt(end, program, cwd);
  const syntheses = orFailure(() => programHost.collect(exports), cwd);
  if (syntheses.length > 0) return syntheses;
  throw new SynthFailure(
    `error: ${program} produced no output. ` +
      "Call app.synth() at its end, or export the App (export default app).\n" +
      "With the original cdk8s, also remove outdir from the App.",
  );
}

function exportsAt(end: ProgramEnd, program: string, cwd: string): unknown {
  switch (end.how) {
    case "done":
      return end.exports;
    case "failed":
      throw new SynthFailure(describeFailure(end.error, cwd), { cause: end.error });
    case "exited":
      if (end.exitCode === 0) return undefined;
      throw new SynthFailure(`error: ${program} ended with exit code ${end.exitCode}, so nothing was written.`);
    case "stuck":
      throw new SynthFailure(
        `error: ${program} did not finish: a top-level await never settled, so nothing was written.`,
      );
  }
}

function orFailure<Result>(work: () => Result, cwd: string): Result {
  try {
    return work();
  } catch (cause) {
    throw new SynthFailure(describeFailure(cause, cwd), { cause });
  }
}

async function runApp(file: string, args: SynthArguments, host: SynthHost): Promise<ExitCode> {
  if (args.programArgs.length > 0)
    throw usage("arguments after -- are for a program. Put them into the app command of cdk8s.yaml.");
  const app = readCdk8sFile(file);
  for (const warning of app.warnings) host.stderr.write(`warning: ${shortPath(file, host.cwd)}: ${warning}.\n`);
  const definitions = placesOfDefinitions(dirname(file), args, host);
  const temporary = mkdtempSync(join(tmpdir(), "slipway-synth-"));
  try {
    await runCdk8sApp(app, {
      ...appEnvironment(host.env, temporary),
      [DEFINITIONS_VARIABLE]: JSON.stringify(definitions),
    });
    const written = synthesisOfFolder(join(temporary, OUT));
    const syntheses = [...new RunFolder(join(temporary, RUNS)).collect(), ...(written === undefined ? [] : [written])];
    if (syntheses.length === 0) {
      throw new SynthFailure(
        `error: ${shortPath(file, host.cwd)}: the app (${app.command}) wrote nothing to CDK8S_OUTDIR. ` +
          "Call app.synth() at its end, and remove outdir from the App.",
      );
    }
    const defaultOutdir = resolve(dirname(file), host.env.CDK8S_OUTDIR ?? app.output ?? DEFAULT_OUTDIR);
    return deliver(syntheses, { ...args, defaultOutdir, definitions, source: file }, host);
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

const OUT = "out";
const RUNS = "runs";

/** The environment variables that cdk8s sets for an app, plus those that Slipway Apps read. */
function appEnvironment(env: SynthHost["env"], folder: string): NodeJS.ProcessEnv {
  const preload = `--import ${childHostUrl}`;
  return {
    CDK8S_RECORD_CONSTRUCT_METADATA: "false",
    SLIPWAY_TRACE: "1",
    ...env,
    CDK8S_OUTDIR: join(folder, OUT),
    [RUNS_VARIABLE]: join(folder, RUNS),
    NODE_OPTIONS: env.NODE_OPTIONS === undefined ? preload : `${env.NODE_OPTIONS} ${preload}`,
  };
}
