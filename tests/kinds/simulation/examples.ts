/** Short histories that show each feature of the simulation at work, and the cases that its checks make exceptions for. */
import type { Step } from "./history.ts";
import { order, orderAll, place, rest, type WrittenHistory } from "./written-history.ts";

const at = place("west/b");
const breaks: Step = ["break every instance", {}, 0];
const tries = "tries an unproved revision before";

const laterInstanceWaits = (until: string, step: Step): WrittenHistory => ({
  name: `a later instance waits for a kind's only one, which never starts, until ${until}`,
  timing: 1_398,
  hasHooks: true,
  steps: [["offer an action", {}, 0], order("west/b", { image: "broken" }, 2_500), order("west/c"), rest, step],
  reaches: [
    "!2 of 2 instances",
    "not ready: west/b",
    "!2 of 2 instances",
    `STEP ${step[0]}`,
    "True Ready: 2 of 2 instances",
  ],
});

export const examples: readonly WrittenHistory[] = [
  {
    name: "a dropped read is refused by a command, and keeps a crashing revision waiting after a sync",
    timing: 1,
    steps: ["command", "sync"].map(
      (by): Step => ["drop a right", { entry: "serviceaccounts", by, crashes: true, isRoleFirst: true, gapMs: 0 }, 0],
    ),
    reaches: ["the plan refuses", 'Put "serviceaccounts" back', "RolloutStopped"],
  },
  {
    name: "a held instance keeps a dropped status field",
    timing: 1,
    steps: [
      ["rename the status", { statusField: "host", by: "sync" }, 6_000],
      ...orderAll("east/a", "west/b"),
      ["hold", { hold: ["west"], minReadySeconds: 0 }, 0],
      ["rename the status", { statusField: "address", by: "command" }, 40_000],
      ["rename the status", { statusField: "url", by: "sync" }, 0],
    ],
    reaches: ["!the plan refuses", '"url"', "True Ready: 1 of 2 instances"],
  },
  {
    name: "a revision that breaks every instance is tried, even if nobody has ordered one",
    timing: 1,
    steps: [breaks],
    reaches: [`drill/y ${tries} 1 that work`, `!${tries}`, "RolloutStopped"],
  },
  {
    name: "a release passes a stage, an approval and a window",
    timing: 5,
    steps: [
      ["set a calendar", { first: "west", waitSeconds: 30, approval: true, nested: false }, 6_000],
      ["window", { namespace: "east", inMinutes: 1_000 }, 2_500],
      ["release in stages", { release: 100 }, 0],
      rest,
      ["approve", { now: false }, 0],
      ["open every gate", {}, 0],
    ],
    reaches: [
      `west/a ${tries} 5`,
      "waits for approval",
      "STEP approve",
      "!stage 2, wave",
      "maintenance window",
      "stage 2, wave 4",
    ],
  },
  {
    name: "a request for an action runs once, although the controller dies",
    timing: 18,
    hasHooks: true,
    steps: [
      ["offer an action", {}, 2_500],
      order("west/b", {}, 15_000),
      ["request the action", { id: "1", death: { atWrite: 3, lands: true, downMs: 5_000 } }, 0],
    ],
    reaches: ["STEP request the action", "the controller dies", "Job west/b-backup"],
  },
  {
    name: "a waiting instance gets a unique value that its holder gives up",
    timing: 11,
    hasUniqueValues: true,
    steps: [
      ["ask for a host", { kind: "Blog", ...place("east/blog"), host: "a" }, 2_500],
      ["ask for a host", { kind: "Shop", ...place("west/shop"), host: "a" }, 2_500],
      ["give up a host", { kind: "Blog", ...place("east/blog"), how: "Background" }, 0],
      ["settle the hosts", {}, 0],
    ],
    reaches: ["apply Service east/blog", "!apply Service west/shop", "STEP give up a host", "apply Service west/shop"],
  },
  {
    name: "a new instance whose reads may vary keeps an orphan that it does not render, until an edit",
    timing: 471,
    steps: [
      order("west/b", { extra: true }, 6_000),
      ["delete", { at, how: "Orphan" }, 300],
      ["publish", { release: 2 }, 6_000],
      order("west/b"),
      rest,
      ["edit", { at, field: "note", value: "x" }, 0],
    ],
    reaches: ["No longer wanted", "STEP edit", "delete ConfigMap west/b-extra"],
  },
  {
    name: "a child that is created after an orphan deletion has ended is collected",
    timing: 67,
    steps: [order("west/b", {}, 25), ["delete", { at, how: "Orphan" }, 0]],
    reaches: ["App west/b is gone", "apply ConfigMap west/b"],
  },
  {
    name: "a restored instance that is paused gets its revision back when its pause ends",
    timing: 20,
    steps: [
      ...orderAll("west/b"),
      ["pause", { at, isPaused: true }, 300],
      ["restore", { namespace: "west", keepsManagers: true, fromGit: false, atRest: true }, 0],
      ["pause", { at, isPaused: false }, 0],
    ],
    reaches: ["App west/b is gone", "App west/b is undefined Unknown Paused", "STEP pause", "App west/b is apps-"],
  },
  laterInstanceWaits("it is repaired", ["edit", { at, field: "image", value: "web:1" }, 0]),
  laterInstanceWaits("the rollout is resumed", ["resume", { skip: [] }, 0]),
  {
    name: "an instance that has stopped a rollout gets its revision again when it is ordered again",
    timing: 1,
    steps: [
      ...orderAll("east/a", "west/b"),
      ["publish", { release: 1, flaw: "crashes" }, 40_000],
      ["delete", { at: place("east/a"), how: "Background" }, 2_500],
      order("east/a"),
    ],
    reaches: ["RolloutStopped", "App east/a is gone", "Deployment/east/a: 0 of 1 pods ready"],
  },
];
