/** Which revisions a release has for a tree, and what the tree has to wait for before it takes them. */

import type { RunningAction } from "../stored/instance.ts";
import { isKindPaused, isKindStopped, isUnderWay, type Kind } from "../stored/kind.ts";
import { isUnproven } from "../stored/revisions.ts";
import { findBlamedMember } from "./blame.ts";
import { findUndoneKinds } from "./halts.ts";
import type { Release } from "./release.ts";
import { type AwaitedApproval, approvalsAwaitedBy, returnsOnFailure } from "./settings.ts";
import { hasMoved, lags, lostRightsIn, type Member, membersWhere, type Tree } from "./trees.ts";
import type { MemberVerification } from "./verification-results.ts";

export interface TreeTarget {
  /** The kinds whose latest revisions the tree takes in one turn. */
  readonly kinds: readonly Kind[];
  /** The members that lack those revisions. */
  readonly lagging: readonly Member[];
  /** Whether the target is a fix, a return to the stable revision or a save. Those pass stages, gates and other kinds' stops. */
  readonly isUrgent: boolean;
}

/** What a tree takes in its turn: all of the release, except that an urgent target leaves out the kinds that have to wait. */
export function treeTargetOf(tree: Tree, release: Release): TreeTarget {
  const { activeKinds } = release;
  const whole = treeTargetWith(activeKinds, tree, false);
  if (whole.lagging.length === 0 || findAction(tree) !== undefined) return whole;
  const returns = activeKinds.some(({ state }) => state.isReturn) && mayReturnAtOnce(whole.lagging);
  const urgent = needsFix(tree, release)
    ? activeKinds
    : activeKinds.filter((kind) => kind.isSaved || (returns && !isUnderWay(kind)));
  if (urgent.length === 0) return whole;
  const target = treeTargetWith(
    urgent.filter((kind) => mayBeUrgent(kind, release)),
    tree,
    true,
  );
  return target.lagging.length > 0 ? target : whole;
}

export function treeTargetWith(kinds: readonly Kind[], tree: Tree, isUrgent: boolean): TreeTarget {
  return { kinds, lagging: membersWhere(tree, (each) => kinds.includes(each.kind) && lags(each)), isUrgent };
}

/** A tree leaves an abandoned release as a whole, so a return is urgent only if no new revision has to go with it. */
function mayReturnAtOnce(lagging: readonly Member[]): boolean {
  const returning = lagging.filter(({ kind, instance }) => kind.state.isReturn && isUnproven(instance.revision, kind));
  const cameWith = ({ kind, instance }: Member): boolean =>
    isUnproven(instance.revision, kind) ||
    returning.some((each) => each.instance.change?.tree?.target?.[kind.name] === instance.revision);
  return returning.length > 0 && !lagging.some((each) => isUnderWay(each.kind) && cameWith(each));
}

/** Any release may be the fix for a broken tree, unless the tree is only halfway through the turn of another. */
function needsFix(tree: Tree, { snapshot, kinds }: Release): boolean {
  if (findBlamedMember(tree) === undefined || findKindToReturnFrom(tree, kinds) !== undefined) return false;
  const other = snapshot.taken.get(tree);
  if (other === undefined || kinds.includes(other)) return true;
  return !tree.some((each) => lags(each) && (each.kind === other || other.state.turn?.target.includes(each.kind.name)));
}

/**
 * Whether a kind may be part of an urgent target. An urgent target waits for an undo, and for a pause of this very release. It
 * passes a pause that the release has inherited.
 */
export function mayBeUrgent(kind: Kind, release: Release): boolean {
  const isPausedNow = release.activeKinds.some(({ state, latest }) => state.paused === latest);
  return (kind.isSaved || !isPausedNow) && findUndoneKinds(kind, release).length === 0;
}

/** What one tree waits for. */
export type Gate =
  | { readonly is: "approval"; readonly approvals: readonly AwaitedApproval[] }
  | { readonly is: "window" }
  | { readonly is: "action"; readonly action: RunningAction }
  /** The kind of an ancestor is paused, although it has no new revision. */
  | { readonly is: "pause"; readonly kind: Kind }
  /** The tree has to take another release first. */
  | { readonly is: "release"; readonly kind: Kind }
  /** A verification before the tree's turn has had no result, and is being repeated. */
  | { readonly is: "verification"; readonly verification: MemberVerification };

/** The gates that are closed, in the order of {@link Gate}. The standing adds that of a verification. */
export function closedGatesOf(tree: Tree, { lagging }: TreeTarget, release: Release): readonly Gate[] {
  const gates: Gate[] = [];
  const approvals = release.settings.hasStages ? lagging.flatMap(approvalsAwaitedBy) : [];
  if (approvals.length > 0) gates.push({ is: "approval", approvals });

  // A stalled tree ignores its window, because the release may be what it lacks.
  const [{ kind, instance }] = tree;
  const isClosed = !release.settings.isApprovedNow && kind.calendar.windowOf(instance.namespace).state !== "open";
  if (isClosed && tree.every((each) => each.instance.stall === undefined || lostRightsIn(each).length > 0))
    gates.push({ is: "window" });

  const action = findAction(tree);
  if (action !== undefined) gates.push({ is: "action", action });

  const paused = lagging.flatMap(({ ancestors }) => ancestors).find((each) => isKindPaused(each.kind));
  if (paused !== undefined) gates.push({ is: "pause", kind: paused.kind });

  const earlier = findEarlier(tree, lagging, release);
  if (earlier !== undefined) gates.push({ is: "release", kind: earlier });
  return gates;
}

/** An action in a tree, or directly below it. Even a fix waits for that, because it may be a restore. */
export function findAction(tree: Tree): RunningAction | undefined {
  for (const member of tree) {
    const action = member.instance.action ?? member.children.find(({ instance }) => instance.action)?.instance.action;
    if (action !== undefined) return action;
  }
  return undefined;
}

/** The kind of another release that the tree has to take first, because a tree takes one release at a time. */
function findEarlier(tree: Tree, lagging: readonly Member[], { snapshot, kinds }: Release): Kind | undefined {
  const moving = findKindToReturnFrom(tree, kinds) ?? snapshot.taken.get(tree);
  if (moving !== undefined && !kinds.includes(moving)) return moving;
  const comesFirst = (member: Member): boolean => {
    const outer = lagging.filter((each) => member.ancestors.includes(each));
    return outer.length > 0 ? innerGoesFirst(member, outer) : missedGoesFirst(member, lagging);
  };
  return tree.find((each) => !kinds.includes(each.kind) && lags(each) && comesFirst(each))?.kind;
}

/**
 * The kind of another release from which a broken tree may yet return by itself. Without this wait, any release would take the tree
 * as a possible fix, and thereby close its way back.
 */
function findKindToReturnFrom(tree: Tree, own: readonly Kind[]): Kind | undefined {
  const blamed = findBlamedMember(tree);
  if (blamed?.tree !== tree || own.includes(blamed.kind) || !returnsOnFailure(blamed)) return undefined;
  const [{ kind }, [root]] = [blamed, tree];
  const entry = kind.state.returns?.find((each) => each.kind === root.kind.name && each.key === root.instance.key);
  const mayStop = isUnderWay(kind) && !isKindPaused(kind) && kind.state.undone === undefined;
  return mayStop && hasMoved(blamed) && entry?.state !== "stays" ? kind : undefined;
}

/** Without this rule, new outer code would meet inner code that is older than what it was published for. */
function innerGoesFirst({ kind, instance: { revision } }: Member, outer: readonly Member[]): boolean {
  if (outer.some((each) => each.kind.state.follows?.includes(kind.name))) return true;
  const isAheadOfStable = isUnderWay(kind) && isUnproven(revision, kind);
  return revision !== kind.stable && !isAheadOfStable;
}

/** Without this rule, new code would meet a parent or a sibling that has yet to catch up with its stable revision. */
function missedGoesFirst({ kind }: Member, lagging: readonly Member[]): boolean {
  const isHalted = isKindStopped(kind) || isKindPaused(kind) || kind.state.undone !== undefined;
  if (isUnderWay(kind) || isHalted) return false;
  return lagging.every((each) => isUnderWay(each.kind) && each.instance.revision === each.kind.stable);
}
