import type { Live } from "../support/live.ts";
import type { Fleet, Watcher } from "./fleet.ts";
import { conditionOf, is, runs, says, stableOf } from "./view.ts";

const stateOf = (instance: Live | undefined) =>
  `${runs(instance)}, ${is("Stalled", instance) ? "Stalled" : conditionOf(instance, "Ready")?.reason}`;

/** Logs each change that can be seen from outside. `SLIPWAY_TRACE=status` adds what the scheduler stores. */
export function tracerOf(fleet: Fleet): Watcher {
  const showsStatus = process.env.SLIPWAY_TRACE === "status";
  return {
    definitionChanged(kind, before) {
      const after = fleet.definitionOf(kind);
      if (says(before) !== says(after)) fleet.log(`  ${kind} says ${says(after)}`);
      if (before && stableOf(before) !== stableOf(after)) fleet.log(`  ${stableOf(after)} is stable`);
      if (showsStatus) fleet.log(`  ${kind} stores ${JSON.stringify(after.status?.rollout)}`);
    },
    jobEnded({ tree, kind }, { when, outcome }) {
      fleet.log(
        `    ${tree.key} verifies its ${kind} ${when === "again" ? "after a stop" : `${when} a move`}, and that ${outcome}`,
      );
    },
    instanceChanged({ tree, object }, before) {
      if (stateOf(before) !== stateOf(object)) fleet.log(`    ${tree.key} ${stateOf(object)}`);
    },
  };
}
