#!/usr/bin/env node
type Start = typeof import("./start/run.ts");

if (process.features.require_module) {
  const { run } = loadBundledStart() ?? (await import("./start/run.ts"));
  process.exitCode = await run(import.meta.filename);
} else refuseNode();

/** This file has no static imports, because each costs milliseconds. The bundle has the start as one CommonJS file. */
function loadBundledStart(): Start | undefined {
  const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);
  const file = `${import.meta.dirname}/bundle/start.cjs`;
  try {
    const start: Start = require(file);
    return start.hasBundle ? start : undefined;
  } catch {
    return undefined;
  }
}

/** npm only warns about a Node that `engines` rules out. */
function refuseNode(): void {
  process.stderr.write(
    `error: Slipway needs require() of ES modules, which this Node (${process.versions.node}) lacks or has turned off. ` +
      "Use Node 22.12 or newer, or Node 20 from 20.19 on.\n",
  );
  process.exitCode = 1;
}
