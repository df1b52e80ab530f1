import { expect, test } from "vitest";
import { type Rule, stepIn } from "../../../../../tests/support/nested-kinds.ts";

test.for<Rule>([
  {
    title: "the tree in which most kinds change goes first",
    release: { kinds: ["store", "front"] },
    instances: ["a/shop", "a/store", "b/shop", "b/store", "b/front"],
    step: "move b/store, b/front",
  },
  {
    title: "a nested instance goes before a lone one",
    release: { kinds: ["store"] },
    instances: ["a/store", "b/shop", "b/store"],
    step: "move b/store",
  },
  {
    title: "an instance with a verification goes first, and begins by running it",
    release: { kinds: ["store"] },
    instances: ["a/store", "b/store verifies"],
    step: "wait for verification",
  },
  {
    title: "an instance that runs no pod with the change goes last",
    release: { kinds: ["store"] },
    instances: ["a/store idle", "b/store"],
    step: "move b/store",
  },
  {
    title: "turns of instances that are down grow, although none has tried the change",
    release: { kinds: ["store"], turn: { health: "down" } },
    instances: ["a/store new wave wasDown down", "b/store down", "c/store down", "d/store down"],
    step: "move b/store, c/store",
  },
  {
    title: "waves of members that are down grow within their tree",
    release: { kinds: ["store"], turn: { health: "down" } },
    instances: ["a/shop down", "a/store new wave wasDown down", "a/store2 down", "a/store3 down", "a/store4 down"],
    step: "move a/store2, a/store3",
  },
  {
    title: "maxWave limits the members that move in all trees of a turn",
    release: { kinds: ["store"] },
    store: { settings: { maxWave: 2 } },
    instances: [
      "a/shop",
      "a/store new wave",
      "a/store2",
      "a/store3",
      "b/shop",
      "b/store new wave",
      "b/store2",
      "b/store3",
      "c/shop",
      "c/store new",
    ],
    step: "move a/store2, a/store3",
  },
  {
    title: "the members beyond maxWave get their wave within the turn",
    release: { kinds: ["store"] },
    store: { settings: { maxWave: 2 } },
    instances: [
      "a/shop",
      "a/store new wave",
      "a/store2 new wave",
      "a/store3 new wave",
      "b/shop",
      "b/store new wave",
      "b/store2",
      "b/store3",
      "c/shop",
      "c/store new",
    ],
    step: "move b/store2, b/store3",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
