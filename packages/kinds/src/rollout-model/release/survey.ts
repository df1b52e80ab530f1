/** Sorts the kinds of a release into those that move, are halted or have nothing to do, and gives each its next step. */
import type { RolloutStatus } from "../../definition/definition-status.ts";
import { type ReconcileOutcome, reconciling } from "../../definition/outcome.ts";
import { outcomeOf } from "../describe.ts";
import { connect, nameOf } from "../links.ts";
import { findDelay, type Progress, type RolloutClock } from "../next-step.ts";
import { awaitsFirstLook, findLagging, type KindRollout, phaseOf, waveOf } from "../phase.ts";
import { isUrgent } from "../schedule.ts";
import { describeHalt, findHalt, findPause, isStopped } from "./halts.ts";
import { nextReleaseStep, ownStep, type ReleaseStep } from "./release-step.ts";
import { findRetiring, groupReleases, isAfter, isGathering, isUnderWay, type LinkedKind } from "./releases.ts";
import { gateBehind, Standings, type Surroundings, withLeftOut } from "./standing.ts";
import type { Rollouts } from "./turns.ts";

export interface KindStep extends Progress {
  /** The rollout with that status, as the release sees it. */
  readonly rollout: KindRollout;
  readonly outcome: ReconcileOutcome;
  readonly isStable: boolean;
}

export interface Survey {
  /** The kinds that may move. Their revisions have to be checked before {@link decide} is called. */
  readonly rollouts: Rollouts;
  readonly standings?: Standings | undefined;
  /** Has a step for each kind of the release that is not refused. */
  decide(clock: RolloutClock): ReadonlyMap<LinkedKind, KindStep>;
}

/** Parts the kinds by release. The stable revisions that some trees still lack count as one, so that a tree gets all of them at once. */
export function releasesOf(around: Surroundings): readonly (readonly LinkedKind[])[] {
  const releases = groupReleases(around.kinds);
  const late = releases.filter((each) => !each.some(isUnderWay) && each.some((kind) => takesPart(kind, around)));
  return connect(releases, (a, b) => late.includes(a) && late.includes(b)).map((joined) =>
    around.kinds.filter((kind) => joined.some((each) => each.includes(kind))),
  );
}

/** Whether the release has work in this kind, or has had and is not over. */
export function takesPart(kind: LinkedKind, around: Surroundings): boolean {
  const { rollout, refusal } = kind;
  if (rollout.isWithdrawn || refusal !== undefined) return false;
  if (isUnderWay(kind) || rollout.status.waves) return true;
  return phaseOf(rollout).name !== "complete" && phaseOf(withLeftOut(kind, around)).name !== "complete";
}

/** @param isEarly whether a check has failed too early to count, so that even a fix waits */
export function surveyRelease(release: readonly LinkedKind[], around: Surroundings, isEarly = false): Survey {
  const { kinds } = around;
  const [only] = kinds;
  if (only !== undefined && kinds.length === 1) {
    const decide = (clock: RolloutClock) => new Map([[only, finish(only.rollout, ownStep(only, only.rollout, clock))]]);
    return { rollouts: new Map([[only, only.rollout]]), decide };
  }
  const taking = release.filter((each) => takesPart(each, around));
  const waits = new Map(
    taking.map((kind) => [kind, findWait(kind, release, kinds, isEarly || isGathering(release, kinds))]),
  );
  const pausedBy = findPause(release, kinds);
  const isHeldUp = [...waits.values()].some(Boolean);
  const fixes = isEarly ? [] : findFixes(release, taking, around);
  const isOnlyFixing = fixes.length > 0 && (isHeldUp || pausedBy !== undefined);
  const moving = isOnlyFixing ? fixes : isHeldUp ? [] : taking;
  const standings = moving.length === 0 ? undefined : new Standings(release, moving, around);
  const rollouts = new Map(
    moving.map((kind) => {
      const rollout = standings?.rolloutOf(kind) ?? kind.rollout;
      const { waitsFor, stopped, release: note, ...rest } = rollout.status;
      // A stop for lack of proof is decided anew in each step, which a new leader cannot do yet.
      const status = stopped && awaitsFirstLook(rollout) ? { ...rest, stopped } : rest;
      const kept = isOnlyFixing ? (waits.get(kind)?.status.waitsFor ?? waitsFor) : undefined;
      const isFix = fixes.includes(kind) || undefined;
      return [kind, { ...rollout, status: { ...status, waitsFor: kept, release: note && { ...note, isFix } } }];
    }),
  );
  const earlier = kinds.find(
    (each) =>
      isUnderWay(each) &&
      each.rollout.status.gate?.reason !== "Proof" &&
      moving.some((kind) => isAfter(kind, each.definition)),
  );
  const restraints = isOnlyFixing ? {} : { pausedBy, beforeStable: earlier && gateBehind(earlier) };
  return {
    rollouts,
    standings,
    decide(clock) {
      const step: ReleaseStep = standings
        ? nextReleaseStep(rollouts, standings, restraints, clock)
        : { steps: new Map() };
      const stepOf = (kind: LinkedKind): KindStep => {
        const [rollout, progress] = [rollouts.get(kind), step.steps.get(kind)];
        if (rollout && progress) return finishInRelease(kind, rollout, progress, step, rollouts);
        const own =
          taking.includes(kind) || phaseOf(kind.rollout).name !== "complete" ? withLeftOut(kind, around) : kind.rollout;
        const wait =
          waits.get(kind) ?? (taking.includes(kind) ? standBy(kind, "for the fix of another kind") : undefined);
        if (wait === undefined)
          return finish({ ...own, status: { ...own.status, waitsFor: undefined } }, ownStep(kind, own, clock));
        const result = finish(own, { status: wait.status }, false);
        return { ...result, outcome: wait.outcome ?? result.outcome };
      };
      return new Map(release.flatMap((kind) => (kind.refusal === undefined ? [[kind, stepOf(kind)] as const] : [])));
    },
  };
}

/** Without an outcome, the status speaks for itself. */
interface Wait {
  readonly status: RolloutStatus;
  readonly outcome?: ReconcileOutcome | undefined;
}

function findWait(
  kind: LinkedKind,
  release: readonly LinkedKind[],
  all: readonly LinkedKind[],
  mayGrow: boolean,
): Wait | undefined {
  const { status } = kind.rollout;
  const retiring = findRetiring(kind, all);
  if (retiring !== undefined) {
    const { kind: name } = retiring.rollout;
    const message = `it goes out with the next revision of ${name}, once no instance sets the field which that removes. To see which do: slipway kinds status ${name}`;
    const isBrief = all.some(
      (each) => each.definition.spec.creates.includes(nameOf(retiring.definition)) && gateBehind(each).isBrief,
    );
    const gate = { reason: "Kind", message, kind: nameOf(retiring.definition), isBrief } as const;
    const outcome = isBrief
      ? reconciling("RollingOut", message)
      : ({ state: "ready", reason: "Ready", message } as const);
    return { status: { ...status, gate, waitsFor: undefined }, outcome };
  }
  if (isStopped(kind)) return { status: { ...status, waitsFor: undefined } };
  const halt = findHalt(kind, release, all);
  if (halt === undefined) return mayGrow ? standBy(kind, "for the other revisions of its release") : undefined;
  const waitsFor = nameOf(halt.by.definition);
  return {
    status: { ...status, wave: status.wave && [], readySince: undefined, down: undefined, gate: undefined, waitsFor },
    outcome: describeHalt(kind, halt, all),
  };
}

function standBy({ rollout: { status } }: LinkedKind, reason: string): Wait {
  return {
    status: { ...status, gate: undefined, waitsFor: undefined },
    outcome: reconciling("RollingOut", `revision ${status.revision} waits ${reason}`),
  };
}

/** The kinds whose new revisions are on their way to broken trees. They wait only for each other. */
function findFixes(
  release: readonly LinkedKind[],
  taking: readonly LinkedKind[],
  around: Surroundings,
): readonly LinkedKind[] {
  const marked = taking.filter(({ rollout }) => rollout.status.release?.isFix);
  const isHeld = (kind: LinkedKind): boolean =>
    isStopped(kind) || kind.rollout.status.paused === kind.rollout.status.revision;
  if (marked.length === 0 || marked.some(isHeld)) return [];
  const standings = new Standings(release, marked, around);
  const hasWork = (kind: LinkedKind): boolean => {
    const rollout = standings.rolloutOf(kind);
    const isMoving = waveOf(rollout).length > 0 && findDelay(rollout, around.clock) !== undefined;
    return isMoving || findLagging(rollout).some((each) => isUrgent(each, rollout));
  };
  return marked.some(hasWork) ? marked : [];
}

function finishInRelease(
  kind: LinkedKind,
  rollout: KindRollout,
  progress: Progress,
  { leads, steps }: ReleaseStep,
  rollouts: Rollouts,
): KindStep {
  if (leads === undefined) return finish(rollout, progress);
  const [lead] = leads.includes(kind) ? [] : leads;
  const [theirs, status] = [lead && rollouts.get(lead), lead && steps.get(lead)?.status];
  return finish(rollout, progress, false, theirs && status && { ...theirs, status });
}

function finish(before: KindRollout, progress: Progress, mayEnd = true, lead?: KindRollout): KindStep {
  const rollout = { ...before, status: progress.status };
  const found = phaseOf(rollout);
  const phase = mayEnd || found.name === "stopped" ? found : ({ name: "wave" } as const);
  const isStable = mayEnd && (phase.name === "complete" || progress.isProved === true);
  return { ...progress, rollout, outcome: outcomeOf(phase, rollout, lead), isStable };
}
