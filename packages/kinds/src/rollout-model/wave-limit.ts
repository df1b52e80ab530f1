/** Ends the wait for instances that neither become ready nor stall, for example because their status cannot be written. */
import type { RolloutStatus } from "../definition/definition-status.ts";
import { progressDeadlineSecondsOf } from "../definition/kind-definition.ts";
import { listSome } from "../definition/names.ts";
import { listDown } from "./earlier-waves.ts";
import { findAwaited, type KindRollout } from "./phase.ts";

/** The time that an instance gets for a pass, on top of its own deadline. In seconds. */
const marginSeconds = 120;

export function waveLimitMs(rollout: KindRollout): number {
  const { settings, status } = rollout;
  const { minReadySeconds = 0 } = settings;
  const margin = findStalledAncestor(rollout) === undefined ? marginSeconds : 0;
  return (margin + (status.isWatched ? progressDeadlineSecondsOf(settings) + minReadySeconds : 0)) * 1000;
}

/** Says which ancestor has stalled, if an instance of the wave is ready itself and waits only for that. */
function findStalledAncestor(rollout: KindRollout): string | undefined {
  return findAwaited(rollout).find(({ trouble }) => trouble?.reason === "AncestorDown" && trouble.isStalled)?.trouble
    ?.message;
}

/** A wave of instances that were ready stops the rollout. Those that were not ready hold up nothing, and are skipped. */
export function afterWaveLimit(rollout: KindRollout): RolloutStatus {
  const { status } = rollout;
  const { isWatched = false, wave = [], skipped = [] } = status;
  const awaited = findAwaited(rollout);
  const late = awaited.map(({ key }) => key);
  if (!isWatched) return { ...status, wave: wave.filter((key) => !late.includes(key)), skipped: [...skipped, ...late] };
  const cause = findStalledAncestor(rollout);
  const message = `${listSome(late, ", ", 3)}: not ready after ${waveLimitMs(rollout) / 1000} seconds${cause ? `: ${cause}` : ""}`;
  return { ...status, down: listDown(awaited), stopped: { reason: "RolloutStopped", message } };
}
