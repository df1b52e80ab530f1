/** Which trees take their turn next, and which of their members move. */
import { hasMoved, isAffected, isProof } from "../evidence.ts";
import type { RolloutInstance } from "../instance.ts";
import type { KindRollout } from "../phase.ts";
import { maxWaveOf, type PlannedWave } from "../waves.ts";
import type { LinkedKind } from "./releases.ts";
import type { Standings } from "./standing.ts";
import { findNext, type Member, type Tree } from "./trees.ts";

/** The rollouts of a release's kinds, from {@link Standings.rolloutOf}. */
export type Rollouts = ReadonlyMap<LinkedKind, KindRollout>;

/**
 * The trees of the next turn. Turns double in size, and no kind is tried in more trees than have proved it, plus one.
 *
 * @param due by kind, the keys that could move if the kind were alone
 * @param isUrgent whether they are broken, so that the trees need not be due in their other kinds
 */
export function chooseTrees(
  due: ReadonlyMap<LinkedKind, ReadonlySet<string>>,
  isUrgent: boolean,
  rollouts: Rollouts,
  standings: Standings,
): readonly Tree[] {
  const isDue = (member: Member): boolean => due.get(standings.kindOf(member))?.has(member.instance.key) === true;
  const ranked = [...due.keys()].flatMap((kind) => {
    const members = standings.membersOf(kind);
    return (rollouts.get(kind)?.instances ?? []).flatMap(({ place }, index) => {
      const member = members[index];
      return member && isDue(member) ? { tree: member.tree, rank: place?.rank ?? 0 } : [];
    });
  });
  const trees = new Set(ranked.sort((a, b) => a.rank - b.rank).map(({ tree }) => tree));
  const whole = new Set([...trees].filter((tree) => isUrgent || standings.of(tree).lagging.every(isDue)));
  // A cluster-scoped parent follows the trees that it nests.
  const isInnermost = (tree: Tree): boolean =>
    tree.every(({ children }) => children.every((child) => child.tree === tree || !whole.has(child.tree)));
  const candidates = [...whole].filter(isInnermost);
  if (candidates[0] === undefined) return [];

  const stage = isUrgent ? undefined : standings.of(candidates[0]).stage;
  const lagging = candidates.flatMap((tree) => standings.of(tree).lagging);
  const room = new Map(
    [...rollouts].map(([kind, rollout]) => [
      kind,
      roomOf(
        rollout,
        stage,
        lagging.filter((each) => standings.kindOf(each) === kind),
        isProof,
        standings,
      ),
    ]),
  );
  const passed = [...standings.turn].filter((tree) => isUrgent || standings.of(tree).stage === stage);
  const chosen: Tree[] = [];
  for (const tree of candidates) {
    if (chosen.length >= Math.min(Math.max(2 * passed.length, 1), standings.stages.maxTrees)) break;
    const kinds = new Set(standings.of(tree).lagging.map((each) => standings.kindOf(each)));
    if ([...kinds].some((kind) => room.get(kind) === 0)) continue;
    for (const kind of kinds) room.set(kind, (room.get(kind) ?? 1) - 1);
    chosen.push(tree);
  }
  return chosen;
}

/**
 * The next wave of each kind that has members to move in these trees. Within a tree too, a kind moves one, two, four.
 *
 * @param pending the members of a tree that take a revision in this turn
 */
export function nextWaves(
  trees: readonly Tree[],
  pending: (tree: Tree) => readonly Member[],
  rollouts: Rollouts,
  standings: Standings,
): ReadonlyMap<LinkedKind, PlannedWave> {
  const waves = new Map<LinkedKind, PlannedWave>();
  const next = trees.map((tree) => findNext(tree[0], (member) => pending(tree).includes(member)));
  for (const [kind, rollout] of rollouts) {
    // The trees take it in turns, so that each has a member in the wave.
    const members = next
      .flatMap((some) =>
        some.filter((each) => standings.kindOf(each) === kind).map((member, index) => ({ member, index })),
      )
      .sort((a, b) => a.index - b.index)
      .map(({ member }) => member);
    if (members[0] === undefined) continue;
    const watched = members.filter((each) => isWatched(each, standings));
    const { state, stage } = standings.of(members[0].tree);
    const hasPassed = (each: RolloutInstance): boolean => each.isReady && isAffected(each, rollout);
    const group = watched.length > 0 ? watched : members;
    const room = roomOf(rollout, state === "Broken" ? undefined : stage, group, hasPassed, standings);
    const size = Math.min(room, Math.max(2 ** (rollout.status.waves ?? 0), 1));
    waves.set(kind, { keys: group.slice(0, size).map(({ instance }) => instance.key), isWatched: watched.length > 0 });
  }
  return waves;
}

/** In a tree that was down already, a member that works must still go on working. */
function isWatched({ tree, instance }: Member, standings: Standings): boolean {
  return instance.isReady || standings.of(tree).state !== "Down";
}

/** One more than have moved in the stage. If the next ones have something to lose, only those count that have `passed`. */
function roomOf(
  rollout: KindRollout,
  stage: number | undefined,
  next: readonly Member[],
  hasPassed: (instance: RolloutInstance, rollout: KindRollout) => boolean,
  standings: Standings,
): number {
  const isAtRisk = next.some((each) => isWatched(each, standings) && isAffected(each.instance, rollout));
  const passed = rollout.instances.filter(
    (each) =>
      (stage ?? each.place?.stage) === each.place?.stage &&
      hasMoved(each, rollout) &&
      (!isAtRisk || hasPassed(each, rollout)),
  );
  return Math.min(passed.length + 1, maxWaveOf(rollout.settings));
}
