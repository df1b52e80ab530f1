import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { byOldestPass, describeOwed, findOwed } from "./owed.ts";
import { split } from "./parts.ts";
import { type Pass, readPasses, recordPasses } from "./passes.ts";
import { runRelease } from "./release.ts";
import { findPassed, runAndRecord, withdrawFailed } from "./run-and-record.ts";
import type { Result } from "./run-parts.ts";
import { ScratchRepository } from "./scratch-repository.ts";
import { checksOf, type Suite } from "./suite.ts";
import { renewTimes, saveTimes } from "./times.ts";

let repository: ScratchRepository;
let printed: string;

beforeEach(() => {
  repository = new ScratchRepository({ "packages/p/src/index.ts": "", "docs/page.md": "" });
  printed = "";
  vi.spyOn(process.stdout, "write").mockImplementation((text) => {
    printed += text;
    return true;
  });
});
afterEach(() => vi.restoreAllMocks());

const at = (path: string): string => join(repository.folder, path);
/** The suite notes each of its runs. */
const suite = (name: string, code = "", row: Partial<Suite> = {}): Suite => ({
  name: `fake-release-${name}`,
  tier: "release",
  commands: [["-e", `fs.appendFileSync(${JSON.stringify(at(name))}, "x"); ${code}`]],
  reads: [],
  ...row,
});
const runsOf = (name: string): number => (existsSync(at(name)) ? readFileSync(at(name)).length : 0);
const never = new AbortController().signal;
const release = (tier: Suite[], signal = never) =>
  runRelease(tier.flatMap(checksOf), { signal }, repository.readInputs);
const runLikeCi = (tier: Suite[]) =>
  runAndRecord(
    split(tier.flatMap(checksOf), () => 1),
    { signal: never },
    repository.readInputs,
  );
const edit = (path: string): void => {
  repository.append(path);
  repository.commit();
};
const passOf = (check: string, more: Partial<Pass>): Pass => ({
  ...{ version: 1, check, inputs: "other", commit: "aaa", time: "2026-01-01T00:00:00Z", seconds: 1, skips: [] },
  ...more,
});

test("an interrupted run goes on where it was, an edited page owes nothing, and the product owes all", async () => {
  const waits = `if (!fs.existsSync(${JSON.stringify(at("go"))})) setInterval(() => {}, 1000)`;
  const tier = [suite("short"), suite("long", waits)];
  const interrupt = new AbortController();
  const interrupted = release(tier, interrupt.signal);
  await expect.poll(() => printed.includes("1 passed") && runsOf("long")).toBe(1);
  interrupt.abort();
  expect(await interrupted).toBe(1);
  expect(printed).toMatch(/still owes at \w+:\n +fake-release-long .*\n.* is incomplete\.\n1 passed, 1 failed\n$/);

  writeFileSync(at("go"), "");
  expect(await release(tier)).toBe(0);
  expect(printed).toMatch(/The release tier has passed at \w{8}\./);
  edit("docs/page.md");
  expect(await release(tier)).toBe(0);
  expect([runsOf("short"), runsOf("long")]).toEqual([1, 2]);

  edit("packages/p/src/index.ts");
  expect(await release(tier)).toBe(0);
  repository.git("reset", "--hard", "HEAD~1");
  expect(await release(tier)).toBe(0);
  expect([runsOf("short"), runsOf("long")]).toEqual([2, 3]);
});

test("CI reuses no pass, and a release takes over its passes with their skips", async () => {
  const inCi = suite("ci", "console.log('2 skipped: no data\\n1 passed, 0 failed, 2 skipped')");
  await runLikeCi([inCi]);
  await runLikeCi([inCi]);
  expect(await release([inCi, suite("later")])).toBe(0);
  expect([runsOf("ci"), runsOf("later")]).toEqual([2, 1]);
  expect(printed).toMatch(/\.\n {2}2 skipped: no data\n1 passed, 0 failed, 2 skipped\n$/);
});

test("a suite that fails is owed, even if it has passed with the same inputs before", async () => {
  const flaky = suite("flaky", `if (fs.readFileSync(${JSON.stringify(at("flaky"))}).length > 1) process.exit(3)`);
  await runLikeCi([flaky]);
  await runLikeCi([flaky]);
  expect(await release([suite("fine"), flaky])).toBe(1);
  expect(printed).toMatch(/incomplete\.\n {2}failed: fake-release-flaky\n1 passed, 1 failed\n$/);
});

test("with a context, the suites that need the testbed's node are listed, and the tier is incomplete", async () => {
  vi.stubEnv("SLIPWAY_PODS_CONTEXT", "kind-kind");
  const tier = [suite("fine"), suite("node", "", { needs: ["own-node"] })];
  expect(await release(tier)).toBe(1);
  expect(printed).toMatch(
    /own node, .*: fake-release-node\n {2}The release tier is incomplete\.\n1 passed, 1 failed\n$/,
  );
  expect(await runLikeCi(tier.slice(1))).toMatchObject([{ verdict: "skipped" }]);
  expect(await release(tier)).toBe(1);
  expect([runsOf("fine"), runsOf("node")]).toEqual([1, 0]);
});

test.for(["docs/page.md", "new/untracked.ts"])("a tree with an uncommitted %s is refused", async (path) => {
  repository.append(path);
  await expect(release([suite("any")])).rejects.toThrow("git stash --include-untracked");
  expect(runsOf("any")).toBe(0);
});

test.for(["new.ts", "packages/p/src/index.ts"])("a pass does not count if %s was written meanwhile", async (path) => {
  expect(await release([suite("edit", `fs.writeFileSync(${JSON.stringify(at(`tree/${path}`))}, "")`)])).toBe(1);
  expect(printed).toContain("not recorded");
});

test("a file that fails when it is run by itself is owed again", () => {
  const row: Suite = { name: "files", tier: "ci", files: ["scripts/suites/{inputs,release}.test.ts"] };
  const [checks, inputs] = [checksOf(row), repository.readInputs()];
  recordPasses(
    row,
    checks.map((check) => passOf(check.name, { inputs: inputs.digestOf(check) })),
  );
  const files = checks.map(({ name }, index) => ({ file: name, hasPassed: index === 0 }));
  withdrawFailed([row], [{ files } as unknown as Result], repository.readInputs);
  expect(findOwed(checks, inputs).owed).toEqual(checks.slice(1));
});

test("a run without a clone passes, and says that it keeps no record", async () => {
  vi.stubEnv("GIT_DIR", at("nowhere"));
  expect(await runLikeCi([suite("any")])).toMatchObject([{ verdict: "passed" }]);
  expect(printed).toContain("Passes are not recorded");
});

test("a file passes beside one that fails, and both share the time of their part", () => {
  const row: Suite = { name: "files", tier: "ci" };
  const checks = ["a", "b", "c"].map((name) => ({ suite: row, name, files: [name] }));
  const resultOf = (...passes: boolean[]) =>
    ({
      ...{ part: { suite: row, checks }, verdict: "failed", minutes: 1 },
      files: passes.map((hasPassed, index) => ({ file: "ab"[index], hasPassed, ms: 10_000, skips: [] })),
    }) as unknown as Result;
  expect(findPassed(resultOf(false, true))).toMatchObject([{ check: { name: "b" }, seconds: expect.closeTo(30) }]);
  expect(findPassed(resultOf(true, true))).toEqual([]);
});

test("the oldest pass comes first, and a damaged record is no pass", () => {
  const [recent, old, damaged] = [suite("recent"), suite("old"), suite("damaged")];
  const checks = [recent, old, damaged].flatMap(checksOf);
  const inputs = repository.readInputs();
  recordPasses(recent, [passOf(recent.name, { time: "2026-02-01T00:00:00Z" })]);
  recordPasses(old, [passOf(old.name, {})]);
  appendFileSync(at(`slipway/passes/${damaged.name}.jsonl`), '\n{"version":1,"check');
  expect(describeOwed(byOldestPass(findOwed(checks, inputs).owed))).toEqual([
    "fake-release-damaged (1 min) has no pass here",
    "fake-release-old (1 min) last passed with other inputs, on 2026-01-01 at aaa",
    "fake-release-recent (1 min) last passed with other inputs, on 2026-02-01 at aaa",
  ]);
  recordPasses(damaged, [passOf(damaged.name, {})]);
  expect(readPasses(damaged)).toHaveLength(1);
});

test("the times are renewed from the latest passes, and an estimate stays until all is measured", () => {
  const [first, second] = ["scripts/suites/inputs.test.ts", "scripts/suites/release.test.ts"];
  const files: Suite = { name: "files", tier: "ci", files: [first, second] };
  const cases: Suite = { name: "cases", tier: "long", cases: () => ["1"] };
  const old = { files: { "*": 5, "gone.test.ts": 7 }, gone: { "*": 1 } };
  expect(() => saveTimes([files, cases])).toThrow("Nothing has passed");
  recordPasses(files, [passOf(first, { seconds: 9 }), passOf(first, { seconds: 1.26 })]);
  recordPasses(cases, [passOf("7", { seconds: 2 }), passOf("8", { seconds: 4 })]);
  expect(renewTimes([files, cases], old)).toEqual({ files: { [first]: 1.3, "*": 5 }, cases: { "*": 3 } });
  recordPasses(files, [passOf(second, { seconds: 3 })]);
  expect(renewTimes([files], old)).toEqual({ files: { [first]: 1.3, [second]: 3 } });
});
