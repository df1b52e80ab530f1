/** What must hold after every write. */

import { objectsAt } from "@slipway/objects";
import { type Live, messageOf, stateOf } from "../support/live.ts";
import { runsActions } from "./action-invariants.ts";
import { keepsCalendar } from "./calendar-invariants.ts";
import { vaultStoreOf } from "./children.ts";
import { sparesOrphans } from "./deletion-invariants.ts";
import { growsOwnClaims } from "./growth.ts";
import { runsHooks } from "./hook-invariants.ts";
import { controllerOf, hasConsent, isDisposable, isForeign, isGoing, isHeld, keyOf, nameOf } from "./objects.ts";
import { keepsTrees } from "./tree-invariants.ts";
import { keepsWaves } from "./wave-invariants.ts";
import type { World } from "./world.ts";

/** A rendered Secret has the name of its instance, and no such name has a dash. */
const isGenerated = ({ kind, metadata }: Live) => kind === "Secret" && metadata.name?.includes("-") === true;
export const dataRule = "data goes only by its tenant's edit";

export function watchInvariants(world: World): void {
  const watches = [
    traceStatuses,
    sparesOrphans,
    keepsData,
    keepsStores,
    growsOwnClaims,
    sparesForeignObjects,
    keepsChildren,
    keepsWaves,
    keepsTrees,
    keepsCalendar,
    runsHooks,
    runsActions,
  ];
  for (const watch of watches) watch(world);
}

function traceStatuses(world: World): void {
  const describe = (object: Live | undefined) =>
    object && `${object.status?.revision} ${stateOf(object)}: ${messageOf(object)}`;
  world.onChange((before, after) => {
    const object = (after ?? before) as Live;
    if (!["App", "Vault", "KindDefinition"].includes(object.kind) || describe(before) === describe(after)) return;
    world.log(`${nameOf(object)} is ${describe(after) ?? "gone"}`);
  });
}

function keepsData(world: World): void {
  world.onChange((before, after) => {
    if (before !== undefined && isGoing(after) && !world.removed.has(before.metadata.uid)) {
      if (before.kind === "PersistentVolumeClaim") world.fail("no claim is lost", `${nameOf(before)} was deleted`);
      const hasCopy = (other: Live) =>
        isGenerated(other) &&
        other.metadata.namespace === before.metadata.namespace &&
        other.data.password === before.data.password;
      if (isGenerated(before) && !world.all("Secret").some(hasCopy))
        world.fail("no password is lost", `${nameOf(before)} was deleted`);
    }
    if (after?.kind !== "Secret" || isGenerated(after)) return;
    const key = keyOf(after.metadata);
    if (!world.passwords.has(key)) world.passwords.set(key, after.data.password);
    if (world.passwords.get(key) !== after.data.password) world.fail("no password is lost", `${key} has a new one`);
  });
}

/** A store goes with its instance, by an edit or because it is marked. In the last two cases, an Event comes first. */
function keepsStores(world: World): void {
  const owners = new Map<string | undefined, string | undefined>();
  const announced = new Set<string | undefined>();
  const isRemoved = (uid: string | undefined): boolean =>
    uid !== undefined && (world.removed.has(uid) || isRemoved(owners.get(uid)));
  world.onChange((before, after) => {
    if (after !== undefined)
      owners.set(after.metadata.uid, isHeld(after) ? world.lastOwners.get(after.metadata.uid) : controllerOf(after));
    if (after?.kind === "Event" && after.reason === "DataDeleted") {
      const { kind, namespace, name } = after.involvedObject;
      const isNested = kind === "Vault" || after.message.includes("Vault");
      announced.add(world.find("StatefulSet", { namespace, name: isNested ? vaultStoreOf(name) : name })?.metadata.uid);
    }
    if (before?.kind !== "StatefulSet" || isGoing(before) || !isGoing(after) || isRemoved(before.metadata.uid)) return;
    const fact = `${nameOf(before)} was deleted`;
    // reference/data.md: "Only a tenant's own edit or deletion removes data, unless the kind's author consents."
    if (!isDisposable(before) && !world.givenUp.has(keyOf(before.metadata))) world.fail(dataRule, fact);
    if (!announced.has(before.metadata.uid)) world.fail("a deletion of data leaves an Event", fact);
  });
}

function sparesForeignObjects(world: World): void {
  // Kubernetes writes statuses.
  const contentOf = (object: Live | undefined) =>
    JSON.stringify(object, (key, value) => (["resourceVersion", "status"].includes(key) ? undefined : value));
  world.onChange((before, after) => {
    if (before === undefined || !isForeign(before) || world.removed.has(before.metadata.uid)) return;
    // reference/children.md: "An instance takes over an existing object only if that object has the annotation `slipway/adopt-into: KIND.GROUP/NAME`"
    if (contentOf(before) === contentOf(after) || hasConsent(after)) return;
    world.fail("no foreign object is touched", `${nameOf(before)} was ${after ? "changed" : "deleted"}`);
  });
}

function keepsChildren(world: World): void {
  world.onChange((before, after) => {
    const [was, is] = [before, after].map((object) => object?.metadata.labels?.["slipway/instance"]);
    if (before === undefined || was === undefined || is === undefined || was === is) return;
    const uids = objectsAt(before, "metadata", "ownerReferences").map(({ uid }) => uid);
    const owner = world.all("App").find(({ metadata }) => uids.includes(metadata.uid));
    if (owner === undefined || owner.metadata.namespace !== before.metadata.namespace) return;
    world.fail("no instance takes another's child", `${nameOf(owner)} lost ${nameOf(before)}`);
  });
}
