/** The pods that keep values which were taken back, as an instance's findings name them. */

import type { KubernetesObject, ObjectRef } from "@slipway/objects";
import { remedy, storedFindingsOf } from "@slipway/objects/facts";

/** A workload with a pod that has started with values of these `sources` which were taken back since. */
export type RevertedPods = {
  readonly workload: Pick<ObjectRef, "kind" | "name" | "namespace">;
  readonly sources: string;
  readonly strategy: string;
};

/** Those of the instance's own workloads. It is `undefined` if there are none. */
export function revertedPodsOf(instance: KubernetesObject): readonly RevertedPods[] | undefined {
  const found = storedFindingsOf(instance).flatMap(({ reason, child, from, facts: { reverted, strategy = "" } }) =>
    reason === "StalePods" && child && reverted && from === undefined
      ? { workload: child, sources: reverted, strategy }
      : [],
  );
  return found.length === 0 ? undefined : found;
}

/** How to give the pods of a workload the present values. */
export function describeRestart({ kind, name, namespace }: RevertedPods["workload"], strategy: string): string {
  return strategy === "OnDelete"
    ? "Delete them, since its update strategy is OnDelete"
    : `Run ${remedy("RestartPods", `${kind.toLowerCase()}/${name} -n ${namespace}`)}`;
}
