/** Whether a return has helped: the tree has to be ready, and to pass the verifications that it passed before the release. */

import type { TreeReturn } from "../../definition/release-record.ts";
import { podPatienceMs } from "../../record/failing-pod.ts";
import { isKindStopped } from "../stored/kind.ts";
import { hasFailingPod } from "./failing-pods.ts";
import type { Release, TreeReturns } from "./release.ts";
import type { Member, Tree } from "./trees.ts";
import { isDown } from "./trees.ts";
import { verificationNamed, verifiedTreeStateOf } from "./verification-results.ts";
import type { Round } from "./verification-rounds.ts";
import { isRoundPassed, verificationsThatAre } from "./verification-rounds.ts";

/** The entry of a tree as it is now. One that has only stayed needs none once the stop is over. */
export function followTreeReturn(
  tree: Tree,
  entry: TreeReturn,
  isStopped: boolean,
  release: Release,
): TreeReturn | undefined {
  if (entry.state === "stays") return isStopped ? entry : withoutHindrance(entry);
  if (entry.state === "recovered") return entry;
  const round = roundAfterReturn(tree, entry, release);
  if (round !== undefined && isRoundPassed(round))
    return {
      ...entry,
      state: "recovered",
      ...(tree.some(({ instance }) => instance.revertedPods) && { hadRevertedPods: true }),
    };
  const isOver =
    round === undefined ? staysDown(tree, entry, release) : verificationsThatAre("open", round).length === 0;
  return isOver ? { ...entry, state: "unrecovered" } : entry;
}

/** What is left of the entry of a tree that has stayed, once the reason is gone. */
export function withoutHindrance({ hindrance: _, ...entry }: TreeReturn): TreeReturn | undefined {
  return entry.hasReturned ? { ...entry, state: "unrecovered" } : undefined;
}

/**
 * The verifications that tell whether a tree works again, once it is back and has been ready for `minReadySeconds`. The tree is
 * before a move again, so they count as a round before one, which has no target yet.
 */
export function roundAfterReturn(
  tree: Tree,
  entry: TreeReturn,
  { activeKinds, settings, snapshot }: Release,
): Round | undefined {
  // A tree that the return has not helped may run its round before the next move, which would replace these results.
  const isAsked =
    entry.state === "returning" ||
    (entry.state === "unrecovered" && (activeKinds.length === 0 || activeKinds.some(isKindStopped)));
  if (!isAsked || !tree.every(runsStable) || tree.some(isDown)) return undefined;
  const subject = { ...verifiedTreeStateOf(tree), target: [] };
  const verifications = tree
    .filter(({ instance }) => instance.isActive)
    .flatMap((member) => member.instance.verifications?.map(({ name }) => verificationNamed(member, name)) ?? [])
    .filter(({ id }) => entry.verifications.includes(id));
  const movedMs = Math.max(...tree.map(({ instance }) => instance.change?.move?.atMs ?? 0));
  const readyMs = Math.max(movedMs, ...tree.map(({ instance }) => instance.readySinceMs ?? 0));
  const isSteady = readyMs + Math.max(settings.minReadySeconds * 1000, returnLookMs) <= snapshot.nowMs;
  return isSteady ? { tree, when: "before", subject, sinceMs: movedMs, verifications } : undefined;
}

/** How often a tree is looked at after its return, in milliseconds. Its members get that long to notice each other's change. */
export const returnLookMs = 2_000;

/** A stall may be left over from the release, so it counts only once new pods have had their minute. */
function staysDown(
  tree: Tree,
  { sinceMs }: TreeReturn,
  { settings, snapshot: { nowMs, informedMs = 0 } }: Release,
): boolean {
  const isBack = tree.every((each) => runsStable(each) || !each.instance.isActive);
  if ((isBack && !tree.some(isDown)) || informedMs > nowMs) return false;
  const patienceMs = isBack && tree.some((each) => hasGivenUp(each, nowMs)) ? podPatienceMs : Infinity;
  return sinceMs + Math.min(patienceMs, settings.deadlineSeconds * 1000) <= nowMs;
}

/** Whether waiting for a member is of no more use. */
export function hasGivenUp(member: Member, nowMs: number): boolean {
  return member.instance.stall !== undefined || hasFailingPod(member, nowMs);
}

/** A member that is new or being deleted runs no code. */
export function runsStable({ kind, instance: { revision, isDeleted } }: Member): boolean {
  return revision === kind.stable || revision === "" || isDeleted === true;
}

/** A tree's entry, unless the tree has taken new code since its return. */
export function presentReturnOf(tree: Tree, returns: TreeReturns): TreeReturn | undefined {
  const entry = returns.get(tree);
  return entry?.state === "returning" || entry?.state === "stays" || tree.every(runsStable) ? entry : undefined;
}
