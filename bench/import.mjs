// @ts-check
/** `slipway import` of the next version of a chart with subcharts, with an earlier release as the peer. `RELEASE` names its built checkout. */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { subchartNames, writeChart } from "./import/forum-chart.mjs";
import { row } from "./lib/statistics.mjs";

/** The number of subcharts. */
export const sizes = [4];
export const skipped = process.env.RELEASE ? undefined : "set RELEASE to the built checkout of a release";

/** @param {{ size: number, turns: number }} options */
export async function run({ size, turns }) {
  const [checkout, release] = [join(import.meta.dirname, ".."), resolve(process.env.RELEASE ?? "")];
  const commit = execFileSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: release, encoding: "utf8" }).trim();
  const cwd = mkdtempSync(join(tmpdir(), "slipway-bench-"));
  try {
    for (const version of [1, 2]) writeChart(join(cwd, `v${version}`), version, size);
    importChart(checkout, cwd, ["./v1", "--output=first"]);
    return Object.entries({ "all subcharts on": size, "one subchart on": 1 }).map(([name, count]) => {
      const values = subchartNames(count).map((key) => `${key}: { enabled: true }\n`);
      writeFileSync(join(cwd, "values.yaml"), values.join(""));
      /** @type {[number[], number[]]} */
      const [ours, peer] = [[], []];
      for (let turn = 0; turn < turns; turn += 1) {
        ours.push(compare(checkout, cwd, count));
        peer.push(compare(release, cwd, count));
      }
      return row({
        name: `CPU of slipway import, ${name}`,
        size,
        unit: "ms",
        peerName: `release ${commit}`,
        ours,
        peer,
      });
    });
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** @param {string} checkout @param {string} cwd @param {number} count of the subcharts that are on */
function compare(checkout, cwd, count) {
  rmSync(join(cwd, "imports"), { recursive: true, force: true });
  cpSync(join(cwd, "first"), join(cwd, "imports"), { recursive: true });
  const { stdout, cpu } = importChart(checkout, cwd, ["./v2", "--values=values.yaml"]);
  for (const key of subchartNames(count)) {
    const finding = `${key}.main.port; `;
    if (!stdout.includes(finding)) throw new Error(`${checkout} did not find "${finding}":\n${stdout}`);
  }
  return cpu;
}

/**
 * The last line of the shell's `times` has the CPU time of all its descendants, and so helm's too.
 *
 * @param {string} checkout @param {string} cwd @param {readonly string[]} args
 */
function importChart(checkout, cwd, args) {
  const command = [process.execPath, join(checkout, "packages/cli/dist/bin.js"), "import", ...args];
  const stdout = execFileSync("sh", ["-c", '"$@" && times', "sh", ...command], {
    cwd,
    encoding: "utf8",
    stdio: "pipe",
  });
  const times = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
  return {
    stdout,
    cpu: times.reduce((sum, [, minutes, seconds]) => sum + (Number(minutes) * 60 + Number(seconds)) * 1000, 0),
  };
}
