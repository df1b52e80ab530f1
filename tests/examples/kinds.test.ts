import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { main } from "@slipway/cli";
import { beforeAll, expect, test } from "vitest";
import { streams } from "../support/dev-run.ts";
import { kindFolder } from "../support/kind-folder.ts";
import { ExampleCopy, exampleNames } from "./example-copy.ts";

const repository = resolve(import.meta.dirname, "../..");
const folder = kindFolder();
const examples = exampleNames.map((name) => [name, new ExampleCopy(name, folder.path)] as const);

async function expectSuccess(path: string, ...args: string[]): Promise<void> {
  const { host, stderr } = streams(path);
  expect(await main(args, host), stderr()).toBe(0);
}

beforeAll(async () => {
  for (const [, { path }] of examples) {
    await expectSuccess(path, "import");
    if (existsSync(join(path, "crd.yaml"))) await expectSuccess(path, "import", "crd.yaml");
  }
});

test.for(examples)("%s passes the strict check, which reaches all of its code", ([, { path }]) =>
  expectSuccess(path, "check", "--strict", "--all-kinds", "."),
);

test.for(examples)("the page of %s quotes its files as they are", ([, { path, blocks }]) => {
  const unindented = (text: string): string => text.replace(/^ +/gm, "");
  const quotes = blocks.filter(({ language }) => language === "ts" || language === "yaml");
  expect(quotes).not.toEqual([]);
  for (const { argument, text } of quotes)
    expect(unindented(readFileSync(join(path, argument), "utf8"))).toContain(unindented(text));
});

test("the kinds and their stand-ins compile", () => {
  const settings = {
    extends: join(repository, "tsconfig.test.json"),
    compilerOptions: { incremental: false, rootDir: repository },
    include: ["*/*.ts"],
    files: [],
  };
  folder.write("package.json", '{"type":"module"}');
  const args = [
    join(repository, "node_modules/typescript/bin/tsc"),
    "-p",
    folder.write("tsconfig.json", JSON.stringify(settings)),
  ];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({ status: 0, stdout: "" });
});
