import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { findChanged } from "./changed-suites.ts";
import { currentCommit, seedOf } from "./commit.ts";
import { recordPass } from "./passes.ts";
import { runRelease } from "./release.ts";
import type { Suite } from "./suite.ts";
import { table } from "./table.ts";

let folder: string;
let printed: string;

const git = (...args: string[]) =>
  execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...args], { stdio: "pipe" });

function write(path: string): void {
  mkdirSync(dirname(join(folder, "tree", path)), { recursive: true });
  writeFileSync(join(folder, "tree", path), "more\n", { flag: "a" });
}

function commit(path: string): string {
  write(path);
  git("add", "--all");
  git("commit", "--no-gpg-sign", "--message", path);
  return currentCommit();
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "slipway-release-"));
  vi.stubEnv("XDG_STATE_HOME", folder);
  vi.stubEnv("GIT_DIR", join(folder, "git")).stubEnv("GIT_WORK_TREE", join(folder, "tree"));
  vi.stubEnv("GIT_INDEX_FILE", undefined);
  mkdirSync(join(folder, "tree"));
  git("init");
  commit("README.md");
  printed = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const at = (path: string): string => JSON.stringify(join(folder, path));
/** The suite notes each of its runs. */
const suite = (name: string, code = ""): Suite => ({
  name: `fake-release-${name}`,
  tier: "release",
  minutes: 0,
  commands: [["-e", `fs.appendFileSync(${at(name)}, "x"); ${code}`]],
});
const runsOf = (name: string): number => (existsSync(join(folder, name)) ? readFileSync(join(folder, name)).length : 0);
const release = (tier: Suite[], signal = new AbortController().signal) => runRelease(tier, [], { signal });

test("an interrupted run goes on where it was, and another commit starts anew", async () => {
  const tier = [suite("short"), suite("long", `if (!fs.existsSync(${at("go")})) setInterval(() => {}, 1000)`)];
  const interrupt = new AbortController();
  const interrupted = release(tier, interrupt.signal);
  await expect.poll(() => printed.includes("1 passed") && runsOf("long")).toBe(1);
  interrupt.abort();
  expect(await interrupted).toBe(1);
  const first = currentCommit();
  expect(printed).toContain(`still owes at ${first}: fake-release-long\n1 passed, 1 failed\n`);

  writeFileSync(join(folder, "go"), "");
  expect(await release(tier)).toBe(0);
  expect(printed).toContain(`The release tier has passed at ${first}.`);
  expect([runsOf("short"), runsOf("long")]).toEqual([1, 2]);

  commit("README.md");
  expect(await release(tier)).toBe(0);
  git("reset", "--hard", first);
  expect(await release(tier)).toBe(0);
  expect([runsOf("short"), runsOf("long")]).toEqual([2, 3]);
});

test("a run that goes on also counts the skips of the suites that have passed before", async () => {
  const tier = [suite("earlier"), suite("later")];
  recordPass(suite("earlier"), currentCommit(), new Date(), ["no data", "no data"]);
  recordPass(suite("later"), "another", new Date(), ["no helm"]);
  expect(await release(tier)).toBe(0);
  expect(printed).toMatch(/\.\n {2}2 skipped: no data\n1 passed, 0 failed, 2 skipped\n$/);
});

test("a suite that fails or is skipped stays owed", async () => {
  const path = join(folder, "bin");
  mkdirSync(path);
  const realGit = execFileSync("sh", ["-c", "command -v git"], { encoding: "utf8" }).trim();
  writeFileSync(join(path, "git"), `#!/bin/sh\nexec '${realGit}' "$@"\n`, { mode: 0o755 });
  vi.stubEnv("PATH", path).stubEnv("KUBEBUILDER_ASSETS", "");
  expect(await release([suite("fine"), { ...suite("go"), needs: ["flux"] }])).toBe(1);
  expect(printed).toMatch(
    /still owes at \w+: fake-release-go\n {2}1 skipped: .*lacks Go.*\n1 passed, 1 failed, 1 skipped\n$/,
  );
  expect(await release([suite("fine"), suite("bad", "process.exit(3)")])).toBe(1);
  expect(printed).toMatch(/still owes at \w+: fake-release-bad\n {2}failed: fake-release-bad\n0 passed, 1 failed\n$/);
});

test.for(["README.md", "new/untracked.ts"])("a tree with an uncommitted %s is refused", async (path) => {
  write(path);
  await expect(release([suite("any")])).rejects.toThrow("git stash --include-untracked");
  expect(runsOf("any")).toBe(0);
});

test("a pass does not count if the tree has changed meanwhile", async () => {
  expect(await release([suite("edit", `fs.writeFileSync(${at("tree/new.ts")}, "")`)])).toBe(1);
  expect(printed).toContain("not recorded");
});

test("a long suite is named if its packages or its files have changed since its pass, or else since the release", () => {
  const files = ["scripts/suites/release.test.ts"];
  const long = (name: string, ...packages: string[]): Suite => ({ name, tier: "long", minutes: 1, packages });
  const [passed, dirty, elsewhere] = [long("passed", "a"), long("dirty", "a"), long("elsewhere", "a")];
  const suites = [passed, dirty, elsewhere, long("never", "b", "a"), { ...long("other", "b"), files }];
  const released = currentCommit();
  const names = (since = released) => findChanged(suites, since).map(({ name }) => name);
  commit("packages/a/src/index.test.ts");
  commit("packages/ab/src/index.ts");
  expect(names()).toEqual([]);

  const changed = commit("packages/a/src/index.ts");
  recordPass(passed, changed, new Date());
  recordPass(dirty, `${changed}+123456`, new Date());
  recordPass(elsewhere, "0123abcd", new Date());
  expect(names()).toEqual(["dirty", "elsewhere", "never"]);
  expect(names("0123abcd")).toEqual(["dirty", "elsewhere", "never", "other"]);
  commit(files[0] ?? "");
  expect(names()).toContain("other");
  commit("packages/a/package.json");
  expect(names()).toContain("passed");
});

test("the commit decides the seed, which is positive and far below 2^31", () => {
  expect(["00000000", "058bfac0", "058bfac0+123456", "ffffffff"].map(seedOf)).toEqual([
    1,
    93_059_777,
    93_059_777,
    2 ** 30,
  ]);
});

test("the release tier plays the same histories at every commit, and the long tier fresh ones", () => {
  const seedsOf = (tier: Suite["tier"]) =>
    table
      .filter((each) => each.tier === tier && /histories|simulation/.test(each.name))
      .map(({ env }) => (typeof env === "function" ? env() : env)?.SLIPWAY_SEED);
  const explored = seedsOf("long");
  commit("README.md");
  expect(seedsOf("release")).toEqual(["1", "101", "201", "1"]);
  expect(explored).not.toEqual([]);
  expect(seedsOf("long").filter((seed) => explored.includes(seed))).toEqual([]);
});
