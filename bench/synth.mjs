/** What the command `slipway synth` adds to a program, and how long `--watch` takes from a save to the files. Build first. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, copyFileSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { row } from "./lib/statistics.mjs";

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const synth = [pathOf("../packages/cli/dist/bin.js"), "synth"];

export const sizes = [1, 16_000];

/** @param {{ size: number, turns: number }} options */
export async function run({ size, turns }) {
  const work = mkdtempSync(join(tmpdir(), "slipway-bench-"));
  try {
    return [row({ size, unit: "ms", ...(size === 1 ? await watch(turns, work) : check(size, turns, work)) })];
  } finally {
    rmSync(work, { recursive: true });
  }
}

function time(args, work) {
  const env = { ...process.env, CDK8S_OUTDIR: mkdtempSync(join(work, "out-")) };
  const start = performance.now();
  execFileSync(process.execPath, args, { env, stdio: "pipe" });
  return performance.now() - start;
}

function check(size, turns, work) {
  const program = pathOf("core/large-app.mjs");
  const [ours, peer] = [[], []];
  for (let turn = 0; turn < turns; turn += 1) {
    ours.push(time([...synth, program, "--", `${size}`], work));
    peer.push(time([program, `${size}`], work));
  }
  return { name: "slipway synth with all checks", peerName: "the same program run by node", ours, peer };
}

async function watch(turns, work) {
  const program = join(work, "main.ts");
  copyFileSync(pathOf("core/small-app.ts"), program);
  symlinkSync(pathOf("../node_modules"), join(work, "node_modules"));
  const peer = Array.from({ length: turns }, () => time([...synth, program], work));
  const child = spawn(process.execPath, [...synth, program, "--watch"], {
    cwd: work,
    stdio: ["ignore", "pipe", "ignore"],
  });
  // It prints the name of each file that it has written.
  const written = () => once(child.stdout, "data", { signal: AbortSignal.timeout(60_000) });
  const ours = [];
  try {
    await written();
    for (let turn = 0; turn < turns; turn += 1) {
      await sleep(2_000); // the user types
      const start = performance.now();
      appendFileSync(program, `chart.apiObjects[0].metadata.addLabel("turn", "${turn}"); app.synth();\n`);
      await written();
      ours.push(performance.now() - start);
    }
  } finally {
    child.kill();
  }
  return { name: "slipway synth --watch, from save to files", peerName: "slipway synth", ours, peer };
}
