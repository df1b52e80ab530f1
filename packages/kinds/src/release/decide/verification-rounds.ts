/** Which verifications a release owes a tree, before it moves that tree and afterwards. */

import { byCodeUnit } from "@slipway/objects";
import { type VerificationRequest, verificationResultFor } from "../../record/verifications.ts";
import { type InstanceEffects, isUnderWay, needsProof } from "../stored/kind.ts";
import { isUnproven } from "../stored/revisions.ts";
import { hasUnprovenChange, isAffected, isExcused, lastChangeOf, releaseAnswersFor } from "./blame.ts";
import { kindsOnTrial, type Release } from "./release.ts";
import type { TreeTarget } from "./target.ts";
import { hasMoved, isDown, type Member, type Tree } from "./trees.ts";
import {
  hasRegressed,
  isPassingResult,
  type MemberVerification,
  ranBeforeMove,
  verificationNamed,
  verificationNamesOf,
  verificationsIn,
  verifiedTreeStateOf,
} from "./verification-results.ts";

/** The verifications that one tree runs together, before its move or afterwards. An instance that is not ready runs none. */
export interface Round extends Omit<VerificationRequest, "names"> {
  readonly tree: Tree;
  readonly verifications: readonly MemberVerification[];
  /** The ids of the changed verifications, if the release changes nothing else in the tree. One tree is then enough. */
  readonly onlyFor?: readonly string[] | undefined;
}

/** The round that a tree runs just before its turn. An urgent target has none. */
export function roundBeforeTurn(tree: Tree, { lagging, isUrgent }: TreeTarget, release: Release): Round | undefined {
  const all = isUrgent ? [] : verificationsAfterMove(tree, lagging);
  if (all.length === 0) return undefined;
  const verifications = runnable(all, release);
  // A tree that has part of this release, or an abandoned one, is measured against how it was before that.
  const hasBegun = tree.some(
    ({ kind, instance }) =>
      release.activeKinds.includes(kind) && isUnproven(instance.revision, kind) && hasUnprovenChange(instance, kind),
  );
  if (verifications.length === 0 || (hasBegun && verifications.some(({ before }) => isPassingResult(before))))
    return undefined;

  const target = [...new Set(lagging.map(({ kind }) => kind.latest))].sort(byCodeUnit);
  const round = {
    tree,
    when: "before",
    subject: { ...verifiedTreeStateOf(tree), target },
    sinceMs: 0,
    verifications,
  } as const;
  if (lagging.some(mayChangeTree)) return round;
  const changed = verifications.filter(
    ({ member, name }) =>
      lagging.includes(member) &&
      isUnderWay(member.kind) &&
      upcomingOf(member)?.some((each) => each.name === name && each.isChanged),
  );
  return changed.length === 0 ? undefined : { ...round, onlyFor: changed.map(({ id }) => id) };
}

/**
 * A tree that still tries another release first runs its verifications for that one. A failure that has set in meanwhile would otherwise
 * count as the tree's own, and clear the revision that has caused it.
 */
export function roundForOtherRelease(before: Round, { kinds }: Release): Round {
  const { tree, sinceMs } = before;
  const isTrying = tree.some((each) => !kinds.includes(each.kind) && needsProof(each.kind) && releaseAnswersFor(each));
  const verifications = isTrying
    ? verificationsThatAre("open", before).filter((each) => each.form && isPassingResult(each.before))
    : [];
  return { tree, when: "after", subject: verifiedTreeStateOf(tree), sinceMs, verifications };
}

/** The verifications that a tree will have once these members have moved. */
export function verificationsAfterMove(tree: Tree, lagging: readonly Member[]): readonly MemberVerification[] {
  if (verificationsIn(tree).length === 0 && !lagging.some((each) => upcomingOf(each)?.length)) return [];
  return tree.flatMap((member) => {
    const upcoming = lagging.includes(member) ? upcomingOf(member) : undefined;
    return (upcoming?.map(({ name }) => name) ?? verificationNamesOf(member)).map((name) =>
      verificationNamed(member, name),
    );
  });
}

function upcomingOf({ kind, instance }: Member): InstanceEffects["verifications"] {
  return kind.effects?.get(instance.key)?.verifications;
}

/** A parent may pass the status of a nested instance on to other children. */
function mayChangeTree(member: Member): boolean {
  const { kind, instance, ancestors } = member;
  return isAffected(member) || (ancestors.length > 0 && kind.effects?.get(instance.key)?.changesStatus === true);
}

/** The round that a tree owes after its move. `members` are those whose kinds are active in the release. */
export function roundAfterMove(tree: Tree, members: readonly Member[], release: Release): Round | undefined {
  const all = verificationsIn(tree);
  if (all.length === 0) return undefined;
  const mayFix = release.turn?.isUrgent === true && all.some(hasRegressed);
  const isTried = (member: Member): boolean => {
    if (mayFix && release.wave.has(member)) return true;
    if (!isUnderWay(member.kind)) return releaseAnswersFor(member);
    return isAffected(member) || all.some((each) => ranBeforeMove(each, member));
  };
  const tried = members.filter((each) => hasMoved(each) && !each.kind.isSaved && isTried(each));
  const verifications = runnable(all, release);
  if (tried.length === 0 || verifications.length === 0) return undefined;
  const isEdited = tried.some((each) => lastChangeOf(each)?.state === "Edited") || undefined;
  return { tree, when: "after", subject: { ...verifiedTreeStateOf(tree), isEdited }, sinceMs: 0, verifications };
}

/**
 * The runs that have begun in a tree and are still of use, each as a round of its own. A tree is not ready while it scales, so
 * without these an autoscaler could end every run.
 *
 * @param isAfterStop whether to find the runs that a stop has caused, in place of the others
 */
export function begunRoundsOf(tree: Tree, { kinds }: Release, isAfterStop = false): readonly Round[] {
  return tree.flatMap((member) => {
    const { name = "", running } = member.instance.verifications?.find((each) => each.running) ?? {};
    if (running === undefined || member.leftOut !== undefined) return [];
    const { when, subject, sinceMs, root } = running;
    if ((when === "again") !== isAfterStop) return [];
    const { revisions, spec } = verifiedTreeStateOf(tree);
    const isWanted = (subject.target ?? []).every((revision) => kinds.some(({ latest }) => latest === revision));
    if (!isWanted || subject.revisions !== revisions || subject.spec !== spec) return [];
    const isScaling = root !== tree[0].instance.specId && tree.every(({ instance }) => instance.stall === undefined);
    if (tree.some(isDown) && !isScaling) return [];
    return { tree, when, subject, sinceMs, verifications: [verificationNamed(member, name)] };
  });
}

/** `resume` does without a verification that has stopped the release although it had failed before. */
function runnable(verifications: readonly MemberVerification[], release: Release): readonly MemberVerification[] {
  const { activeKinds, snapshot } = release;
  const waived = activeKinds
    .flatMap((kind) => snapshot.forest.membersOf(kind, kind.state.excused ?? []))
    .flatMap(({ tree }) => (isExcused(tree) ? verificationsIn(tree) : []))
    .filter(({ before, after }) => before?.failure !== undefined && after?.failure !== undefined)
    .filter(({ id }) => !kindsOnTrial(release).some(({ state }) => state.verified?.includes(id)));
  return verifications.filter(
    ({ id, member: { instance } }) => instance.isActive && instance.isReady && !waived.some((each) => each.id === id),
  );
}

/** The verifications of a round that have passed, have failed, have had a run without a result, or are still to be heard. */
export function verificationsThatAre(
  state: "passed" | "failed" | "postponed" | "open",
  round?: Round,
): readonly MemberVerification[] {
  return round?.verifications.filter((each) => stateOf(each, round) === state) ?? [];
}

function stateOf(verification: MemberVerification, round: Round): Parameters<typeof verificationsThatAre>[0] {
  const result = verificationResultFor(round, verification);
  if (verification.postponed !== undefined && (result === undefined || round.when === "before")) return "postponed";
  if (result !== undefined) return isPassingResult(result) ? "passed" : "failed";
  // A tenant's action may take hours, and what a restore does to the tree says nothing about the release.
  return round.tree.some(({ instance }) => instance.action) ? "postponed" : "open";
}

export function isRoundOpen(round: Round): boolean {
  return verificationsThatAre("open", round).length > 0;
}

/** Whether all verifications of a round have a result, or there is no round. */
export function isRoundAnswered(round: Round | undefined): boolean {
  return verificationsThatAre("open", round).length + verificationsThatAre("postponed", round).length === 0;
}

/** Whether the round's tree has been ready for `minReadySeconds`. */
export function isRoundDue({ tree }: Round, { settings: { minReadySeconds }, snapshot }: Release): boolean {
  const latestMs = snapshot.nowMs - minReadySeconds * 1000;
  return minReadySeconds === 0 || tree.every(({ instance }) => (instance.readySinceMs ?? 0) <= latestMs);
}

/** Whether all verifications of a round have passed, or there is no round. */
export function isRoundPassed(round: Round | undefined): boolean {
  return round === undefined || verificationsThatAre("passed", round).length === round.verifications.length;
}
