import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import type { Part } from "./parts.ts";
import { type Result, runParts, type Schedule } from "./run-parts.ts";
import { checksOf, type Suite } from "./suite.ts";

const folder = mkdtempSync(join(tmpdir(), "slipway-suites-"));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

function partOf(name: string, row: Partial<Suite>): Part {
  const suite: Suite = { name: `fake-${name}`, tier: "long", ...row };
  return { name: suite.name, suite, checks: checksOf(suite), minutes: 0 };
}
const running = (name: string, code = "", row: Partial<Suite> = {}) =>
  partOf(name, { commands: [["-e", code]], ...row });
const forever = "setInterval(() => {}, 1000)";

async function run(parts: Part[], schedule: Partial<Schedule> = {}) {
  const results: Result[] = [];
  await runParts(parts, { signal: new AbortController().signal, onResult: (each) => results.push(each), ...schedule });
  return results;
}

/** Beside another part, it prints into its log. */
async function runQuietly(part: Part) {
  return (await run([part, running("beside")])).find((result) => result.part === part);
}

test.for([
  ["", "passed", 1, 0],
  ["process.exit(3)", "failed", 0, 1],
  ["process.kill(process.pid, 'SIGKILL')", "failed", 0, 1],
  ["console.log('7 passed, 0 failed')", "passed", 7, 0],
  ["console.log('7 passed, 2 failed')", "failed", 7, 2],
  ["console.log('7 passed, 0 failed'); process.exitCode = 1", "failed", 7, 1],
  ["console.log('0 passed, 0 failed')", "failed", 0, 1],
] as const)("the command %j has %s", async ([code, verdict, passed, failed]) => {
  expect(await run([running("one", code)])).toMatchObject([{ verdict, counts: { passed, failed } }]);
});

test("a suite that the machine cannot have is skipped with the cause", async () => {
  vi.stubEnv("PATH", "").stubEnv("KUBEBUILDER_ASSETS", "");
  const [result] = await run([running("go", "", { needs: ["flux"] })]);
  expect(result).toMatchObject({ verdict: "skipped", skips: [expect.stringContaining("lacks Go")] });
});

test("a command's own count of skips is taken over", async () => {
  const printed = "  2 skipped: it needs helm\n1 passed, 0 failed, 2 skipped";
  const [result] = await run([running("skips", `console.log(${JSON.stringify(printed)})`)]);
  expect(result).toMatchObject({ counts: { skipped: 2 }, skips: ["it needs helm", "it needs helm"] });
});

test("a test that lacks outside data is counted with that reason, and one that -t leaves out is not", async () => {
  const part = partOf("data", { files: ["tests/cel/rules.test.ts"], env: { SLIPWAY_TEST_DATA: folder } });
  const result = await runQuietly({ ...part, args: ["-t", "an HTTPRoute that"] });
  expect(result).toMatchObject({ counts: { skipped: 1 }, skips: [expect.stringContaining("SLIPWAY_TEST_DATA")] });
});

test("a suite whose mark no test has fails, and those tests do not count as skipped", async () => {
  const result = await runQuietly(partOf("mark", { files: ["packages/cli/src/output/shell.test.ts"], tag: "ci" }));
  expect(result).toMatchObject({ verdict: "failed", skips: [], files: [] });
});

test("a part that does not fit is not started, and one that overruns is stopped", async () => {
  const results = await run([{ ...running("large"), minutes: 1 }, running("endless", forever)], { minutes: 0.01 });
  expect(results).toMatchObject([{ part: { name: "fake-endless" }, verdict: "stopped", counts: { passed: 0 } }]);
});

test("an interrupt reaches the processes that a part has started", async () => {
  const file = join(folder, "state");
  const note = (text: string) => `fs.writeFileSync(${JSON.stringify(file)}, "${text}")`;
  const inner = `process.on("SIGTERM", () => { ${note("ended")}; process.exit() }); ${note("runs")}; ${forever}`;
  const stop = new AbortController();
  const outer = running("parent", `child_process.spawn(process.execPath, ["-e", ${JSON.stringify(inner)}])`);
  const results = run([outer], { signal: stop.signal });
  await expect.poll(() => existsSync(file)).toBe(true);
  stop.abort();
  expect(await results).toMatchObject([{ verdict: "stopped" }]);
  await expect.poll(() => readFileSync(file, "utf8")).toBe("ended");
});
