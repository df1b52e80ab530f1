#!/usr/bin/env node
import { createRequire } from "node:module";
import process from "node:process";
import { quietly } from "./program/quietly.ts";
import { keepHeapSmall } from "./small-heap.ts";

const [name, ...args] = process.argv.slice(2);

// `synth` runs often, so it avoids loading the other commands.
process.exitCode = name === "synth" ? await runSynth() : await runMain();

async function runSynth(): Promise<number> {
  quietly(() => createRequire(import.meta.url)("./synth/synth-alone.js")); // loads its modules faster than `import`
  const { synthAlone } = await import("./synth/synth-alone.ts");
  return synthAlone(args);
}

async function runMain(): Promise<number> {
  if (name === "dev" || name === "serve") {
    keepHeapSmall();
    // A server has hundreds of modules. `require` reads them without the thread pool round trips that `import` makes for each.
    quietly(() => createRequire(import.meta.url)(`./commands/${name}.js`));
  }
  const [{ processHost }, { main }] = await Promise.all([import("./host.ts"), import("./main.ts")]);
  return main(process.argv.slice(2), processHost());
}
