/** What must hold while a revision of App spreads. A wave shows only in the instances that move. */

import { conditionOf } from "@slipway/objects";
import { type Live, stateOf } from "../support/live.ts";
import { maxWave } from "./kind.ts";
import { type Move, withdrawnOf } from "./moves.ts";
import { nameOf } from "./objects.ts";
import { WatchedMoves } from "./watched-moves.ts";
import type { World } from "./world.ts";

/** A step that was decided just before an instance went down may be written just after. */
const writingMs = 100;

const keysOf = (moves: readonly Move[]) => moves.map(({ key }) => key).join(" and ");

export function keepsWaves(world: World): void {
  const watch = new WatchedMoves(world);
  for (const check of [takesOneDown, waitsForEarlierMoves, endsWithNoneDown, staysStopped, needsProof])
    check(world, watch);
  movesInWaves(world);
}

/** Any revision may be one that breaks every instance, until an instance has proved it. */
function takesOneDown(world: World, watch: WatchedMoves): void {
  const isAtRisk = ({ worked, changes }: Move) => worked && changes;
  world.moves.onMove((move) => {
    const { revision, instance } = move;
    if (!watch.has(move) || !isAtRisk(move) || watch.isProved(revision)) return;
    const others = watch.counted(revision).filter(isAtRisk);
    if (others.length > 0 && world.moves.presentSinceMs(instance) < Infinity)
      world.fail("a bad revision has one instance down at a time", `${keysOf([...others, move])} have it`);
    const isSpared = (each: Live) => stateOf(each) === "True Ready" && each.status.revision !== revision;
    const spared = world.all("App").filter(isSpared);
    if (spared.length > 0) world.log(`${move.key} tries an unproved revision before ${spared.length} that work`);
  });
}

/** The instances of one wave move together. One that follows later, or is one too many, belongs to the next wave. */
function waitsForEarlierMoves(world: World, watch: WatchedMoves): void {
  world.moves.onMove((move) => {
    // reference/releases.md: "An instance of the present wave that is unpaused, restored or ordered again still gets the revision, unless the release has stopped."
    if (!watch.has(move) || move.isBack) return;
    const moved = world.moves.to(move.revision).filter((each) => watch.has(each) && !each.isBack);
    for (const { key, hasBeenReady, downSinceMs, atMs } of watch.down(move.revision)) {
      const sinceMs = hasBeenReady ? downSinceMs + writingMs : atMs;
      const isTooMany = moved.filter((each) => each.atMs >= sinceMs).length >= maxWave;
      if (downSinceMs > world.controller.caughtUpMs && !isTooMany) continue;
      if (hasBeenReady) world.fail("earlier waves count", `${move.key} moved although ${key} is down`);
      else world.fail("no wave begins after a stall", `${move.key} moved although ${key} was never ready`);
    }
  });
}

/** A definition is ready once its rollout has ended, or has reached a gate. */
function endsWithNoneDown(world: World, watch: WatchedMoves): void {
  world.onChange((before, after) => {
    if (before === undefined || after !== world.definition || stateOf(after) !== "True Ready") return;
    const [was, is] = [before, after].map(({ status }) => status?.rollout.gate);
    const down = watch.down(after.status.revision).filter(({ downSinceMs }) => Date.now() - downSinceMs > writingMs);
    if (down.length > 0 && !(was && is))
      world.fail("earlier waves count", `the rollout went on although ${keysOf(down)} is down`);
    // reference/releases.md: "A completed release is no longer watched."
    if (is === undefined) watch.close();
  });
}

function staysStopped(world: World, watch: WatchedMoves): void {
  let stop: { readonly revision: string; readonly culprits: string } | undefined;
  // reference/releases.md: "It stays stopped until you fix, undo or resume it."
  world.operator.onResume(() => (stop = undefined));
  world.onChange((before, after) => {
    if (after === undefined || after !== world.definition) return;
    const { revision } = after.status ?? {};
    const reason = conditionOf(after, "Ready")?.reason;
    if (stop?.revision !== revision || withdrawnOf(after).includes(revision)) stop = undefined;
    else if (stop !== undefined && (reason === "RollingOut" || reason === "Ready"))
      world.fail("no wave begins after a stall", `the rollout went on although ${stop.culprits} had stopped it`);
    if (reason !== "RolloutStopped" || conditionOf(before, "Ready")?.reason === reason) return;
    // reference/releases.md: "another takes its place. If there is none, the release stops until some instance has passed."
    const down = watch.down(revision);
    if (down.length > 0) stop = { revision, culprits: keysOf(down) };
  });
}

function needsProof(world: World, watch: WatchedMoves): void {
  /** The latest revision, once it has changed a working instance. */
  let tried: string | undefined;
  world.moves.onMove((move) => {
    if (watch.has(move) && move.wasReady && move.changes && !world.moves.completed.has(move.revision))
      tried = move.revision;
  });
  // reference/releases.md: "The revision becomes stable only when one passes, or with `resume`"
  world.operator.onResume(() => (tried = undefined));
  world.onChange((_before, after) => {
    const revision = after === world.definition ? after?.status?.revision : undefined;
    if (tried === undefined || revision === undefined) return;
    if (revision !== tried || withdrawnOf(world.definition).includes(tried)) tried = undefined;
    else if (world.moves.completed.has(tried) && !watch.isProved(tried))
      world.fail("only a proof makes a revision stable", `no instance has proved ${tried}`);
  });
}

function movesInWaves(world: World): void {
  const { moves } = world;
  moves.onMove(({ instance, revision, isBack }) => {
    // guide/back-up-and-restore.md: "Each instance runs its own revision"
    if (instance.kind !== "App" || moves.completed.has(revision) || moves.isRollingOut(revision) || isBack) return;
    world.fail("an unproven revision spreads only in waves", `${nameOf(instance)} got ${revision}`);
  });
}
