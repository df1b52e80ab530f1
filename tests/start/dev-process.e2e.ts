import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { startProcess } from "../support/control-plane-process.ts";

const bin = resolve(import.meta.dirname, "../../packages/cli/dist/bin.js");
const { MALLOC_MMAP_THRESHOLD_: _, ...env } = process.env;
const dev = ["dev", "--port=0", "--no-definitions", "--workloads=none"];

let cwd: string;
beforeEach(async () => {
  cwd = await mkdtemp(join(tmpdir(), "slipway-dev-process-"));
  // Registered first, so it runs after the servers are stopped.
  onTestFinished(() => rm(cwd, { recursive: true, force: true, maxRetries: 5 }));
});

/** `pid` is the process that serves, which may be a child of the one that was started. */
async function startDev(extraEnv = {}) {
  const server = await startProcess(process.execPath, [bin, ...dev], { cwd, env: { ...env, ...extraEnv } });
  onTestFinished(async () => void (await server.stop("SIGKILL")));
  return { ...server, pid: Number(await readFile(join(cwd, ".slipway/pid"), "utf8")) };
}

test.runIf(process.platform === "linux").for([
  [{}, "32768"],
  [{ MALLOC_MMAP_THRESHOLD_: "65536" }, "65536"],
] as const)("with %j, the server starts with an mmap threshold of %s", async ([extraEnv, threshold]) => {
  const { pid } = await startDev(extraEnv);
  expect((await readFile(`/proc/${pid}/environ`, "utf8")).split("\0")).toContain(`MALLOC_MMAP_THRESHOLD_=${threshold}`);
});

test.for([
  ["SIGINT", 0],
  ["SIGTERM", 0],
  ["SIGHUP", "SIGHUP"],
  ["SIGKILL", "SIGKILL"],
] as const)("%s ends it with %s and leaves no process", async ([signal, outcome]) => {
  const server = await startDev();
  const closed = once(server.child, "close"); // when no process holds its output any more
  expect(await server.stop(signal)).toBe(outcome);
  await closed;
  expect(server.output().includes("stopping")).toBe(outcome === 0);
  await startDev();
});

test("it ends as the server does", async () => {
  const server = await startDev();
  const run = (...args: string[]) => spawnSync(process.execPath, [bin, ...args], { cwd, env }).status;
  expect([run(...dev), run("dev", "--port=x")]).toEqual([1, 2]);
  const exited = once(server.child, "exit");
  process.kill(server.pid, "SIGKILL");
  expect(await exited).toEqual([null, "SIGKILL"]);
});

test("only dev needs libsql", async () => {
  const hook = join(cwd, "no-libsql.cjs");
  await writeFile(
    hook,
    'require.extensions[".node"] = ((load) => (module, file) => { if (file.includes("libsql")) throw new Error("wrong platform"); load(module, file); })(require.extensions[".node"]);',
  );
  const run = (...args: string[]) =>
    spawnSync(process.execPath, ["--require", hook, bin, ...args], { cwd, env, encoding: "utf8" });
  // The first two load every command.
  for (const args of [
    ["--help"],
    ["completion", "bash"],
    ["dev", "--help"],
    ["init", "shop"],
    ["definitions", "lint", resolve("examples/platform/definitions/redis.yaml")],
  ])
    expect(run(...args).status, args.join(" ")).toBe(0);
  const { status, stderr } = run(...dev);
  expect(stderr).toMatch(
    /^error: a control plane needs SQLite, but the package libsql .*wrong platform\. Install .*\n$/,
  );
  expect(status).toBe(1);
  expect(existsSync(join(cwd, ".slipway"))).toBe(false);
});
