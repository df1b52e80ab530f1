/**
 * `status.reconciled.charts` has a digest of what helm gave for each input. If the same input gives something else, helm has
 * been upgraded, and applying that would change every instance at once.
 */

import { type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import type { Revision } from "../../definition/revision.ts";
import { storedHooksOf } from "../../record/stored-hooks.ts";
import type { FetchedRead } from "../../render/resolver.ts";

export interface ChartOutputs {
  /** The value of `status.reconciled.charts`: `INPUT=OUTPUT` for each chart, separated by spaces. */
  readonly digests: string;
  /** Whether the charts' objects stay as they are until the next revision or edit. */
  readonly isPostponed: boolean;
  /** The names of the Jobs that run at every upgrade. */
  readonly upgradeJobs: readonly string[];
}

/** The digests of the outputs from which the present children were made, by input. Empty after an edit or with a new revision. */
export function appliedChartOutputs(instance: KubernetesObject, revision: Revision): ReadonlyMap<string, string> {
  const reconciled = objectAt(instance, "status", "reconciled");
  const isSame = reconciled.generation === instance.metadata.generation && reconciled.revision === revision.name;
  const pairs = isSame ? textAt(reconciled, "charts").split(" ").filter(Boolean) : [];
  return new Map(pairs.map((pair) => pair.split("=") as [string, string]));
}

/**
 * Decides whether helm's new output is postponed. Returns `undefined` for a render without charts. New values, such as
 * a rotated secret, count as an edit. So does an install or upgrade whose hooks are unfinished, because a postponed
 * pass runs none.
 */
export function compareChartOutputs(
  fetched: readonly FetchedRead[],
  instance: KubernetesObject,
  revision: Revision,
): ChartOutputs | undefined {
  const present = fetched.flatMap(({ question, output }) =>
    question.sort === "chart" ? [[question.input, output?.digest] as const] : [],
  );
  if (present.length === 0) return undefined;
  const applied = appliedChartOutputs(instance, revision);
  const isPostponed =
    present.every(([input]) => applied.has(input)) &&
    present.some(([input, digest]) => applied.get(input) !== digest) &&
    !storedHooksOf(instance).record?.phase.owed.length;
  const upgradeJobs = fetched.flatMap(({ output }) => output?.upgradeJobs ?? []);
  const digests = [...(isPostponed ? applied : present)].map((pair) => pair.join("=")).join(" ");
  return { digests, isPostponed, upgradeJobs };
}
