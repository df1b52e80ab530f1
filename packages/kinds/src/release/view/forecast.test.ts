import { expect, test } from "vitest";
import { type Scene, scheduleOf } from "../../../../../tests/support/nested-kinds.ts";
import type { ScheduledRelease } from "../decide/schedule.ts";
import { judgeTrees } from "../decide/verdict.ts";
import { forecastWaves } from "../decide/waves.ts";
import type { Kind } from "../stored/kind.ts";
import { planStages } from "./forecast.ts";
import { treeRowsOf } from "./tree-rows.ts";

function decided(scene: Scene, name: string) {
  const scheduled = scheduleOf(scene).find(({ release }) => release.activeKinds.length > 0) as ScheduledRelease;
  return [scheduled.release.kinds.find((each) => each.name === name) as Kind, scheduled] as const;
}

test("the members that are left in a turn are forecast in waves that double", () => {
  const instances = ["a/shop", "a/store new wave", ...[2, 3, 4, 5, 6, 7].map((each) => `a/store${each}`)];
  const [kind, { standings, release }] = decided({ release: { kinds: ["store"], turn: {} }, instances }, "store");
  expect(forecastWaves(kind, standings, release, 1).map(({ length }) => length)).toEqual([2, 4]);
});

const heldStore: Omit<Scene, "instances"> = {
  release: { kinds: ["store", "shop"] },
  store: { settings: { hold: ["b"], stages: [{ approval: true }] } },
};

test("a plan does not list a tree behind an approval that it does not wait for", () => {
  const stages = planStages(
    ...decided({ ...heldStore, instances: ["a/shop", "a/store", "b/shop", "b/store"] }, "shop"),
  );
  expect(stages).toMatchObject([
    { needsApproval: false, instances: ["b/shop"] },
    { needsApproval: true, instances: ["a/shop"] },
  ]);
});

test("the row of an updated tree names a member that is left out", () => {
  const [, scheduled] = decided({ ...heldStore, instances: ["b/shop new", "b/store"] }, "shop");
  const [row] = treeRowsOf(
    judgeTrees(scheduled.release.kinds, scheduled.release.trees, scheduled),
    scheduled.release,
    true,
  );
  expect(row?.message).toContain("b/store is left out: its namespace is held");
});
