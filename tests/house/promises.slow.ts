/** Looks for promises that nobody waits for. Biome does not follow a call into another package of the workspace. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { afterAll, beforeAll, expect, test } from "vitest";
import { repository } from "./planted.ts";

interface Report {
  readonly number_of_files: number;
  readonly diagnostics: readonly {
    readonly filename: string;
    readonly code?: string;
    readonly message: string;
    readonly labels: readonly { readonly span: { readonly line: number } }[];
  }[];
}

const read = (path: string): string => readFileSync(join(repository, path), "utf8");
const planted = { path: "packages/cli/src/planted.test.ts", text: read("tools/planted-promises.ts") };
const sources = globSync(["{packages/*,testbed}/src/**/*.ts"], { cwd: repository });
/** The dashboard's page has compiler settings of its own, and Biome checks its promises. */
const linted = [...sources.filter((path) => !/^packages\/dashboard\/src\/(?!server\/)/.test(path)), planted.path];

let folder: string;
let found: string[];

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

// Oxlint takes the nearest tsconfig.json, and a package's leaves out its tests. So it gets a copy with one for all files.
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "slipway-promises-"));
  const withoutExcuses = (text: string): string => text.replace(/(?:es|ox)lint-disable/g, "");
  for (const path of sources) write(path, withoutExcuses(read(path)));
  write(planted.path, withoutExcuses(planted.text));
  write("package.json", '{ "type": "module" }');
  write("tsconfig.base.json", read("tsconfig.base.json"));
  const { compilerOptions } = JSON.parse(read("tsconfig.test.json"));
  write("tsconfig.json", JSON.stringify({ extends: "./tsconfig.base.json", compilerOptions, files: linted }));
  symlinkSync(join(repository, "node_modules"), join(folder, "node_modules"), "junction");

  const tools = join(repository, "tools/node_modules");
  const rules = ["--allow=all", "--deny=typescript/no-floating-promises", "--deny=typescript/no-misused-promises"];
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [join(tools, "oxlint/bin/oxlint"), "--type-aware", "--format=json", ...rules, ...linted],
    {
      cwd: folder,
      encoding: "utf8",
      env: { ...process.env, PATH: join(tools, ".bin") + delimiter + process.env.PATH },
    },
  );
  expect(stdout, stderr).toMatch(/^\{/);
  const report: Report = JSON.parse(stdout);
  expect(report.number_of_files).toBe(linted.length);
  found = report.diagnostics.map(
    ({ filename, labels, code, message }) => `${filename}:${labels[0]?.span.line} ${code ?? message}`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

test("each planted promise is found", () => {
  const wanted = planted.text.split("\n").flatMap((line, index) => {
    const rule = / \/\/ (no-[a-z]+-promises)$/.exec(line)?.[1];
    return rule === undefined ? [] : `${planted.path}:${index + 1} typescript(${rule})`;
  });
  expect(wanted).not.toEqual([]);
  expect(found.filter((line) => line.startsWith(planted.path)).sort()).toEqual(wanted.sort());
});

test("every other promise is waited for", () => {
  expect(found.filter((line) => !line.startsWith(planted.path))).toEqual([]);
});
