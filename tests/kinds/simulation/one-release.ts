/** One commit adds a field to the Vault, and has the App set it. GitOps publishes the two definitions in any order. */
import { messageOf, stateOf } from "../live.ts";
import { definitionOf, vaultDefinitionOf } from "./kind.ts";
import { step } from "./steps.ts";
import { edit } from "./tenant.ts";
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
      watchRelease(world, isInnerFirst);
      for (const definition of isInnerFirst ? definitions : definitions.reverse()) {
        await world.time.during(world.apply(definition));
        await world.time.pass(gapMs);
      }
    },
  }),
};

/** An outer revision that comes first may begin at once, if none of its instances needs the new field. */
function watchRelease(world: World, isInnerFirst: boolean): void {
  const former = world.definition.metadata.generation ?? 0;
  world.onChange((before, after) => {
    if (after !== world.definition || !(after?.status?.observedGeneration > former)) return;
    const [was, is] = [before?.status?.rollout, after.status.rollout];
    const inner = world.find("KindDefinition", { name: "vaults.acme.example" });
    const isInnerDone =
      stateOf(inner) === "True Ready" && inner?.status.observedGeneration === inner?.metadata.generation;
    const begins = is?.waves > 0 && !(was?.revision === is.revision && was.waves > 0);
    if (begins && isInnerFirst && !isInnerDone)
      world.fail("inner kinds go first", `a wave of Apps began while Vault was ${stateOf(inner)}`);
    if (stateOf(after).includes("RevisionRejected") && messageOf(after)?.includes("tier"))
      world.fail("inner kinds go first", `${messageOf(after)}`);
  });
}
