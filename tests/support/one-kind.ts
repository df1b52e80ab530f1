/** Asks the scheduler about one kind, whose stable revision is `old` and whose latest is `new`. */
import type { KindDefinition } from "../../packages/kinds/src/definition/kind-definition.ts";
import { type SchedulerInput, schedule } from "../../packages/kinds/src/release/decide/schedule.ts";
import { type KindStatusWrite, statusWritesOf } from "../../packages/kinds/src/release/statuses.ts";
import type { RolloutInstance } from "../../packages/kinds/src/release/stored/instance.ts";
import type { KindFacts } from "../../packages/kinds/src/release/stored/kind.ts";

/** `a/x new paused`: a key, and how the instance differs from a ready one on the old revision. */
export function instance(text: string): RolloutInstance {
  const [key = "", ...traits] = text.split(" ");
  const has = (trait: string) => traits.includes(trait);
  const state = (["Changed", "Unchanged", "WasNotReady", "Recovering", "Edited"] as const).find(has);
  return {
    key,
    namespace: key.split("/")[0] ?? "",
    revision: has("new") ? "new" : has("fresh") ? "" : has("bad") ? "bad" : "old",
    change: state && { state, stable: "old", rollout: has("again") ? "then" : undefined },
    downSinceMs: has("overdue") ? -600_000 : -100_000,
    isActive: !has("paused"),
    isReady: !has("waiting") && !has("stalled"),
    stall: has("stalled") ? "RenderFailed: no" : undefined,
  };
}

export function definitionOf({
  rollout = {},
  settings = {},
  withdrawn = "",
  saved = "",
  generation = 1,
  completedRevisions = ["old"] as readonly string[],
  conditions = [] as object[],
}): KindDefinition {
  return {
    metadata: {
      name: "apps",
      generation,
      annotations: { "slipway/withdrawn": withdrawn, "slipway/saved-revision": saved },
    },
    spec: { kind: "App", creates: [], rollout: settings },
    status: {
      observedGeneration: 1,
      revision: "new",
      completedRevisions,
      conditions,
      rollout: { revision: "new", ...rollout },
    },
  } as unknown as KindDefinition; // it has only the fields that the scheduler reads
}

export function decide(facts: KindFacts, cluster: Partial<SchedulerInput> = {}): KindStatusWrite {
  return statusWritesOf(schedule([facts], { nowMs: 0, ...cluster }))[0] as KindStatusWrite;
}
