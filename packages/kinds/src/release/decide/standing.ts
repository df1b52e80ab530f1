/** How a tree stands in a release. Waves, stops and proofs count only these standings. */

import type { Turn } from "../../definition/release-record.ts";
import { isUnderWay, type Kind } from "../stored/kind.ts";
import { isUnproven } from "../stored/revisions.ts";
import {
  findBlamedMember,
  findRegressedVerification,
  isAffected,
  isEdited,
  isExcused,
  isFailing,
  isSettling,
  mustBeReadyAfter,
} from "./blame.ts";
import { memberComesAfter } from "./order.ts";
import type { Release } from "./release.ts";
import { stageOf } from "./settings.ts";
import { closedGatesOf, type Gate, type TreeTarget, treeTargetOf, treeTargetWith } from "./target.ts";
import { hasMoved, isDown, isOutOfService, lostRightsIn, type Member, membersWhere, type Tree } from "./trees.ts";
import { failuresAfterStopIn, type MemberVerification, regressionsOf } from "./verification-results.ts";
import { isRoundPassed, type Round, roundAfterMove, roundBeforeTurn } from "./verification-rounds.ts";

interface Placed {
  readonly tree: Tree;
  /** The members of the tree whose kinds are active in the release. */
  readonly members: readonly Member[];
  /** An index into the stages of the release. */
  readonly stage: number;
  /** The verifications that the release owes the tree: before its turn if it is behind, and afterwards if it has the release. */
  readonly round?: Round | undefined;
}

/** The tree has yet to take its turn. */
export interface BehindStanding extends Placed {
  readonly is: "behind";
  readonly target: TreeTarget;
  /** How the tree is now. It is `broken` only if a revision of one of this release's kinds is to blame. */
  readonly health: Turn["health"];
  /** The kind of another release that is to blame. */
  readonly brokenBy: Kind | undefined;
  /** Whether the tree is not ready, and may just be restarting. */
  readonly isSettling: boolean;
  readonly gates: readonly Gate[];
}

/** The tree is taking its turn. */
export interface MovingStanding extends Placed {
  readonly is: "moving";
  /** The members that have been told to move. */
  readonly wave: readonly Member[];
  /** The members that have yet to report, to become ready, or to see the change. */
  readonly awaited: readonly Member[];
  /** An awaited member that has stalled with the new code, so that waiting is of no use. */
  readonly stalled?: Member | undefined;
  /** The members that move once nobody is awaited. */
  readonly lagging: readonly Member[];
}

/** The tree has the release, and is down or fails a verification. */
export interface FailedStanding extends Placed {
  readonly is: "failed";
  /** `edit` is a tenant's edit after the tree was ready with the release. `own` is any other cause, such as another release. */
  readonly blame: "revision" | "edit" | "own" | "excused";
  /** The member that has moved, and the instance that is down. */
  readonly member: Member;
  readonly cause: Member;
  /** The verification that has failed, if the cause is ready. */
  readonly verification?: MemberVerification | undefined;
}

export type Standing =
  | (Placed & { readonly is: "leftOut" })
  | BehindStanding
  | MovingStanding
  /** The tree has the release, and is ready. Once its verifications have passed, it proves the kinds that have changed it. */
  | (Placed & { readonly is: "updated"; readonly proves: readonly Kind[] })
  | FailedStanding;

export function standingOf(tree: Tree, release: Release): Standing {
  const members = membersWhere(tree, ({ kind }) => release.activeKinds.includes(kind));
  const placed = { tree, members, stage: stageOf(members, release.settings) };
  // Without this, a tree that is still restarting from its return would take the release again as a fix, past all gates.
  const isReturning = release.returns.get(tree)?.state === "returning";
  if (isReturning || members.every(({ leftOut }) => leftOut !== undefined)) return { is: "leftOut", ...placed };
  const underWay = moving(placed, release) ?? behind(placed, release);
  if (underWay !== undefined) return underWay;
  const round = roundAfterMove(tree, members, release);
  const moved = round === undefined ? placed : { ...placed, round };
  return failed(moved, release) ?? updated(moved);
}

function moving(placed: Placed, release: Release): MovingStanding | undefined {
  const { tree, members } = placed;
  const { turn } = release;
  const wave = members.filter((each) => release.wave.has(each));
  if (turn === undefined || wave.length === 0) return undefined;
  // Without the stable kinds, a member that has appeared just before the turn would leave its tree with half of a release.
  const kinds = release.activeKinds.filter((kind) => turn.target.includes(kind.name) || !isUnderWay(kind));
  const target = treeTargetWith(kinds, tree, false);
  if (target.lagging.length === 0 && wave.some(isEdited)) return undefined;
  // A turn outlasts its window. Without an end at the other gates, it would disturb a restore or pass a new approval.
  const endsEarly = closedGatesOf(tree, target, release).some(
    ({ is }) => is === "action" || (is === "approval" && !turn.isUrgent),
  );
  const lagging = endsEarly ? [] : target.lagging.filter((each) => !release.wave.has(each));
  // Without watching the working members of a tree that is down, its turn would go on past one that the release has broken.
  const watched = turn.health === "down" ? wave.filter(wasWorking) : wave;
  const progress = { tree, health: turn.health, wave, watched, lagging: target.lagging };
  const waiting = awaitMoved(progress, release) ?? awaitTree(progress, release);
  return waiting.awaited.length + lagging.length > 0
    ? { is: "moving", ...placed, wave, lagging, ...waiting }
    : undefined;
}

/** How far one tree has come in its turn. */
interface Progress extends Pick<MovingStanding, "tree" | "wave" | "lagging"> {
  readonly health: Turn["health"];
  /** The members of the wave that have to become ready. */
  readonly watched: readonly Member[];
}

type Waiting = Pick<MovingStanding, "awaited" | "stalled">;

/** First, the members of the wave have to take their revisions and become ready. */
function awaitMoved({ health, wave, watched, lagging }: Progress, { snapshot }: Release): Waiting | undefined {
  // Without this, a stall from before the last change in its tree would stop the release. A lone instance has no such change.
  const isCurrent = (each: Member): boolean => each.tree.length === 1 || snapshot.hasSeen?.(each) !== false;
  const hasStalled = (each: Member): boolean => hasMoved(each) && each.instance.stall !== undefined && isCurrent(each);
  // Without the next two rules, a fix of several kinds would stop at a member that is down for the sake of another kind.
  const others = (member: Member, some: readonly Member[]): readonly Member[] =>
    health === "broken" ? some.filter(({ kind }) => kind !== member.kind) : [];
  const awaitsFix = (each: Member): boolean =>
    hasStalled(each) && others(each, lagging).some(({ kind, instance }) => isUnproven(instance.revision, kind));
  const mayRecover = (each: Member): boolean =>
    others(each, wave).some(
      (other) => each.children.some(isDown) || (memberComesAfter(other, each) && !hasStalled(other)),
    );
  // Without this, a parent that needs a lagging child's new code would keep that child from getting it.
  const nestsLagging = (each: Member): boolean => lagging.some(({ ancestors }) => ancestors.includes(each));
  const isJudged = (each: Member): boolean => watched.includes(each) && !awaitsFix(each) && !nestsLagging(each);
  const awaited = wave.filter((each) => !hasMoved(each) || (isDown(each) && isJudged(each)));
  if (awaited.length === 0) return undefined;
  return { awaited, stalled: awaited.find((each) => hasStalled(each) && !mayRecover(each)) };
}

/** Then the rest of the tree has to see the change and be ready, but not while another kind's code has yet to follow. */
function awaitTree({ tree, health, wave, watched, lagging }: Progress, release: Release): Waiting {
  const isOneKind = new Set([...wave, ...lagging].map(({ kind }) => kind)).size === 1;
  // Without this, a fault that only the parent feels would reach all siblings of one kind before anybody noticed.
  const isJudgedMidway = health === "ready" && isOneKind;
  if (lagging.length > 0 && !isJudgedMidway) return { awaited: [] };
  const concerned = [...new Set(watched.flatMap(mustBeReadyAfter))].filter(({ instance }) => instance.isActive);
  // Without these exceptions, a lone instance would wait for unrelated lookups, and a verification's own writes would end its run.
  const mustSee = concerned.length > 1 && !release.turn?.isSettled;
  const unseen = mustSee ? concerned.filter((each) => release.snapshot.hasSeen?.(each) === false) : [];
  const down = concerned.filter(isDown);
  // Without this, a stall that can only come from the last move would stop the release no sooner than its deadline.
  const stallIsNew = health !== "broken" && isOneKind && unseen.length === 0;
  return {
    awaited: [...down, ...unseen, ...findRecovering(tree, wave, release)],
    stalled: stallIsNew ? down.find(({ instance }) => instance.stall !== undefined) : undefined,
  };
}

/** A tree that another release has broken gets until the deadline to recover with this one, if what is down can feel the change. */
function findRecovering(
  tree: Tree,
  wave: readonly Member[],
  { activeKinds, turn, settings, snapshot }: Release,
): readonly Member[] {
  const isTried = activeKinds.some(({ state }) =>
    state.triedAsFix?.some(({ root }) => root === tree[0].instance.specId),
  );
  if (!isTried || (turn?.sinceMs ?? 0) + settings.deadlineSeconds * 1000 <= snapshot.nowMs) return [];
  const causes = tree.filter((each) => isDown(each) && !each.children.some(isDown));
  const mayRecover = (each: Member): boolean =>
    each.instance.stall === undefined || (!wave.includes(each) && wave.some((moved) => memberComesAfter(each, moved)));
  return causes.every(mayRecover) ? causes : [];
}

function behind(placed: Placed, release: Release): BehindStanding | undefined {
  const { tree, members, stage } = placed;
  const target = treeTargetOf(tree, release);
  if (target.lagging.length === 0) return undefined;
  // Without this, a tree that half of the release has broken would only be behind, and the release would go on to others.
  const hasFailedHalfway = !target.isUrgent && members.some((each) => isDown(each) && isFailing(each));
  if (hasFailedHalfway) return undefined;
  const blamed = findBlamedMember(tree)?.kind;
  const isOwn = blamed !== undefined && release.kinds.includes(blamed);
  // A member whose code is no longer served is watched like a ready one, if this turn replaces that code.
  const staysDown = (each: Member): boolean =>
    isOutOfService(each) || lostRightsIn(each).some((one) => !target.lagging.includes(one));
  const health = isOwn ? "broken" : blamed !== undefined || tree.some(staysDown) ? "down" : "ready";
  const round = roundBeforeTurn(tree, target, release);
  const gates = closedGatesOf(tree, target, release);
  // As with a window, neither `--now` nor a stalled tree waits for a run that has had no result.
  const mayWait = !release.settings.isApprovedNow && tree.every(({ instance }) => instance.stall === undefined);
  const verification = mayWait ? round?.verifications.find(({ postponed }) => postponed) : undefined;
  return {
    is: "behind",
    tree,
    members,
    stage,
    target,
    health,
    brokenBy: isOwn ? undefined : blamed,
    isSettling: health !== "ready" && isSettling(tree, release.snapshot.nowMs),
    round,
    gates: verification === undefined ? gates : [...gates, { is: "verification", verification }],
  };
}

function failed(placed: Placed, release: Release): FailedStanding | undefined {
  const { tree, members } = placed;
  const down =
    tree.find(isDown) ?? (tree[0].ancestors.length > 0 ? members.flatMap(mustBeReadyAfter).find(isDown) : undefined);
  const [regression] = regressionsOf(tree);
  const hurt = down ?? regression?.member;
  if (hurt === undefined) return undefined;
  const blaming = (blame: FailedStanding["blame"], member: Member): FailedStanding => {
    const unready = mustBeReadyAfter(member).find(isDown);
    const verification = unready === undefined ? (findRegressedVerification(member) ?? regression) : undefined;
    // Without this, a verification would fail while the tree is down, and stop the release although the tree recovers.
    const recoversFirst = unready !== undefined && blame !== "own";
    const round = recoversFirst ? undefined : placed.round;
    return {
      is: "failed",
      ...placed,
      round,
      blame,
      member,
      verification,
      cause: unready ?? verification?.member ?? hurt,
    };
  };
  if (isExcused(tree)) return blaming("excused", hurt);
  const blamed = findBlamedMember(tree);
  // Without this, the fault of another release would stop this one, which may carry a fix.
  const isOthersFault = blamed !== undefined && !release.kinds.includes(blamed.kind);
  if (isOthersFault) return blaming("own", hurt);
  const failing = members.find(isFailing);
  if (failing !== undefined) return blaming("revision", failing);
  const edited = members
    .filter((each) => hasMoved(each) && isEdited(each) && isAffected(each))
    .find((each) => regression !== undefined || mustBeReadyAfter(each).some(isDown));
  return edited === undefined ? blaming("own", hurt) : blaming("edit", edited);
}

function updated(placed: Placed): Standing {
  const proves = placed.members.filter((each) => hasMoved(each) && isAffected(each)).map(({ kind }) => kind);
  const hasPassed = isRoundPassed(placed.round) && failuresAfterStopIn(placed.tree).length === 0;
  return { is: "updated", ...placed, proves: hasPassed ? proves : [] };
}

function wasWorking({ instance: { change } }: Member): boolean {
  return change?.tree?.state === "Changed" || change?.tree?.state === "Unchanged";
}
