// @ts-check
/** From saving a kind's module until `slipway dev` has changed an instance's child, beside rendering that module once. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { connect } from "@slipway/deploy/node";
import { conditionOf, textAt, valueAt } from "@slipway/objects";
import { row } from "./lib/statistics.mjs";

/** @param {string} name */
const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const bin = pathOf("../packages/cli/dist/bin.js");
const metadata = { name: "shop", namespace: "default" };
const instance = { apiVersion: "kro.run/v1alpha1", kind: "Bundle", metadata, spec: { image: "web" } };
const definitions = { group: "kinds.slipway", version: "v1alpha1", kind: "KindDefinition" };
const child = { group: "", version: "v1", kind: "ConfigMap", namespace: "default", name: "shop-a" };

export const sizes = [1];

/**
 * Repeats `attempt` until it returns something. It may fail while the server starts.
 *
 * @template T
 * @param {() => Promise<T | undefined | false>} attempt
 * @returns {Promise<T>}
 */
async function until(attempt) {
  for (const end = performance.now() + 60_000; performance.now() < end; await sleep(20)) {
    const result = await attempt().catch(() => undefined);
    if (result) return result;
  }
  throw new Error("slipway dev did not get there within a minute");
}

/** @param {{ size: number, turns: number }} options */
export async function run({ size, turns }) {
  const cwd = mkdtempSync(join(tmpdir(), "slipway-bench-"));
  for (const file of ["module.ts", "children.ts"]) cpSync(pathOf(`kinds/${file}`), join(cwd, file));
  symlinkSync(pathOf("../node_modules"), join(cwd, "node_modules"));
  writeFileSync(join(cwd, "shop.json"), JSON.stringify(instance));
  const source = readFileSync(join(cwd, "module.ts"), "utf8");
  const dev = spawn(process.execPath, [bin, "dev", "--port", "0", "--definitions", "module.ts"], {
    cwd,
    stdio: "ignore",
  });
  const ended = once(dev, "close");
  const [ours, peer] = /** @type {[number[], number[]]} */ ([[], []]);
  try {
    const client = await until(() => connect({ kubeconfig: join(cwd, ".slipway/kubeconfig"), env: {} }));
    /** @param {string} image */
    const reach = (image) => until(async () => textAt(await client.get(child), "data", "image") === image);
    const isRolledOut = async () => {
      const [definition] = (await client.list(definitions)).items;
      const ready = conditionOf(definition, "Ready");
      const isCurrent = ready?.status === "True" && ready.observedGeneration === definition?.metadata.generation;
      return isCurrent && valueAt(definition, "status", "updatedInstances") === 1;
    };
    await until(() => client.create(instance));
    await reach("web");
    for (let turn = 0; turn < turns; turn++) {
      await until(isRolledOut);
      let start = performance.now();
      writeFileSync(join(cwd, "module.ts"), source.replace("spec.image)", `spec.image + ":${turn}")`));
      await reach(`web:${turn}`);
      ours.push(performance.now() - start);
      await until(isRolledOut);
      start = performance.now();
      const env = { ...process.env, XDG_CACHE_HOME: `${cwd}/.cache` }; // without the build that dev has just made
      execFileSync(process.execPath, [bin, "kinds", "render", "module.ts", "shop.json"], { cwd, env, stdio: "pipe" });
      peer.push(performance.now() - start);
    }
    await client[Symbol.asyncDispose]();
  } finally {
    dev.kill();
    await ended;
    rmSync(cwd, { recursive: true });
  }
  const name = "slipway dev, from a save to the changed child";
  return [row({ name, size, unit: "ms", peerName: "slipway kinds render", ours, peer })];
}
