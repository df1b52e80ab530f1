// @ts-check
/** The dashboard in Chromium, beside its budgets: the size of the first load, and the longest task of a long, busy list. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { connect } from "@slipway/deploy/node";
import { chromium } from "playwright-core";
import { chromiumPath, launchOptions, missingChromium } from "../scripts/chromium.mjs";
import { row } from "./lib/statistics.mjs";

/** @import { Browser, Page } from "playwright-core" */

const bin = fileURLToPath(new URL("../packages/cli/dist/bin.js", import.meta.url));
const redis = { group: "apps.cozystack.io", version: "v1alpha1", kind: "Redis", namespace: "tenant-root" };
const changesPerTurn = 200;

export const sizes = [5000];
export const skipped = chromiumPath === undefined ? missingChromium : undefined;

/** Moves down the list by a few rows in each frame, from wherever it is, until `window.isDone`. */
const scroll = `new Promise((resolve) => {
  const list = document.querySelector(".rows");
  (function step() {
    list.scrollTop = (list.scrollTop + 700) % (list.scrollHeight - list.clientHeight);
    if (window.isDone) resolve();
    else requestAnimationFrame(step);
  })();
})`;

/** @param {{ size: number, turns: number, log: (text: string) => void }} options */
export async function run({ size, turns, log }) {
  const cwd = mkdtempSync(join(tmpdir(), "slipway-bench-"));
  const args = [bin, "dev", "--port", "0", "--workloads", "none"];
  const dev = spawn(process.execPath, args, { cwd, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(dev, "close");
  /** @type {Browser | undefined} */
  let browser;
  try {
    const link = await readLink(dev.stdout);
    const client = await connect({ kubeconfig: join(cwd, ".slipway/kubeconfig"), env: {} });
    /** @param {string} name */
    const create = (name) =>
      client.create({
        apiVersion: `${redis.group}/${redis.version}`,
        kind: redis.kind,
        metadata: { name, namespace: redis.namespace },
        spec: {},
      });
    const names = Array.from({ length: size }, (_, index) => `cache-${index}`).values();
    const createRest = async () => {
      for (const name of names) await create(name);
    };
    await Promise.all(Array.from({ length: 8 }, createRest));
    log("the instances are created");

    browser = await chromium.launch(launchOptions());
    const [loads, tasks] = /** @type {[number[], number[]]} */ ([[], []]);
    for (let turn = 0; turn < turns; turn++) {
      const page = await browser.newPage();
      page.setDefaultTimeout(300_000);
      loads.push(await firstLoad(page, link));
      /** @param {number} count */
      const listed = (count) => page.locator(`table[aria-rowcount="${count + 1}"]`).waitFor();
      const added = Array.from({ length: changesPerTurn / 2 }, (_, index) => `cache-${index * 37}-new`);
      await browser.startTracing(page, { categories: ["disabled-by-default-devtools.timeline"] });
      await page.evaluate(`location.hash = "#/${redis.namespace}/instances"`);
      await listed(size);
      const scrolling = page.evaluate(scroll);
      for (const name of added) await create(name);
      await listed(size + added.length);
      for (const name of added) await client.delete({ ...redis, name });
      await listed(size);
      await page.evaluate("window.isDone = true");
      await scrolling;
      const { elapsed, cpu } = longestTask(await browser.stopTracing());
      tasks.push(elapsed);
      log(`first load ${loads.at(-1)} kB, longest task ${elapsed} ms, most CPU time of a task ${cpu} ms`);
      await page.close();
    }
    await client[Symbol.asyncDispose]();
    /** @param {string} name @param {string} unit @param {number[]} ours @param {number} budget */
    const against = (name, unit, ours, budget) =>
      row({ name, size, unit, peerName: "the budget", ours, peer: ours.map(() => budget) });
    return [
      against("first load with the catalog, gzipped", "kB", loads, 150),
      against("longest task while the list loads, scrolls and updates", "ms", tasks, 100),
    ];
  } finally {
    await browser?.close();
    dev.kill();
    await ended;
    rmSync(cwd, { recursive: true });
  }
}

/** @param {import("node:stream").Readable} output */
async function readLink(output) {
  for await (const line of createInterface({ input: output })) {
    const [link] = /http:\S+#token=\S+/.exec(line) ?? [];
    if (link !== undefined) return link;
  }
  throw new Error("slipway dev has ended without printing a link");
}

/**
 * The kilobytes of every response, files and data, until the catalog is shown.
 *
 * @param {Page} page @param {string} link
 */
async function firstLoad(page, link) {
  /** @type {Promise<Buffer>[]} */
  const bodies = [];
  /** @param {import("playwright-core").Response} response */
  const note = (response) => bodies.push(response.body());
  page.on("response", note);
  await page.goto(link);
  await page.getByRole("link", { name: "Order Redis" }).waitFor();
  page.off("response", note);
  return (await Promise.all(bodies)).reduce((sum, body) => sum + gzipSync(body).length, 0) / 1000;
}

/**
 * In milliseconds, on the page's main thread. The browser's own reports leave out tasks under 50 ms, so this reads a trace.
 *
 * @param {Buffer} trace
 */
function longestTask(trace) {
  /** @type {{ name: string, pid: number, tid: number, dur?: number, tdur?: number, args?: { name?: string } }[]} */
  const events = JSON.parse(trace.toString()).traceEvents;
  const threads = events.filter(({ args }) => args?.name === "CrRendererMain");
  const tasks = events.filter(
    ({ name, pid, tid }) => name === "RunTask" && threads.some((each) => each.pid === pid && each.tid === tid),
  );
  if (tasks.length === 0) throw new Error("The trace has no task of the page");
  /** @param {"dur" | "tdur"} measure */
  const longest = (measure) => tasks.reduce((most, task) => Math.max(most, task[measure] ?? 0), 0) / 1000;
  return { elapsed: longest("dur"), cpu: longest("tdur") };
}
