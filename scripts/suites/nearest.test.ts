import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { changedSince } from "./commit.ts";
import { findNearest } from "./nearest.ts";
import { ScratchRepository } from "./scratch-repository.ts";
import type { Suite } from "./suite.ts";
import { WorkingTree } from "./working-tree.ts";

const usesKinds = 'import "@slipway/kinds";';
const tiers: Record<string, Record<string, string>> = {
  quick: {
    "packages/cli/src/plan.test.ts": usesKinds,
    "packages/kinds/src/release/waves.test.ts": 'import "./waves.ts";',
    "packages/kinds/src/take-over/plan.test.ts": 'import "./plan.ts";',
    "tests/manual.test.ts": 'read("docs/page.md")',
  },
  ci: {
    "tests/cli/status.test.ts": usesKinds,
    "tests/cli/take-over.test.ts": usesKinds,
    "tests/kinds/render/reads.test.ts": usesKinds,
    "tests/kinds/release/stops.test.ts": `${usesKinds} import "../scene.ts";`,
    "tests/kinds/release/waves.test.ts": usesKinds,
  },
  long: { "tests/kinds/release/waves.cluster.ts": usesKinds },
};
const files = {
  "packages/kinds/package.json": JSON.stringify({ exports: { ".": { "slipway-source": "./src/index.ts" } } }),
  "packages/kinds/src/index.ts": 'export { waves } from "./release/waves.ts";',
  "packages/kinds/src/release/waves.ts": "",
  "packages/kinds/src/take-over/plan.ts": "",
  "tests/kinds/scene.ts": "",
  "docs/page.md": "",
  ...Object.assign({}, ...Object.values(tiers)),
};
const checks = Object.entries(tiers).flatMap(([tier, tests]) =>
  Object.keys(tests).map((name) => ({ suite: { name: tier, tier } as Suite, name, files: [name] })),
);

test.for<[string, string[]]>([
  [
    "packages/kinds/src/release/waves.ts",
    [
      "packages/kinds/src/release/waves.test.ts",
      "tests/kinds/release/waves.test.ts",
      "tests/kinds/release/stops.test.ts",
      "tests/kinds/render/reads.test.ts",
      "packages/cli/src/plan.test.ts",
    ],
  ],
  ["tests/kinds/release/waves.cluster.ts", ["tests/kinds/release/waves.cluster.ts"]],
  ["tests/kinds/scene.ts", ["tests/kinds/release/stops.test.ts"]],
  ["docs/page.md", ["tests/manual.test.ts"]],
])("the tests that are nearest to %s come first", ([path, nearest]) => {
  const tree = new ScratchRepository(files).readTree();
  expect(findNearest(checks, [path], tree).map(({ name }) => name)).toEqual(nearest);
});

test("a test of another package is near if it is named like the changed folder", () => {
  const nearest = findNearest(
    checks,
    ["packages/kinds/src/take-over/plan.ts"],
    new ScratchRepository(files).readTree(),
  );
  expect(nearest.slice(0, 2)).toMatchObject([
    { name: "packages/kinds/src/take-over/plan.test.ts" },
    { name: "tests/cli/take-over.test.ts" },
  ]);
});

test("among the tests of a folder, those that quote the changed file's name come first", () => {
  const repository = new ScratchRepository({ ...files, "tests/cli/take-over.test.ts": 'run("delete shop");' });
  const [first] = findNearest(checks, ["packages/cli/src/commands/delete.ts"], repository.readTree());
  expect(first?.name).toBe("tests/cli/take-over.test.ts");
});

test("a deleted file leads to the tests that still name it", () => {
  const { path } = new ScratchRepository(files);
  rmSync(join(path, "docs/page.md"));
  const nearest = findNearest(checks, ["docs/page.md"], new WorkingTree(path, ["docs/page.md"]));
  expect(nearest).toMatchObject([{ name: "tests/manual.test.ts" }]);
});

test("a change is what has been committed, edited or added since the histories parted", () => {
  const repository = new ScratchRepository(files);
  repository.git("checkout", "-b", "theirs");
  repository.append("theirs.ts");
  repository.commit();
  repository.git("checkout", "-b", "mine", "HEAD~1");
  repository.append("committed.ts");
  repository.commit();
  repository.append("docs/page.md");
  repository.append("new.ts");
  expect(changedSince("theirs")).toEqual(["committed.ts", "docs/page.md", "new.ts"]);
  expect(() => changedSince("origin/main")).toThrow(/no commit origin\/main .* changed HEAD~1/);
});
