/** A deletion takes all that the instance owns and nothing else, and orphaning takes nothing. */

import type { Live } from "../support/live.ts";
import { controllerOf, isHeld, nameOf } from "./objects.ts";
import { tenantKinds, type World } from "./world.ts";

/** Every revision renders these under the instance's name, so none is ever pruned. */
const isLasting = ({ kind, metadata }: Live) =>
  ["ConfigMap", "Secret", "Deployment"].includes(kind) && !metadata.name?.includes("-");

/** Whether an App has taken objects over, and owns none of them yet. */
function isAdopting(world: World, app: Live): boolean {
  const taken = ["ConfigMap", "Secret", "Deployment"]
    .flatMap((kind) => world.find(kind, app.metadata) ?? [])
    .filter(({ metadata }) => metadata.labels?.["slipway/instance"] !== undefined);
  return taken.length > 0 && !taken.some((each) => controllerOf(each) || isHeld(each));
}

/** Also keeps `world.lastOwners`, `world.orphaning` and `world.deletedWhileAdopting`. */
export function sparesOrphans(world: World): void {
  // reference/hooks.md: "`--cascade=orphan` on an instance that is already being deleted may come too late to keep its children."
  const undecided = new Set<string | undefined>();
  /** The children that a pass has created when their instance was already gone. They were never there to be orphaned. */
  const late = new Set<string | undefined>();
  world.onChange((before, after) => {
    const object = (after ?? before) as Live;
    const { uid, finalizers = [], deletionTimestamp } = object.metadata;
    if (controllerOf(object)) world.lastOwners.set(uid, controllerOf(object));
    if (object.kind === "App" && finalizers.includes("orphan") && !world.orphaning.has(uid)) {
      world.orphaning.add(uid);
      if (before?.metadata.deletionTimestamp) undecided.add(uid);
    }
    if (object.kind === "App" && deletionTimestamp && !before?.metadata.deletionTimestamp && isAdopting(world, object))
      world.deletedWhileAdopting.add(uid);
    const hasInstance = () => world.all("App").some(({ metadata }) => metadata.uid === controllerOf(object));
    if (before === undefined && world.orphaning.has(controllerOf(object)) && !hasInstance()) late.add(uid);
    if (!isLasting(object) || late.has(uid) || (after && !deletionTimestamp) || world.removed.has(uid)) return;
    const owner = world.lastOwners.get(uid);
    if (owner === undefined) world.fail("a restored child waits for its instance", `${nameOf(object)} was deleted`);
    else if (world.orphaning.has(owner) && !undecided.has(owner))
      world.fail("orphaning leaves everything", `${nameOf(object)} was deleted`);
  });
}

export function checkOwnersAtRest(world: World): void {
  const instances = new Map([...world.all("App"), ...world.all("Vault")].map((each) => [each.metadata.uid, each]));
  for (const object of tenantKinds.flatMap(({ kind }) => world.all(kind))) {
    const owner = world.lastOwners.get(object.metadata.uid);
    // known-faults.md: "If you delete an instance before it has applied any child, the adopted objects stay, no delete hook runs, and a hook's Job may stay too."
    const mayStay =
      world.orphaning.has(owner) || (world.deletedWhileAdopting.has(owner) && object.metadata.labels?.hook);
    if (owner !== undefined && !instances.has(owner) && !mayStay)
      world.fail("a deletion leaks nothing", `${nameOf(object)} has outlived its instance`);
    const instance = instances.get(controllerOf(object));
    const finalizers = instance?.metadata.finalizers ?? [];
    // reference/hooks.md: "So do the children that `addDependency` deletes after others."
    const mayBeAwaited = finalizers.includes("slipway/children") && object.kind !== "Deployment";
    if (finalizers.includes("slipway/hooks") ? !isHeld(object) : isHeld(object) && !mayBeAwaited) {
      const fact = `${nameOf(object)} has the owners ${JSON.stringify(object.metadata.ownerReferences)}`;
      world.fail("children are held only for delete hooks and dependencies", fact);
    }
  }
  for (const anchor of world.all("ControllerRevision")) {
    const [, uid] = anchor.metadata.name?.split("slipway-anchor-") ?? [];
    // reference/hooks.md: "If you remove the finalizers during an orphan deletion, the anchor may stay, and you can delete it."
    if (uid !== undefined && !instances.has(uid) && !(world.stripped.has(uid) && world.orphaning.has(uid)))
      world.fail("a deletion leaks nothing", `${nameOf(anchor)} has outlived its instance`);
  }
}
