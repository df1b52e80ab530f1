import { expect, test } from "vitest";
import { type Rule, secondsAgo, stepIn } from "../../../../../tests/support/nested-kinds.ts";

test.for<Rule>([
  {
    title: "a turn outlasts its window",
    release: { kinds: ["store", "shop"] },
    instances: ["shut/shop", "shut/store new wave"],
    step: "move shut/shop",
  },
  {
    // The namespace has lost the label of the first stage during the turn.
    title: "a turn ends at an approval that its tree has come to need",
    release: { kinds: ["store", "shop"] },
    shop: { settings: { stages: [{ namespaceSelector: "name=b" }, { approval: true }] } },
    instances: ["a/shop", "a/store new wave"],
    step: "wait for gates",
  },
  {
    title: "a turn ends when an action begins in its tree",
    release: { kinds: ["store", "shop"] },
    instances: ["a/shop", "a/store new wave restoring"],
    step: "wait for gates",
  },
  {
    title: "a working member of a tree that is down can stop its wave",
    release: { kinds: ["store", "shop"], turn: { health: "down" } },
    instances: ["a/shop down", "a/front down", "a/store new wave throws"],
    step: "stop: stalled",
  },
  {
    title: "a stall counts only once the member has seen the last change in its tree",
    release: { kinds: ["store", "front"] },
    instances: ["a/shop down", "a/store new wave", "a/front new wave throws unseen"],
    step: "wait for wave",
  },
  {
    title: "the stall of a lone instance counts although a lookup has changed since",
    release: { kinds: ["store"] },
    instances: ["a/store new wave throws unseen"],
    step: "stop: stalled",
  },
  {
    title: "a lone instance that is ready passes although a lookup has changed since",
    release: { kinds: ["store"] },
    instances: ["a/store new wave unseen", "b/store"],
    step: "move b/store",
  },
  {
    // The store was paused when the turn began.
    title: "a parent is not judged while its child lacks the release",
    release: { kinds: ["store", "shop"] },
    instances: ["a/shop new wave throws", "a/store"],
    step: "move a/store",
  },
  {
    title: "a parent has to be ready before more of its children of one kind move",
    release: { kinds: ["store"] },
    instances: ["a/shop down", "a/store new wave", "a/store2"],
    step: "wait for wave",
  },
  {
    title: "a parent that stalls after its child has moved stops the release at once",
    release: { kinds: ["store"] },
    instances: ["a/shop throws", "a/store new wave"],
    step: "stop: stalled",
  },
  {
    title: "a tree has to see the change before its verifications run",
    release: { kinds: ["store"] },
    instances: ["a/shop unseen", "a/store new wave verifies"],
    step: "wait for wave",
  },
  {
    title: "the writes of a verification do not end its run",
    release: { kinds: ["store"], turn: { isSettled: true } },
    instances: ["a/shop unseen", "a/store new wave verifies"],
    step: "wait for verification",
  },
  {
    // The action has ended the turn, and the store has gone down afterwards.
    title: "a tree that is down with half of the release holds up the others",
    release: { kinds: ["store", "shop"] },
    instances: ["a/shop down restoring", "a/store new down", "b/shop new wave", "b/store new wave", "c/store"],
    step: "wait for outage",
  },
  {
    title: "a tree whose outage is tolerated runs no verification at the end of the wait",
    release: { kinds: ["store"], watched: { stage: "*", since: new Date(secondsAgo(600)).toISOString() } },
    store: { settings: { stages: [{ waitSeconds: 600 }] } },
    instances: [
      "a/shop down",
      "a/front down",
      "a/store new verifies",
      ...Array.from({ length: 99 }, (_, index) => `b/store${index} new`),
    ],
    step: "complete",
  },
  {
    title: "a tree that another release has broken does not hold up this one",
    release: { kinds: ["store"] },
    otherRelease: { kinds: ["front"] },
    instances: ["a/shop down", "a/store new", "a/front new wave down", "b/store new wave", "c/store"],
    step: "move c/store",
  },
])("$title", (rule) => {
  expect(stepIn(rule)).toBe(rule.step);
});
