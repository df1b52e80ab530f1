/** Related kinds wait for each other by namespace, so that a release passes its stages as a whole. */
import { type RolloutGate, statusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { describeWindow, openCalendar, stagesOf } from "./calendar.ts";
import { findDown } from "./earlier-waves.ts";
import { isAffected, isProof } from "./evidence.ts";
import { isAtRest } from "./gate-status.ts";
import type { RolloutInstance } from "./instance.ts";
import { kindPhaseOf } from "./kind-status.ts";
import { isAtGate } from "./nested-kinds.ts";
import { findLagging, type KindRollout, type ReleaseGates, waveOf } from "./phase.ts";
import { awaitsWindow } from "./schedule.ts";

/** A related kind whose rollout is pending, under way or stopped. */
export interface Peer {
  readonly definition: KindDefinition;
  readonly rollout: KindRollout;
  /** Whether it goes first in each namespace. */
  readonly isBefore: boolean;
}

export function releaseGates(own: KindRollout, peers: readonly Peer[]): ReleaseGates {
  const gateAt = (peer: Peer | undefined, place: string): RolloutGate | undefined => {
    if (peer === undefined) return undefined;
    const { metadata, spec } = peer.definition;
    const message = `waiting for the rollout of ${spec.kind}${place}. To see why: slipway kinds status ${spec.kind}`;
    return { reason: "Kind", message, kind: metadata.name, isBrief: !waitsLong(peer, peers) };
  };
  // While an earlier kind is not at a gate, `findNestedWait` holds up every wave.
  const earlier = peers
    .filter(({ isBefore, definition }) => isBefore && isAtGate(definition))
    .map((peer) => ({
      peer,
      owed: new Set(findUnfinished(peer).map(({ namespace }) => namespace)),
      closed: findClosed([peer.rollout]),
    }))
    .filter(({ peer }) => peer.rollout.status.gate?.reason !== "Proof");
  return {
    before(namespace) {
      const waiting = earlier.find(({ closed }) => closed.has(namespace))?.peer;
      const gate = waiting && gateAt(waiting, ` in ${describeWindow(namespace, own.calendar ?? openCalendar)}`);
      if (gate !== undefined) return { ...gate, reason: "Window", isBrief: false };
      const found = earlier.find(
        ({ owed }) => owed.has(namespace) || owed.has("") || (namespace === "" && owed.size > 0),
      );
      return gateAt(found?.peer, namespace === "" ? "" : ` in namespace ${namespace}`);
    },
    afterStage: (index) => gateAt(findStraggler(own, index, peers), ` to pass the namespaces of stage ${index + 1}`),
    afterWatch: (index) =>
      gateAt(
        peers.find((each) => isWatching(each, own, index)),
        ` to end its watch of stage ${index + 1}`,
      ),
    beforeStable: () =>
      gateAt(earlier.find(({ peer: { rollout } }) => rollout.stable !== rollout.status.revision)?.peer, ""),
  };
}

/** The namespaces in which an instance waits for its window. The later kinds wait with it, even if stalled or hurried. */
function findClosed(rollouts: readonly KindRollout[]): ReadonlySet<string> {
  const waiting = rollouts.flatMap((rollout) => findLagging(rollout).filter((each) => awaitsWindow(each, rollout)));
  return new Set(waiting.map(({ namespace }) => namespace));
}

function findUnfinished({ definition, rollout }: Peer): readonly RolloutInstance[] {
  const isUnseen = statusOf(definition).observedGeneration !== definition.metadata.generation;
  if (isUnseen || (kindPhaseOf(definition) === "Pending" && rollout.status.gate === undefined))
    return rollout.instances;
  return [
    ...findLagging(rollout),
    ...waveOf(rollout),
    ...(rollout.status.down === undefined || rollout.status.gate ? [] : findDown(rollout)),
  ];
}

/** A kind that has yet to pass the namespaces of the stages up to `index`. */
function findStraggler(own: KindRollout, index: number, peers: readonly Peer[]): Peer | undefined {
  if (index === stagesOf(own.settings).length - 1) return undefined;
  const isEarly = ({ namespace }: RolloutInstance): boolean =>
    (own.calendar ?? openCalendar).stageOf(namespace) <= index;
  const unfinished = [...findLagging(own), ...peers.flatMap(findUnfinished)];
  const [early, late] = [unfinished.filter(isEarly), unfinished.filter((each) => !isEarly(each))];
  // Kinds would wait for each other for ever if one had to pass a later namespace first.
  const disagrees = ({ rollout: { calendar = openCalendar, instances }, definition }: Peer): boolean => {
    const last = early.reduce((max, { namespace }) => Math.max(max, calendar.stageOf(namespace)), 0);
    const delaysAll =
      instances[0]?.namespace === "" &&
      peers.some(({ rollout }) => rollout.status.gate?.kind === definition.metadata.name);
    return delaysAll || late.some(({ namespace }) => calendar.stageOf(namespace) < last);
  };
  if (peers.some(disagrees)) return undefined;
  const closed = findClosed([own, ...peers.map(({ rollout }) => rollout)]);
  return peers.find((peer) => {
    const { rollout } = peer;
    const isProved = rollout.instances.some((each) => isEarly(each) && isProof(each, rollout));
    const mayFollow = (each: RolloutInstance): boolean =>
      each.revision !== rollout.status.revision &&
      closed.has(each.namespace) &&
      (isProved || !isAffected(each, rollout));
    return findUnfinished(peer).some((each) => isEarly(each) && !mayFollow(each));
  });
}

/** Whether a kind still watches a stage that lies within the stages of `own` up to `index`. */
function isWatching({ rollout }: Peer, own: KindRollout, index: number): boolean {
  const { status, instances, calendar = openCalendar } = rollout;
  if (status.gate?.reason !== "Wait" || index === stagesOf(own.settings).length - 1) return false;
  return instances
    .filter(({ namespace }) => calendar.stageOf(namespace) + 1 === status.stage)
    .every(({ namespace }) => (own.calendar ?? openCalendar).stageOf(namespace) <= index);
}

/** Whether a chain of waiting kinds ends at one that needs a person or a window. */
function waitsLong(peer: Peer, peers: readonly Peer[]): boolean {
  const { gate, waitsFor } = peer.rollout.status;
  const phase = kindPhaseOf(peer.definition);
  if (phase !== "RollingOut") return phase === "Stopped";
  if (gate !== undefined && gate.reason !== "Kind") return isAtRest(gate);
  const others = peers.filter((each) => each !== peer);
  const next = others.find(({ definition }) => definition.metadata.name === (gate?.kind ?? waitsFor));
  return next !== undefined && waitsLong(next, others);
}
