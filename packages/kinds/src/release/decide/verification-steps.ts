/** When a release runs its verifications, and what their results mean for its next step. */

import type { VerificationRequest } from "../../record/verifications.ts";
import { needsProof } from "../stored/kind.ts";
import { isExcused, isFailing } from "./blame.ts";
import { triedChangesIn } from "./changes.ts";
import type { Recheck } from "./recheck.ts";
import { roundAfterReturn } from "./recovery.ts";
import { kindsOnTrial, type Release } from "./release.ts";
import type { BehindStanding, Standing } from "./standing.ts";
import type { Step } from "./step-types.ts";
import { hasMoved, isDown, type Member } from "./trees.ts";
import {
  isPassingResult,
  type MemberVerification,
  resultAfterMove,
  verificationNamed,
} from "./verification-results.ts";
import {
  begunRoundsOf,
  isRoundDue,
  isRoundOpen,
  isRoundPassed,
  type Round,
  roundForOtherRelease,
  verificationsThatAre,
} from "./verification-rounds.ts";
import { beginTurn, innermostTrees, inTurnOrder } from "./waves.ts";

type Standings = readonly Standing[];

/** A verification that fails in so many trees before they move, and passes in none, is probably broken itself. */
const failuresOfBroken = 5;

/** A result counts as one just before a turn if it has come so shortly before the turn was due. In milliseconds. */
const freshMs = 10_000;

/**
 * Begins a turn once its trees have run their verifications. It waits at the gates of others if all that are due have to let those go first.
 *
 * @param due the trees that may move, at least one
 * @param peers the standings in their stage
 */
export function verifyAndBeginTurn(
  release: Release,
  due: readonly BehindStanding[],
  peers: Standings,
  all: Standings,
): Step {
  const tried = triedChangesIn(release, all);
  const trees = innermostTrees(due).map((each) =>
    each.round?.onlyFor?.every((id) => tried.has(id)) ? { ...each, round: undefined } : each,
  );
  const next = chooseByResults(release, trees, peers, all);
  const gated = peers.filter((each) => each.is === "behind").filter(({ gates }) => gates.length > 0);
  if (next.length === 0) return { do: "wait", for: "gates", trees: gated };
  const step = beginTurn(release, next, peers, tried);
  const dueMs = Math.max(...release.activeKinds.map(({ state }) => state.dueMs ?? 0)) || release.snapshot.nowMs;
  const rounds = step.begins.flatMap(({ round }) => {
    if (round === undefined) return [];
    const own = { ...round, sinceMs: dueMs - freshMs };
    const owed = roundForOtherRelease(own, release);
    return isRoundOpen(owed) ? owed : own;
  });
  // Without this wait, a tree that scales during its run would count as down, and move unverified.
  const scaling = peers.flatMap(({ is, tree }) =>
    is === "behind" && tree.some(isDown) ? begunRoundsOf(tree, release) : [],
  );
  const awaited = scaling.some(isRoundOpen) ? scaling : rounds;
  return awaited.some(isRoundOpen) ? { do: "wait", for: "verification", rounds: awaited, dueMs } : step;
}

/** A tree in which a verification fails already goes last, because it can show no harm. */
function chooseByResults(
  release: Release,
  due: readonly BehindStanding[],
  peers: Standings,
  all: Standings,
): readonly BehindStanding[] {
  const failedIn = ({ round }: BehindStanding): readonly string[] =>
    verificationsThatAre("failed", round).map(({ id }) => id);
  const failing = due.filter((each) => failedIn(each).length > 0);
  if (failing.length === 0) return due;
  const verified = passedVerificationsIn(release, all);
  const doubted = release.activeKinds.some(needsProof)
    ? [...new Set(failing.flatMap(failedIn))].filter((id) => !verified.has(id))
    : [];
  for (const id of doubted) {
    const trees = failing.filter((each) => failedIn(each).includes(id));
    if (trees.length >= failuresOfBroken) return inTurnOrder(trees).slice(0, 1);
  }
  const others = due.filter((each) => failedIn(each).length === 0);
  if (others.some(({ health }) => health !== "down")) return others;
  // Without this wait, a good release would stop although a tree at a gate can show that the verification works.
  const unheard = peers.flatMap((each) =>
    each.is === "behind" && each.gates.length > 0 && failedIn(each).length === 0
      ? (each.round?.verifications ?? [])
      : [],
  );
  const awaited = doubted.filter((id) => unheard.some((each) => each.id === id));
  const last = failing.filter((each) => !failedIn(each).some((id) => awaited.includes(id)));
  return last.length > 0 ? last : others;
}

/** The ids of the verifications that have passed in some tree of the release, before its move or afterwards. */
export function passedVerificationsIn(release: Release, all: Standings): ReadonlySet<string> {
  const verified = new Set(kindsOnTrial(release).flatMap(({ state }) => state.verified ?? []));
  for (const { round } of all) {
    if (round === undefined) continue;
    const earlier = round.verifications.filter((each) => isPassingResult(each.before) && ranFor(release, each));
    for (const { id } of [...earlier, ...verificationsThatAre("passed", round)]) verified.add(id);
  }
  return verified;
}

/** Whether its last run before a move was for this release, and not for one that is complete or that a fix has replaced. */
function ranFor(release: Release, { before }: MemberVerification): boolean {
  const target = before?.target;
  if (!target?.every((revision) => release.kinds.some(({ latest }) => latest === revision))) return false;
  // The run after a return has an empty target.
  return target.length === 0 || kindsOnTrial(release).some(({ latest }) => target.includes(latest));
}

/** Whether a verification has failed before a move, and no instance has a pass of it from any release. */
function hasOnlyFailed({ snapshot }: Release, { member, name, before }: MemberVerification): boolean {
  const stored = snapshot.forest.membersOf(member.kind).map((each) => verificationNamed(each, name));
  return before !== undefined && !stored.some((each) => isPassingResult(each.before) || isPassingResult(each.after));
}

/** A verification stops the release if it has passed before the move, or if it has passed nowhere. */
export function stopAtFailedVerification(release: Release, all: Standings): Step | undefined {
  const broken = all
    .filter((each) => each.is === "failed")
    .filter((each) => each.blame === "revision" && each.verification);
  if (broken[0]?.verification !== undefined) {
    const { member, verification } = broken[0];
    return { do: "stop", why: "verification", kind: member.kind, member, verification, trees: broken };
  }
  const failing = all.filter(
    ({ round }) => round?.when === "after" && verificationsThatAre("failed", round).length > 0,
  );
  if (failing.length === 0) return undefined;
  const verified = passedVerificationsIn(release, all);
  // Without `hasOnlyFailed`, a broken verification that is published again would reach one more tree each time. It holds up no fix.
  const isFixDue = all.some((each) => each.is === "behind" && each.target.isUrgent);
  const hasToPass = (one: MemberVerification): boolean =>
    ranFor(release, one) || (!isFixDue && hasOnlyFailed(release, one));
  for (const each of failing.filter(({ tree }) => !isExcused(tree))) {
    const member = each.members.find((member) => hasMoved(member) && needsProof(member.kind));
    const verification = verificationsThatAre("failed", each.round).find(
      (one) => !verified.has(one.id) && hasToPass(one),
    );
    if (member && verification)
      return { do: "stop", why: "verification", kind: member.kind, member, verification, trees: [each] };
  }
  return undefined;
}

/**
 * Trees that have moved run their verifications once they have been ready for `minReadySeconds`.
 *
 * @param sinceMs earlier results do not count
 */
export function verifyMovedTrees(release: Release, standings: Standings, sinceMs = 0): Step | undefined {
  const { settings, snapshot, kinds } = release;
  const open = roundsAfter(standings, sinceMs).filter(isRoundOpen);
  if (open.length === 0) return undefined;
  // Without this, a verification would run while another release restarts the tree, and fail for that.
  const isFree = ({ tree }: Round): boolean =>
    !snapshot.taken.has(tree) || kinds.some((each) => each === snapshot.taken.get(tree));
  const rounds = open.filter((each) => isFree(each) && isRoundDue(each, release)).slice(0, settings.maxWave);
  if (rounds.length > 0) return { do: "wait", for: "verification", rounds };
  const trees = standings.filter(({ tree }) => tree === open[0]?.tree);
  return { do: "wait", for: "settling", trees, as: "proof" };
}

/** A tree that has moved and cannot run a verification holds up its stage until another has passed that one. */
export function awaitPostponedVerifications(release: Release, standings: Standings, sinceMs = 0): Step | undefined {
  const all = roundsAfter(standings, sinceMs);
  const postponed = [...all, ...untriedRounds(release, standings)].filter(
    (each) => verificationsThatAre("postponed", each).length > 0,
  );
  if (postponed.length === 0 || release.settings.isApprovedNow) return undefined;
  const passed = new Set(all.filter(isRoundPassed).flatMap(({ verifications }) => verifications.map(({ id }) => id)));
  // Without this, a release that keeps the verifications of some tenants from starting would reach them all on another's pass.
  const isLostByMove = (each: MemberVerification): boolean =>
    each.postponed?.cannotStart === true && isPassingResult(each.before) && resultAfterMove(each) === undefined;
  const rounds = postponed.filter((round) =>
    verificationsThatAre("postponed", round).some((each) => !passed.has(each.id) || isLostByMove(each)),
  );
  return rounds.length > 0 ? { do: "wait", for: "postponed", rounds } : undefined;
}

/**
 * The rounds of a release that changes only a verification, if that starts in no tree. Such a release needs no proof, so it would
 * otherwise complete, and give everybody a verification that holds up the next.
 */
function untriedRounds(release: Release, standings: Standings): readonly Round[] {
  const behind = standings.filter((each) => each.is === "behind");
  if (behind.some(({ gates }) => gates.length === 0)) return [];
  const tried = triedChangesIn(release, standings);
  return behind.flatMap(({ round }) =>
    round?.verifications.some(
      ({ id, postponed }) => postponed?.cannotStart && round.onlyFor?.includes(id) && !tried.has(id),
    )
      ? round
      : [],
  );
}

/** The waits that the scaling of any tree can cause. The runs that have begun outlast them. */
const briefWaits: ReadonlySet<string> = new Set(["wave", "outage", "minReady", "settling", "verification"]);

/** What the release asks of its instances with this step. An instance ends a run that is no longer asked for. */
export function verificationRequestsOfStep(
  release: Release,
  step: Step,
  standings: Standings,
  recheck: Recheck | undefined,
): ReadonlyMap<Member, VerificationRequest> {
  const wait = step.do === "wait" ? step : undefined;
  const asked = wait?.for === "verification" || wait?.for === "postponed" ? wait.rounds : [];
  const others = standings.flatMap(({ round }) => round ?? []);
  // After a failure, the rest of its wave still finds out who else needs the fix.
  const isStopped = step.do === "stop" || wait?.for === "halt";
  const hasFailure =
    isStopped &&
    (recheck !== undefined ||
      release.returns.size > 0 ||
      standings.some((each) => each.is === "failed" && each.verification && isFailing(each.member)));
  const remaining = hasFailure ? roundsAfter(standings, 0).filter((each) => isRoundDue(each, release)) : [];
  // Without its request, an instance would forget that a run is postponed, and be asked again at once.
  const isRepeated = ({ verifications }: Round): boolean => verifications.some(({ postponed }) => postponed);
  // The run after a stop may be the postponed one, and must not be repeated as one whose failure breaks its tree.
  const repeated = recheck
    ? remaining.filter((each) => verificationsThatAre("postponed", each).length > 0)
    : (isStopped ? remaining : others).filter(isRepeated);
  const goesOn = step.do === "move" || (wait !== undefined && briefWaits.has(wait.for));
  const running = goesOn ? standings : standings.filter(({ is }) => hasFailure && is === "updated");
  const begun = running.flatMap(({ tree }) => begunRoundsOf(tree, release));
  const returned = [...release.returns].flatMap(([tree, entry]) => roundAfterReturn(tree, entry, release) ?? []);
  const rounds = [
    ...returned,
    ...begun,
    ...remaining.filter(isRoundOpen),
    ...repeated,
    ...(recheck?.rounds ?? []),
    ...asked,
  ];
  const requests = new Map<Member, VerificationRequest>();
  for (const { when, subject, sinceMs, verifications, tree } of rounds) {
    if (tree.some(({ instance }) => instance.action)) continue;
    for (const { member } of verifications) {
      const names = verifications.flatMap((each) => (each.member === member ? each.name : []));
      requests.set(member, { when, subject, sinceMs, names, root: tree[0].instance.specId });
    }
  }
  return requests;
}

/** The verifications of a member whose failure counts against the release, whoever has asked for a run that began after `sinceMs`. */
export function watchedVerificationsOf(member: Member, standings: Standings): VerificationRequest | undefined {
  const round = standings.find(({ tree }) => tree === member.tree)?.round;
  if (round?.when !== "after" || member.tree.some(({ instance }) => instance.action)) return undefined;
  const names = round.verifications.flatMap((each) => (each.member === member ? each.name : []));
  // A run that has begun while a member was restarting says nothing about the new code.
  const sinceMs = Math.max(...member.tree.map(({ instance }) => instance.readySinceMs ?? 0));
  return { when: "after", subject: round.subject, names, sinceMs };
}

function roundsAfter(standings: Standings, sinceMs: number): readonly Round[] {
  return standings.flatMap(({ round }) => (round?.when === "after" ? { ...round, sinceMs } : []));
}
