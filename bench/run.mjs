/**
 * `npm run bench -- server [--size 7000] [--turns 3]`: runs the named benchmarks and writes bench/results/NAME.json.
 * The tables in bench/README.md and its chart are then made anew from all results; without a name, that is all.
 */
import { execFileSync } from "node:child_process";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { cpus, totalmem } from "node:os";
import { parseArgs } from "node:util";
import { writeTables } from "./lib/tables.mjs";

const { positionals, values } = readArguments();
const here = new URL("./", import.meta.url);
const known = (await readdir(here))
  .filter((file) => file.endsWith(".mjs") && file !== "run.mjs")
  .map((file) => file.slice(0, -4));
if (values === undefined || positionals.some((name) => !known.includes(name))) {
  process.stderr.write(`usage: npm run bench -- [NAME…] [--size N] [--turns N]\nbenchmarks: ${known.join(", ")}\n`);
  process.exit(2);
}

for (const name of positionals) {
  const { run, sizes, skipped } = await import(new URL(`${name}.mjs`, here).href);
  if (skipped !== undefined) {
    process.stderr.write(`  ${name} skipped: ${skipped}\n`);
    continue;
  }
  const rows = [];
  for (const size of values.size === undefined ? sizes : [Number(values.size)]) {
    const log = (text) => process.stderr.write(`  ${name} ${size}: ${text}\n`);
    rows.push(...(await run({ size, turns: Number(values.turns), log })));
  }
  await mkdir(new URL("results/", here), { recursive: true });
  const machine = {
    cpu: `${cpus().length} × ${cpus()[0]?.model ?? "unknown"}`,
    memoryGb: Math.round(totalmem() / 1e9),
    node: process.version,
    commit: execFileSync("git", ["rev-parse", "--short", "HEAD"], { encoding: "utf8" }).trim(),
  };
  await writeFile(new URL(`results/${name}.json`, here), `${JSON.stringify({ machine, rows }, undefined, 2)}\n`);
}
await writeTables();

function readArguments() {
  const options = { size: { type: "string" }, turns: { type: "string", default: "3" } };
  try {
    return parseArgs({ allowPositionals: true, options });
  } catch {
    return { positionals: [] };
  }
}
