/** Ends the wait for instances that neither become ready nor stall, for example because their status cannot be written. */
import type { RolloutStatus } from "../definition/definition-status.ts";
import { progressDeadlineSecondsOf } from "../definition/kind-definition.ts";
import { listSome } from "../definition/names.ts";
import { listDown } from "./earlier-waves.ts";
import { findAwaited, type KindRollout } from "./phase.ts";

/** The time that an instance gets for a pass, on top of its own deadline. In seconds. */
const marginSeconds = 120;

export function waveLimitMs({ settings, status }: KindRollout): number {
  const { minReadySeconds = 0 } = settings;
  return (marginSeconds + (status.isWatched ? progressDeadlineSecondsOf(settings) + minReadySeconds : 0)) * 1000;
}

/** A wave of instances that were ready stops the rollout. Those that were not ready hold up nothing, and are skipped. */
export function afterWaveLimit(rollout: KindRollout): RolloutStatus {
  const { status } = rollout;
  const { isWatched = false, wave = [], skipped = [] } = status;
  const awaited = findAwaited(rollout);
  const late = awaited.map(({ key }) => key);
  if (!isWatched) return { ...status, wave: wave.filter((key) => !late.includes(key)), skipped: [...skipped, ...late] };
  const message = `${listSome(late, ", ", 3)}: not ready after ${waveLimitMs(rollout) / 1000} seconds`;
  return { ...status, down: listDown(awaited), stopped: { reason: "RolloutStopped", message } };
}
