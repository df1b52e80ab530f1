/** What a member's last move has done, and whether that is why its tree is down. */

import type { RevisionChange } from "../../record/revision-change.ts";
import { reachable } from "../stored/links.ts";
import { hasUnprovenChange, isUnproven } from "./revision-change.ts";
import { hasMoved, isAiling, isDown, type Member, type Tree } from "./trees.ts";
import { ranBefore, regressionsOf, type Verifier } from "./verification-results.ts";

/** Only a tenant's edit of the root counts as an edit. A parent edits its children for many reasons, such as its own revision. */
export function changeOf({ instance: { change }, ancestors }: Member): RevisionChange | undefined {
  const root = ancestors.at(-1)?.instance;
  if (root === undefined || change?.tree?.root === undefined) return change;
  const { root: specId, state = "Changed", stable, downSinceMs } = change.tree;
  if (root.change?.state === "Edited" && root.specId !== specId) return { ...change, state: "Edited" };
  if (downSinceMs !== undefined && downSinceMs === root.unreadySinceMs)
    return { ...change, state: "Recovering", stable };
  return change.state === "Edited" ? { ...change, state: state === "Recovering" ? "Changed" : state } : change;
}

/** Whether the latest revision has changed the member's children, or may do so. */
export function isAffected({ kind, instance: { key, revision, change } }: Member): boolean {
  const mayChange = !kind.unaffected?.has(key);
  if (revision !== kind.latest) return mayChange;
  // A later edit replaces the state, but the note on a tree keeps what the move itself has done.
  const state = change?.state === "Edited" ? change.tree?.state : change?.state;
  return state === "Changed" || state === "Recovering" || (state !== "Unchanged" && mayChange);
}

/** Who has to be ready once a member has moved: itself first, and those in and above its tree that were not down already. */
export function judgesOf(member: Member): readonly Member[] {
  const { was, judges } = member.instance.change?.tree ?? {};
  if (was === undefined) return [member];
  return [member, ...member.ancestors.slice(0, judges).reverse(), ...(was === "Down" ? [] : member.tree)];
}

/** Whether an abandoned revision has broken the member's tree, which has not been ready since. */
export function isRecovering(member: Member): boolean {
  const change = changeOf(member);
  return change?.state === "Recovering" && change.stable === member.kind.stable;
}

/** Whether a rollout answers for the member. That of a stable revision does so while others wait for their windows. */
export function isOnTrial(member: Member): boolean {
  const { kind, instance } = member;
  const change = changeOf(member);
  if (isRecovering(member) || hasUnprovenChange({ ...instance, change }, kind)) return true;
  const { waves, restartedAt } = kind.record;
  return hasMoved(member) && Boolean(waves) && change?.state === "Changed" && change.rollout === restartedAt;
}

/** A verification of the member's tree that its move has made fail. */
export function findRegression(member: Member): Verifier | undefined {
  const { kind, instance, tree } = member;
  const wasDown = instance.change?.state === "WasNotReady" || instance.change?.tree?.was === "Down";
  return regressionsOf(tree).find((each) => {
    if (each.after?.isEdited) return false;
    // The result stands although the move has changed nothing else, or the tree was edited after the run.
    if (ranBefore(each, member)) return isUnproven(instance.revision, kind) || isOnTrial(member);
    return !wasDown && (isOnTrial(member) || (isUnproven(instance.revision, kind) && !tree.some(isOnTrial)));
  });
}

/** Whether a member's move has taken down one of its judges, or has made a verification fail. */
function hasDoneHarm(member: Member): boolean {
  if (member.leftOut !== undefined) return false;
  return (judgesOf(member).some(isAiling) && isOnTrial(member)) || findRegression(member) !== undefined;
}

/** Whether the latest revision of a member has done harm that nobody has excused. */
export function isFailing(member: Member): boolean {
  return hasMoved(member) && hasDoneHarm(member) && !isExcused(member.tree);
}

export function isExcused(tree: Tree): boolean {
  return tree.some(
    ({ kind, instance }) => instance.revision === kind.latest && kind.record.excused?.includes(instance.key),
  );
}

/** The member whose revision has broken a tree. If several may have, it is the one that has moved last. */
export function findBreaker(tree: Tree): Member | undefined {
  const isHurt = tree.some(isDown) || regressionsOf(tree).length > 0;
  if (!isHurt && !tree[0].ancestors.some(isDown)) return undefined;
  // An ancestor beyond the tree judges only its root. A root in turn feels what it nests in other namespaces.
  const suspects = isHurt ? reachable(tree[0], ({ children }) => children) : [tree[0]];
  const movedMs = ({ instance }: Member): number => Date.parse(instance.change?.tree?.movedAt ?? "") || 0;
  const isInWave = ({ kind, instance }: Member): number => Number(kind.record.wave?.includes(instance.key) === true);
  return suspects
    .filter((each) => hasDoneHarm(each) && !isExcused(each.tree))
    .sort((a, b) => movedMs(a) - movedMs(b) || isInWave(a) - isInWave(b))
    .at(-1);
}

/** How long an instance that is not ready may just be starting, or following an edit. In milliseconds. */
const settlingMs = 30_000;

/** Whether a tree that is not ready may yet become so by itself. */
export function isSettling(tree: Tree, nowMs: number): boolean {
  const down = (tree.some(isDown) ? tree : judgesOf(tree[0])).filter(isDown);
  const isRecent = ({ instance }: Member): boolean => (instance.downSinceMs ?? nowMs) + settlingMs > nowMs;
  return down.length > 0 && down.every((each) => each.instance.stall === undefined && isRecent(each));
}
