/** An edit that the controller gets to see late, perhaps together with a change of what the render reads. */

import { fatalNote, type Spec, storeOf } from "./children.ts";
import { isOpen, toggle } from "./gates.ts";
import { dataRule } from "./invariants.ts";
import { isDisposable, keyOf, nameOf, type Place } from "./objects.ts";
import { comeToRest } from "./rest.ts";
import { edit, pause } from "./tenant.ts";
import type { World } from "./world.ts";

/** Each keeps the controller from acting on an instance, or lets it act again. */
export const obstacles = {
  paused: pause,
  failing: (world, at, isOn) => edit(world, at, { note: isOn ? fatalNote : undefined }),
  down: ({ controller }, _at, isOn) => (isOn ? controller.kill() : controller.start()),
  async waiting(world, at, isOn) {
    if (isOpen(world, at, "need") === isOn) await toggle(world, at, "need");
    await edit(world, at, { needs: true });
  },
} satisfies Record<string, (world: World, at: Place, isOn: boolean) => unknown>;

export interface UnseenEdit {
  readonly obstacle: keyof typeof obstacles;
  readonly change: Partial<Spec>;
  readonly togglesGate: boolean;
  /** Whether it begins and ends at rest. What the controller has seen is then known, and so is the fate of the store. */
  readonly atRest: boolean;
}

export async function editUnseen(world: World, at: Place, { obstacle, change, togglesGate, atRest }: UnseenEdit) {
  const act = async (work: unknown) => {
    await world.time.during(Promise.resolve(work));
    await world.time.pass(atRest ? 1_000 : 10);
  };
  if (atRest) {
    world.controller.death = undefined;
    await comeToRest(world);
  }
  const spec = world.specs.get(keyOf(at)) ?? {};
  const before = world.find("App", at);
  const store = world.find("StatefulSet", { ...at, name: storeOf(at.name ?? "", spec) });
  const isJudged = atRest && store !== undefined && world.wanted.has(store.metadata.uid);
  const toggled = togglesGate ? spec.gate : undefined;

  await act(obstacles[obstacle](world, at, true));
  if (toggled !== undefined) await act(toggle(world, at, toggled));
  await act(edit(world, at, change));
  await act(obstacles[obstacle](world, at, false));
  if (!isJudged) return;

  await comeToRest(world);
  const after = world.find("App", at);
  const stays = world.find("StatefulSet", store.metadata)?.metadata.uid === store.metadata.uid;
  // reference/data.md: "Something else that `render` reads has changed along with the edit, or may have changed during a `need` or while no controller ran."
  const isUnknown = obstacle === "waiting" || obstacle === "down";
  if (toggled !== undefined || (isUnknown && spec.gate !== undefined)) {
    if (!stays && !isDisposable(store))
      world.fail(dataRule, `${nameOf(store)} went, although its gate may have closed`);
  } else if (!isUnknown && change.store === false && stays) {
    if (before?.status.revision !== after?.status.revision) return;
    world.fail("an edit alone deletes data", `${nameOf(store)} stays`);
  }
}
