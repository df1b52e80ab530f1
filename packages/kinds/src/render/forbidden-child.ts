import { type Compiled, formatReference, type JsonObject, referenceOf, type Scope, textAt } from "@slipway/objects";
import type { KindSpec } from "../definition/kind-definition.ts";
import { isWorkloadResource } from "../definition/pod-rules.ts";

/** Names a child with the line that has made it: `web-app.ts:12: Service/web`. */
export function describeChild({ value, location, component }: Compiled): string {
  const reference = formatReference({ ...referenceOf(value.toJSON() as JsonObject), namespace: "" });
  return `${location === undefined ? component : `${location.file}:${location.line}`}: ${reference}`;
}

export const secretsNotAllowed: string = 'secret() saves its values in a Secret: add "secrets" to `creates`.';

/** What is known about a child's kind. */
export interface ChildResource {
  /** The resource, as `creates` names it. */
  readonly name: string;
  /** The scope, if it is known. Only a cluster knows that of a custom kind. */
  readonly scope: Scope | undefined;
}

export interface ChildBounds extends Pick<KindSpec, "creates" | "clusterCreates"> {
  /** The instance's namespace, or `""` if it is cluster-scoped. */
  readonly namespace: string;
}

/**
 * Says why an instance may not have a child. The kind's role spans all namespaces, so only this check keeps tenants apart.
 */
export function* whyChildForbidden(
  child: Compiled,
  { name, scope }: ChildResource,
  { creates, clusterCreates = [], namespace }: ChildBounds,
): Generator<string> {
  const own = textAt(child.value.toJSON(), "metadata", "namespace");
  const say = (fact: string): string => `${describeChild(child)}: ${fact}`;
  // Its name alone in `creates` would be refused again.
  const needsScope = namespace !== "" && scope === "Cluster" && !clusterCreates.includes(name);
  const better = isWorkloadResource(name)
    ? " Its class there also brings the rights on pods that a rollout needs."
    : "";
  if (!creates.includes(name) && !needsScope)
    yield say(`the kind may not create this. Add ${JSON.stringify(name)} to creates.${better}`);
  if (namespace === "") {
    if (own === "" && scope === "Namespaced") yield say("a child of a cluster-scoped kind needs metadata.namespace.");
  } else if (needsScope || (scope !== "Cluster" && own !== "" && own !== namespace)) {
    const place = scope === "Cluster" ? "is cluster-scoped" : `is in namespace ${own}`;
    const remedy =
      scope === "Cluster" ? `Write { resource: "${name}", scope: "Cluster" } in creates.` : "Nest a kind that has it.";
    yield say(
      `${place}, and an instance creates objects only in its own namespace. Anything wider needs scope: "Cluster". ${remedy}`,
    );
  }
}
