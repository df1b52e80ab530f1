import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releases } from "../../tests/compat/releases.ts";
import { root } from "../setup.mjs";
import { chooseChecks, chooseFiles, chooseSuites } from "./choose.ts";
import { planMinutes } from "./lanes.ts";
import { split, splitForCores } from "./parts.ts";
import { checksOf, findFiles, findGaps, type Suite } from "./suite.ts";
import { table } from "./table.ts";

const planOf = (tier: string): number => planMinutes(splitForCores(chooseChecks(table, [tier]), 2), 2);
const suiteOf = (name: string): Suite => chooseSuites(table, [name])[0] as Suite;
const withCases = (name: string, cases: string, more: Partial<Suite> = {}): Suite => ({
  name,
  tier: "long",
  cases: () => [...cases],
  ...more,
});
const inSeconds = (minutes: Record<string, number>) =>
  Object.fromEntries(Object.entries(minutes).map(([name, each]) => [name, each * 60]));

test("every suite has a name of its own, and the table has no gap", () => {
  expect(new Set(table.map(({ name }) => name)).size).toBe(table.length);
  expect(findGaps(table)).toEqual([]);
});

test("by the measured times, CI's two runs leave five of its 60 minutes for set-up", () => {
  const times = JSON.parse(readFileSync(join(root, "scripts/suites/times.json"), "utf8"));
  const unmeasured = chooseSuites(table, ["quick", "ci"]).filter(({ name }) => times[name]?.["*"] !== undefined);
  expect(unmeasured.map(({ name }) => name)).toEqual([]);
  expect(planOf("quick") + planOf("ci")).toBeLessThanOrEqual(55);
});

test("a release takes at most two hours beyond CI", () => {
  const own = table.filter(({ tier }) => tier === "release").flatMap(checksOf);
  expect(planMinutes(splitForCores(own, 2), 2)).toBeLessThanOrEqual(120);
});

test("a suite is cut in its order, and only a single check exceeds the limit", () => {
  const times = { s: inSeconds({ a: 1, b: 2, c: 9, d: 1, "*": 3 }) };
  const parts = split(checksOf(withCases("s", "abcdef")), () => 4, times);
  expect(parts.map(({ name, checks, minutes }) => `${name} ${checks.map(({ name }) => name)} ${minutes}`)).toEqual([
    "s-1 a,b 3",
    "s-2 c 9",
    "s-3 d,e 4",
    "s-4 f 3",
  ]);
  expect(split(checksOf(withCases("s", "ab")), () => 4, times)).toMatchObject([{ name: "s" }]);
});

test("the plan puts the longest part into the lane that is free first, and waiting parts beside the others", () => {
  const times = { computes: inSeconds({ a: 2, b: 3, c: 4, d: 5 }), waits: inSeconds({ "*": 6 }) };
  const plan = (cores: number, waiting = "") => {
    const suites = [withCases("computes", "abcd"), withCases("waits", waiting, { waits: true })];
    return planMinutes(
      split(suites.flatMap(checksOf), () => 0, times),
      cores,
    );
  };
  expect([plan(1), plan(2), plan(4), plan(2, "ab"), plan(2, "abc")]).toEqual([14, 7, 5, 7, 12]);
});

test("a release has all of CI, both promises for each earlier release, and the same 300 histories every time", () => {
  expect(chooseSuites(table, ["release"])).toEqual(expect.arrayContaining(chooseSuites(table, ["quick", "ci"])));
  const namesIn = (suite: string) =>
    chooseChecks(table, ["release"], ["1"]).flatMap((check) => (check.suite.name === suite ? check.name : []));
  expect(namesIn("kept")).toEqual(releases);
  expect(namesIn("histories")).toEqual(Array.from({ length: 300 }, (_, index) => `${index + 1}`));
  for (const suite of ["install", "drop-in", "broken-revisions", "first-hour", "tenants", "year-releases"])
    expect(namesIn(suite), suite).not.toEqual([]);
});

test("a file without a suite, and a pattern without a file, are errors", () => {
  const changed = table.map((suite) =>
    suite.name === "year-releases" ? { ...suite, files: ["tests/none.pods.ts"] } : suite,
  );
  expect(findGaps(changed)).toEqual([
    "tests/pods/year-releases.pods.ts is in no suite that runs it whole.",
    "The suite year-releases names tests/none.pods.ts, which matches no file.",
  ]);
});

test.for([{ tier: "release" }, { tag: "ci" }] as const)("a plain test file must not leave CI by %o", (change) => {
  const changed = table.map((suite) => (suite.name === "replay" ? { ...suite, ...change } : suite));
  expect(findGaps(changed)).toEqual(["tests/replay/recordings.test.ts is in no suite that CI runs whole."]);
});

test("a suite whose tests are skipped in a context needs the testbed's own node", () => {
  const isSkipped = (file: string) => /(skipIf|runIf)\(.*namedContext/.test(readFileSync(join(root, file), "utf8"));
  const onPods = table.filter(({ needs }) => needs?.includes("pods"));
  const skipped = onPods.filter(({ files = [] }) => findFiles(files).some(isSkipped));
  expect(skipped).toContain(suiteOf("tenants"));
  expect(skipped.filter(({ needs }) => !needs?.includes("own-node"))).toEqual([]);
});

test("a name chooses a suite or a tier, and a wrong one is refused", () => {
  const some = [withCases("a", "x"), withCases("b", "x"), withCases("c", "x", { tier: "ci" })];
  expect(chooseSuites(some, ["b", "ci"])).toEqual(some.slice(1));
  expect(() => chooseSuites(some, ["ci", "d"])).toThrow('There is no suite "d"');
});

test("cases are chosen only of a suite that is named, and a wrong one is refused", () => {
  const some = [withCases("a", "xyz")];
  expect(chooseChecks(some, ["a"], ["z", "x"])).toMatchObject([{ name: "x" }, { name: "z" }]);
  expect(chooseChecks(some, ["a", "long"], ["z"])).toHaveLength(3);
  expect(() => chooseChecks(some, ["a"], ["w"])).toThrow('has no case "w". SLIPWAY_CASES takes x,y,z.');
});

test("a mistyped file beside a right one is refused", () => {
  expect(() => chooseFiles(table, ["nearest.test.ts", "naerest.test.ts"])).toThrow("no test file naerest.test.ts");
});

test("a file gets the needs of its suite, unless it is a unit test", () => {
  const [file] = suiteOf("year-releases").files ?? [];
  expect(chooseFiles(table, [`./${file}`, "-t", "row"]).suite.needs).toContain("pods");
  expect(chooseFiles(table, ["tests/any.test.ts"]).suite.needs).toBeUndefined();
});
