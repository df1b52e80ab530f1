import { globSync } from "tinyglobby";
import { byCodeUnit, root } from "../setup.mjs";
import type { Need } from "./needs.ts";

/** A row of the table of suites. It has either `files` or `commands`. */
export interface Suite {
  readonly name: string;
  /** `npm test` runs the quick suites. CI adds its own, and so does a release. `npm run test:long` runs the long ones. */
  readonly tier: "quick" | "ci" | "release" | "long";
  /** Patterns of test files. A pattern that begins with `!` leaves files out. */
  readonly files?: readonly string[];
  /** Only the tests with this mark run. vitest.config.ts lists the marks. */
  readonly tag?: "ci" | "release" | "drawn";
  /** What the files are run for, such as seeds. The tests get some of them at a time in `SLIPWAY_CASES`. */
  readonly cases?: () => readonly string[];
  /** Arguments of Node. Each command counts as one check, unless its last line has counts. */
  readonly commands?: readonly (readonly string[])[];
  /** Patterns of the tests and pages that it reads without naming them. @default every file for commands, none for files */
  readonly reads?: readonly string[];
  readonly needs?: readonly Need[];
  readonly env?: Readonly<Record<string, string>>;
  /** It mostly waits for a cluster or a download, so it runs beside the suites that compute. @default false */
  readonly waits?: boolean;
}

/** The smallest piece of a suite, which has a time and a pass of its own: one case, or else one file, or all of its commands. */
export interface Check {
  readonly suite: Suite;
  /** The case, or the file, or the name of the suite. */
  readonly name: string;
  readonly files: readonly string[];
}

export const testFile: RegExp = /\.(?:test|slow|e2e|cluster|pods)\.tsx?$/;

/** The paths are relative to the repository, and sorted. */
export function findFiles(patterns: readonly string[]): string[] {
  const ignore = ["**/node_modules", "**/dist"];
  return globSync([...patterns], { cwd: root, ignore, followSymbolicLinks: false, expandDirectories: false }).sort(
    byCodeUnit,
  );
}

export function checksOf(suite: Suite): Check[] {
  const files = findFiles(suite.files ?? []);
  if (suite.cases !== undefined) return suite.cases().map((name) => ({ suite, name, files }));
  if (suite.commands !== undefined) return [{ suite, name: suite.name, files }];
  return files.map((file) => ({ suite, name: file, files: [file] }));
}

/** Returns the checks of each suite, in the order in which the suites first appear. */
export function bySuite(checks: readonly Check[]): Map<Suite, Check[]> {
  const groups = new Map<Suite, Check[]>(checks.map(({ suite }) => [suite, []]));
  for (const check of checks) groups.get(check.suite)?.push(check);
  return groups;
}

/** Names each test file that no suite has whole, each `*.test.ts` file that CI lacks, and each pattern that has no file. */
export function findGaps(suites: readonly Suite[]): string[] {
  const whole = suites.filter(({ tag }) => tag === undefined);
  const filesOf = (some: readonly Suite[]): Set<string> => new Set(some.flatMap(({ files = [] }) => findFiles(files)));
  const [listed, inCi] = [filesOf(whole), filesOf(whole.filter(({ tier }) => tier === "quick" || tier === "ci"))];
  const unlisted = findFiles(["**/*.{ts,tsx}"]).flatMap((file) => {
    if (/\.test\.tsx?$/.test(file)) return inCi.has(file) ? [] : `${file} is in no suite that CI runs whole.`;
    return testFile.test(file) && !listed.has(file) ? `${file} is in no suite that runs it whole.` : [];
  });
  const empty = suites.flatMap(({ name, files = [], reads = [] }) =>
    [...files, ...reads]
      .filter((pattern) => !pattern.startsWith("!") && findFiles([pattern]).length === 0)
      .map((pattern) => `The suite ${name} names ${pattern}, which matches no file.`),
  );
  return [...unlisted, ...empty];
}
