/** What a new user does first. The file also runs on macOS and Windows, so it uses no program but Node and npm. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { startProcess } from "../support/control-plane-process.ts";
import { kindFolder } from "../support/kind-folder.ts";

const repository = resolve(import.meta.dirname, "../..");
const slipway = join(repository, "packages/cli/dist/bin.js");
const folder = kindFolder();

function node(...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder.path, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

beforeAll(() => {
  node(slipway, "init", "--kind");
  symlinkSync(join(repository, "node_modules"), join(folder.path, "node_modules"), "junction");
});

test("the project of init --kind passes its test, and synthesises the same twice", { timeout: 300_000 }, () => {
  expect(node("--test", "--test-reporter=tap", "web-app.test.mjs")).toContain("# pass 3");
  expect(node(slipway, "synth", "web-app.ts")).toBe(join("dist", "webapps.acme.example.k8s.yaml\n"));
  expect(readFileSync(join(folder.path, "dist/webapps.acme.example.k8s.yaml"), "utf8")).toContain(
    "kind: KindDefinition",
  );
  for (const kind of [["web-app.ts"], ["WebApp"], []]) node(slipway, "synth", ...kind, "--check");
});

/** Starts a control plane with its own data folder, and returns the flags that lead the command to it. */
async function serve(command: string, args: string[], cwd: string, data: string): Promise<string[]> {
  const server = await startProcess(command, [...args, "--port=0", `--data=${data}`], { cwd, env: process.env });
  onTestFinished(async () => {
    server.client.close();
    process.kill(Number(readFileSync(join(data, "pid"), "utf8"))); // Windows passes no signal on to a child
    await once(server.child, "exit");
  });
  await expect.poll(server.output, { timeout: 240_000 }).toContain("Workloads are simulated");
  return ["--kubeconfig", server.kubeconfig];
}

test("dev serves that project's kind, and its instance becomes ready", async () => {
  const cluster = await serve(process.execPath, [slipway, "dev", "web-app.ts"], folder.path, join(folder.path, "dev"));
  node(slipway, "apply", "shop.yaml", "--set=shop", "--yes", ...cluster);
  expect(node(slipway, "explain", "webapp/shop", ...cluster)).toMatch(/Deployment\/shop +ready/);
});

test("npm start serves the starter platform, and a Site becomes ready", async () => {
  const cluster = await serve("npm", ["start", "--"], repository, join(folder.path, "start"));
  node(
    slipway,
    "apply",
    join(repository, "packages/cli/examples/platform/shop.yaml"),
    "--set=shop",
    "--yes",
    ...cluster,
  );
  const explained = node(slipway, "explain", "site/shop", ...cluster);
  expect(explained).toMatch(/Site\/shop +ready/);
  expect(explained).not.toContain("anchor");
});
