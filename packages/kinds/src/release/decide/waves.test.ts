import { expect, test } from "vitest";
import { definitionOf, instance } from "../../../../../tests/support/one-kind.ts";
import { instanceIdOf } from "../../record/parent.ts";
import { statusesOf } from "../statuses.ts";
import { schedule } from "./schedule.ts";

/** The Shops `a/shop` and `b/shop` nest these Apps, and take their turn together. */
function nextWave(moved: readonly string[], lagging: readonly string[]) {
  const rollout = { isChecked: true, waves: 1, wave: moved, isWatched: true };
  const apps = [...moved.map((key) => `${key} new Changed`), ...lagging]
    .map(instance)
    .map((each) => ({ ...each, parentId: instanceIdOf({ namespace: each.namespace, name: "shop" }, "shops") }));
  const stable = definitionOf({ completedRevisions: ["new"] });
  const shops = {
    ...stable,
    metadata: { name: "shops" },
    spec: { ...stable.spec, kind: "Shop", creates: ["apps"] },
    status: { revision: "old", completedRevisions: ["old"] },
  };
  const linked = [
    { definition: definitionOf({ rollout, settings: { maxWave: 2 } }), instances: apps },
    { definition: shops, instances: ["a/shop", "b/shop"].map(instance) },
  ];
  const write = statusesOf(schedule(linked, { nowMs: 0 })).find(({ kind }) => kind.name === "apps");
  return write?.status.wave?.filter((key) => !moved.includes(key)) ?? [];
}

test("trees with more members than maxWave all get their waves within the turn", () => {
  const [moved, lagging] = [
    ["a/1", "b/1"],
    ["a/2", "a/3", "b/2", "b/3"],
  ];
  const second = nextWave(moved, lagging);
  expect(second).toHaveLength(2);
  const rest = lagging.filter((key) => !second.includes(key));
  expect(nextWave([...moved, ...second], rest)).toEqual(rest);
});
