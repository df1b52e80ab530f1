/** The admission policy that refuses to delete a protected instance or Namespace. */
import { type ApiResource, type KubernetesObject, type ObjectRef, protectedLabel } from "@slipway/objects";
import { protectedByAnnotation } from "@slipway/objects/internal";
import { controllerName } from "./controller-objects.ts";
import { kindDefinitionKind, kindsNamespace } from "./kind-definition.ts";

const [group, version, name] = ["admissionregistration.k8s.io", "v1", "slipway-protection"];

export const protectionBinding: ObjectRef = {
  group,
  version,
  kind: "ValidatingAdmissionPolicyBinding",
  namespace: "",
  name,
};

/**
 * The CEL variables of the policy. The policy recognises an instance by the condition that the controller writes. One
 * that the controller has not seen yet has the default status of its CRD, and a resource whose status the controller
 * may write. A list of kinds as the policy's parameter would be simpler, but every aggregated API server would need the
 * right to read it.
 */
const variables = {
  isNamespace: "request.resource.group == '' && request.resource.resource == 'namespaces'",
  generation:
    "has(oldObject.status) && type(oldObject.status) == map ? oldObject.status.?observedGeneration.orValue(0) : 0",
  isReported:
    "has(oldObject.status.conditions) && type(oldObject.status.conditions) == list && " +
    "oldObject.status.conditions.exists(c, type(c) == map && has(c.type) && c.type == 'UpToDate' && " +
    "has(c.reason) && c.reason in ['LatestRevision', 'OlderRevision'])",
  isServed:
    `authorizer.serviceAccount('${kindsNamespace}', '${controllerName}').group(request.resource.group)` +
    ".resource(request.resource.resource).subresource('status').check('patch').allowed()",
  isInstance:
    `request.resource.group != '${kindDefinitionKind.group}' && variables.generation != 0 && ` +
    "(variables.generation == -1 ? variables.isServed : variables.isReported)",
  // A terminating namespace loses the instance's children anyway, and would then wait for the instance forever.
  isTerminating:
    "has(oldObject.metadata.deletionTimestamp) || " +
    "(has(oldObject.metadata.namespace) && has(namespaceObject.metadata.deletionTimestamp))",
};

const validation = {
  expression: "!(variables.isNamespace || variables.isInstance) || variables.isTerminating",
  reason: "Forbidden",
  messageExpression:
    `has(oldObject.metadata.annotations) && '${protectedByAnnotation}' in oldObject.metadata.annotations ? ` +
    `'it is protected. To allow its deletion, set ' + oldObject.metadata.annotations['${protectedByAnnotation}'] + ' to false.' : ` +
    "'it is protected. To allow its deletion, remove the label: kubectl label ' + " +
    "(variables.isNamespace ? 'namespace' : request.resource.resource + '.' + request.resource.group) + ' ' + " +
    `oldObject.metadata.name + (has(oldObject.metadata.namespace) ? ' -n ' + request.namespace : '') + ' ${protectedLabel}-'`,
};

export const protectionObjects: readonly KubernetesObject[] = [
  {
    apiVersion: `${group}/${version}`,
    kind: "ValidatingAdmissionPolicy",
    metadata: { name },
    spec: {
      failurePolicy: "Fail",
      // The defaults are spelled out, because a second manager could not apply this atomic field otherwise.
      matchConstraints: {
        matchPolicy: "Equivalent",
        namespaceSelector: {},
        objectSelector: { matchLabels: { [protectedLabel]: "true" } },
        resourceRules: [{ operations: ["DELETE"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"], scope: "*" }],
      },
      variables: Object.entries(variables).map(([name, expression]) => ({ name, expression })),
      validations: [validation],
    },
  },
  {
    apiVersion: `${group}/${version}`,
    kind: protectionBinding.kind,
    metadata: { name },
    spec: { policyName: name, validationActions: ["Deny"] },
  },
];

export function servesProtectionPolicy(kinds: readonly ApiResource[]): boolean {
  return kinds.some((each) => each.group === group && each.version === version && each.kind === protectionBinding.kind);
}

export const noProtectionWarning: string = `the label ${protectedLabel} protects nothing in this cluster, because its policy needs Kubernetes 1.30 and is left out. Install again after an upgrade.`;
