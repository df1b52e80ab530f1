import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { kindDefinitionKind, kindsNamespace } from "./kind-definition.ts";
import { kindDefinitionCrd } from "./kind-definition-crd.ts";

/** Names the controller's ServiceAccount, its roles and its Lease. */
export const controllerName = "slipway-controller";

type Place = { readonly namespace: string; readonly name: string };

export const controllerLease: Place = { namespace: kindsNamespace, name: controllerName };

/**
 * How a controller names itself in the Lease. Its version is part of the name, because an older controller that takes
 * the Lease over replaces the name, but would keep an annotation.
 */
export function leaseHolderIdentity(name: string, version: string): string {
  return `${name}_v${version}`;
}

export function versionOfLeaseHolder(identity: string): string | undefined {
  return /_v(\d+\.\d+\.\d+[\w.+-]*)$/.exec(identity)?.[1];
}

/** The set of `slipway install --kinds`. */
export const controllerSet: Place = { namespace: kindsNamespace, name: controllerName };

const rbac = "rbac.authorization.k8s.io";

function rule(group: string, resources: readonly string[], verbs: readonly string[]): JsonObject {
  return { apiGroups: [group], resources, verbs };
}

function roleAndBinding(kind: "Role" | "ClusterRole", rules: readonly JsonObject[]): readonly KubernetesObject[] {
  const metadata = { name: controllerName, ...(kind === "Role" && { namespace: kindsNamespace }) };
  const subjects = [{ kind: "ServiceAccount", namespace: kindsNamespace, name: controllerName }];
  return [
    { apiVersion: `${rbac}/v1`, kind, metadata, rules },
    {
      apiVersion: `${rbac}/v1`,
      kind: `${kind}Binding`,
      metadata,
      roleRef: { apiGroup: rbac, kind, name: controllerName },
      subjects,
    },
  ];
}

/**
 * What a cluster needs before a controller can run: the CRD of definitions, the namespace, and the controller's account
 * with its rights. Its rights on each kind's instances come with that kind.
 */
export const controllerObjects: readonly KubernetesObject[] = [
  kindDefinitionCrd,
  { apiVersion: "v1", kind: "Namespace", metadata: { name: kindsNamespace } },
  { apiVersion: "v1", kind: "ServiceAccount", metadata: { namespace: kindsNamespace, name: controllerName } },
  ...roleAndBinding("ClusterRole", [
    rule("apiextensions.k8s.io", ["customresourcedefinitions"], ["get", "list", "watch", "create", "patch"]),
    rule(kindDefinitionKind.group, ["kinddefinitions"], ["get", "list", "watch", "patch"]),
    rule(kindDefinitionKind.group, ["kinddefinitions/status"], ["patch"]),
    rule("", ["events"], ["list", "create", "patch"]),
    rule("", ["pods", "persistentvolumeclaims"], ["list"]),
    // Without `escalate` and `bind`, it can grant only what it has. OpenShift asks for `delete` when a role gets another owner.
    rule(rbac, ["clusterroles", "clusterrolebindings"], ["get", "create", "delete"]),
    rule("autoscaling", ["horizontalpodautoscalers"], ["list"]),
    // A protected instance says whether its Namespace is protected, and whether the policy is installed.
    rule("", ["namespaces"], ["get", "list", "watch"]),
    rule("admissionregistration.k8s.io", ["validatingadmissionpolicybindings"], ["get", "list", "watch"]),
    // It keeps the roles of a deleted kind with a finalizer.
    rule(rbac, ["clusterroles", "clusterrolebindings", "roles", "rolebindings"], ["list", "watch", "patch"]),
    // A class tells whether a claim waits for its first pod, and workloads lead from a failing pod to an operator's object.
    rule("storage.k8s.io", ["storageclasses"], ["get"]),
    rule("apps", ["daemonsets", "deployments", "replicasets", "statefulsets"], ["get"]),
    rule("batch", ["jobs"], ["get"]),
  ]),
  ...roleAndBinding("Role", [
    rule("apps", ["controllerrevisions"], ["list", "watch", "create", "patch", "delete"]),
    rule("coordination.k8s.io", ["leases"], ["get", "create", "update"]),
    rule("", ["serviceaccounts"], ["impersonate"]),
    rule("", ["serviceaccounts"], ["list", "watch", "patch"]),
  ]),
];
