/** The last step of a drawn history: whatever has happened before, a revision that breaks every App may take only one down. */
import { stateOf } from "../support/live.ts";
import { comeToRest, restartAtRest } from "./rest.ts";
import { step } from "./steps.ts";
import { order } from "./tenant.ts";
import { drillNamespace } from "./world.ts";

/** Enough for an install with hooks. */
const installMs = 15_000;

export const breakingSteps = {
  "break every instance": step({
    weight: 0,
    takesTime: true,
    draw: () => ({}),
    async play(world) {
      await comeToRest(world);
      await restartAtRest(world);
      // It takes two working instances to tell, and this namespace has no quota.
      const working = world.all("App").filter((app) => stateOf(app) === "True Ready");
      for (const name of ["y", "z"].slice(working.length))
        await world.time.during(order(world, { namespace: drillNamespace, name }, { image: "web:1" }));
      await world.time.pass(installMs);
      await world.time.during(world.publish({ config: { release: 5, flaw: "crashes" }, hold: [] }));
    },
  }),
};
