/** The instances that the metrics name. Each is a time series, so their number is limited. */
import { byCodeUnit } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import { parseInstanceKey } from "../../definition/names.ts";
import type { InstanceSummary } from "../../instances/cache/instance-cache.ts";

/** How many instances of each kind the metrics name. */
export const maxNamedInstances = 100;

export interface InstanceProblems {
  /** The labels of each time series. `condition` is `Stalled`, or the type of a child's failing condition. */
  readonly named: readonly Readonly<Record<"namespace" | "name" | "condition" | "reason", string>>[];
  /** The number of instances with a problem that are not named. */
  readonly omitted: number;
}

type Subject = Pick<InstanceSummary, "key" | "namespace" | "reason" | "isStalled" | "failing">;

/** Chooses the problems to name, evenly across namespaces, so that one tenant's many do not hide another's only one. */
export function instanceProblemsOf(instances: readonly Subject[]): InstanceProblems {
  const troubled = instances
    .filter(({ isStalled, failing }) => isStalled || failing)
    .sort((a, b) => byCodeUnit(a.key, b.key));
  const chosen = [...groupBy(troubled, ({ namespace }) => namespace).values()]
    .flatMap((some) => some.map((instance, rank) => ({ instance, rank })))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, maxNamedInstances);
  const named = chosen.flatMap(({ instance: { key, reason, isStalled, failing = [] } }) =>
    [...(isStalled ? [{ condition: "Stalled", reason }] : []), ...failing].map((problem) => ({
      ...parseInstanceKey(key),
      condition: problem.condition,
      // Some operators write a sentence there, which would begin a new series whenever it changes.
      reason: /^[\w.-]{1,80}$/.test(problem.reason) ? problem.reason : "ConditionFailing",
    })),
  );
  return { named, omitted: troubled.length - chosen.length };
}
