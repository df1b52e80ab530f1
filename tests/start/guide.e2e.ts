import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdir, readdir, rm, symlink } from "node:fs/promises";
import { delimiter, join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findProgram } from "../support/find-program.ts";
import { type Block, blocksInClone, blocksOf, isPrinted, readGuide } from "../support/guide-blocks.ts";
import { installedCopy } from "./installed-copy.ts";

const repository = resolve(import.meta.dirname, "../..");

/** Blocks that start something which stays: how they are run here, and what is said when it is ready. */
const servers: Readonly<Record<string, { readonly command: string; readonly ready: string }>> = {
  "npm start": { command: "npm start -- --port 0", ready: "kubectl get" },
  "node examples/api-server/dist/server.js": {
    command: "node examples/api-server/dist/server.js 0",
    ready: "Widgets on",
  },
  "node examples/api-server/dist/books.js library.db": {
    command: "node examples/api-server/dist/books.js library.db 0",
    ready: "Books on",
  },
};

test("what is printed is compared, but for widths and ages", () => {
  const printed = "NAME   AGE\na      5s\n...\nz      5s\n";
  expect(isPrinted(printed, "NAME AGE\na    0s\nb 1s\nc 1s\nz    12s\n")).toBe(true);
  expect(isPrinted(printed, "NAME AGE\na    0s\nz    12s\n")).toBe(true);
  expect(isPrinted(printed, "NAME AGE\na    0s\nx    12s\n")).toBe(false);
  expect(isPrinted(printed, "NAME AGE\na    0s\nz    12s\nand more\n")).toBe(false);
  expect(isPrinted("a.b\n", "acb\n")).toBe(false);
});

/** Ctrl-C; resolves to the exit code. */
async function interrupt(child: ChildProcess): Promise<unknown> {
  if (child.pid === undefined) throw new Error("it was not started");
  const ended = new Promise((done) => child.once("exit", done));
  process.kill(-child.pid, "SIGINT");
  return ended;
}

/** The only programs of the guides that npm does not install. */
const programs = new Map(["kubectl", "helm"].map((name) => [name, findProgram(name)]));

function isMissing(text: string): boolean {
  return [...programs].some(([name, program]) => program === undefined && new RegExp(`\\b${name}\\b`).test(text));
}

const guides = (await readdir(join(repository, "docs/guide")))
  .filter((name) => name.endsWith(".md") && blocksOf(readGuide(name)).length > 0)
  .filter((name) => name !== "set-up.md") // the guides that refer to it run its blocks
  .filter((name) => name !== "offer-a-chart.md") // every step needs helm: see tests/cluster/flux.cluster.ts
  .filter((name) => !["deploy-a-chart.md", "take-over-an-application.md"].includes(name)) // likewise: see inputs.e2e.ts
  .filter((name) => name !== "upgrade-a-chart.md") // see tests/pods/chart-guide.pods.ts
  .filter((name) => name !== "back-up-and-restore.md") // it starts from a kind: see kind-operations.e2e.ts
  .filter((name) => name !== "publish-with-gitops.md") // see tests/gitops
  .sort();

describe.for(guides)("docs/guide/%s", (guide) => {
  let copy: string;
  let server: ChildProcess | undefined;
  let path: string;
  /** A block relies on those before it. */
  let failed: string | undefined;

  beforeAll(async () => {
    copy = await installedCopy();
    path = process.env.PATH ?? "";
    await mkdir(join(copy, ".bin"));
    path = `${join(copy, ".bin")}${delimiter}${path}`;
    for (const [name, program] of programs) {
      if (program?.includes("/") === true) await symlink(resolve(program), join(copy, ".bin", name));
    }
  });
  afterAll(async () => {
    const isRunning = server?.exitCode === null && server.signalCode === null;
    if (isRunning && server?.pid !== undefined) process.kill(-server.pid, "SIGKILL");
    await rm(copy, { recursive: true, force: true });
  });

  /** As in one shell: what a block exports is there for the next one. */
  function run(text: string): { readonly code: number | null; readonly output: string } {
    const state = join(copy, ".state");
    const script = `[ -f ${state} ] && . ${state}\nset -e\ntrap 'export -p > ${state}' EXIT\n${text}`;
    const { status, stdout } = spawnSync("bash", ["-c", `{\n${script}\n} 2>&1`], {
      cwd: copy,
      encoding: "utf8",
      env: { ...process.env, PATH: path, HOME: join(copy, ".home") },
      timeout: 120_000,
    });
    return { code: status, output: stdout };
  }

  /** What stays is one program at a time: the reader has stopped the one before it. */
  async function start({ command, ready }: { readonly command: string; readonly ready: string }): Promise<void> {
    if (server !== undefined) expect(await interrupt(server)).toBe(0);
    const child = spawn("bash", ["-c", `exec ${command} 2>&1`], {
      cwd: copy,
      env: { ...process.env, PATH: path },
      stdio: ["ignore", "pipe", "inherit"],
      detached: true,
    });
    server = child;
    let output = "";
    return new Promise((done, reject) => {
      child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
        output += chunk;
        if (output.includes(ready)) done();
      });
      child.once("error", reject);
      child.once("exit", (code) => reject(new Error(`ended with ${code}:\n${output}`)));
    });
  }

  async function attempt({ text, isRefused, printed }: Block): Promise<void> {
    const stays = servers[text.trim()];
    if (stays !== undefined) return start(stays);
    const { code, output } = run(text);
    expect(isRefused ? code !== 0 : code === 0, output).toBe(true);
    if (printed !== undefined && !isPrinted(printed, output)) expect(output).toBe(printed);
  }

  const blocks = blocksInClone(guide);

  for (const block of blocks) {
    test.skipIf(isMissing(block.text))(`block ${block.title}`, async () => {
      expect(failed, "an earlier block has failed").toBeUndefined();
      failed = block.title;
      await attempt(block);
      failed = undefined;
    });
  }

  test("what stays ends on Ctrl-C", async () => {
    if (server === undefined) throw new Error("the guide has started nothing");
    expect(await interrupt(server)).toBe(0);
  });
});
