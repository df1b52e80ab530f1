import { expect, test } from "vitest";
import { type Rule, stepIn } from "../../../../../tests/support/nested-kinds.ts";

test.for<Rule>([
  {
    title: "a revision waits for a listed one that came early, and has yet to be accepted",
    release: { kinds: ["shop"], isArriving: true },
    otherRelease: { kinds: ["store", "front"], digest: "1" },
    shop: { publication: { digest: "2", with: { store: "2" } } },
    store: { publication: { digest: "2", with: { shop: "2" } }, refusal: "early" },
    instances: ["a/shop", "a/store new wave starting", "a/front new wave"],
    step: "wait for gathering",
  },
  {
    title: "a revision without a list gives linked kinds time to follow",
    release: { kinds: ["store"], isArriving: true },
    store: { isRecent: true },
    instances: ["a/shop", "a/store"],
    step: "wait for gathering",
  },
  {
    title: "revisions without a list begin at once if no kind is left that could follow",
    release: { kinds: ["store", "shop"], isArriving: true },
    store: { isRecent: true },
    shop: { isRecent: true },
    instances: ["a/shop", "a/store"],
    step: "check",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
