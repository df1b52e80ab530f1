/** What a member's last move has done, and whether that is why its tree is down. */

import type { RevisionChange } from "../../record/revision-change.ts";
import type { RolloutInstance } from "../stored/instance.ts";
import { reachable } from "../stored/links.ts";
import type { ReleaseState } from "../stored/release-state.ts";
import type { RevisionHistory } from "../stored/revisions.ts";
import { isProofInterrupted, isUnproven } from "../stored/revisions.ts";
import { hasMoved, isDown, isOutOfService, type Member, type Tree } from "./trees.ts";
import { type MemberVerification, ranBeforeMove, regressionsOf } from "./verification-results.ts";

type Moved = Pick<RolloutInstance, "key" | "revision" | "change">;

/** What a member's last move has done. Only a tenant's edit of the root counts as an edit, because a parent edits for many reasons. */
export function lastChangeOf({ instance: { change }, ancestors }: Member): RevisionChange | undefined {
  const root = ancestors.at(-1)?.instance;
  if (root === undefined || change?.tree?.root === undefined) return change;
  const { root: specId, state = "Changed", stable, downSinceMs } = change.tree;
  if (root.change?.state === "Edited" && root.specId !== specId) return { ...change, state: "Edited" };
  if (downSinceMs !== undefined && downSinceMs === root.unreadySinceMs)
    return { ...change, state: "Recovering", stable };
  return change.state === "Edited" ? { ...change, state: state === "Recovering" ? "Changed" : state } : change;
}

/** Whether a tenant has edited the member's tree after that was ready with the member's revision. */
export function isEdited(member: Member): boolean {
  return lastChangeOf(member)?.state === "Edited";
}

/** Unlike {@link isEdited}, this also counts scaling, and an edit while the tree was not ready. */
export function hasNewSpecSinceMove(member: Member): boolean {
  const { change } = member.instance;
  const specId = change?.tree?.root ?? change?.move?.specId;
  return specId === undefined ? isEdited(member) : specId !== (member.ancestors.at(-1) ?? member).instance.specId;
}

/** Whether the latest revision has changed the member's children, or may do so. */
export function isAffected({ kind, instance: { key, revision, change } }: Member): boolean {
  const mayChange = !kind.unaffected?.has(key);
  if (revision !== kind.latest) return mayChange;
  // A later edit replaces the state, but the note on a tree keeps what the move itself has done.
  const state = change?.state === "Edited" ? change.tree?.state : change?.state;
  if (state === "Changed" || state === "Recovering") return true;
  return state !== "Unchanged" && mayChange;
}

/** Who has to be ready once a member has moved: itself first, and those in and above its tree that were not down already. */
export function mustBeReadyAfter(member: Member): readonly Member[] {
  const { was, judges } = member.instance.change?.tree ?? {};
  if (was === undefined) return [member];
  return [member, ...member.ancestors.slice(0, judges).reverse(), ...(was === "Down" ? [] : member.tree)];
}

/** Whether a change says that an abandoned revision has broken the instance, which has not been ready since. */
export function isRecovering(change: RevisionChange | undefined, { stable }: RevisionHistory): boolean {
  return change?.state === "Recovering" && change.stable === stable;
}

/**
 * Whether an unproven revision has changed an instance.
 *
 * A restored instance has no record of its change, and neither has one that version 0.1 has moved. Only a wave can have
 * given it an unproven revision, so it counts as changed. A withdrawn revision may instead be the one that it was created with.
 */
export function hasUnprovenChange({ key, revision, change }: Moved, history: RevisionHistory): boolean {
  if (isProofInterrupted(key, revision, history)) return change?.state === "Changed";
  if (!isUnproven(revision, history)) return false;
  return change === undefined ? !history.withdrawn?.includes(revision) : change.state === "Changed";
}

/** Whether an instance is down since an unproven revision has changed it. It may have left that revision meanwhile. */
export function isBroken(instance: RolloutInstance, history: RevisionHistory): boolean {
  return !instance.isReady && (isRecovering(instance.change, history) || hasUnprovenChange(instance, history));
}

/** Whether an instance has its revision from a release that has not ended. That of a stable revision lasts while others still follow. */
export function isInOpenRelease(
  { key, revision, change }: Moved,
  history: RevisionHistory,
  latest: Pick<ReleaseState, "revision" | "wave" | "waves" | "restartedAt">,
): boolean {
  if (isUnproven(revision, history) || isProofInterrupted(key, revision, history)) return true;
  if (revision !== latest.revision || !latest.waves) return false;
  return change?.rollout === latest.restartedAt || latest.wave?.includes(key) === true;
}

/** Whether a failure of the member would count against a release, because that has changed it and has not ended. */
export function releaseAnswersFor(member: Member): boolean {
  const { kind } = member;
  const instance = { key: member.instance.key, revision: member.instance.revision, change: lastChangeOf(member) };
  if (isRecovering(instance.change, kind) || hasUnprovenChange(instance, kind)) return true;
  return hasMoved(member) && instance.change?.state === "Changed" && isInOpenRelease(instance, kind, kind.state);
}

/** A verification of the member's tree that its move has made fail. */
export function findRegressedVerification(member: Member): MemberVerification | undefined {
  const { kind, instance, tree } = member;
  const wasDown = instance.change?.state === "WasNotReady" || instance.change?.tree?.was === "Down";
  return regressionsOf(tree).find((each) => {
    if (each.after?.isEdited) return false;
    // The result stands although the move has changed nothing else, or the tree was edited after the run.
    if (ranBeforeMove(each, member)) return isUnproven(instance.revision, kind) || releaseAnswersFor(member);
    const isOnlySuspect = isUnproven(instance.revision, kind) && !tree.some(releaseAnswersFor);
    return !wasDown && (releaseAnswersFor(member) || isOnlySuspect);
  });
}

/** Whether a member's move has taken down an instance that has to stay ready, or has made a verification fail. */
function hasDoneHarm(member: Member): boolean {
  if (member.leftOut !== undefined) return false;
  return (
    (mustBeReadyAfter(member).some(isOutOfService) && releaseAnswersFor(member)) ||
    findRegressedVerification(member) !== undefined
  );
}

/** Whether the latest revision of a member has done harm that nobody has excused. */
export function isFailing(member: Member): boolean {
  return hasMoved(member) && hasDoneHarm(member) && !isExcused(member.tree);
}

/** Whether `resume` has allowed a tree to stay down with the latest revision. */
export function isExcused(tree: Tree): boolean {
  return tree.some(
    ({ kind, instance }) => instance.revision === kind.latest && kind.state.excused?.includes(instance.key),
  );
}

/** The member whose revision has broken a tree. If several may have, it is the one that has moved last. */
export function findBlamedMember(tree: Tree): Member | undefined {
  const isHurt = tree.some(isDown) || regressionsOf(tree).length > 0;
  if (!isHurt && !tree[0].ancestors.some(isDown)) return undefined;
  // An ancestor beyond the tree judges only its root. A root in turn feels what it nests in other namespaces.
  const suspects = isHurt ? reachable(tree[0], ({ children }) => children) : [tree[0]];
  const movedMs = ({ instance }: Member): number => Date.parse(instance.change?.tree?.movedAt ?? "") || 0;
  const isInWave = ({ kind, instance }: Member): number => Number(kind.state.wave?.includes(instance.key) === true);
  return suspects
    .filter((each) => hasDoneHarm(each) && !isExcused(each.tree))
    .sort((a, b) => movedMs(a) - movedMs(b) || isInWave(a) - isInWave(b))
    .at(-1);
}

/** How long an instance that is not ready may just be starting, or following an edit. In milliseconds. */
const settlingMs = 30_000;

/** Whether a tree that is not ready may yet become so by itself. */
export function isSettling(tree: Tree, nowMs: number): boolean {
  const down = (tree.some(isDown) ? tree : mustBeReadyAfter(tree[0])).filter(isDown);
  const isRecent = ({ instance }: Member): boolean => (instance.downSinceMs ?? nowMs) + settlingMs > nowMs;
  return down.length > 0 && down.every((each) => each.instance.stall === undefined && isRecent(each));
}
