import { globSync } from "tinyglobby";
import { root } from "../setup.mjs";
import type { Need } from "./needs.ts";

type Variables = Readonly<Record<string, string>>;

/** A row of the table of suites. It has either `files` or `commands`. */
export interface Suite {
  readonly name: string;
  /** `npm test` runs the quick suites. CI adds its own, and so does a release. `npm run test:long` runs the long ones. */
  readonly tier: "quick" | "ci" | "release" | "long";
  /** How long it takes on two cores, beside other suites. The runner plans with it. */
  readonly minutes: number;
  /** Patterns of test files. A pattern that begins with `!` leaves files out. */
  readonly files?: readonly string[];
  /** Further arguments of Vitest. */
  readonly args?: readonly string[];
  /** Arguments of Node. Each command counts as one check, unless its last line has counts. */
  readonly commands?: readonly (readonly string[])[];
  readonly needs?: readonly Need[];
  /** A function is called when the suite starts. */
  readonly env?: Variables | (() => Variables);
  /** The folders in `packages/` that it is about. The release tier names a long suite when one of them has changed. */
  readonly packages?: readonly string[];
  /** It mostly waits for a cluster or a download, so it runs beside the suites that compute. @default false */
  readonly waits?: boolean;
}

export const testFile: RegExp = /\.(?:test|slow|e2e|cluster|pods)\.tsx?$/;

/** The paths are relative to the repository. */
export function findFiles(patterns: readonly string[]): string[] {
  const ignore = ["**/node_modules", "**/dist"];
  return globSync([...patterns], { cwd: root, ignore, followSymbolicLinks: false, expandDirectories: false });
}

/** Names each test file that no suite has, and each pattern that has no file. */
export function findGaps(suites: readonly Suite[]): string[] {
  const listed = new Set(suites.flatMap(({ files = [] }) => findFiles(files)));
  const unlisted = findFiles(["**/*.{ts,tsx}"]).filter((file) => testFile.test(file) && !listed.has(file));
  const empty = suites.flatMap(({ name, files = [] }) =>
    files
      .filter((pattern) => !pattern.startsWith("!") && findFiles([pattern]).length === 0)
      .map((pattern) => `The suite ${name} names ${pattern}, which matches no file.`),
  );
  return [...unlisted.map((file) => `${file} is in no suite.`), ...empty];
}
