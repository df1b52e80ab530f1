import { findRequestChanges, type RequestChange, refOfChild } from "@slipway/deploy/engine";
import { builtInScope, formatObjectKey, type KubernetesObject } from "@slipway/objects";
import { isInstance, isWorkload, keyOf } from "@slipway/objects/facts";
import type { PassContext } from "../../instances/context.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";
import { unlessUnreadable } from "../../operations/read-linked.ts";
import { recordedChildren } from "../../record/children.ts";

/** How a plan changes what an instance requests. A nested instance that it deletes takes its workloads along. */
export async function findResourceRequests(
  { changes, costs, live }: PassPlan,
  { kind, reader, signal }: PassContext,
): Promise<readonly RequestChange[]> {
  if (kind.options.watches === undefined) return []; // the controller's own check shows nobody a summary
  const own = costs.flatMap(({ reason, ref }) => (reason === "Deleted" && live.get(formatObjectKey(ref))) || []);
  const deleted = new Map<string, KubernetesObject>(own.map((each) => [keyOf(each), each]));
  for (const object of deleted.values()) {
    const refs = isInstance(object) ? recordedChildren(object).map(refOfChild) : [];
    for (const ref of refs.filter((each) => isWorkload(each) || builtInScope(each) === undefined)) {
      const child = await reader.get(ref, { signal }).catch(unlessUnreadable);
      if (child !== undefined) deleted.set(keyOf(child), child);
    }
  }
  return findRequestChanges(changes, live, [...deleted.values()]);
}
