import { expect, test } from "vitest";
import { type Rule, stepIn } from "../../../../../tests/support/nested-kinds.ts";

// The trees have missed the other release, and their windows have just opened.
test.for<Rule>([
  {
    title: "new outer code waits until the child has caught up with its stable revision",
    release: { kinds: ["shop"] },
    otherRelease: { kinds: ["store"], isStable: true },
    instances: ["a/shop", "a/store", "b/shop", "b/store", "c/store new"],
    step: "wait for gates",
  },
  {
    title: "new inner code waits until the parent has caught up with its stable revision",
    release: { kinds: ["store"] },
    otherRelease: { kinds: ["shop"], isStable: true },
    instances: ["a/shop", "a/store", "b/shop new"],
    step: "wait for gates",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
