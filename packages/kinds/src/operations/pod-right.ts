/** The right to create pods, with which the controller dry-runs them before a rollout. */
import { type JsonObject, type KubeClient, type KubernetesObject, memberAt, objectsAt, textAt } from "@slipway/objects";
import { gainedRights, hasStatusCode } from "@slipway/objects/facts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { isWorkloadResource } from "../definition/pod-rules.ts";

export const podCreationRule: JsonObject = { apiGroups: [""], resources: ["pods"], verbs: ["create"] };

/** The role among `objects` of a kind that has workloads, unless it may create pods already. */
export function findRoleWithoutPodRight(
  { metadata, spec }: KindDefinition,
  objects: readonly JsonObject[],
): JsonObject | undefined {
  if (!spec.creates.some(isWorkloadResource)) return undefined;
  const role = objects.find(
    (each) => each.kind === "ClusterRole" && textAt(each, "metadata", "name") === `slipway:kind:${metadata.name}`,
  );
  return role && gainedRights([role], [{ rules: [podCreationRule] }]).length > 0 ? role : undefined;
}

/** A kind's objects, with the right to create pods if it has workloads and the publisher may grant it. */
export async function withPodRight(
  { definition, objects }: { readonly definition: KindDefinition; readonly objects: readonly KubernetesObject[] },
  publisher: KubeClient,
): Promise<readonly KubernetesObject[]> {
  const role = findRoleWithoutPodRight(definition, objects);
  if (role === undefined) return objects;
  const onRole = {
    group: "rbac.authorization.k8s.io",
    resource: "clusterroles",
    name: textAt(role, "metadata", "name"),
  };
  const mayGrant =
    (await may({ verb: "create", resource: "pods" }, publisher)) ||
    ((await may({ ...onRole, verb: "escalate" }, publisher)) && (await may({ ...onRole, verb: "bind" }, publisher)));
  const rules = [...objectsAt(role, "rules"), podCreationRule];
  return objects.map((each) => (each === role && mayGrant ? { ...each, rules } : each));
}

/** Takes back what {@link withPodRight} has added. An equal rule of the author is another object, and stays. */
export function withoutPodRight(object: KubernetesObject): KubernetesObject {
  const rules = objectsAt(object, "rules");
  return rules.includes(podCreationRule)
    ? { ...object, rules: rules.filter((rule) => rule !== podCreationRule) }
    : object;
}

async function may(resourceAttributes: JsonObject, client: KubeClient): Promise<boolean> {
  const review = { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", metadata: {} };
  try {
    return memberAt(await client.create({ ...review, spec: { resourceAttributes } }), "status", "allowed") === true;
  } catch (error) {
    if (hasStatusCode(error, 403)) return false;
    throw error;
  }
}
