import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as objects from "@slipway/objects";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";

test("the tests read a package's exports without a getter", () => {
  expect(Object.getOwnPropertyDescriptor(objects, "conditionOf")?.value).toBeTypeOf("function");
});

test("no package exports a variable, whose later values the tests would miss", () => {
  const sources = globSync("packages/*/src/**/*.ts", { cwd: join(import.meta.dirname, "../.."), absolute: true });
  expect(sources).not.toEqual([]);
  expect(sources.filter((file) => /^export (?:let|var) /m.test(readFileSync(file, "utf8")))).toEqual([]);
});
