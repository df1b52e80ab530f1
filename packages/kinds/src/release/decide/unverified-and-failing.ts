/** What a release goes on without, and a command that waits for it must not pass over in silence. */

import type { Harm, MissingResult, ToleratedFailure } from "../../definition/release-record.ts";
import { isKindStopped, type Kind, needsProof } from "../stored/kind.ts";
import type { ReleaseState } from "../stored/release-state.ts";
import { unlessEmpty } from "../stored/release-state.ts";
import { isExcused, isSettling } from "./blame.ts";
import { harmIn } from "./harm.ts";
import type { Release } from "./release.ts";
import type { ScheduledRelease } from "./schedule.ts";
import type { Standing } from "./standing.ts";
import type { Member } from "./trees.ts";
import {
  failuresAfterStopIn,
  type MemberVerification,
  ranBeforeMove,
  resultAfterMove,
  verificationNamed,
  verificationsIn,
  verifiedTreeStateOf,
} from "./verification-results.ts";
import { type Round, verificationsThatAre } from "./verification-rounds.ts";

/** The lists are copied into an annotation for backups, so they have limits. */
const [maxListed, maxMessage] = [50, 300];

/** The lists outlast the release, because a command may first look once that is complete. */
export function unverifiedAndFailingOf(
  kind: Kind,
  { release, step, standings }: ScheduledRelease,
): Pick<ReleaseState, "unverified" | "failing"> {
  const { unverified = [], failing } = kind.state;
  if (kind.isWithdrawn) return { unverified: undefined, failing: undefined };
  const isActive = release.activeKinds.includes(kind);
  const isStopped = release.activeKinds.some(isKindStopped);
  const awaited = step.do === "wait" && step.for === "postponed" ? step.rounds : [];
  const judged = isActive && !isStopped ? standings.filter(({ tree }) => !isExcused(tree)) : [];
  const missing = [
    ...[...judged.map(({ round }) => round), ...awaited].flatMap(missingResultsIn),
    ...judged.flatMap((each) => missingResultsOfDown(each, release)),
    ...judged.flatMap(missingResultsOfLeftOut),
  ];
  const present = new Map(missing.map((each) => [idOf(each), each]));
  const earlier = unverified.filter((each) => !present.has(idOf(each)) && isStillMissing(each, release));
  const all = [...present.values(), ...earlier.map((each) => ({ ...each, mayCome: false }))];
  return {
    unverified: limited(all),
    failing: isActive ? limited((isStopped ? [] : standings).flatMap(toleratedFailureOf)) : failing,
  };
}

/** An earlier pass does not stand in for the run at the end of a stage's wait. */
function missingResultsIn(round: Round | undefined): readonly MissingResult[] {
  if (round?.when !== "after" || isExcused(round.tree)) return [];
  const postponed = verificationsThatAre("postponed", round);
  return round.verifications
    .filter((each) => each.postponed !== undefined || postponed.includes(each))
    .map((each) => missingResultOf(each, each.postponed?.why ?? "an action is running", true));
}

/** A tree that is not ready runs no verification, and the release goes on without it after an edit, or if it is one in a hundred. */
function missingResultsOfDown(standing: Standing, { snapshot }: Release): readonly MissingResult[] {
  if (standing.is !== "failed" || standing.round !== undefined || !needsProof(standing.member.kind)) return [];
  if (standing.blame !== "edit" && standing.blame !== "revision") return [];
  return verificationsIn(standing.tree)
    .filter((each) => resultAfterMove(each) === undefined)
    .map((each) => missingResultOf(each, "it is not ready", isSettling(standing.tree, snapshot.nowMs)));
}

/** A tree or a member that is paused or held just after the move keeps the new code, and runs no verification either. */
function missingResultsOfLeftOut({ is, tree }: Standing): readonly MissingResult[] {
  const hasNewCode = ({ kind, instance }: Member): boolean =>
    needsProof(kind) && instance.revision === kind.latest && instance.change?.state === "Changed";
  const moved = tree.filter(hasNewCode);
  const why = is === "leftOut" ? moved[0]?.leftOut : "paused";
  if (moved.length === 0 || (why !== "paused" && why !== "held")) return [];
  // A member that was paused all along has not been asked.
  const isOwed = (each: MemberVerification): boolean =>
    moved.some((member) => member === each.member || is === "leftOut" || ranBeforeMove(each, member));
  return tree
    .filter(({ instance }) => !instance.isDeleted && (is === "leftOut" || !instance.isActive))
    .flatMap((member) => member.instance.verifications?.map(({ name }) => verificationNamed(member, name)) ?? [])
    .filter((each) => each.form !== undefined && isOwed(each) && resultAfterMove(each) === undefined)
    .map((each) => missingResultOf(each, `it is ${why}`, false));
}

function missingResultOf(verification: MemberVerification, message: string, mayCome: boolean): MissingResult {
  const { kind, instance, tree } = verification.member;
  return {
    kind: kind.name,
    key: instance.key,
    tree: tree[0].instance.key,
    verification: verification.name,
    message,
    revisions: verifiedTreeStateOf(tree).revisions,
    lastMs: lastResultMsOf(verification),
    mayCome,
  };
}

/** An instance forgets a postponed run once nobody asks for it, as when it is paused or the release is complete. */
function isStillMissing({ kind, key, verification, revisions, lastMs }: MissingResult, { snapshot }: Release): boolean {
  const [member] = snapshot.kinds.flatMap((each) => (each.name === kind ? snapshot.forest.membersOf(each, [key]) : []));
  if (member === undefined || member.leftOut === "deleted" || member.leftOut === "skipped") return false;
  if (isExcused(member.tree) || verifiedTreeStateOf(member.tree).revisions !== revisions) return false;
  const stored = verificationNamed(member, verification);
  return stored.form !== undefined && !stored.hasPassedByHand && lastResultMsOf(stored) <= lastMs;
}

function lastResultMsOf({ after, again }: MemberVerification): number {
  return (again ?? after)?.endMs ?? 0;
}

function toleratedFailureOf(standing: Standing): ToleratedFailure | readonly [] {
  const isEdited = standing.is === "failed" && standing.blame === "edit";
  const isSuspect = standing.is === "updated" && failuresAfterStopIn(standing.tree).length > 0;
  const harm = isEdited || isSuspect ? harmIn(standing.tree) : undefined;
  const [{ kind, instance }] = standing.tree;
  return harm ? { ...harm, kind: kind.name, key: instance.key, after: isEdited ? "edit" : "resume" } : [];
}

function idOf({ kind, key, verification }: MissingResult): string {
  return `${kind} ${key} ${verification}`;
}

function limited<Item extends Harm>(items: readonly Item[]): readonly Item[] | undefined {
  return unlessEmpty(
    items.slice(0, maxListed).map((each) => ({ ...each, message: each.message.slice(0, maxMessage).toWellFormed() })),
  );
}
