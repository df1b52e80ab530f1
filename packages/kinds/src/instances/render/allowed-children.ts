import { type Compiled, groupOf, textAt } from "@slipway/objects";
import type { Revision } from "../../definition/revision.ts";
import { droppedRights } from "../../definition/rights.ts";
import { describeChild, whyChildForbidden } from "../../render/forbidden-child.ts";
import { RightsDropped } from "../../render/render-failure.ts";
import type { ResolvedRender } from "../../render/resolver.ts";
import { resourceName, resourceNameOf, resourceOf } from "../cache/resources.ts";
import type { KindState } from "../cache/running-kind.ts";

type Permission =
  | { readonly is: "allowed" }
  | { readonly is: "refused"; readonly message: string }
  /** The child's resource is in `creates`, but its CRD is not installed yet. */
  | { readonly is: "not served"; readonly message: string };

/** What to install to get the kinds of well-known API groups. */
const installers = new Map([
  ["barmancloud.cnpg.io", "CloudNativePG and its Barman Cloud plugin"],
  ["cert-manager.io", "cert-manager"],
  ["gateway.networking.k8s.io", "the Gateway API"],
  ["kafka.strimzi.io", "Strimzi"],
  ["monitoring.coreos.com", "the Prometheus Operator"],
  ["postgresql.cnpg.io", "CloudNativePG"],
]);

/**
 * Throws {@link RightsDropped} if a render needs entries of `creates` that its revision had and the definition lacks.
 * Generated values need `secrets`.
 */
export function refuseDroppedRights(
  { children, generated }: ResolvedRender,
  { rights }: Revision,
  { definition, kinds }: KindState,
): void {
  const dropped = rights === undefined ? [] : droppedRights(rights, definition.spec);
  if (dropped.length === 0) return;
  const used = children
    .map(({ value }) => value.toJSON())
    .map((each) => resourceNameOf({ group: groupOf(textAt(each, "apiVersion")), kind: textAt(each, "kind") }, kinds))
    .concat(Object.keys(generated).length > 0 ? ["secrets"] : []);
  const needed = dropped.filter(({ setting, resource }) => setting === "creates" && used.includes(resource));
  if (needed.length > 0) throw new RightsDropped(needed);
}

export function judgeChild(child: Compiled, namespace: string, { definition, kinds }: KindState): Permission {
  const bounds = { ...definition.spec, namespace };
  const object = child.value.toJSON();
  const [group, kind] = [groupOf(textAt(object, "apiVersion")), textAt(object, "kind")];
  const resource = resourceOf({ group, kind }, kinds);
  if (resource === undefined) {
    const isAwaited = (name: string): boolean =>
      name.slice(name.indexOf(".") + 1) === group && !kinds.some((each) => resourceName(each) === name);
    const remedy = "Correct apiVersion and kind, or add its resource to creates.";
    return bounds.creates.some(isAwaited)
      ? {
          is: "not served",
          message: `${describeChild(child)}: the cluster does not serve ${kind}.${group} yet. Install ${installers.get(group) ?? "its CRD and its operator, or publish its kind if that is not under way"}`,
        }
      : { is: "refused", message: `${describeChild(child)}: the cluster has no such kind. ${remedy}` };
  }
  const scope = resource.namespaced ? "Namespaced" : "Cluster";
  const [message] = whyChildForbidden(child, { name: resourceName(resource), scope }, bounds);
  return message === undefined ? { is: "allowed" } : { is: "refused", message };
}
