import type { ApiResource, ObjectRef } from "@slipway/objects";
import { resourceOf } from "../cache/resources.ts";
import { exceededQuotaOf } from "../cluster/faults.ts";
import type { ChildProblem } from "../status/refusals.ts";

/**
 * The dropped children whose deletion makes room for a child that a quota refuses. There are none unless the quota counts
 * objects, and all `missing` children of that kind then fit.
 */
export function findQuotaRoom<Dropped extends { readonly ref: ObjectRef }>(
  { target, error }: ChildProblem,
  missing: readonly ObjectRef[],
  dropped: readonly Dropped[],
  kinds: readonly ApiResource[],
): readonly Dropped[] {
  const { group, kind, namespace } = target.ref;
  const { used, limits } = exceededQuotaOf(error);
  const resource = resourceOf(target.ref, kinds)?.resource;
  const counters = [resource, `count/${resource}${group === "" ? "" : `.${group}`}`];
  const isAlike = (ref: ObjectRef): boolean => ref.group === group && ref.kind === kind && ref.namespace === namespace;
  const room = dropped.filter(({ ref }) => isAlike(ref));
  const growth = missing.filter(isAlike).length - room.length;
  const fits = [...used].every(
    ([name, amount]) => counters.includes(name) && amount + growth <= (limits.get(name) ?? 0),
  );
  return fits ? room : [];
}
