import { type ApiResource, type Compiled, groupOf, type ObjectRef, textAt } from "@slipway/objects";
import { describeChild, findForbidden } from "../../../render/forbidden-child.ts";
import { describeLookup, isDeclared, placeOfLookup, type ReadBounds } from "../../../render/lookup-rules.ts";
import type { Lookup } from "../../../render/renderer.ts";
import { resourceName } from "../cache/child-cache.ts";

/** What one instance may touch. */
export interface Bounds extends ReadBounds {
  readonly creates: readonly string[];
  readonly kinds: readonly ApiResource[];
}

export type Verdict =
  | { readonly is: "allowed" }
  | { readonly is: "refused"; readonly message: string }
  /** It is declared, but its CRD is not installed yet. */
  | { readonly is: "unserved"; readonly message: string };

export function judgeChild(child: Compiled, { creates, namespace, kinds }: Bounds): Verdict {
  const object = child.value.toJSON();
  const [group, kind] = [groupOf(textAt(object, "apiVersion")), textAt(object, "kind")];
  const resource = kinds.find((each) => each.group === group && each.kind === kind);
  if (resource === undefined) {
    const isAwaited = (name: string): boolean =>
      name.slice(name.indexOf(".") + 1) === group && !kinds.some((each) => resourceName(each) === name);
    const remedy = "Correct apiVersion and kind, or add its resource to creates.";
    return creates.some(isAwaited)
      ? { is: "unserved", message: `${describeChild(child)}: the cluster does not serve ${kind}.${group} yet` }
      : { is: "refused", message: `${describeChild(child)}: the cluster has no such kind. ${remedy}` };
  }
  const scope = resource.namespaced ? "Namespaced" : "Cluster";
  const [message] = findForbidden(child, { name: resourceName(resource), scope }, { creates, namespace });
  return message === undefined ? { is: "allowed" } : { is: "refused", message };
}

/** The sandbox checks this too, but the module runs there, so it is not trusted. */
export function judgeLookup(
  lookup: Lookup,
  bounds: Bounds,
): Exclude<Verdict, { is: "allowed" }> | { readonly is: "allowed"; readonly ref: ObjectRef } {
  const call = describeLookup(lookup);
  if (!isDeclared(lookup, bounds)) return { is: "refused", message: `${call}: add the resource to reads.` };
  if (
    (lookup.name === "" && lookup.selector === undefined) ||
    [lookup.name, lookup.namespace ?? ""].some((text) => /^\.\.?$|[/%]/.test(text) || !text.isWellFormed())
  ) {
    return { is: "refused", message: `${call}: no object can have that name.` };
  }
  const resource = bounds.kinds.find((each) => resourceName(each) === lookup.resource);
  if (resource === undefined)
    return { is: "unserved", message: `${call}: the cluster does not serve that resource yet` };
  const place = placeOfLookup(lookup, resource.namespaced, bounds);
  if ("refusal" in place) return { is: "refused", message: place.refusal };
  const { group, version, kind } = resource;
  return { is: "allowed", ref: { group, version, kind, namespace: place.namespace, name: lookup.name } };
}
