/** What to do next in a release whose instances form trees. Each kind proposes its own next step, and the most cautious one counts. */
import type { RolloutGate } from "../../definition/definition-status.ts";
import { idOf } from "../calendar.ts";
import { nameOf } from "../links.ts";
import { afterTurn, findDelay, nextStep, type Progress, type RolloutClock } from "../next-step.ts";
import { findLagging, type KindRollout } from "../phase.ts";
import { nextTurn, pausedGate, type Turn, urgentStage } from "../schedule.ts";
import type { PlannedWave } from "../waves.ts";
import type { LinkedKind } from "./releases.ts";
import type { Standings } from "./standing.ts";
import type { Member, Tree } from "./trees.ts";
import { chooseTrees, nextWaves, type Rollouts } from "./turns.ts";

export interface ReleaseStep {
  readonly steps: ReadonlyMap<LinkedKind, Progress>;
  /** The kinds whose steps say what the release waits for. It is absent if each kind speaks for itself, and may become stable. */
  readonly leads?: readonly LinkedKind[] | undefined;
}

/** What holds a release back from outside. */
export interface Restraints {
  readonly pausedBy?: LinkedKind | undefined;
  /** The gate behind an earlier release of a nested kind, which has to become stable first. */
  readonly beforeStable?: RolloutGate | undefined;
}

/** @param rollouts of the kinds that have something to roll out, inner kinds first. None is stopped, or has yet to be checked. */
export function nextReleaseStep(
  rollouts: Rollouts,
  standings: Standings,
  { pausedBy, beforeStable }: Restraints,
  clock: RolloutClock,
): ReleaseStep {
  const paused = pausedBy && {
    ...pausedGate(rollouts.get(pausedBy) ?? pausedBy.rollout),
    kind: nameOf(pausedBy.definition),
  };
  const following = [...standings.turn].flatMap((tree) => standings.of(tree).following);
  const delays = findDelays(rollouts, following.length === 0 ? undefined : standings, clock);
  const waves = delays.filter(([, { isOutage }]) => !isOutage || following.length > 0);
  if (waves.length > 0) return delayed(waves, rollouts);
  if (following.length > 0) return goOn(rollouts, standings, paused, clock);

  const proposals = new Map(
    [...rollouts].map(([kind, rollout]) => [kind, nextTurn(rollout, kind.affected, clock.nowMs)]),
  );
  // A fix may be what ends the outage of another kind.
  const isFixAllowed = pausedBy === undefined || pausedBy.rollout.status.paused !== pausedBy.rollout.status.revision;
  const urgent = [...proposals].filter(
    ([kind, { stage, wave }]) =>
      stage === urgentStage && wave && isFixAllowed && !delays.some(([each]) => each === kind),
  );
  const fix = urgent.length > 0 ? begin(new Map(urgent), proposals, rollouts, standings, clock) : undefined;
  if (fix !== undefined) return fix;
  if (delays.length > 0) return delayed(delays, rollouts);
  if (paused && [...rollouts.values()].some((each) => findLagging(each).length > 0))
    return waitAt(paused, undefined, proposals, rollouts, standings, clock);

  const stage = Math.min(...[...proposals.values()].map((each) => each.stage));
  const first = [...proposals].filter(([, each]) => each.stage === stage);
  const begun = begin(new Map(first.filter(([, { wave }]) => wave)), proposals, rollouts, standings, clock);
  if (begun !== undefined) return begun;
  const gate =
    first.findLast(
      ([, each]) => each.gate !== undefined && (stage < Infinity || !(each.isProved || each.gate.reason === "Proof")),
    )?.[1].gate ?? beforeStable;
  if (gate !== undefined) return waitAt(gate, stage, proposals, rollouts, standings, clock);
  const steps = [...rollouts].map(([kind, rollout]) => [kind, ownStep(kind, rollout, clock)] as const);
  return { steps: new Map(steps) };
}

export function ownStep({ affected }: LinkedKind, rollout: KindRollout, clock: RolloutClock): Progress {
  const step = nextStep(rollout, affected, clock);
  return step.action === "store" ? step : { status: rollout.status };
}

type Delays = readonly (readonly [LinkedKind, Progress])[];

/** @param unfinished is given in the middle of a turn. Only its own trees can delay that, so that none is left half moved. */
function findDelays(rollouts: Rollouts, unfinished: Standings | undefined, clock: RolloutClock): Delays {
  return [...rollouts].flatMap(([kind, rollout]) => {
    const members = unfinished?.membersOf(kind) ?? [];
    const counts = ({ key }: { readonly key: string }, index: number): boolean => {
      const { tree } = members[index] ?? {};
      const goesOn = tree && unfinished?.of(tree).following.some(({ definition }) => definition === kind.definition);
      return goesOn || rollout.status.wave?.includes(key) === true;
    };
    const delay = findDelay(unfinished ? { ...rollout, instances: rollout.instances.filter(counts) } : rollout, clock);
    return delay === undefined ? [] : [[kind, delay] as const];
  });
}

/** One stop is enough, because it halts the other kinds. It names the outermost, which tenants know. */
function delayed(delays: Delays, rollouts: Rollouts): ReleaseStep {
  const stop = delays.findLast(([, { status }]) => status.stopped !== undefined);
  const leads = new Map(stop ? [stop] : delays);
  // While a new leader has its first look, the whole release stays at its gate, or without its proof.
  const stays = ({ gate, stopped }: Progress["status"]): boolean => gate !== undefined || stopped?.lacksProof === true;
  if (delays.every(([, { status }]) => stays(status)))
    for (const [kind, { status }] of rollouts) if (stays(status) && !leads.has(kind)) leads.set(kind, { status });
  const steps = [...rollouts].map(
    ([kind, { status }]) =>
      [kind, leads.get(kind) ?? { status: { ...status, gate: undefined, down: undefined } }] as const,
  );
  return { steps: new Map(steps), leads: [...leads.keys()] };
}

/** Moves the next members of the trees whose turn it is. Each tree keeps a member in some wave until the turn is over. */
function goOn(
  rollouts: Rollouts,
  standings: Standings,
  paused: RolloutGate | undefined,
  { nowMs }: RolloutClock,
): ReleaseStep {
  const waves = paused
    ? new Map<LinkedKind, PlannedWave>()
    : nextWaves([...standings.turn], (tree) => standings.of(tree).following, rollouts, standings);
  const steps = [...rollouts].map(([kind, rollout]): [LinkedKind, Progress] => {
    const wave = waves.get(kind);
    if (wave === undefined) return [kind, { status: { ...rollout.status, gate: paused, down: undefined } }];
    const members = new Map(standings.membersOf(kind).map((each) => [each.instance.key, each]));
    const trees = new Set(wave.keys.map((key) => members.get(key)?.tree));
    const kept = (rollout.status.wave ?? []).filter((key) => {
      const member = members.get(key);
      return member?.instance.isReady && !trees.has(member.tree);
    });
    return [kind, afterTurn(rollout, { wave: { ...wave, keys: [...kept, ...wave.keys] } }, nowMs)];
  });
  return { steps: new Map(steps), leads: [...(paused ? rollouts : waves).keys()] };
}

type Proposals = ReadonlyMap<LinkedKind, Turn>;

/** Begins a turn with trees from the waves that some kinds have `offered`, unless each of those trees waits in another kind. */
function begin(
  offered: Proposals,
  proposals: Proposals,
  rollouts: Rollouts,
  standings: Standings,
  { nowMs }: RolloutClock,
): ReleaseStep | undefined {
  const isWatched = [...offered.values()].some(({ wave }) => wave?.isWatched);
  const due = new Map(
    [...offered].flatMap(([kind, { wave }]) =>
      wave?.isWatched === isWatched ? [[kind, new Set(wave.due)] as const] : [],
    ),
  );
  const [{ stage } = { stage: Infinity }] = offered.values();
  const trees = chooseTrees(due, stage === urgentStage, rollouts, standings);
  const pendingIn = (tree: Tree): readonly Member[] => {
    const { state, lagging } = standings.of(tree);
    const isWhole = stage !== urgentStage || state === "Broken";
    return isWhole ? lagging : lagging.filter((each) => due.get(standings.kindOf(each))?.has(each.instance.key));
  };
  const waves = nextWaves(trees, pendingIn, rollouts, standings);
  if (waves.size === 0) return undefined;
  const steps = [...rollouts].map(([kind, rollout]): [LinkedKind, Progress] => {
    const { tried, ...notes } = notesAt(stage, proposals.get(kind), standings);
    const isTried = trees
      .flat()
      .some((each) => each.definition === kind.definition && each.instance.key === tried?.key);
    const { status } = afterTurn(
      rollout,
      { wave: waves.get(kind), notes: { ...notes, ...(isTried && { tried }) } },
      nowMs,
    );
    return [kind, { status: waves.has(kind) ? status : { ...status, wave: status.wave && [] } }];
  });
  return { steps: new Map(steps), leads: [...waves.keys()] };
}

/** All kinds show the gate, so that whoever looks at one of them learns what the release waits for. */
function waitAt(
  gate: RolloutGate,
  stage: number | undefined,
  proposals: Proposals,
  rollouts: Rollouts,
  standings: Standings,
  { nowMs }: RolloutClock,
): ReleaseStep {
  const steps = [...rollouts].map(([kind, rollout]): [LinkedKind, Progress] => {
    const proposal = proposals.get(kind);
    const { tried: _, ...notes } = stage === undefined ? {} : notesAt(stage, proposal, standings);
    const down = proposal?.gate === gate ? proposal.notes?.down : undefined;
    return [kind, afterTurn(rollout, { gate, notes: { ...notes, down } }, nowMs)];
  });
  return { steps: new Map(steps), leads: [...rollouts.keys()] };
}

/** What a kind notes while the release is in `stage`. The kind itself may have nothing left to do there, and be ahead. */
function notesAt(stage: number, proposal: Turn | undefined, standings: Standings): NonNullable<Turn["notes"]> {
  const { stages, passed, watched, tried } = proposal?.notes ?? {};
  const earlier = standings.stages.stages.slice(0, stage).map(idOf);
  if (stage === urgentStage) return {};
  return {
    ...(standings.stages.stages.length > 1 || stages ? { stage: stage < Infinity ? stage + 1 : undefined } : {}),
    ...(stages && { stages, passed: passed?.filter((id) => earlier.includes(id)) }),
    ...(proposal?.stage === stage && { ...(watched && { watched }), ...(tried && { tried }) }),
  };
}
