/** The dry run of one instance cannot see that another will want the same name. */

import { formatObjectKey, formatReference, numberAt, type ObjectRef } from "@slipway/objects";
import { deletePoliciesOf, groupBy } from "@slipway/objects/facts";
import { listSome } from "../../definition/names.ts";
import { ifForbidden } from "../instances/cluster/faults.ts";
import type { PassContext } from "../instances/context.ts";
import type { HookPreview } from "../instances/hooks/plan-hooks.ts";
import type { PassPlan } from "../instances/plan/plan-pass.ts";
import type { InstancePreview, PreviewAttempt } from "./preview-instance.ts";

/** Fails each instance that would create an object which another would create too. */
export function withNameClashes(previews: readonly PreviewAttempt[]): readonly InstancePreview[] {
  const wanted = previews.flatMap(({ instance, changes, newHooks = [] }) =>
    [...changes.flatMap(({ action, ref }) => (action === "create" ? ref : [])), ...newHooks].map((ref) => ({
      instance,
      ref,
    })),
  );
  const facts = [...groupBy(wanted, ({ ref }) => formatObjectKey(ref)).values()].flatMap((rivals) => {
    if (rivals.every(({ instance }) => instance === rivals[0].instance)) return [];
    const names = listSome(rivals.map(({ instance }) => instance));
    return rivals.map(({ instance, ref }) => ({ instance, fact: `${formatReference(ref)} is wanted by ${names}` }));
  });
  const byInstance = groupBy(facts, ({ instance }) => instance);
  return previews.map(({ newHooks: _, ...preview }) => {
    const { instance } = preview;
    const clashes = byInstance.get(instance)?.map(({ fact }) => fact);
    if (clashes === undefined) return preview;
    const message =
      `${listSome(clashes, "; ", 3)}, and only one can own it. ` +
      "Put the instance's name into the object's name, and for a cluster-scoped object also the namespace. Most charts take fullnameOverride for that.";
    return { instance, failure: { reason: "NotOwned", message, isNew: true }, changes: [] };
  });
}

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
