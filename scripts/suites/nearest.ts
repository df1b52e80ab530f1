/** Ranks tests by how likely they are to notice a change. */
import type { References } from "./references.ts";
import { type Check, testFile } from "./suite.ts";
import { minutesOf } from "./times.ts";
import type { WorkingTree } from "./working-tree.ts";

/** Returns the edited tests, and then CI's tests that mirror a changed file or reach it, the nearest first. */
export function findNearest(checks: readonly Check[], changed: readonly string[], tree: WorkingTree): Check[] {
  const distances = measureImports(tree.references, tree.paths, changed);
  const sources = changed.filter((path) => path.startsWith("packages/") && !testFile.test(path));
  const seen = new Set<string>();
  const scored = checks.flatMap((check) => {
    const [file] = check.files;
    // A file runs once: as in the first suite that has it, and for the first of its cases.
    if (file === undefined || check.files.every((each) => seen.has(each))) return [];
    for (const each of check.files) seen.add(each);
    if (check.files.some((each) => changed.includes(each))) return [{ check, score: Number.POSITIVE_INFINITY }];
    if (check.suite.tier !== "quick" && check.suite.tier !== "ci") return [];
    const reached = tree.reachedFrom([file]);
    const distance = distances.get(file) ?? (changed.some((path) => reached.has(path)) ? 2 : undefined);
    const likeness = Math.max(0, ...sources.map((source) => measureLikeness(source, file)));
    const isOfTests = changed.some((path) => !path.startsWith("packages/") && reached.has(path));
    const imports = distance !== undefined && (check.suite.tier === "quick" || distance === 1 || isOfTests);
    if (!imports && !(likeness > 0 && file.startsWith("tests/"))) return [];
    // A command has the name of its file, and its tests quote that.
    const quotes = sources.some((source) => tree.references.quotes(file, placeOf(source).at(-1) ?? ""));
    return [{ check, score: likeness + Number(quotes) + (distance === undefined ? 0 : 4 / distance ** 2) }];
  });
  return scored
    .sort((a, b) => b.score - a.score || minutesOf([a.check]) - minutesOf([b.check]))
    .map(({ check }) => check);
}

/** Returns through how many imports each file reaches a changed one. */
function measureImports(
  references: References,
  paths: readonly string[],
  changed: readonly string[],
): Map<string, number> {
  const importers = new Map<string, string[]>();
  for (const path of paths)
    for (const target of references.importsOf(path)) importers.set(target, [...(importers.get(target) ?? []), path]);
  const distances = new Map(changed.map((path) => [path, 0]));
  for (const [path, distance] of distances)
    for (const importer of importers.get(path) ?? [])
      if (!distances.has(importer)) distances.set(importer, distance + 1);
  return distances;
}

/** `packages/kinds/src/release/stages.ts` and `tests/kinds/release/stages.test.ts` both become `kinds release stages`. */
const placeOf = (path: string): string[] =>
  path.replace(/^(?:packages|tests)\/|(?<=\/)(?:src|examples)\/|(?:\.\w+)+$/g, "").split("/");

/**
 * Counts the folders that a test mirrors, and adds the words that its name shares with the source's. A test of another
 * package counts only if it is named like one of the source's folders.
 */
function measureLikeness(source: string, test: string): number {
  const [own, other] = [placeOf(source), placeOf(test)];
  const mirrored = other.slice(0, -1).findIndex((folder, index) => folder !== own[index]);
  const depth = mirrored === -1 ? other.length - 1 : mirrored;
  if (depth === 0 && !own.slice(1).some((name) => other.includes(name))) return 0;
  const wordsOf = (place: readonly string[]): string[] =>
    place.slice(Math.max(depth, 1)).flatMap((name) => name.split("-").map((word) => word.replace(/s$/, "")));
  const shared = new Set(wordsOf(own).filter((word) => word.length > 2 && wordsOf(other).includes(word)));
  return Math.max(depth, 1) + 1.5 * shared.size;
}
