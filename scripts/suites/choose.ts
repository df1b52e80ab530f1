import { relative, resolve, sep } from "node:path";
import { namedCases } from "../../tests/support/cases.ts";
import { root, SetupError } from "../setup.mjs";
import type { Part } from "./parts.ts";
import { type Check, checksOf, findFiles, type Suite, testFile } from "./suite.ts";

/** Returns the suites that have one of these names, or are in a tier of that name. A release also has all that CI runs. */
export function chooseSuites(table: readonly Suite[], names: readonly string[]): Suite[] {
  const isNamed = (suite: Suite, name: string): boolean =>
    [suite.name, suite.tier].includes(name) || (name === "release" && suite.tier !== "long");
  const unknown = names.find((name) => !table.some((suite) => isNamed(suite, name)));
  if (unknown !== undefined)
    throw new SetupError(`There is no suite ${JSON.stringify(unknown)}. To see them all, run: npm run check -- --list`);
  return table.filter((suite) => names.some((name) => isNamed(suite, name)));
}

/** Of a suite that is asked for by its own name, `SLIPWAY_CASES` chooses some cases. A tier is always whole. */
export function chooseChecks(table: readonly Suite[], names: readonly string[], cases = namedCases): Check[] {
  const tiers = names.filter((name) => table.some(({ tier }) => tier === name));
  return chooseSuites(table, names).flatMap((suite) => {
    const all = checksOf(suite);
    if (cases === undefined || suite.cases === undefined || chooseSuites(table, tiers).includes(suite)) return all;
    const unknown = cases.find((each) => !all.some(({ name }) => name === each));
    if (unknown === undefined) return all.filter(({ name }) => cases.includes(name));
    const known = all.length > 100 ? `${all[0]?.name} to ${all.at(-1)?.name}` : all.map(({ name }) => name).join();
    throw new SetupError(
      `The suite ${suite.name} has no case ${JSON.stringify(unknown)}. SLIPWAY_CASES takes ${known}.`,
    );
  });
}

/**
 * Makes a part of the arguments of `npm test`, which are Vitest's. They choose among the `*.test.ts` files, which start at once.
 * Any other test file is named in full, and gets the needs of its suite.
 */
export function chooseFiles(table: readonly Suite[], args: readonly string[]): Part {
  const named = args
    .filter((arg) => testFile.test(arg))
    .map((arg) => relative(root, resolve(arg)).replaceAll(sep, "/"));
  const others = named.filter((path) => !/\.test\.tsx?$/.test(path));
  // Vitest takes a part of a path too, and passes over one that matches nothing.
  const all = named.length > 1 ? findFiles(["**/*.{ts,tsx}"]) : undefined;
  const unknown = named.find((path) => all?.every((file) => !file.includes(path)));
  if (unknown !== undefined) throw new SetupError(`There is no test file ${unknown}. Check its path.`);
  const chosen = { name: "files", checks: [], minutes: 0 };
  if (others.length === 0)
    return {
      ...chosen,
      suite: { name: "files", tier: "quick" },
      args: ["--project=shared", "--project=isolated", ...args],
    };
  const needs = others.flatMap((file) => {
    const suite = table.find(({ files = [], tag }) => tag === undefined && findFiles(files).includes(file));
    if (suite === undefined)
      throw new SetupError(`${file} is in no suite. Check its path, or add it to scripts/suites/table.ts.`);
    return suite.needs ?? [];
  });
  return { ...chosen, suite: { name: "files", tier: "ci", needs: [...new Set(needs)] }, args };
}
