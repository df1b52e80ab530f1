import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";

const root = resolve(import.meta.dirname, "..");
const read = (path: string): string => readFileSync(join(root, path), "utf8");

const definition = "packages/objects/src/meta/errors.ts";
const union = /export type SlipwayErrorCode =([^;]*);/;

const codes = [...(union.exec(read(definition))?.[1] ?? "").matchAll(/"([A-Z_]+)"/g)].map(([, code]) => code);
const [errors = "", problems = ""] = read("docs/errors.md").split("## Problems in objects");
const rows = errors
  .split("\n")
  .filter((line) => line.startsWith("- `"))
  .map((line) => /^- `(\w+)`: (.*)/.exec(line) ?? []);

test("the codes are found", () => {
  expect(codes.length).toBeGreaterThan(10);
});

test("docs/errors.md has a line for each code and for nothing else, in the same order", () => {
  expect(rows.map((cells) => cells[1])).toEqual(codes);
});

test("each line says what is wrong and, in another sentence, what to do", () => {
  for (const [, code, text] of rows) expect(text, code).toMatch(/\. .+\.$/);
});

const sources = readdirSync(join(root, "packages"), { recursive: true, encoding: "utf8" })
  .filter((path) => /^[^/]+\/src\/.*(?<!\.test)\.ts$/.test(path))
  .map((path) => read(join("packages", path)).replace(union, ""));

test.for(codes)("%s is thrown somewhere", (code) => {
  expect(sources.some((source) => source.includes(`"${code}"`))).toBe(true);
});

test("it also has every code of a problem in an object", () => {
  const [declared = ""] = read("packages/objects/src/check/object-problem.ts").split(";");
  const all = [
    ...(declared.match(/(?<=")[A-Z_]+(?=")/g) ?? []),
    "DROPPED_NULL",
    "INPUT_WARNING",
    "LOST_ORDER",
    "UNCHECKED_CODE",
    "UNMATCHED_REFERENCE",
  ];
  expect(new Set(problems.match(/(?<=`)[A-Z]+_[A-Z_]+(?=`)/g))).toEqual(new Set(all));
});
