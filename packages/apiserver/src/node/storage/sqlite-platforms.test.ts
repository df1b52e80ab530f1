import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { howToGetSqlite } from "./sqlite-platforms.ts";

test("installing again is advised wherever libsql has a binary", () => {
  const manifest = join(createRequire(import.meta.url).resolve("libsql"), "../package.json");
  const binaries = Object.keys(JSON.parse(readFileSync(manifest, "utf8")).optionalDependencies);
  expect(binaries).not.toEqual([]);
  for (const name of binaries)
    expect(howToGetSqlite(/\w+-\w+/.exec(name)?.[0] ?? "")).toContain("Install Slipway again");
});

test.for([
  ["win32-arm64", /no binary .* WSL, .* x64 build of Node/],
  ["linux-s390x", /no binary .* Use a cluster/],
] as const)("%s gets another way", ([platform, advice]) => {
  expect(howToGetSqlite(platform)).toMatch(advice);
});
