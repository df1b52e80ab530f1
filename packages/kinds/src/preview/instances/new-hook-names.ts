import { formatObjectKey, numberAt, type ObjectRef } from "@slipway/objects";
import { deletePoliciesOf } from "@slipway/objects/facts";
import { ifForbidden } from "../../instances/cluster/faults.ts";
import type { PassContext } from "../../instances/context.ts";
import type { HookPreview } from "../../instances/hooks/plan-hooks.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";

/** The free names that these hooks would take for good. An object that is removed after its run leaves its name to other instances. */
export async function findNewHookNames(
  due: readonly HookPreview[],
  { hooks, live }: PassPlan,
  { client, signal }: PassContext,
): Promise<readonly ObjectRef[]> {
  const lasting = hooks
    .filter(({ key }) => !live.has(key) && due.some(({ ref }) => formatObjectKey(ref) === key))
    .filter(({ body }) => !deletePoliciesOf(body).includes("hook-succeeded"))
    .filter(({ body }) => numberAt(body, "spec", "ttlSecondsAfterFinished") === undefined)
    .map(({ ref }) => ref);
  const found = await Promise.all(
    lasting.map((ref) => client.get(ref, { signal }).catch(ifForbidden(() => undefined))),
  );
  // If a name is taken already, the clash is older than the revision, and must not stop its rollout.
  return found.every((each) => each === undefined) ? lasting : [];
}
