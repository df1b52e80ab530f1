import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

const repository = resolve(import.meta.dirname, "../..");
const readme = readFileSync(join(repository, "README.md"), "utf8");

/** The commands of the README, and what it says that the last of them prints. */
const blocks = [...readme.matchAll(/^```bash\n(.*?)^```$(?:\n\n```text\n(.*?)^```$)?/gms)].map(
  ([, text = "", printed = ""]) => ({ text, printed }),
);

let home: string;
let controlPlane: ChildProcess | undefined;
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), "slipway-install-"));
});
afterAll(async () => {
  const group = -(controlPlane?.pid ?? 0);
  if (group !== 0) {
    process.kill(group, "SIGTERM");
    // Until its last process has ended it writes to the folder.
    await vi.waitFor(() => expect(() => process.kill(group, 0)).toThrow("ESRCH"), { timeout: 60_000 });
  }
  await rm(home, { recursive: true, force: true });
});

const stays = "npx slipway dev\n";

/** What stays is left running, on a port that is free. */
async function startControlPlane(cwd: string, env: NodeJS.ProcessEnv): Promise<void> {
  const child = spawn("sh", ["-c", `${stays.trim()} --port 0`], {
    cwd,
    env,
    stdio: ["ignore", "pipe", "inherit"],
    detached: true,
  });
  controlPlane = child;
  let output = "";
  for await (const chunk of child.stdout) {
    output += chunk;
    if (output.includes("kubectl get")) return;
  }
  throw new Error(`ended: ${output}`);
}

test("the commands of the README lead from an empty folder to a program that runs, without a registry", {
  timeout: 900_000,
}, async () => {
  const env = {
    ...process.env,
    HOME: home,
    npm_config_registry: "http://127.0.0.1:9",
    npm_config_fetch_retries: "0",
    npm_config_cache: join(home, "cache"),
  };
  expect(blocks.length).toBe(4);
  let cwd = repository;
  for (const { text, printed } of blocks) {
    const script = `${text.replace(stays, "")}\npwd > ~/cwd`;
    const { stdout, stderr } = spawnSync("sh", ["-c", script], { cwd, env, encoding: "utf8" });
    expect(stdout + stderr).toContain(printed);
    cwd = readFileSync(join(home, "cwd"), "utf8").trim();
    if (text.endsWith(stays)) await startControlPlane(cwd, env);
  }
  const { status, stdout } = spawnSync(process.execPath, ["--test"], { cwd, env, encoding: "utf8" });
  expect({ status, stdout }).toMatchObject({ status: 0 });
});

test("the Dockerfile installs the same packages, and an ordinary user can run the server", { timeout: 900_000 }, () => {
  const target = join(home, "image");
  const dockerfile = readFileSync(join(repository, "Dockerfile"), "utf8");
  const inHere = (text: string): string =>
    text.replaceAll("/packages", join(home, "slipway-packages")).replaceAll("/slipway/", `${target}/`);
  const install = [...dockerfile.matchAll(/^RUN (.*)$/gm)].at(-1)?.[1] ?? "";
  const env = { ...process.env, HOME: home, npm_config_cache: join(home, "cache") };
  const script = `mkdir ${target} && cd ${target} && ${inHere(install)}`;
  expect(spawnSync("sh", ["-ec", script], { env, encoding: "utf8" })).toMatchObject({ status: 0 });
  const [, command = "", ...args] = JSON.parse(/^ENTRYPOINT (.*)$/m.exec(dockerfile)?.[1] ?? "[]");
  const ran = spawnSync(process.execPath, [inHere(command), ...args, "--help"], { encoding: "utf8" });
  expect(ran.stdout).toContain("aggregated API server");
});
