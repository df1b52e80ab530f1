import { relative, resolve, sep } from "node:path";
import { root, SetupError } from "../setup.mjs";
import { findFiles, type Suite, testFile } from "./suite.ts";

/** Returns the suites that have one of these names, or are in a tier of that name. A release also has all that CI runs. */
export function chooseSuites(table: readonly Suite[], names: readonly string[]): Suite[] {
  const isNamed = (suite: Suite, name: string): boolean =>
    [suite.name, suite.name.replace(/-\d+$/, ""), suite.tier].includes(name) ||
    (name === "release" && suite.tier !== "long");
  const unknown = names.find((name) => !table.some((suite) => isNamed(suite, name)));
  if (unknown !== undefined)
    throw new SetupError(`There is no suite ${JSON.stringify(unknown)}. To see them all, run: npm run check -- --list`);
  return table.filter((suite) => names.some((name) => isNamed(suite, name)));
}

/**
 * Makes a suite of the arguments of `npm test`, which are Vitest's. They choose among the `*.test.ts` files, which start at once.
 * Any other test file is named in full, and gets the needs of its suite.
 */
export function chooseFiles(table: readonly Suite[], args: readonly string[]): Suite {
  const others = args
    .filter((arg) => testFile.test(arg) && !/\.test\.tsx?$/.test(arg))
    .map((arg) => relative(root, resolve(arg)).replaceAll(sep, "/"));
  const chosen = { name: "files", minutes: 0 };
  if (others.length === 0)
    return { ...chosen, tier: "quick", args: ["--project=shared", "--project=isolated", ...args] };
  const needs = others.flatMap((file) => {
    const suite = table.find(({ files = [] }) => findFiles(files).includes(file));
    if (suite === undefined)
      throw new SetupError(`${file} is in no suite. Check its path, or add it to scripts/suites/table.ts.`);
    return suite.needs ?? [];
  });
  return { ...chosen, tier: "ci", args, needs: [...new Set(needs)] };
}
