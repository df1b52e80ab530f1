/** One commit adds a field to the Vault, and has the App set it. GitOps publishes the two definitions in any order. */
import { messageOf, stateOf } from "../support/live.ts";
import { definitionOf, vaultDefinitionOf } from "./kind.ts";
import { step } from "./steps.ts";
import { edit } from "./tenant.ts";
import { innerFirstRule } from "./tree-invariants.ts";
import type { World } from "./world.ts";

export const releaseSteps = {
  "nest a store": step({
    weight: 0,
    draw: () => ({}),
    async play(world) {
      for (const { metadata } of world.all("App").slice(0, 2))
        await edit(world, metadata, { store: true, nested: true });
    },
  }),
  "release both kinds": step({
    weight: 0,
    takesTime: true,
    draw: (random) => ({ isInnerFirst: random.chance(50), gapMs: random.pick([0, 50, 1_000]) }),
    async play(world, { isInnerFirst, gapMs }) {
      world.published = { ...world.published, config: { release: 4 }, hasTier: true };
      const definitions = [vaultDefinitionOf(world.published), definitionOf(world.published)];
      watchRelease(world);
      for (const definition of isInnerFirst ? definitions : definitions.reverse()) {
        await world.time.during(world.apply(definition));
        await world.time.pass(gapMs);
      }
    },
  }),
};

/** The App sets a field that only the Vault's new schema has, so a check that comes too early would reject it. */
function watchRelease(world: World): void {
  const former = world.definition.metadata.generation ?? 0;
  world.onChange((_before, after) => {
    if (after === undefined || after !== world.definition || !(after.status?.observedGeneration > former)) return;
    if (stateOf(after).includes("RevisionRejected") && messageOf(after)?.includes("tier"))
      world.fail(innerFirstRule, `${messageOf(after)}`);
  });
}
