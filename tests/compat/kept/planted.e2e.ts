/** The checks of the first promise have to find breaks that are planted in a copy of this checkout. */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeFolder } from "../project.ts";
import { ensureCheckout, releases, thisCheckout } from "../releases.ts";
import { compareExports } from "./exports.ts";
import { compareCompiling, snippetsOf, starterOf } from "./programs.ts";

function plant(declarations: string, from: string, to: string): string {
  const copy = makeFolder();
  // The links to our own packages are relative, so their copies lead into the copy.
  const own = ["node_modules/slipway", "node_modules/@slipway"];
  mkdirSync(join(copy, "node_modules"));
  for (const path of ["package.json", "packages", ...own])
    cpSync(join(thisCheckout, path), join(copy, path), { recursive: true, verbatimSymlinks: true });
  for (const path of readdirSync(join(thisCheckout, "node_modules")).map((name) => `node_modules/${name}`))
    if (!own.includes(path)) symlinkSync(join(thisCheckout, path), join(copy, path));
  const file = join(copy, "packages", declarations);
  const text = readFileSync(file, "utf8");
  expect(text).toContain(from);
  writeFileSync(file, text.replace(from, to));
  return copy;
}

const latest = () => ensureCheckout(releases.at(-1) ?? "");

test("a new required setting of defineKind breaks the starter, and the README's snippet", async () => {
  const release = await latest();
  const broken = plant("kinds/dist/author/kind-settings.d.ts", "readonly creates:", "owner: string; readonly creates:");
  const { breaks } = compareCompiling({ ...starterOf(release), ...snippetsOf(release) }, release, broken);
  expect(breaks.map(({ file }) => file)).toEqual(expect.arrayContaining(["starter/web-app.ts", "README.md-1.ts"]));
});

test("a renamed method breaks its class", async () => {
  const broken = plant("core/dist/app.d.ts", "synthYaml(", "toYaml(");
  expect(compareExports(await latest(), broken).breaks.get("@slipway/core App")).toContain("synthYaml");
});
