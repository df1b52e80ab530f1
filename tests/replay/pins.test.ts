import { expect, test } from "vitest";
import type { Difference } from "./difference.ts";
import { describeVerdict, type ExpectedDifferences, judge, pinsOf } from "./expected-differences.ts";
import { pinOf } from "./pins.ts";
import type { FileResult } from "./replay-file.ts";

const listed: ExpectedDifferences = { unstable: [], expected: [{ reason: "on purpose", cases: { made: ["list"] } }] };
const at = (path: string, ours: Difference["ours"]): Difference => ({ path, expected: "[]", got: "cut…", ours });
const answering = (...differences: Difference[]): FileResult => ({
  name: "made",
  format: "cozystack",
  cases: 1,
  failures: [],
  seconds: 0,
  results: [{ id: "list", about: "", request: "GET", isPreparation: false, outcome: "failed", differences }],
});
const own = at("body/items/objects", ["tenant-a"]);
const pins = pinsOf(answering(own), listed);

test("a listed case passes with its pinned answer", () => {
  expect(describeVerdict(judge(answering(own), listed, pins))).toBe("");
});

test.for([
  ["has no pin", answering(own), listed, {}],
  ["shows one more object", answering(at("body/items/objects", ["tenant-a", "tenant-b"])), listed, pins],
  ["differs in one more place", answering(own, at("header warning", "299")), listed, pins],
  ["is pinned and no longer listed", answering(), { unstable: [], expected: [] }, pins],
] as const)("a case that %s fails", ([, file, expected, pinned]) => {
  expect(describeVerdict(judge(file, expected, pinned))).toContain("npm run tool -- replay/replay --pin");
});

test("a case that is not fixed may differ only where the list says", () => {
  const unstable = [{ reason: "order", only: ["body/items"], cases: { made: ["list"] } }];
  const unexpected = (file: FileResult) => judge(file, { unstable, expected: [] }, {}).unexpected;
  expect(unexpected(answering(own))).toEqual([]);
  expect(unexpected(answering(at("status", [500])))).toHaveLength(1);
});

test("a pin is the same for other uids, times and versions", () => {
  const run = (resourceVersion: string, time: string) => {
    const metadata = { uid: crypto.randomUUID(), resourceVersion, creationTimestamp: time };
    return pinOf([at("status", [200, { metadata, message: JSON.stringify(metadata) }])]);
  };
  expect(run("7", "2026-01-01T00:00:00Z")).toEqual(run("1234", "2030-05-06T07:08:09Z"));
});

test("a large pin changes with everything but descriptions", () => {
  const document = (description: string, type: string) =>
    pinOf(Array.from({ length: 100 }, (_, index) => at(`body/schemas/${index}`, { description, type })));
  expect(document("a", "string")).toEqual(document("b", "string"));
  expect(document("a", "string")).not.toEqual(document("a", "integer"));
});
