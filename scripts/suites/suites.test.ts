import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { releases } from "../../tests/compat/releases.ts";
import { chooseFiles, chooseSuites } from "./choose.ts";
import { planMinutes } from "./lanes.ts";
import { byOldestPass, describeOwed, recordPass } from "./passes.ts";
import { type Result, runSuites, type Schedule } from "./run-suites.ts";
import { findGaps, type Suite } from "./suite.ts";
import { table } from "./table.ts";

const folder = mkdtempSync(join(tmpdir(), "slipway-suites-"));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

const running = (name: string, code = ""): Suite => ({
  name: `fake-${name}`,
  tier: "long",
  minutes: 0,
  commands: [["-e", code]],
});
const forever = "setInterval(() => {}, 1000)";

async function run(suites: Suite[], schedule: Partial<Schedule> = {}) {
  const results: Result[] = [];
  await runSuites(suites, {
    signal: new AbortController().signal,
    onResult: (each) => results.push(each),
    ...schedule,
  });
  return results;
}

test("every suite has a name of its own, and needs at most 15 minutes", () => {
  expect(new Set(table.map(({ name }) => name)).size).toBe(table.length);
  expect(table.filter(({ minutes }) => minutes > 15)).toEqual([]);
});

test("the plan puts the longest suite into the lane that is free first, and waiting suites beside the others", () => {
  const taking = (minutes: number, waits = false): Suite => ({ ...running("any"), minutes, waits });
  const computing = [taking(2), taking(3), taking(4), taking(5)];
  expect([1, 2, 4].map((cores) => planMinutes(computing, cores))).toEqual([14, 7, 5]);
  expect(planMinutes([...computing, taking(6, true), taking(6, true)], 2)).toBe(7);
  expect(planMinutes([...computing, taking(6, true), taking(6, true), taking(6, true)], 2)).toBe(12);
});

test("CI's two runs leave five of its 30 minutes for set-up", () => {
  const minutesOf = (tier: string): number => planMinutes(chooseSuites(table, [tier]), 2);
  expect(minutesOf("quick") + minutesOf("ci")).toBeLessThanOrEqual(25);
});

test("the release tier fits into two hours on two cores", () => {
  expect(planMinutes(chooseSuites(table, ["release"]), 2)).toBeLessThanOrEqual(120);
});

test("a release has all of CI, both promises, 300 histories, and its samples of the long suites", () => {
  const release = chooseSuites(table, ["release"]);
  expect(release).toEqual(expect.arrayContaining(chooseSuites(table, ["quick", "ci"])));
  expect(release.filter(({ tier }) => tier !== "quick" && tier !== "ci").map(({ name }) => name)).toEqual(
    expect.arrayContaining([
      ...releases.map((_, index) => `kept-${index + 1}`),
      ...["histories-1", "histories-2", "histories-3"],
      ...[
        "install-routes-1",
        "drop-in-2",
        "broken-revisions-1",
        "first-hour",
        "tenants",
        "year-releases",
        "year-losses",
      ],
    ]),
  );
});

test("every long suite names its packages, and every package has a long suite", () => {
  const long = chooseSuites(table, ["long"]);
  expect(long.filter(({ packages }) => packages === undefined)).toEqual([]);
  const all = readdirSync(new URL("../../packages", import.meta.url));
  expect(new Set(long.flatMap(({ packages = [] }) => packages))).toEqual(new Set(all));
});

test("a file without a suite, and a pattern without a file, are errors", () => {
  const changed = table.map((suite) =>
    suite.name === "year-releases" ? { ...suite, files: ["tests/none.pods.ts"] } : suite,
  );
  expect(findGaps(changed)).toEqual([
    "tests/pods/year-releases.pods.ts is in no suite.",
    "The suite year-releases names tests/none.pods.ts, which matches no file.",
  ]);
});

test("a name chooses a suite, its parts or a tier, and a wrong one is refused", () => {
  const some: Suite[] = [running("a-1"), running("a-2"), { ...running("b"), tier: "ci" }];
  expect(chooseSuites(some, ["fake-a"])).toEqual(some.slice(0, 2));
  expect(chooseSuites(some, ["fake-a-2", "ci"])).toEqual(some.slice(1));
  expect(() => chooseSuites(some, ["ci", "fake"])).toThrow('There is no suite "fake"');
});

test("a file gets the needs of its suite, unless it is a unit test", () => {
  expect(chooseFiles(table, ["./tests/pods/year-releases.pods.ts", "-t", "row"]).needs).toContain("pods");
  expect(chooseFiles(table, ["tests/docs.test.ts"]).needs).toBeUndefined();
});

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
  const [result] = await run([{ ...running("go"), needs: ["flux"] }]);
  expect(result).toMatchObject({ verdict: "skipped", skips: [expect.stringContaining("lacks Go")] });
});

test("a command's own count of skips is taken over", async () => {
  const printed = "  2 skipped: it needs helm\n1 passed, 0 failed, 2 skipped";
  const [result] = await run([running("skips", `console.log(${JSON.stringify(printed)})`)]);
  expect(result).toMatchObject({ counts: { skipped: 2 }, skips: ["it needs helm", "it needs helm"] });
});

test("a test that lacks outside data is counted with that reason, and one that -t leaves out is not", async () => {
  const [result] = await run([
    {
      ...chooseFiles(table, ["tests/cel/rules.test.ts", "-t", "an HTTPRoute that"]),
      name: "fake-data",
      env: { SLIPWAY_TEST_DATA: folder },
    },
    running("beside"),
  ]).then((results) => results.filter(({ suite }) => suite.name === "fake-data"));
  expect(result).toMatchObject({ counts: { skipped: 1 }, skips: [expect.stringContaining("SLIPWAY_TEST_DATA")] });
});

test("a suite that does not fit is not started, and one that overruns is stopped", async () => {
  const results = await run([{ ...running("large"), minutes: 1 }, running("endless", forever)], { minutes: 0.01 });
  expect(results).toMatchObject([{ suite: { name: "fake-endless" }, verdict: "stopped", counts: { passed: 0 } }]);
});

test("an interrupt reaches the processes that a suite has started", async () => {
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

test("the oldest pass comes first, and a suite is owed until it passes at this commit", () => {
  vi.stubEnv("XDG_STATE_HOME", folder);
  const [recent, old, damaged] = [running("recent"), running("old"), running("damaged")];
  recordPass(recent, "bbb", new Date("2026-02-01"));
  recordPass(old, "aaa", new Date("2026-01-01"));
  recordPass(damaged, "bbb", new Date("2026-03-01"));
  writeFileSync(join(folder, "slipway/passes/fake-damaged/bbb"), "");
  expect(byOldestPass([recent, old, damaged])).toEqual([damaged, old, recent]);
  expect(describeOwed([recent, old, damaged], "bbb")).toEqual([
    "fake-damaged (0 min) has never passed here",
    "fake-old (0 min) last passed on 2026-01-01 at aaa",
  ]);
});
