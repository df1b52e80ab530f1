import { type ApiResource, ApiStatusError, type ObjectRef } from "@slipway/objects";
import { resourceOf } from "../cache/resources.ts";
import type { ChildProblem } from "../status/refusals.ts";

/**
 * The dropped children whose deletion makes room for a child that a quota refuses. There are none unless the quota counts
 * objects, and all `missing` children of that kind then fit.
 */
export function findRoom<Dropped extends { readonly ref: ObjectRef }>(
  { target, error }: ChildProblem,
  missing: readonly ObjectRef[],
  dropped: readonly Dropped[],
  kinds: readonly ApiResource[],
): readonly Dropped[] {
  const { group, kind, namespace } = target.ref;
  const message = ApiStatusError.isApiStatusError(error) ? error.message : "";
  const [, used = "", limited = ""] = /exceeded quota: .*, used: (\S+), limited: (\S+)$/.exec(message) ?? [];
  const resource = resourceOf(target.ref, kinds)?.resource;
  const counters = [resource, `count/${resource}${group === "" ? "" : `.${group}`}`];
  const isAlike = (ref: ObjectRef): boolean => ref.group === group && ref.kind === kind && ref.namespace === namespace;
  const room = dropped.filter(({ ref }) => isAlike(ref));
  const growth = missing.filter(isAlike).length - room.length;
  const limits = amountsOf(limited);
  const fits = [...amountsOf(used)].every(
    ([name, amount]) => counters.includes(name) && amount + growth <= (limits.get(name) ?? 0),
  );
  return fits ? room : [];
}

/** Reads `count/services=2,services=1k`. */
function amountsOf(list: string): ReadonlyMap<string, number> {
  const pairs = list.split(",").map((pair) => pair.split("="));
  return new Map(pairs.map(([name = "", amount = ""]) => [name, Number(amount.replace(/k$/, "000"))]));
}
