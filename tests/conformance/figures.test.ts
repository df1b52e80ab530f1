import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readSpecList } from "./spec-lists.ts";

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");
const specs = readSpecList("specs.txt");
const passesOf = (group: string) => specs.filter((name) => name.startsWith(`[${group}]`)).length;
const rows = [...read("docs/compatibility.md").matchAll(/^\| .* \(`(sig-[\w-]+)`\) \| (\d+) \| (\d+) \|$/gm)].map(
  ([, group = "", passes, all]) => ({ group, passes: Number(passes), all: Number(all) }),
);
const total = `${specs.length} of all ${rows.reduce((sum, { all }) => sum + all, 0)}`;

test("a spec is either counted or not, and the quick ones are counted", () => {
  expect(readSpecList("not-counted.txt").filter((name) => specs.includes(name))).toEqual([]);
  expect(readSpecList("quick.txt").filter((name) => !specs.includes(name))).toEqual([]);
});

test("the table in the docs counts the list", () => {
  expect(rows).toEqual(rows.map((row) => ({ ...row, passes: passesOf(row.group) })));
  expect(rows.reduce((sum, { passes }) => sum + passes, 0)).toBe(specs.length);
  expect(read("docs/compatibility.md")).toContain(total);
});
