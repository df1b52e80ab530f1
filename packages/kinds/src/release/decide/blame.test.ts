import { expect, test } from "vitest";
import { type Rule, stepIn } from "../../../../../tests/support/nested-kinds.ts";
import { isAffected, isInOpenRelease } from "./blame.ts";

test.for([
  { change: { state: "Changed" }, expected: true },
  { change: { state: "Unchanged" }, expected: false },
  { change: { state: "Edited" }, expected: true },
  { change: { state: "Edited", tree: { state: "Changed" } }, expected: true },
  { change: { state: "Edited", tree: { state: "Unchanged" } }, expected: false },
] as const)("a leader that has made no check reads $change as affected: $expected", ({ change, expected }) => {
  const instance = { key: "a/x", revision: "new", change };
  expect(isAffected({ instance, kind: { latest: "new" } } as never)).toBe(expected);
});

test.for([
  { title: "its release is complete", latest: { revision: "old" }, isOpen: false },
  { title: "others wait for their windows", latest: { revision: "old", waves: 3 }, isOpen: true },
  {
    title: "its release began again for others",
    latest: { revision: "old", waves: 1, restartedAt: "later" },
    isOpen: false,
  },
  { title: "a fix has interrupted its wave", latest: { revision: "new" }, interrupted: ["a/x"], isOpen: true },
  { title: "another revision rolls out", latest: { revision: "new", waves: 3 }, isOpen: false },
])("whether an instance on the stable revision is in an open release, if $title", ({ latest, interrupted, isOpen }) => {
  expect(isInOpenRelease({ key: "a/x", revision: "old" }, { stable: "old", interrupted }, latest)).toBe(isOpen);
});

test.for<Rule>([
  {
    title: "of two releases that have moved a tree in one second, the one whose turn it is takes the blame",
    release: { kinds: ["store"] },
    otherRelease: { kinds: ["front"] },
    instances: ["a/shop down", "a/store new sameSecond", "a/front new wave down", "b/store new wave", "c/store"],
    step: "move c/store",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
