import { formatOrigin } from "@slipway/deploy";
import { type ApiResource, type Compiled, formatReference, groupOf, type ObjectRef, textAt } from "@slipway/objects";
import type { Lookup } from "../render/renderer.ts";
import { resourceName } from "./child-cache.ts";

/** What one instance may touch. The kind's role spans all namespaces, so only these checks keep tenants apart. */
export interface Bounds {
  readonly creates: readonly string[];
  readonly reads: readonly string[];
  /** `""` for a cluster-scoped instance, which may reach any namespace. */
  readonly namespace: string;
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
  const own = textAt(object, "metadata", "namespace");
  const reference = formatReference({ kind, namespace: own, name: textAt(object, "metadata", "name") });
  const origin = formatOrigin({ location: child.location, construct: child.component || undefined });
  const refuse = (fact: string): Verdict => ({
    is: "refused",
    message: [origin, reference, fact].filter(Boolean).join(": "),
  });
  const resource = kinds.find((each) => each.group === group && each.kind === kind);
  if (resource === undefined) {
    const isAwaited = (name: string): boolean =>
      name.slice(name.indexOf(".") + 1) === group && !kinds.some((each) => resourceName(each) === name);
    return creates.some(isAwaited)
      ? { is: "unserved", message: `${reference}: the cluster does not serve ${kind}.${group} yet` }
      : refuse("the cluster has no such kind. Correct apiVersion and kind, or add its resource to `creates`.");
  }
  if (!creates.includes(resourceName(resource))) return refuse(`add "${resourceName(resource)}" to \`creates\`.`);
  if (namespace === "") {
    return resource.namespaced && own === ""
      ? refuse("a child of a cluster-scoped kind must name its namespace.")
      : { is: "allowed" };
  }
  return resource.namespaced && (own === "" || own === namespace)
    ? { is: "allowed" }
    : refuse(onlyAtHome(namespace, "create"));
}

export function judgeLookup(
  lookup: Lookup,
  { reads, namespace, kinds }: Bounds,
): Exclude<Verdict, { is: "allowed" }> | { readonly is: "allowed"; readonly ref: ObjectRef } {
  const call = `lookup(${JSON.stringify(lookup.resource)}, ${JSON.stringify(lookup.name)})`;
  if (!reads.includes(lookup.resource)) return { is: "refused", message: `${call}: add the resource to \`reads\`.` };
  if (["", ".", ".."].includes(lookup.name) || /[/%]/.test(lookup.name + (lookup.namespace ?? ""))) {
    return { is: "refused", message: `${call}: no object can have that name.` };
  }
  const resource = kinds.find((each) => resourceName(each) === lookup.resource);
  if (resource === undefined)
    return { is: "unserved", message: `${call}: the cluster does not serve that resource yet` };
  const place = resource.namespaced ? lookup.namespace || namespace : "";
  if (namespace !== "" && place !== namespace)
    return { is: "refused", message: `${call}: ${onlyAtHome(namespace, "look up")}` };
  if (resource.namespaced && place === "") return { is: "refused", message: `${call}: name the object's namespace.` };
  const { group, version, kind } = resource;
  return { is: "allowed", ref: { group, version, kind, namespace: place, name: lookup.name } };
}

function onlyAtHome(namespace: string, verb: string): string {
  return `an instance in ${namespace} may ${verb} objects only in that namespace. Anything wider needs scope: "Cluster".`;
}
