import { type ApiResource, type Compiled, groupOf, textAt } from "@slipway/objects";
import { describeChild, findForbidden } from "../../../render/forbidden-child.ts";
import { resourceName } from "../cache/child-cache.ts";

/** What one instance may create. */
interface Bounds {
  /** That of the instance; `""` if it is cluster-scoped. */
  readonly namespace: string;
  readonly creates: readonly string[];
  readonly kinds: readonly ApiResource[];
}

type Permission =
  | { readonly is: "allowed" }
  | { readonly is: "refused"; readonly message: string }
  /** It is declared, but its CRD is not installed yet. */
  | { readonly is: "unserved"; readonly message: string };

export function judgeChild(child: Compiled, { creates, namespace, kinds }: Bounds): Permission {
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
