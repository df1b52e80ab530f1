/** Which of the trees that are due take the next turn, and which of their members move in its next wave. */

import { byCodeUnit } from "@slipway/objects";
import type { Turn } from "../../definition/release-record.ts";
import type { Kind } from "../stored/kind.ts";
import { isAffected } from "./blame.ts";
import { idleChangesIn, triableChangesIn, triableMembersIn } from "./changes.ts";
import { nextMembersToMove } from "./order.ts";
import type { Release } from "./release.ts";
import { maxWaveOf } from "./settings.ts";
import type { BehindStanding, MovingStanding, Standing } from "./standing.ts";
import type { Step } from "./step-types.ts";
import { hasMoved, lags, type Member } from "./trees.ts";
import { verificationsIn } from "./verification-results.ts";

const healths = ["broken", "ready", "down"] as const;

/** Sorts trees into the order of their turns: by {@link rankOf}, and then by the keys of their roots. */
export function inTurnOrder(due: readonly BehindStanding[]): readonly BehindStanding[] {
  const byRank = (a: readonly number[], b: readonly number[]): number =>
    a.reduce((found, each, index) => found || each - (b[index] ?? 0), 0);
  return due
    .map((each) => ({ each, rank: rankOf(each), key: each.tree[0].instance.key }))
    .sort((a, b) => byRank(a.rank, b.rank) || byCodeUnit(a.key, b.key))
    .map(({ each }) => each);
}

/**
 * Broken trees go first, and those that are down for a reason of their own go last. Among equals, the tree that can show most goes first,
 * or a small turn would pass without trying the fault, and a larger one would meet it.
 */
function rankOf(standing: BehindStanding): readonly number[] {
  const { tree, health, round } = standing;
  const runsChangedPods = idleChangesIn(standing).length === 0;
  const changedKinds = kindsAmong(triableMembersIn(standing).filter(isAffected)).length;
  const isNested = tree.length + tree[0].ancestors.length > 1;
  const isVerified = round !== undefined || verificationsIn(tree).length > 0;
  return [healths.indexOf(health), ...[runsChangedPods, changedKinds, isNested, isVerified].map((merit) => -merit)];
}

/** Leaves out the trees that nest another of these, so that a cluster-scoped parent follows what it nests. */
export function innermostTrees(due: readonly BehindStanding[]): readonly BehindStanding[] {
  const parents = new Set(due.flatMap(({ tree }) => tree[0].ancestors.map((each) => each.tree)));
  return due.filter(({ tree }) => !parents.has(tree));
}

/**
 * A turn has twice as many trees as have passed the last one, and no kind is tried in more trees than have proved it, plus one.
 * A change that no tree has tried is in one of its trees at most, unless none can try it.
 *
 * @param due the trees that may move, at least one
 * @param peers the standings in their stage, or all standings if their targets are urgent
 */
export function beginTurn(
  release: Release,
  due: readonly BehindStanding[],
  peers: readonly Standing[],
  tried: ReadonlySet<string>,
): Step & { readonly begins: readonly BehindStanding[] } {
  const ordered = inTurnOrder(innermostTrees(due));
  const { health, target } = ordered[0] as BehindStanding; // some tree is innermost
  const namesOf = (kinds: readonly Kind[]): readonly string[] => kinds.map(({ name }) => name);

  // Without this, trees that are down would get the revision that they may lack only one by one.
  const staysAmongDown = health === "down" && release.turn?.health === "down";
  const passedLastTurn = ({ is, members }: Standing): boolean =>
    members.some((each) => release.wave.has(each)) && (is === "updated" || staysAmongDown);
  const size = nextWaveSize(peers.filter(passedLastTurn).length, release.settings.maxWave);
  // Without this limit, turns that have grown on one kind's proofs would take another kind to several trees untried.
  const room = new Map(
    release.activeKinds.map((kind) => [
      kind,
      1 + peers.filter((each) => each.is === "updated" && each.proves.includes(kind)).length,
    ]),
  );
  const begins: BehindStanding[] = [];
  const trying = new Set<string>();
  for (const each of ordered) {
    if (begins.length === size || each.health !== health) break;
    const risked = kindsAmong(each.target.lagging.filter((member) => isAtRisk(member, health)));
    if (`${namesOf(each.target.kinds)}` !== `${namesOf(target.kinds)}` || risked.some((kind) => room.get(kind) === 0))
      continue;
    // Trees that are down try nothing, so without this exception they would move one by one.
    const untried = health === "down" ? [] : triableChangesIn(each).filter((change) => !tried.has(change));
    if ([...untried, ...idleChangesIn(each).map(({ change }) => change)].some((change) => trying.has(change))) continue;
    for (const change of untried) trying.add(change);
    for (const kind of risked) room.set(kind, (room.get(kind) ?? 1) - 1);
    begins.push(each);
  }
  const number = (release.turn?.number ?? 0) + 1;
  const turn = { number, health, isUrgent: target.isUrgent || undefined, target: namesOf(target.kinds), moved: [] };
  return {
    ...move(
      release,
      turn,
      begins.map((each) => each.target.lagging),
    ),
    begins,
  };
}

export function continueTurn(release: Release, turn: Turn, moving: readonly MovingStanding[]): Step {
  return move(
    release,
    turn,
    moving.map(({ lagging }) => lagging),
  );
}

/** The next wave of a turn. `lagging` has, for each of its trees, the members that have yet to move. */
function move(
  { activeKinds, snapshot }: Release,
  turn: Turn,
  lagging: readonly (readonly Member[])[],
): Step & { do: "move" } {
  const next = lagging.map(nextMembersToMove);
  const members = activeKinds.flatMap((kind) =>
    next
      .map((some) => some.filter((each) => each.kind === kind))
      .flatMap((some) => widen(some, turn))
      .slice(0, maxWaveOf(kind.settings)),
  );
  return {
    do: "move",
    members,
    turn: {
      ...turn,
      moved: kindsAmong(members).map(({ name }) => name),
      sinceMs: snapshot.nowMs,
      isSettled: undefined,
    },
  };
}

/** Within one tree too, the instances of a kind move one, two, four. */
function widen(next: readonly Member[], { health }: Turn): readonly Member[] {
  const [first] = next;
  if (first === undefined || next.length === 1) return next;
  const atRisk = next.filter((each) => isAtRisk(each, health));
  const moved = first.tree.filter((each) => each.kind === first.kind && hasMoved(each));
  // Without this exception, members that are down or stay unchanged would move one by one.
  const passed = atRisk.length === 0 ? moved : moved.filter((each) => each.instance.isReady && isAffected(each));
  // The member that has broken the tree shows best whether the fix works.
  const placeOf = (each: Member): number =>
    !atRisk.includes(each) ? 2 : Number(each.instance.revision === each.kind.stable);
  return next
    .toSorted((a, b) => placeOf(a) - placeOf(b) || byCodeUnit(a.instance.key, b.instance.key))
    .slice(0, passed.length + 1);
}

/** Whether the revision changes a member that works, or has to work again. */
function isAtRisk(member: Member, health: Turn["health"]): boolean {
  const works = member.instance.isReady || member.instance.hasLostRight === true;
  return (health !== "down" || works) && isAffected(member);
}

function kindsAmong(members: readonly Member[]): readonly Kind[] {
  return members.map(({ kind }) => kind).filter((kind, index, all) => all.indexOf(kind) === index);
}

/** Turns begin with one tree, and double up to `maxWave`. `passed` counts the trees that have passed the turn before. */
function nextWaveSize(passed: number, maxWave: number): number {
  return Math.max(Math.min(2 * passed, maxWave), 1);
}

/** The waves in which a kind's lagging members in these trees will move if all goes well, after a wave of `lastSize`. */
export function forecastWaves(
  kind: Kind,
  standings: readonly Standing[],
  release: Release,
  lastSize = 0,
): readonly (readonly Member[])[] {
  const moving = standings.filter((each) => each.is === "moving");
  const behind = inTurnOrder(standings.filter((each) => each.is === "behind"));
  const inThisTurn = moving
    .flatMap(({ members }) => members)
    .filter((each) => each.kind === kind && lags(each) && !release.wave.has(each));
  const later = healths.map((health) =>
    behind.flatMap((each) => (each.health === health ? laggingMembersIn(each, kind) : [])),
  );
  // A kind's first wave in a turn has a member of each tree.
  const sizeBefore = lastSize || moving.length / 2;
  const waves: (readonly Member[])[] = [];
  for (const left of [inThisTurn, ...later])
    while (left.length > 0)
      waves.push(left.splice(0, nextWaveSize(waves.at(-1)?.length ?? sizeBefore, release.settings.maxWave)));
  return waves;
}

/** The members of one kind that have yet to move in a tree. */
export function laggingMembersIn({ target }: BehindStanding, kind: Kind): readonly Member[] {
  return target.lagging.filter((each) => each.kind === kind);
}
