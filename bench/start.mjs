// @ts-check
/**
 * What a person waits for many times a day, as whole processes: a restart of `slipway dev` on its data, and `slipway synth`
 * of one object beside `cdk8s synth`. Each starts once before it is measured. Build first.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { startOurs, startPeer } from "./lib/servers.mjs";
import { row } from "./lib/statistics.mjs";

const root = fileURLToPath(new URL("..", import.meta.url));

/** The peer's project runs its program as one from `cdk8s init typescript-app` does. */
const peerPackages = {
  "@types/node": "20.19.43",
  cdk8s: "2.70.106",
  "cdk8s-cli": "2.207.60",
  constructs: "10.8.1",
  "ts-node": "10.9.2",
  typescript: "5.9.3",
};

export const sizes = [1];

/** @typedef {{ size: number, turns: number, log: (text: string) => void }} Options */

/** @param {Options} options */
export async function run(options) {
  const work = mkdtempSync(join(tmpdir(), "slipway-bench-"));
  try {
    return [await compareRestart(options, work), await compareSynth(options, work)];
  } finally {
    rmSync(work, { recursive: true });
  }
}

/**
 * @param {Options} options
 * @param {string} work
 */
async function compareRestart(options, work) {
  /** @param {Promise<{ startMs: number, stop(): Promise<unknown> }>} starting */
  const startMs = async (starting) => {
    const server = await starting;
    await server.stop();
    return server.startMs;
  };
  const times = await inTurns(options, {
    ours: () => startMs(startOurs(join(work, "dev"), ["--workloads=simulated", "--no-definitions"])),
    peer: () => startMs(startPeer(join(work, "cluster"))),
  });
  const peerName = "kube-apiserver, etcd and kube-controller-manager";
  return row({ name: "restart of slipway dev", size: 0, unit: "ms", peerName, ...times });
}

/**
 * @param {Options} options
 * @param {string} work
 */
async function compareSynth(options, work) {
  const program = readFileSync(join(root, "bench/core/small-app.ts"), "utf8");
  const ours = writeProject(join(work, "slipway"), { "package.json": "{}", "main.ts": program });
  symlinkSync(join(root, "node_modules"), join(ours, "node_modules"));
  const peer = writeProject(join(work, "cdk8s"), {
    "package.json": JSON.stringify({ dependencies: peerPackages }),
    "tsconfig.json": JSON.stringify({ compilerOptions: { module: "commonjs", target: "es2020", strict: true } }),
    "cdk8s.yaml": "language: typescript\napp: npx ts-node main.ts\n",
    "main.ts": program.replace("@slipway/core", "cdk8s"),
  });
  options.log("installing cdk8s");
  execFileSync("npm", ["install", "--ignore-scripts", "--no-audit", "--no-fund"], { cwd: peer, stdio: "pipe" });
  const times = await inTurns(options, {
    ours: () => time([join(root, "packages/cli/dist/bin.js"), "synth", "main.ts"], ours),
    peer: () => time(["node_modules/.bin/cdk8s", "synth", "--no-check-upgrade"], peer),
  });
  const [first, second] = [ours, peer].map((project) => readFileSync(join(project, "dist/shop.k8s.yaml"), "utf8"));
  if (first !== second) throw new Error("slipway synth and cdk8s synth have written different files.");
  return row({ name: "slipway synth", size: 1, unit: "ms", peerName: "cdk8s synth with ts-node", ...times });
}

/**
 * @param {Options} options
 * @param {Record<"ours" | "peer", () => number | Promise<number>>} measure
 */
async function inTurns({ turns, log }, measure) {
  const [ours, peer] = /** @type {[number[], number[]]} */ ([[], []]);
  for (let turn = 0; turn <= turns; turn++) {
    ours.push(await measure.ours());
    peer.push(await measure.peer());
    log(`${turn === 0 ? "warm-up" : `turn ${turn}`}: ${ours[turn]?.toFixed(0)} ms, peer ${peer[turn]?.toFixed(0)} ms`);
  }
  return { ours: ours.slice(1), peer: peer.slice(1) };
}

/**
 * @param {string} folder
 * @param {Readonly<Record<string, string>>} files
 */
function writeProject(folder, files) {
  mkdirSync(folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

/**
 * @param {readonly string[]} args
 * @param {string} cwd
 * @returns {number} milliseconds
 */
function time(args, cwd) {
  const start = performance.now();
  execFileSync(process.execPath, args, { cwd, stdio: "pipe" });
  return performance.now() - start;
}
