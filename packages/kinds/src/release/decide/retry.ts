/** A tree that has returned is the only one known to show the fault, so it tries the release again before any other moves. */

import { needsProof } from "../stored/kind.ts";
import { isSettling } from "./blame.ts";
import type { Release } from "./release.ts";
import type { BehindStanding, Standing } from "./standing.ts";
import type { Step } from "./step-types.ts";
import { hasMoved, isSkippedBy } from "./trees.ts";
import { verificationsThatAre } from "./verification-rounds.ts";
import { awaitPostponedVerifications, verifyAndBeginTurn } from "./verification-steps.ts";

/** The next step for the trees that have returned. It is `undefined` once all of them have passed or are skipped. */
export function retryReturnedTrees(release: Release, all: readonly Standing[]): Step | undefined {
  const { returns, activeKinds } = release;
  if (returns.size === 0 || !activeKinds.some(needsProof)) return undefined;
  const isOnItsWay = ({ tree }: Standing): boolean =>
    returns.get(tree)?.state === "returning" && tree.every(({ instance }) => instance.isActive || instance.isDeleted);
  const returned = all.filter(({ tree }) => returns.get(tree)?.hasReturned && !isSkippedBy(activeKinds, tree));
  if (returned.some(isOnItsWay)) return { do: "wait", for: "return" };
  return (
    stopAtSameFailure(release, returned) ??
    awaitPostponedVerifications(release, returned) ??
    beginRetry(release, returned, all) ??
    awaitAbsent(release, returned)
  );
}

/** Without this stop, a tree whose return has not helped would fail before its move as well, and so hold up nothing. */
function stopAtSameFailure({ returns }: Release, returned: readonly Standing[]): Step | undefined {
  for (const standing of returned.filter(({ round }) => round?.when === "after")) {
    const owed = returns.get(standing.tree)?.verifications;
    const verification = verificationsThatAre("failed", standing.round).find(({ id }) => owed?.includes(id));
    const member = standing.members.find(({ kind }) => needsProof(kind));
    if (verification && member)
      return { do: "stop", why: "verification", kind: member.kind, member, verification, trees: [standing] };
  }
  return undefined;
}

function beginRetry(release: Release, returned: readonly Standing[], all: readonly Standing[]): Step | undefined {
  const behind = returned.filter((each) => each.is === "behind").filter((each) => !mustRecoverFirst(each, release));
  if (behind.length === 0) return undefined;
  const due = behind.filter(({ gates }) => gates.length === 0);
  if (due.length === 0) return { do: "wait", for: "gates", trees: behind };
  // A tree that is merely restarting would move as one that is down, and could not return again.
  const settled = due.filter(({ isSettling }) => !isSettling);
  if (settled.length === 0) return { do: "wait", for: "settling", trees: due, as: "canary" };
  return verifyAndBeginTurn(release, settled, returned, all);
}

/**
 * Without this wait, a tree that is not ready but still serves would get the very code that has broken it, unwatched and with no
 * way back. New code does not wait, because it may be what the tree lacks.
 */
function mustRecoverFirst({ tree, health, isSettling }: BehindStanding, { returns, activeKinds }: Release): boolean {
  const isSameCode = activeKinds
    .filter(needsProof)
    .every(({ latest }) => returns.get(tree)?.revisions?.includes(latest));
  return health === "down" && !isSettling && isSameCode;
}

function awaitAbsent({ snapshot }: Release, returned: readonly Standing[]): Step | undefined {
  const trees = returned.filter(({ is, members }) => is !== "updated" || !members.every(hasMoved));
  if (trees.length === 0) return undefined;
  const mayRecover = trees.every(({ tree }) => isSettling(tree, snapshot.nowMs));
  return mayRecover ? { do: "wait", for: "settling", trees, as: "proof" } : { do: "wait", for: "retry", trees };
}
