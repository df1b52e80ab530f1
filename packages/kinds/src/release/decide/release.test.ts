import { expect, test } from "vitest";
import { type Rule, stepIn } from "../../../../../tests/support/nested-kinds.ts";

test.for<Rule>([
  {
    title: "a tree takes the stable revisions that it has missed in one turn",
    release: { kinds: ["store"], isStable: true },
    otherRelease: { kinds: ["front"], isStable: true },
    instances: ["a/shop", "a/store", "a/front", "b/store new", "b/front new"],
    step: "move a/store, a/front",
  },
  {
    title: "a member whose pause ends joins the turn in which its tree is catching up",
    release: { kinds: ["store"], isStable: true },
    otherRelease: { kinds: ["front"], isStable: true },
    instances: ["a/shop down", "a/store new wave", "a/front throws", "b/store new", "b/front new"],
    step: "move a/front",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
