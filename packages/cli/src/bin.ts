#!/usr/bin/env node
import { createRequire } from "node:module";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { quietly } from "./program/quietly.ts";
import { keepHeapSmall, tuneForShortRun } from "./v8-flags.ts";

const [name, ...args] = process.argv.slice(2);

// `synth` runs often, so it avoids loading the other commands.
process.exitCode = name === "synth" ? await runSynth() : await runMain();

async function runSynth(): Promise<number> {
  preload("./synth/synth-alone.js");
  const { synthAlone } = await import("./synth/synth-alone.ts");
  return synthAlone(args);
}

async function runMain(): Promise<number> {
  if (name === "dev") {
    const { dieWithParent, needsRelaunch, relaunch } = await import("./dev/relaunch.ts");
    if (needsRelaunch()) return relaunch(fileURLToPath(import.meta.url));
    dieWithParent();
  }
  if (name === "dev" || name === "serve") {
    keepHeapSmall();
    preload(`./commands/${name}.js`);
  } else if (name === "apply" || name === "check" || name === "plan" || name === "diff") {
    preload(`./commands/${name === "diff" ? "plan" : name}.js`);
    tuneForShortRun();
  }
  const [{ processHost }, { main }] = await Promise.all([import("./host.ts"), import("./main.ts")]);
  return main(process.argv.slice(2), processHost());
}

/** A command has hundreds of modules. `require` reads them without the thread pool round trips that `import` makes for each. */
function preload(module: string): void {
  quietly(() => createRequire(import.meta.url)(module));
}
