/** The next step of a release. The first rule of {@link nextStep} that has something to say decides. */

import { byCodeUnit } from "@slipway/objects";
import { isStopped, isUnderWay, needsProof } from "../stored/kind.ts";
import { changeOf, isRecovering } from "./blame.ts";
import { triedChangesIn } from "./changes.ts";
import { findHalt, findPause } from "./halts.ts";
import type { Release } from "./release.ts";
import { hasPassed, lacksProof, takeStages } from "./stages.ts";
import type { Behind, Failed, Moving, Standing } from "./standing.ts";
import type { Step } from "./step-types.ts";
import { mayBeUrgent } from "./target.ts";
import { hasMoved, isDown, lags, type Member } from "./trees.ts";
import { stopAtFailure, verifyMoved } from "./verification-steps.ts";
import { beginTurn, continueTurn } from "./waves.ts";

/** The time that an instance gets for a pass, on top of its own deadline. */
const marginSeconds = 120;

/** One tree in this many may be down, because a large cluster always has some trouble of its own. */
const movedPerDown = 100;

export function nextStep(release: Release, standings: readonly Standing[]): Step {
  const { activeKinds, arrival, turn } = release;
  if (activeKinds.length === 0) return { do: "complete", later: [] };
  if (arrival !== undefined) return { do: "wait", ...arrival };

  const moving = standings.filter((each) => each.is === "moving");
  const behind = standings.filter((each) => each.is === "behind");
  const urgent = behind.filter(({ target }) => target.isUrgent);
  const isUrgentTurn =
    turn?.isUrgent === true &&
    activeKinds.every((each) => !turn.target.includes(each.name) || mayBeUrgent(each, release));

  // An urgent target passes a halt or a pause, but not the release's own stop. Another release's trouble lets a turn end first.
  const [halt, pausedBy] = [findHalt(release), findPause(release)];
  const halted: Step | undefined = halt && { do: "wait", ...halt };
  const endsTurn = moving.length > 0 && halt !== undefined && !release.kinds.includes(halt.by);
  if (halted && (activeKinds.some(isStopped) || !(isUrgentTurn || endsTurn || urgent.length > 0))) return halted;
  const paused: Step | undefined = pausedBy && { do: "wait", for: "pause", by: pausedBy };

  const waiting = check(release) ?? awaitWave(release, moving);
  if (waiting !== undefined) return waiting;

  // A turn that has begun goes on whatever earlier ones do, because its trees may not work with half of the release.
  if (turn !== undefined && moving.length > 0) {
    const last = activeKinds.filter(({ name }) => turn.moved.includes(name));
    const seconds = Math.max(0, ...last.map(({ settings }) => settings.minReadySeconds ?? 0));
    const held = isUrgentTurn ? undefined : ((endsTurn ? undefined : halted) ?? paused);
    const next = held ?? awaitMinReady(release, [...release.wave], seconds) ?? continueTurn(release, turn, moving);
    return awaitFirstLook(release, next) ?? next;
  }

  const step =
    stopAtFailure(release, standings) ??
    awaitOutage(release, standings, urgent) ??
    awaitMinReady(
      release,
      [...release.wave].flatMap(({ tree }) => tree),
      release.settings.minReadySeconds,
    ) ??
    (halted && !isUrgentTurn ? undefined : verifyMoved(release, standings)) ??
    beginUrgentTurn(release, standings, urgent) ??
    halted ??
    (behind.length > 0 ? paused : undefined) ??
    checkUnknown(release) ??
    takeStages(release, standings);
  return awaitFirstLook(release, step) ?? step;
}

/** Every instance that would move is rendered with the new code before any of them does. */
function check({ activeKinds, snapshot }: Release): Step | undefined {
  for (const kind of activeKinds.filter(({ state }) => !state.isChecked)) {
    const keys = snapshot.forest.membersOf(kind).flatMap((each) => (lags(each) ? each.instance.key : []));
    if (keys.length > 0) return { do: "check", kind, keys, mayReject: true };
  }
  return undefined;
}

/** Without this check, a leader cannot tell what the revision changes in instances that are new, edited, held or checked by another leader. */
function checkUnknown({ activeKinds, snapshot }: Release): Step | undefined {
  for (const kind of activeKinds) {
    const keys = snapshot.forest
      .membersOf(kind)
      .filter((each) => lags(each) || (needsProof(kind) && each.leftOut !== "deleted"))
      .flatMap(({ instance: { key, revision } }) => (revision !== kind.latest && kind.isUnchecked?.(key) ? key : []));
    if (keys.length > 0) return { do: "check", kind, keys, mayReject: false };
  }
  return undefined;
}

/** A wave that stalls or runs out of time stops the release. Trees that were down already hold up nothing, and are skipped. */
function awaitWave({ turn, settings, snapshot }: Release, moving: readonly Moving[]): Step | undefined {
  const stalled = moving.find((each) => each.stalled !== undefined);
  const trees = moving.filter(({ awaited }) => awaited.length > 0);
  if (stalled)
    return {
      do: "stop",
      why: "stalled",
      kind: memberNamedByStop(stalled).kind,
      trees: [stalled, ...trees.filter((each) => each !== stalled)],
    };
  // A tree that has all of the release may wait for an ancestor that it shares with one that has not.
  const waitsOutside = ({ tree, awaited, lagging }: Moving): boolean =>
    lagging.length === 0 && awaited.every((each) => each.tree !== tree);
  if (trees[0] === undefined || (trees.length < moving.length && trees.every(waitsOutside))) return undefined;

  const awaited = trees.flatMap((each) => each.awaited);
  const silent =
    turn?.health === "down" ? trees.flatMap(({ wave }) => wave.filter((each) => !hasMoved(each) && isDown(each))) : [];
  // Whoever has stalled with the new code in place has reported, and needs no margin.
  const hasReported = awaited.some((each) => each.instance.stall !== undefined && !lags(each));
  const allowed = settings.deadlineSeconds + settings.minReadySeconds + (hasReported ? 0 : marginSeconds);
  const seconds = silent.length > 0 ? marginSeconds : allowed;
  const untilMs = Math.max(turn?.sinceMs ?? snapshot.nowMs, snapshot.watchingSinceMs ?? 0) + seconds * 1000;
  if (untilMs > snapshot.nowMs) return { do: "wait", for: "wave", trees, untilMs };
  if (silent.length > 0) return { do: "skip", members: silent };
  return { do: "stop", why: "late", kind: memberNamedByStop(trees[0]).kind, trees, seconds };
}

/** The member of a wave that a stop names: the one that is down, or else the outermost, which tenants know. */
export function memberNamedByStop({ wave, stalled, awaited }: Moving): Member {
  return wave.find((each) => each === (stalled ?? awaited[0])) ?? (wave[0] as Member); // no moving tree has an empty wave
}

function awaitMinReady(
  { activeKinds, turn, snapshot, wave }: Release,
  members: readonly Member[],
  seconds: number,
): Step | undefined {
  const isWatched =
    turn?.health !== "down" || [...wave].some(({ instance }) => instance.change?.tree?.state === "Changed");
  if (seconds === 0 || members.length === 0 || !isWatched) return undefined;
  const { nowMs } = snapshot;
  const stored = Math.max(...activeKinds.map(({ state }) => Date.parse(state.readySince ?? "") || nowMs));
  // An instance may have been unready between two looks.
  const sinceMs = members.reduce(
    (last, { instance }) => Math.max(last, Math.min(instance.readySinceMs ?? 0, nowMs)),
    stored,
  );
  const untilMs = sinceMs + seconds * 1000;
  return untilMs > nowMs ? { do: "wait", for: "minReady", sinceMs, seconds, untilMs } : undefined;
}

/** Trees of earlier turns that are down hold up the release, and stop it at the deadline. */
function awaitOutage(release: Release, standings: readonly Standing[], urgent: readonly Behind[]): Step | undefined {
  const { nowMs, informedMs = 0 } = release.snapshot;
  const sinceOf = ({ cause, verification }: Failed): number =>
    Math.min(verification?.after?.endMs ?? cause.instance.downSinceMs ?? nowMs, nowMs);
  const failed = standings
    .filter((each) => each.is === "failed")
    .filter(({ cause }) => !urgent.some(({ tree }) => tree === cause.tree)) // the ancestor's fix is about to come
    .sort((a, b) => sinceOf(a) - sinceOf(b) || byCodeUnit(a.member.instance.key, b.member.instance.key));
  if (failed.length === 0) return undefined;

  // No tree is tolerated that an abandoned revision has broken, so a fix that does not work reaches nobody else.
  const blamed = failed.filter(({ blame }) => blame === "revision");
  const tolerated = Math.floor(standings.filter(({ members }) => members.some(hasMoved)).length / movedPerDown);
  const tooMany = blamed.filter(
    ({ member }, index) => index >= tolerated || isRecovering(changeOf(member), member.kind),
  );
  // An edit clears the revision only once another tree of the stage has proved it. Until then, the next try could take two down.
  const doubted = failed.filter(({ blame, member: { kind }, stage }) => {
    return (
      blame === "edit" &&
      lacksProof(
        kind,
        standings.filter((each) => each.stage === stage || hasPassed(kind, stage, release)),
      )
    );
  });
  const first = tooMany[0] ?? doubted[0];
  if (first === undefined) return undefined;

  const trees = tooMany.length === 0 ? doubted : blamed.length > tolerated ? blamed : tooMany;
  const untilMs = Math.max(sinceOf(first) + release.settings.deadlineSeconds * 1000, informedMs);
  if (untilMs > nowMs) return { do: "wait", for: "outage", trees, untilMs };
  return { do: "stop", why: "outage", kind: first.member.kind, trees };
}

/** Urgent targets go first. But a tree that may only be restarting is no reason to pass an approval or a window, or to join another release. */
function beginUrgentTurn(
  release: Release,
  standings: readonly Standing[],
  urgent: readonly Behind[],
): Step | undefined {
  if (urgent.length === 0) return undefined;
  const mayRecover = ({ isSettling, target, gates, brokenBy }: Behind): boolean =>
    isSettling &&
    target.lagging.some(({ kind }) =>
      brokenBy ? !kind.isSaved : needsProof(kind) && gates.some(({ is }) => is === "approval" || is === "window"),
    );
  const due = urgent.filter((each) => !mayRecover(each));
  return due.length > 0
    ? beginTurn(release, due, standings, triedChangesIn(release, standings))
    : { do: "wait", for: "settling", trees: urgent, as: "fix" };
}

/** Without this wait, a new leader would go on by old statuses, although trees have gone down while there was no leader. */
function awaitFirstLook({ snapshot, activeKinds }: Release, step: Step): Step | undefined {
  const { nowMs, informedMs = 0 } = snapshot;
  if (informedMs <= nowMs || !activeKinds.some(({ state }) => state.waves)) return undefined;
  // Without this exception, a stable revision that only waits for windows would turn unready at each change of the leader.
  const endsWatching = step.do === "complete" && (step.later.length === 0 || activeKinds.some(isUnderWay));
  return step.do === "move" || endsWatching ? { do: "wait", for: "firstLook", untilMs: informedMs } : undefined;
}
