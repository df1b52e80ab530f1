import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";

const repository = resolve(import.meta.dirname, "..");
const packages = readdirSync(join(repository, "packages"));
const page = readFileSync(join(repository, "docs/ARCHITECTURE.md"), "utf8");

/** On the page, `apiserver/cluster.ts` stands for `packages/apiserver/src/cluster.ts`. */
const named = (page.match(/(?<=`)[\w-]+\/[\w./-]+(?=`)/g) ?? []).filter((path) =>
  packages.includes(path.split("/")[0] ?? ""),
);

test("every file and folder that the architecture page names exists", () => {
  expect(named).toEqual(expect.arrayContaining(["core/app.ts", "deploy/plan/"]));
  expect(named.filter((path) => !existsSync(join(repository, "packages", path.replace("/", "/src/"))))).toEqual([]);
});

test("NOTICE names every source file that is generated from another project", () => {
  const notice = readFileSync(join(repository, "NOTICE"), "utf8");
  const generated = readdirSync(join(repository, "packages"))
    .flatMap((name) =>
      readdirSync(join(repository, "packages", name, "src"), { recursive: true, encoding: "utf8" }).map(
        (file) => `packages/${name}/src/${file}`,
      ),
    )
    .filter(
      (path) => path.endsWith(".ts") && readFileSync(join(repository, path), "utf8").startsWith("// Written by tools/"),
    );
  expect(generated.length).toBeGreaterThan(4);
  expect(generated.filter((path) => !notice.includes(`${path}\n`))).toEqual([]);
});

test("every file that SECURITY.md and NOTICE name exists", () => {
  const read = (name: string): string => readFileSync(join(repository, name), "utf8");
  const paths = [
    ...(read("SECURITY.md").match(/(?<=`)[\w./-]+\.ts(?=`)/g) ?? []),
    ...(read("NOTICE").match(/\b(?:packages|tests|testbed)\/[\w./-]*\w(?=[,.]?$|,)/gm) ?? []),
  ];
  expect(paths.length).toBeGreaterThan(20);
  const exists = (path: string): boolean =>
    ["", "packages/apiserver/src"].some((folder) => existsSync(join(repository, folder, path)));
  expect(paths.filter((path) => !exists(path))).toEqual([]);
});

test.for(["tests", "tests/kinds"])("the README of %s names each of its folders", (folder) => {
  const text = readFileSync(join(repository, folder, "README.md"), "utf8");
  const folders = readdirSync(join(repository, folder), { withFileTypes: true }).filter(
    (each) => each.isDirectory() && each.name !== "node_modules",
  );
  expect(folders.map(({ name }) => name).filter((name) => !text.includes(`\`${name}\``))).toEqual([]);
});

test("every file that the page on releases names exists", () => {
  const folder = join(repository, "packages/kinds/src/release");
  const files = readFileSync(join(folder, "README.md"), "utf8").match(/(?<=`)[\w./-]+\.ts(?=`)/g) ?? [];
  const exists = (file: string) => ["", "decide", "../definition"].some((each) => existsSync(join(folder, each, file)));
  expect(files).toContain("step.ts");
  expect(files.filter((file) => !exists(file))).toEqual([]);
});
