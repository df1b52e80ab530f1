#!/usr/bin/env node
import modules from "node:module";
import { quietly } from "@slipway/inputs/quietly";
import { type Bundle, loadBundle } from "./start/bundle.ts";

const require = modules.createRequire(import.meta.url);
const argv = process.argv.slice(2);
const [name = "", ...args] = argv;

if (!process.features.require_module) refuseNode();
// `synth` runs the user's program, and shares the libraries' modules with it. So it never runs from the bundle.
else process.exitCode = name === "synth" ? await runSynth() : await runMain();

/** npm only warns about a Node that `engines` rules out. */
function refuseNode(): void {
  process.stderr.write(
    `error: Slipway needs require() of ES modules, which this Node (${process.versions.node}) lacks or has turned off. ` +
      "Use Node 22.12 or newer, or Node 20 from 20.19 on.\n",
  );
  process.exitCode = 1;
}

async function runSynth(): Promise<number> {
  (modules as { enableCompileCache?: () => void }).enableCompileCache?.(); // Node 22.8 and newer
  preload("./start/synth-alone.js");
  const { synthAlone } = await import("./start/synth-alone.ts");
  return synthAlone(args);
}

async function runMain(): Promise<number> {
  if (name === "dev") {
    const { dieWithParent, needsRelaunch, relaunch } = await import("./start/relaunch.ts");
    if (needsRelaunch()) return relaunch(import.meta.filename);
    dieWithParent();
  }
  const { limitMemory, tuneForController, tuneForDev, tuneForServe, tuneForShortRun } = await import(
    "./start/v8-flags.ts"
  );
  const isServer = name === "dev" || name === "serve";
  const isShort = ["apply", "check", "plan", "diff"].includes(name);
  if (isServer) (name === "dev" ? tuneForDev : tuneForServe)(() => bundle?.saveCode?.());
  if (name === "controller") tuneForController();
  if (isShort && name !== "check") limitMemory(() => bundle?.saveCode?.());
  // Source maps lead from the compiled modules to the sources; the bundle has none.
  const bundle: Bundle | undefined =
    process.sourceMapsEnabled || (name.startsWith("-") && args.includes("synth")) ? undefined : loadBundle(name);
  if (bundle === undefined && (isServer || isShort)) preload(`./commands/${name}.js`);
  const { loadCommands, main, processHost } = bundle?.program ?? (await import("./start/program.ts"));
  // A run that saves its code leaves V8's flags alone: the next run loads that code before it changes them.
  if (isShort && bundle?.saveCode === undefined) {
    await loadCommands(argv);
    tuneForShortRun();
  }
  const exitCode = await main(argv, processHost());
  // Only a run that did the command's work has compiled the code for it.
  if (exitCode === 0 && !args.includes("--help") && !args.includes("-h")) bundle?.saveCode?.();
  return exitCode;
}

/** A command has hundreds of modules. `require` reads them without the thread pool round trips that `import` makes for each. */
function preload(module: string): void {
  quietly(() => require(module));
}
