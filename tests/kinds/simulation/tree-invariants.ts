/** What must hold for an App and the Vault that it nests. The two kinds get the field `tier` in one release. */

import { type Live, stateOf } from "../support/live.ts";
import { isPaused } from "./objects.ts";
import type { World } from "./world.ts";

export const innerFirstRule = "inner instances go first";

export function keepsTrees(world: World): void {
  for (const check of [movesInnerFirst, staysWithRoot]) check(world);
}

// reference/releases.md: "Each Site gets the whole release, inner instances first"
function movesInnerFirst(world: World): void {
  const { moves } = world;
  const hasTier = (revision: string | undefined) => revision !== undefined && moves.configOf(revision).hasTier === true;
  moves.onMove(({ instance, key, revision, from, worked }) => {
    if (instance.kind !== "App" || from === undefined || hasTier(from) || !hasTier(revision)) return;
    const vault = world.nestedIn(instance);
    const { caughtUpMs } = world.controller;
    // reference/releases.md: "A paused or held instance keeps its revision"
    if (vault === undefined || moves.presentSinceMs(vault) > caughtUpMs || hasTier(vault.status?.revision)) return;
    // reference/recovery.md: "So does any revision of Site, except as a fix for a broken Site."
    if (!worked && stateOf(world.definitionOf("Vault") as Live).includes("RolloutStopped")) return;
    world.fail(innerFirstRule, `${key} moved before its Vault, which is ${stateOf(vault)}`);
  });
}

// reference/releases.md: "If the Site is paused, or its kind holds the namespace, they all keep their revisions."
function staysWithRoot(world: World): void {
  /** By the uid of an App, since when it has been paused or held. */
  const keptSince = new Map<string | undefined, number>();
  const isKept = (app: Live) => isPaused(app) || world.definition?.spec.rollout.hold.includes(app.metadata.namespace);
  world.onChange((_before, after) => {
    if (after?.kind !== "App" && after?.kind !== "KindDefinition") return;
    for (const app of world.all("App")) {
      const { uid } = app.metadata;
      if (isKept(app)) keptSince.set(uid, keptSince.get(uid) ?? Date.now());
      else keptSince.delete(uid);
    }
  });
  world.moves.onMove(({ instance, key, from }) => {
    if (instance.kind !== "Vault" || from === undefined) return;
    if ((keptSince.get(world.rootOf(instance).metadata.uid) ?? Infinity) <= world.controller.caughtUpMs)
      world.fail("a tree stays with its root", `the Vault of ${key} moved although its App is paused or held`);
  });
}
