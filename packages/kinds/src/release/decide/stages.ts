/** The way of a release through its stages: who may move in each, and what it has to prove before the next begins. */

import { stageIdOf } from "../stored/calendar.ts";
import { isUnderWay, type Kind, needsProof } from "../stored/kind.ts";
import { isAffected, isSettling } from "./blame.ts";
import { type Release, waveOf } from "./release.ts";
import { waitSecondsOf } from "./settings.ts";
import type { BehindStanding, Standing } from "./standing.ts";
import type { Step } from "./step-types.ts";
import { hasMoved, isSkippedBy, type Member, memberKeysOf } from "./trees.ts";
import { awaitPostponedVerifications, verifyAndBeginTurn, verifyMovedTrees } from "./verification-steps.ts";
import { laggingMembersIn } from "./waves.ts";

type Standings = readonly Standing[];

/** The step of the first stage that has something to do. After the last stage, the release completes if it has its proofs. */
export function nextStageStep(release: Release, all: Standings): Step {
  for (const stage of release.settings.stages.keys()) {
    const standings = all.filter((each) => each.stage === stage);
    const step =
      awaitPostponedVerifications(release, standings) ??
      moveStage(release, standings, all) ??
      leaveStage(release, stage, standings);
    if (step !== undefined) return { ...step, stage };
  }
  const later = all.filter((each) => each.is === "behind");
  const step = awaitOthers(release) ?? release.activeKinds.map((kind) => demandProof(kind, release, all)).find(Boolean);
  return { ...(step ?? { do: "complete", later }), stage: Infinity };
}

/** Begins the next turn of a stage. Returns `undefined` if nobody in it can move now, nor after an approval. */
function moveStage(release: Release, standings: Standings, all: Standings): Step | undefined {
  const behind = standings.filter((each) => each.is === "behind");
  const due = behind.filter(({ gates }) => gates.length === 0);
  if (due.length === 0) return awaitGates(behind.filter(({ gates }) => gates[0]?.is === "approval"));

  const early = release.activeKinds.map((kind) => awaitEarlyCanary(kind, release, all)).find(Boolean);
  if (early !== undefined) {
    const stalled = due.filter(({ tree }) => tree.some(({ instance }) => instance.stall)); // the release may be what they lack
    return stalled.length === 0 ? early : verifyAndBeginTurn(release, stalled, standings, all);
  }
  // The only tree moves at once, because the release may be what it lacks.
  const isAlone = all.length === 1 && !release.activeKinds.some(({ state }) => state.waves);
  const unproved = isAlone ? [] : release.activeKinds.filter((kind) => lacksProof(kind, standings));
  // Without this wait, trees that are just starting would count as down, and get an unproved revision unwatched.
  const settled = due.filter((each) => !each.isSettling || !wouldTry(each, unproved));
  if (settled.length > 0) return verifyAndBeginTurn(release, settled, standings, all);
  return { do: "wait", for: "settling", trees: due, as: "canary" };
}

/** Without this wait, a revision that has broken an instance while that was starting would go on to a second one. */
function awaitEarlyCanary(kind: Kind, release: Release, all: Standings): Step | undefined {
  const { firstTriedWhileDown: canary } = kind.state;
  if (!canary?.wasSettling || isWaived(release)) return undefined;
  const [member] = release.snapshot.forest.membersOf(kind, [canary.key]);
  if (member === undefined || !hasMoved(member) || hasFailedRender(member)) return undefined;
  const others = all.filter(({ tree }) => tree !== member.tree);
  if (!lacksProof(kind, others)) return undefined;
  const own = all.filter(({ tree }) => tree === member.tree);
  if (own[0]?.is === "failed") return { do: "wait", for: "proof", kind, keys: [canary.key] };
  return awaitSteady(kind, release, own);
}

/** A render that fails changes no child. If it counted, one tenant's bad spec would hold up the release for all. */
function hasFailedRender(member: Member): boolean {
  return hasMoved(member) && member.instance.trouble?.reason === "RenderFailed";
}

/** What keeps the release from going on to the next stage. One that has nobody who could prove it is passed over. */
function leaveStage(release: Release, stage: number, standings: Standings): Step | undefined {
  const kinds = release.activeKinds.filter(
    (kind) => isUnderWay(kind) && !kind.isSaved && !hasPassedStage(kind, stage, release),
  );
  if (kinds.length === 0) return undefined;
  const unproved = kinds.filter((kind) => !hasProof(kind, standings));
  // A tree that waits for its window or an action holds up nobody once the stage is proved.
  const needed = standings
    .filter((each) => each.is === "behind")
    .filter((each) => !isAtSelfOpeningGate(each) || wouldTry(each, unproved));
  return (
    awaitGates(needed) ??
    kinds.map((kind) => awaitSteady(kind, release, standings)).find(Boolean) ??
    watch(release, stage, standings, kinds)
  );
}

/** The `waitSeconds` of a stage count only while it has its proofs. At their end, its trees run their verifications again. */
function watch(release: Release, stage: number, standings: Standings, kinds: readonly Kind[]): Step | undefined {
  const { settings, snapshot } = release;
  if (settings.isApprovedNow || !settings.hasStages) return undefined;
  const id = stageIdOf(settings.stages[stage] ?? {});
  const lost = kinds.find((kind) => kind.state.watched?.stage === id && !hasProof(kind, standings));
  if (lost !== undefined)
    return { do: "wait", for: "lostProof", kind: lost, keys: memberKeysOf(owedBy(lost, standings)) };

  const proved = kinds.filter((kind) => hasProof(kind, standings));
  // Without this, deleting the tree that has asked for the wait would end it early.
  const begun = kinds.some(({ state }) => state.watched?.stage === id) ? settings.stages[stage]?.waitSeconds : 0;
  const seconds = standings.reduce((most, { members }) => Math.max(most, ...members.map(waitSecondsOf)), begun ?? 0);
  if (proved.length === 0 || seconds === 0) return undefined;
  const times = proved.map(
    ({ state: { watched } }) => (watched?.stage === id && Date.parse(watched.since ?? "")) || snapshot.nowMs,
  );
  const sinceMs = Math.max(...times);
  const untilMs = Math.ceil(sinceMs / 1000 + seconds) * 1000;
  if (untilMs > snapshot.nowMs) return { do: "wait", for: "watch", kinds: proved, sinceMs, untilMs };
  return verifyMovedTrees(release, standings, untilMs) ?? awaitPostponedVerifications(release, standings, untilMs);
}

/** Without this wait, a tree that has become ready outside a watched turn would be a proof before its `minReadySeconds`. */
function awaitSteady(kind: Kind, { settings, snapshot }: Release, standings: Standings): Step | undefined {
  const isFresh = ({ instance }: Member): boolean =>
    settings.minReadySeconds > 0 && (instance.readySinceMs ?? 0) + settings.minReadySeconds * 1000 > snapshot.nowMs;
  const wasProof = (each: Member): boolean =>
    each.kind === kind && each.instance.change?.tree?.was === "Ready" && isAffected(each);
  // Without this, a stage would be passed over while another release restarts its only proof.
  const isRestarting = ({ is, tree, members }: Standing): boolean =>
    is === "failed" && members.some(wasProof) && (snapshot.taken.has(tree) || isSettling(tree, snapshot.nowMs));
  const proofs = standings.filter((each) => proves(each, kind));
  if (proofs.some(({ tree }) => !tree.some(isFresh))) return undefined;
  const trees = proofs.length > 0 ? proofs : standings.filter(isRestarting);
  return trees.length > 0 ? { do: "wait", for: "settling", trees, as: "proof" } : undefined;
}

/** A release becomes stable after those that it follows, and after its skipped instances have returned to what is stable now. */
function awaitOthers({ activeKinds, snapshot }: Release): Step | undefined {
  const isFollowed = ({ name }: Kind): boolean =>
    activeKinds.some((each) => needsProof(each) && each.state.follows?.includes(name));
  // Without `awaitsProof`, an inner release that nobody can prove would hold up the outer one for ever.
  const earlier = snapshot.kinds.find((each) => isFollowed(each) && !each.state.awaitsProof);
  if (earlier !== undefined) return { do: "wait", for: "release", kind: earlier };
  // Without this wait, a skipped instance would keep the revision, because that would be the stable one by then.
  const isSkippedButAhead = ({ kind, instance, tree }: Member): boolean =>
    instance.isActive && instance.revision === kind.latest && isSkippedBy(activeKinds, tree);
  const waits = activeKinds.some((kind) => isUnderWay(kind) && snapshot.forest.membersOf(kind).some(isSkippedButAhead));
  return waits ? { do: "wait", for: "return" } : undefined;
}

/** A release becomes stable only if each of its kinds has a proof, or changes nobody. */
function demandProof(kind: Kind, release: Release, all: Standings): Step | undefined {
  if (!needsProof(kind)) return undefined;
  const steady = awaitSteady(kind, release, all);
  if (steady !== undefined || !lacksProof(kind, all) || isWaived(release)) return steady;
  // Without this wait, the release would stop for lack of proof although a tree at a gate will try it.
  const coming = awaitGates(all.filter((each) => each.is === "behind").filter((each) => wouldTry(each, [kind])));
  if (coming !== undefined) return coming;
  const lost = findLostCanaries(kind, release, all);
  if (lost.length > 0) return { do: "stop", why: "lost", kind, keys: lost };

  const members = release.snapshot.forest.membersOf(kind).filter(({ leftOut }) => leftOut !== "deleted");
  const [owed, { firstTriedWhileDown: canary }] = [owedBy(kind, all), kind.state];
  // Without this, deleting the only instance that a revision has broken would make that revision stable.
  const isCanaryGone = canary !== undefined && !memberKeysOf(members).includes(canary.key);
  if (owed.length === 0 && isCanaryGone)
    return { do: "wait", for: "proof", kind, keys: [canary.key], areDeleted: true };
  const isHarmless = owed.every(hasFailedRender) && members.some(({ instance }) => instance.isReady);
  if (owed.length === 0 || isHarmless) return undefined;
  return { do: "wait", for: "proof", kind, keys: memberKeysOf(owed) };
}

/** The last instances that were chosen to prove a revision, and were deleted, paused or held first. */
export function findLostCanaries(kind: Kind, { turn, snapshot }: Release, all: Standings): readonly string[] {
  const { lost = [] } = kind.state;
  if (!lacksProof(kind, all)) return lost; // a proof may not last, so it clears nobody
  const isLost = (key: string): boolean => {
    const [member] = snapshot.forest.membersOf(kind, [key]);
    if (member === undefined) return !kind.unaffected?.has(key);
    const staysLost = lost.includes(key) && !member.instance.action;
    return isAffected(member) && (member.leftOut !== undefined || staysLost);
  };
  return [...new Set([...lost, ...(turn?.health === "down" ? [] : waveOf(kind, turn))])].filter(isLost).slice(-10);
}

/** Whether a kind needs a proof, and none of these trees gives one. */
export function lacksProof(kind: Kind, standings: Standings): boolean {
  return needsProof(kind) && !hasProof(kind, standings);
}

/** Whether a tree is a proof of a kind, or will be if its turn goes well. */
export function mayProve(standing: Standing, kind: Kind): boolean {
  return standing.is === "behind"
    ? standing.health !== "down" && laggingMembersIn(standing, kind).some(isAffected)
    : proves(standing, kind);
}

function hasProof(kind: Kind, standings: Standings): boolean {
  return standings.some((each) => proves(each, kind));
}

function proves(standing: Standing, kind: Kind): boolean {
  return standing.is === "updated" && standing.proves.includes(kind);
}

/** Whether `resume` has done without a proof, which it stores by excusing instances. */
function isWaived({ activeKinds }: Release): boolean {
  return activeKinds.some((kind) => isUnderWay(kind) && kind.state.excused?.length);
}

/** Whether a kind has left a stage behind, with its proof and its `waitSeconds`. */
export function hasPassedStage({ state }: Kind, stage: number, { settings }: Release): boolean {
  return state.passed?.includes(stageIdOf(settings.stages[stage] ?? {})) === true;
}

/** The instances that could prove a revision if they were ready and free to move. */
function owedBy(kind: Kind, standings: Standings): readonly Member[] {
  return standings
    .flatMap(({ members }) => members)
    .filter((each) => each.kind === kind && isAffected(each))
    .filter(({ leftOut }) => leftOut !== "deleted" && leftOut !== "skipped");
}

function wouldTry({ members }: BehindStanding, kinds: readonly Kind[]): boolean {
  return members.some((each) => kinds.includes(each.kind) && each.leftOut === undefined && isAffected(each));
}

/** Whether a tree waits at a gate that opens by itself, so that the release may go on without it. */
export function isAtSelfOpeningGate({ gates }: BehindStanding): boolean {
  return gates.some(({ is }) => is === "window" || is === "action" || is === "verification");
}

function awaitGates(trees: readonly BehindStanding[]): Step | undefined {
  return trees.length > 0 ? { do: "wait", for: "gates", trees } : undefined;
}
