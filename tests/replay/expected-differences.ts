import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { type Difference, formatDifference } from "./difference.ts";
import { departures, type Pins, pinOf, readPins } from "./pins.ts";
import type { FileResult } from "./replay-file.ts";
import type { SequenceOptions, StepResult } from "./run-sequence.ts";

/** Cases that are known not to be as recorded, and why. What we answer instead is pinned, see pins.ts. */
interface ExpectedDifference {
  readonly reason: string;
  /** Ids by file. */
  readonly cases: Readonly<Record<string, readonly string[]>>;
}

/** Cases in which a part of the answer is not fixed. */
interface UnstableCases extends ExpectedDifference {
  /** Where they may differ, and nowhere else: beginnings of the paths of differences, with `[*]` for any place in a list. */
  readonly only: readonly string[];
}

export interface ExpectedDifferences {
  readonly unstable: readonly UnstableCases[];
  readonly expected: readonly ExpectedDifference[];
}

const file = fileURLToPath(new URL("../recordings/expected-differences.json", import.meta.url));

export function readExpectedDifferences(): ExpectedDifferences {
  return JSON.parse(readFileSync(file, "utf8")) as ExpectedDifferences;
}

export function writeExpectedDifferences(expected: ExpectedDifferences): void {
  writeFileSync(file, `${JSON.stringify(expected, undefined, 2)}\n`);
}

/** Why the case is expected not to be as recorded; `undefined`: it is expected to be. */
export function reasonFor(expected: ExpectedDifferences, name: string, id: string): string | undefined {
  return expected.expected.find((difference) => covers(difference, name, id))?.reason;
}

function covers({ cases }: ExpectedDifference, name: string, id: string): boolean {
  return cases[name]?.includes(id) === true;
}

/** The differences of a case that are in no place which is listed as not fixed. */
function fixedOf(
  expected: ExpectedDifferences,
  name: string,
  id: string,
  differences: readonly Difference[],
): readonly Difference[] {
  const places = expected.unstable.filter((cases) => covers(cases, name, id)).flatMap(({ only }) => only);
  return differences.filter(
    ({ path }) => !places.some((place) => path.replace(/\[[^\]]*\]/g, "[*]").startsWith(place)),
  );
}

/** For each listed case of the file, a test of whether it differs as it is meant to. */
export function listedIn(expected: ExpectedDifferences, name: string): NonNullable<SequenceOptions["listed"]> {
  const pins = readPins(name);
  return (id) =>
    [...expected.expected, ...expected.unstable].some((cases) => covers(cases, name, id))
      ? (differences) => departures(pins[id] ?? {}, pinOf(fixedOf(expected, name, id, differences))).length === 0
      : undefined;
}

/** What the listed cases of the file were answered with. */
export function pinsOf({ name, results }: FileResult, expected: ExpectedDifferences): Pins {
  return Object.fromEntries(
    results
      .filter(({ id, outcome }) => outcome === "failed" && reasonFor(expected, name, id) !== undefined)
      .map(({ id, differences }) => [id, pinOf(fixedOf(expected, name, id, differences))]),
  );
}

/** What is wrong with the list, or with us: both are failures. */
export interface Verdict {
  /** Not as recorded, and not listed, with the differences that are not. */
  readonly unexpected: readonly StepResult[];
  /** Listed, and not as pinned, with the differences from the pin. A case without a pin is never as pinned. */
  readonly changed: readonly StepResult[];
  /** Listed, and as recorded. */
  readonly nowPassing: readonly string[];
  /** Listed, and no case of the file. */
  readonly unknown: readonly string[];
  /** Pinned, and not listed. */
  readonly stale: readonly string[];
}

export function judge(file: FileResult, expected: ExpectedDifferences, pins: Pins = readPins(file.name)): Verdict {
  const { name, results, skipped } = file;
  const isListed = ({ id }: { readonly id: string }): boolean => reasonFor(expected, name, id) !== undefined;
  const differing = (some: readonly StepResult[], of: (result: StepResult) => readonly Difference[]): StepResult[] =>
    some.map((result) => ({ ...result, differences: of(result) })).filter(({ differences }) => differences.length > 0);
  const failed = differing(results, ({ id, differences }) => fixedOf(expected, name, id, differences));
  const listed = skipped === undefined ? expected.expected.flatMap(({ cases }) => cases[name] ?? []) : [];
  return {
    unexpected: failed.filter((result) => !isListed(result)),
    changed: differing(failed.filter(isListed), ({ id, differences }) =>
      departures(pins[id] ?? {}, pinOf(differences)),
    ),
    nowPassing: results
      .filter((result) => isListed(result) && !failed.some(({ id }) => id === result.id))
      .map(({ id }) => id),
    unknown: listed.filter((id) => !results.some((result) => result.id === id)),
    stale: Object.keys(pins).filter((id) => !isListed({ id })),
  };
}

/** Nothing, or what is wrong in the words of a reader of the test's output. */
export function describeVerdict({ unexpected, changed, nowPassing, unknown, stale }: Verdict): string {
  const described = ({ id, about, request, differences }: StepResult): string =>
    [`${id} (${about}) ${request}`, ...differences.slice(0, 10).map(formatDifference)].join("\n");
  const pin = "npm run tool -- replay/replay --pin";
  return [
    ...unexpected.map((result) => `differs, and is not listed: ${described(result)}`),
    ...changed.map((result) => `${described(result)}\n    This is not the pinned answer. If it is right, run ${pin}`),
    ...nowPassing.map((id) => `${id} is listed in expected-differences.json and passes: take it off the list`),
    ...unknown.map((id) => `${id} is listed in expected-differences.json and is no case of this file`),
    ...stale.map((id) => `${id} is pinned and not listed in expected-differences.json: run ${pin}`),
  ].join("\n");
}

/** The list without what passes by now. */
export function withoutPassing(expected: ExpectedDifferences, files: readonly FileResult[]): ExpectedDifferences {
  const prune = (difference: ExpectedDifference): ExpectedDifference[] => {
    const left = Object.entries(difference.cases).flatMap(([name, ids]): [string, readonly string[]][] => {
      const result = files.find((other) => other.name === name);
      if (result === undefined || result.skipped !== undefined) return [[name, ids]];
      const failing = ids.filter((id) => result.results.some((step) => step.id === id && step.outcome === "failed"));
      return failing.length === 0 ? [] : [[name, failing]];
    });
    return left.length === 0 ? [] : [{ ...difference, cases: Object.fromEntries(left) }];
  };
  return { ...expected, expected: expected.expected.flatMap(prune) };
}
