import { quietly } from "@slipway/inputs/quietly";
import { type Bundle, loadBundle } from "./bundle.ts";
import { limitMemory, tuneForController, tuneForDev, tuneForServe, tuneForShortRun } from "./v8-flags.ts";

export { hasBundle } from "./bundle.ts";

const modules = process.getBuiltinModule("node:module");
const require = modules.createRequire(import.meta.url);
const argv = process.argv.slice(2);
const [name = "", ...args] = argv;

/** Runs this process's command, and resolves to its exit code. `bin` is the file that Node has started. */
export function run(bin: string): Promise<number> {
  // `synth` runs the user's program, and shares the libraries' modules with it. So it never runs from the bundle.
  return name === "synth" ? runSynth() : runMain(bin);
}

function runSynth(): Promise<number> {
  (modules as { enableCompileCache?: () => void }).enableCompileCache?.(); // Node 22.8 and newer
  const { synthAlone } = loadModule<typeof import("./synth-alone.ts")>("../start/synth-alone.js");
  return synthAlone(args);
}

async function runMain(bin: string): Promise<number> {
  if (name === "dev") {
    const { dieWithParent, needsRelaunch, relaunch } =
      loadModule<typeof import("./relaunch.ts")>("../start/relaunch.js");
    if (needsRelaunch()) return relaunch(bin);
    dieWithParent();
  }
  const isServer = name === "dev" || name === "serve";
  const isShort = ["apply", "check", "plan", "diff"].includes(name);
  if (isServer) (name === "dev" ? tuneForDev : tuneForServe)(() => bundle?.saveCode());
  if (name === "controller") tuneForController();
  if (isShort && name !== "check") limitMemory(() => bundle?.saveCode());
  // Source maps lead from the compiled modules to the sources; the bundle has none.
  const bundle: Bundle | undefined =
    process.sourceMapsEnabled || (name.startsWith("-") && args.includes("synth")) ? undefined : loadBundle(name);
  if (bundle === undefined && (isServer || isShort)) loadModule(`../commands/${name}.js`);
  const { loadCommands, main, processHost } = bundle?.program ?? loadModule<Bundle["program"]>("../start/program.js");
  if (isShort) {
    await loadCommands(argv);
    // A run that saves its code leaves V8's flags alone: the next run loads that code before it changes them.
    if (bundle?.hasUnsavedCode() !== true) tuneForShortRun();
  }
  const exitCode = await main(argv, processHost());
  // Only a run that did the command's work has compiled the code for it.
  if (exitCode === 0 && !args.includes("--help") && !args.includes("-h")) bundle?.saveCode();
  return exitCode;
}

/**
 * A command has hundreds of modules. `require` reads them without the thread pool round trips that `import` makes for each.
 * The path starts with `../`, so that it also holds for the copy of this file in `dist/bundle`.
 */
function loadModule<Module>(path: string): Module {
  return quietly(() => require(path));
}
