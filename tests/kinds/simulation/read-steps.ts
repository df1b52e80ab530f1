/** The steps about what a render reads, and about the stores that depend on it. They are drawn in among those of `steps.ts`. */

import { storeGates } from "./children.ts";
import { toggle } from "./gates.ts";
import { resize } from "./growth.ts";
import { keyOf, type Place } from "./objects.ts";
import type { Random } from "./random.ts";
import { type StepType, step } from "./steps.ts";
import { edit } from "./tenant.ts";
import { editUnseen, obstacles } from "./unseen-edit.ts";
import type { World } from "./world.ts";

/** A step for the first instance in the cluster, or at times the second, so that these steps meet on the same one. */
function onInstance<Choice>(
  type: Omit<StepType<Choice>, "play"> & { play(world: World, at: Place, choice: Choice): unknown },
) {
  return step({
    ...type,
    draw: (random) => ({ nth: random.pick([0, 0, 0, 1]), ...type.draw(random) }),
    play(world, choice) {
      const all = world.all("App");
      const { namespace, name } = all[choice.nth % all.length]?.metadata ?? {};
      return name && type.play(world, { namespace, name }, choice);
    },
  });
}

const drawChange = (random: Random) =>
  random.pick([
    { store: false },
    { store: false },
    { store: true },
    { nested: false },
    { note: "z" },
    { image: "web:6" },
  ]);

export const readSteps = {
  "order a store": onInstance({
    weight: 2,
    draw: (random) => ({
      spec: {
        store: true,
        gate: random.pick([undefined, ...storeGates]),
        nested: random.chance(35),
        disposable: random.chance(15),
        needs: random.chance(25),
      },
    }),
    play: (world, at, { spec }) => edit(world, at, spec),
  }),
  /** Changes what the render reads, the spec, or both within a moment. */
  toggle: onInstance({
    weight: 5,
    draw: (random) => ({
      gate: random.pick(["its own", "its own", "its own", "need", undefined]),
      change: random.chance(60) ? drawChange(random) : {},
    }),
    async play(world, at, { gate, change }) {
      const toggled = gate === "its own" ? world.specs.get(keyOf(at))?.gate : gate;
      if (toggled !== undefined) await toggle(world, at, toggled);
      await edit(world, at, change);
    },
  }),
  "edit unseen": onInstance({
    weight: 5,
    takesTime: true,
    draw: (random) => ({
      obstacle: random.pick(Object.keys(obstacles) as (keyof typeof obstacles)[]),
      change: drawChange(random),
      togglesGate: random.chance(60),
      atRest: random.chance(50),
    }),
    play: editUnseen,
  }),
  /** Publishes the field `port`, which a tenant then sets if it is served. */
  "new field": onInstance({
    weight: 2,
    takesTime: true,
    draw: (random) => ({ port: random.pick([9000, 9001]), afterMs: random.pick([60, 300, 6_000]) }),
    async play(world, at, { port, afterMs }) {
      await world.time.during(world.publish({ hasPort: true }));
      await world.time.pass(afterMs);
      await world.time.during(edit(world, at, { port }));
    },
  }),
  "lag of reads": step({
    weight: 1,
    draw: (random) => ({
      kind: random.pick(["ServiceAccount", "Vault", "StatefulSet"]),
      ms: random.pick([3_000, 20_000]),
    }),
    play: ({ controller }, { kind, ms }) => controller.lag(kind, ms),
  }),
};

/** These are drawn after all others. */
export const growthSteps = {
  resize: onInstance({
    weight: 1,
    draw: (random) => ({ gigabytes: 1 + random.below(4) }),
    play: (world, at, { gigabytes }) => resize(world, at, gigabytes),
  }),
};
