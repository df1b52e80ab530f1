import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { applicationGroup } from "./derived-names.ts";
import { group as tenantGroup } from "./tenants/names.ts";
import { securityGroup } from "./tenants/security-groups.ts";
import { tenantClusterRoles } from "./tenants/tenant-roles.ts";

const rbac = "rbac.authorization.k8s.io";

const read = ["get", "list", "watch"];
const write = ["create", "delete", "deletecollection", "patch", "update"];

/** The tenant roles, plus roles that extend Kubernetes' `view`, `edit` and `admin` to applications. */
export const applicationRoles: readonly KubernetesObject[] = [
  clusterRole("view", [
    { apiGroups: [applicationGroup, securityGroup.group], resources: ["*"], verbs: read },
    { apiGroups: [tenantGroup], resources: ["options", "tenantmodules"], verbs: read },
  ]),
  clusterRole("edit", [
    { apiGroups: [applicationGroup, securityGroup.group], resources: ["*"], verbs: write },
    { apiGroups: [tenantGroup], resources: ["tenantsecrets"], verbs: [...read, ...write] }, // as for Secrets
  ]),
  // Anyone may list tenants, but sees only their own.
  ...readableByAll(tenantGroup, "tenantnamespaces"),
  // The definitions are the catalog.
  ...readableByAll("cozystack.io", "applicationdefinitions"),
  ...tenantClusterRoles,
];

function readableByAll(group: string, resource: string): KubernetesObject[] {
  const name = `${resource}-read`;
  return [
    {
      apiVersion: `${rbac}/v1`,
      kind: "ClusterRole",
      metadata: { name },
      rules: [{ apiGroups: [group], resources: [resource], verbs: read }],
    },
    {
      apiVersion: `${rbac}/v1`,
      kind: "ClusterRoleBinding",
      metadata: { name },
      roleRef: { apiGroup: rbac, kind: "ClusterRole", name },
      subjects: [{ apiGroup: rbac, kind: "Group", name: "system:authenticated" }],
    },
  ];
}

function clusterRole(to: "view" | "edit", rules: readonly JsonObject[]): KubernetesObject {
  return {
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: {
      name: `${applicationGroup}:${to}`,
      labels: { [`${rbac}/aggregate-to-${to}`]: "true" },
    },
    rules,
  };
}
