/** Steps that delete an instance in every way, while the controller dies and finalizers are stripped. */
import { refOf } from "@slipway/objects/cluster";
import type { Random } from "./random.ts";
import { restoreChildrenFirst } from "./restores.ts";
import { step } from "./steps.ts";
import { tenants, type World } from "./world.ts";

const drawPropagation = (random: Random) => random.pick(["Background", "Foreground", "Orphan"] as const);
const deleted = (world: World) => world.all("App").filter(({ metadata }) => metadata.deletionTimestamp);

export const deletionSteps = {
  /** A deletion with hooks takes about thirty writes. */
  "delete and die": step({
    weight: 1,
    draw: (random) => ({
      index: random.below(6),
      how: drawPropagation(random),
      death: {
        atWrite: 1 + random.below(random.pick([1, 8, 35])),
        lands: random.chance(50),
        downMs: random.pick([0, 1_000, 20_000]),
      },
    }),
    play(world, { index, how, death }) {
      const apps = world.all("App");
      world.controller.death = death;
      return world.remove(apps[index % apps.length], how);
    },
  }),
  "delete again": step({
    weight: 1,
    draw: (random) => ({ how: drawPropagation(random) }),
    play: (world, { how }) => world.remove(deleted(world)[0], how),
  }),
  /** Leaves an instance alone during the moment in which Kubernetes orphans its children. */
  "strip finalizers": step({
    weight: 1,
    draw: () => ({}),
    async play(world) {
      const app = deleted(world).find(({ metadata }) => !metadata.finalizers?.includes("orphan"));
      if (app === undefined) return;
      world.stripped.add(app.metadata.uid);
      await world.admin.patch(refOf(app), [{ op: "add", path: "/metadata/finalizers", value: [] }]);
    },
  }),
  "restore children first": step({
    weight: 1,
    takesTime: true,
    draw: (random) => ({ namespace: random.pick(tenants), keepsManagers: random.chance(50) }),
    play: restoreChildrenFirst,
  }),
};
