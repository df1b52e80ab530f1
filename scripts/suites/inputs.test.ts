import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { Inputs } from "./inputs.ts";
import { createVersions } from "./programs.ts";
import { ScratchRepository } from "./scratch-repository.ts";
import { seedOf } from "./seeds.ts";
import type { Check, Suite } from "./suite.ts";
import { WorkingTree } from "./working-tree.ts";

const files = {
  "package-lock.json": "{}",
  "packages/p/src/index.ts": "",
  "packages/p/src/index.test.ts": 'import "./index.ts";',
  "packages/cli/examples/starter/README.md": "",
  "testbed/src/index.ts": "",
  "vitest.config.ts":
    'setupFiles: ["tests/support/set-up.ts"], isolated: ["tests/a/plain.test.ts"], include: ["tests/**/*.ts"]',
  "scripts/suites/table.ts": "",
  "scripts/suites/times.json": "{}",
  "docs/guide/one.md": "",
  "docs/guide/two.md": "",
  "tests/support/set-up.ts": "",
  "tests/support/deep.ts": "",
  "tests/support/guides.ts":
    'import "./deep.ts"; (name) => read(resolve(import.meta.dirname, "../../docs/guide", name));',
  "tests/support/test-data.ts": "",
  "tests/a/plain.test.ts": 'import "../support/set-up.ts"; import "../support/test-data.ts";',
  "tests/a/guide.e2e.ts": 'import { readGuide } from "../support/guides.ts"; readGuide("one.md");',
  "tests/a/manual.test.ts": 'readdirSync(join(repository, "docs"));',
  "tests/a/fixtures.test.ts":
    'build(join(import.meta.dirname, "modules", name)); toMatchFileSnapshot("../b/golden/a.md");',
  "tests/a/modules/kind.ts": 'import "../../support/deep.ts";',
  "tests/b/golden/a.md": "",
  "tests/a/__snapshots__/plain.test.ts.snap": "",
  "tests/other/unknown.yaml": "",
  "tests/a/unknown.ts": "",
};
const tests = Object.keys(files).filter((path) => /\.(test|e2e)\.ts$/.test(path));
const all = ["index", "plain", "guide", "manual", "fixtures"];

const checkOf = (file: string, row: Partial<Suite> = {}): Check => ({
  suite: { name: "any", tier: "ci", ...row },
  name: file,
  files: [file],
});

/** Returns the short names of the tests whose inputs a change alters. */
function findVoided(repository: ScratchRepository, change: () => void): string[] {
  const digests = (inputs = repository.readInputs()) => tests.map((file) => inputs.digestOf(checkOf(file)));
  const before = digests();
  change();
  return digests().flatMap((digest, index) => (digest === before[index] ? [] : (all[index] ?? "")));
}

test.for<[string, string[]]>([
  ["packages/p/src/index.ts", all],
  ["packages/p/src/new.ts", all],
  ["packages/cli/examples/starter/README.md", all],
  ["package-lock.json", all],
  ["testbed/src/index.ts", all],
  ["tests/support/set-up.ts", all],
  ["tests/other/unknown.yaml", all],
  ["tests/a/unknown.ts", all],
  ["tests/a/__snapshots__/plain.test.ts.snap", ["plain", "guide", "manual", "fixtures"]],
  ["packages/p/src/index.test.ts", ["index"]],
  ["tests/a/plain.test.ts", ["plain"]],
  ["tests/a/new.test.ts", ["manual"]],
  ["tests/support/deep.ts", ["guide", "fixtures"]],
  ["tests/a/modules/kind.ts", ["fixtures"]],
  ["tests/b/golden/a.md", ["fixtures"]],
  ["docs/guide/one.md", ["guide", "manual"]],
  ["docs/guide/two.md", ["manual"]],
  ["scripts/suites/table.ts", []],
  ["scripts/suites/times.json", []],
])("an edit of %s voids the passes of %j", ([path, voided]) => {
  const repository = new ScratchRepository(files);
  expect(findVoided(repository, () => repository.append(path))).toEqual(voided);
});

test("a deleted fixture voids the passes of its tests, and a commit voids none", () => {
  const repository = new ScratchRepository(files);
  expect(findVoided(repository, () => rmSync(join(repository.path, "tests/b/golden/a.md")))).toEqual([
    "manual",
    "fixtures",
  ]);
  expect(findVoided(repository, () => repository.commit())).toEqual([]);
});

test("the test data counts for the tests that read it, by its content", () => {
  const repository = new ScratchRepository(files);
  const use = (name: string, text: string) => () => {
    mkdirSync(join(repository.folder, name, "crds"), { recursive: true });
    writeFileSync(join(repository.folder, name, "crds/a.yaml"), text);
    vi.stubEnv("SLIPWAY_TEST_DATA", join(repository.folder, name));
  };
  const changes = [use("here", "a"), use("here", "b"), use("moved", "b")];
  expect(changes.map((change) => findVoided(repository, change))).toEqual([["plain"], ["plain"], []]);
});

test("each setting of a check is among its inputs", () => {
  const repository = new ScratchRepository(files);
  const digestOf = (row: Partial<Suite>, name = "1") =>
    repository.readInputs().digestOf({ ...checkOf("tests/a/plain.test.ts", row), name });
  const [onPods, onNode] = [{ needs: ["pods"] }, { needs: ["own-node", "pods"] }] as const;
  const digests = [{}, { tag: "ci" } as const, { env: { ANY: "1" } }, onPods, onNode].map((row) => digestOf(row));
  vi.stubEnv("SLIPWAY_PODS_CONTEXT", "kind");
  expect([digestOf({ name: "renamed", tier: "long" }), digestOf(onNode)]).toEqual([digests[0], digests[4]]);
  digests.push(digestOf({}, "2"), digestOf(onPods));
  digests.push(
    new Inputs(repository.readTree(), () => ["other programs"]).digestOf({ ...checkOf(tests[1] ?? ""), name: "1" }),
  );
  vi.stubEnv("SLIPWAY_SEED", "987654");
  digests.push(digestOf({}));
  expect(new Set(digests).size).toBe(9);
});

test("a command depends on every file, unless its row says what it reads", () => {
  const repository = new ScratchRepository(files);
  const digestOf = (row: Partial<Suite>) =>
    repository.readInputs().digestOf({ ...checkOf("any", { commands: [], ...row }), files: [] });
  const before = [digestOf({}), digestOf({ reads: [] })];
  repository.append("docs/guide/two.md");
  expect([digestOf({}) === before[0], digestOf({ reads: [] }) === before[1]]).toEqual([false, true]);
});

test("another version of a program shows, and Chromium's only for its suites", { tags: "shell" }, () => {
  const { folder } = new ScratchRepository(files);
  const install = (name: string, version: number) => {
    writeFileSync(join(folder, name), `#!/bin/sh\necho ${name} ${version} "$@"\n`, { mode: 0o755 });
    return createVersions();
  };
  vi.stubEnv("PATH", folder).stubEnv("SLIPWAY_HELM", "").stubEnv("SLIPWAY_CHROMIUM", "");
  expect(install("helm", 3)([]).join()).toMatch(new RegExp(`${process.version}.*helm 3`));
  expect(install("kubectl", 1)([], "kind").join()).toContain("version --context=kind");
  expect(install("chromium", 150)([]).join()).not.toContain("chromium");
  expect(install("chromium", 151)(["chromium"]).join()).toContain("chromium 151");
});

test("the long tier's seed follows the product, and not its tests or pages", () => {
  const repository = new ScratchRepository(files);
  const seeds = ["docs/guide/one.md", "tests/a/plain.test.ts", "packages/p/src/index.ts"].map((path) => {
    repository.append(path);
    return seedOf(repository.readTree());
  });
  expect([seeds[0] === seeds[1], seeds[1] === seeds[2]]).toEqual([true, false]);
  expect(seeds.filter((seed) => !(seed >= 1 && seed <= 2 ** 30))).toEqual([]);
});

test("in this repository, the fixtures with computed paths count for their tests, and one test does not for another", () => {
  const tree = new WorkingTree();
  const counts = (path: string, test: string) =>
    tree.reachedFrom([`tests/${test}`]).has(path) || tree.digestWith([path]) === tree.digestWith([]);
  expect([
    counts("tests/examples/__snapshots__/objects.test.ts.snap", "examples/objects.test.ts"),
    counts("tests/cli/golden/synth-problems-core.txt", "cli/synth-problems.test.ts"),
    counts("tests/cli/golden/shop.md", "cli/kinds-schemas.test.ts"),
    counts("tests/cluster/serve/cozystack-api.yaml", "cluster/serve/guides.cluster.ts"),
    counts("docs/guide/upgrade-a-chart.md", "pods/chart-guide.pods.ts"),
  ]).not.toContain(false);
  for (const path of ["tests/pods/drains.pods.ts", "docs/upgrading.md"])
    for (const test of ["pods/chart-guide.pods.ts", "compat/kept/api.e2e.ts"])
      expect(counts(path, test), path).toBe(false);
});
