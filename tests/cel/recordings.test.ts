import { describe, expect, test } from "vitest";
import { findTestData } from "../support/test-data.ts";
import { findDifferences, readRecorded } from "./answers.ts";

/** What cannot be as recorded. */
const different: Readonly<Record<string, string>> = {
  "literals-58": "JSON in JavaScript does not tell 1.0 from 1, so a whole number is an int",
};

describe("expressions are answered as by Kubernetes 1.36.3", () => {
  test.for([
    ["functions.jsonl", 1077],
    ["suites/cel-conformance.jsonl", 1794],
    ["details.jsonl", 598],
  ] as const)("%s", ([name, count], context) => {
    const file = name.startsWith("suites/") ? findTestData(name, context) : name;
    const lines = readRecorded(file).filter(({ schema }) => schema === undefined);
    expect(lines).toHaveLength(count);
    const differences = findDifferences(lines);
    const surprises = differences.filter(({ recorded }) => !(recorded.id in different));
    expect(surprises).toEqual([]);
    // A difference that is gone must leave the list.
    expect(differences.map(({ recorded }) => recorded.id)).toEqual(
      lines.map(({ id }) => id).filter((id) => id in different),
    );
  });
});
