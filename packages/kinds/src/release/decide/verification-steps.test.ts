import { expect, test } from "vitest";
import { type Rule, stepIn } from "../../../../../tests/support/nested-kinds.ts";

test.for<Rule>([
  {
    title: "a verification waits while another release restarts its tree",
    release: { kinds: ["store"] },
    otherRelease: { kinds: ["front"] },
    instances: ["a/shop starting", "a/store new verifies", "a/front new wave starting", "b/store new wave"],
    step: "wait for settling",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
