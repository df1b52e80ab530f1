import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";

const repository = resolve(import.meta.dirname, "..");
const page = readFileSync(join(repository, "docs/ARCHITECTURE.md"), "utf8");

/** On the page, `apiserver/catalog.ts` stands for `packages/apiserver/src/generic/catalog.ts`. */
function locate(path: string): string {
  return join(repository, path.startsWith("tests/") ? path : `packages/${path.replace("/", "/src/")}`);
}

test("every row of the index has one behaviour and one file", () => {
  const index = page.split(/^## /m).find((section) => section.startsWith("Where is …")) ?? "";
  const rows = index.match(/^\|(?! behaviour \| file \|$| --- ).*/gm) ?? [];
  expect(rows.length).toBeGreaterThan(400);
  expect(rows.filter((row) => !/^\| [^|]+ \| `[\w-]+\/[\w./-]+\.ts` \|$/.test(row))).toEqual([]);
});

test("every source file that the architecture page names exists", () => {
  const paths = page.match(/(?<=`)[\w-]+\/[\w./-]+\.ts(?=`)/g) ?? [];
  expect(paths.length).toBeGreaterThan(400);
  expect(paths.filter((path) => !existsSync(locate(path)))).toEqual([]);
});
