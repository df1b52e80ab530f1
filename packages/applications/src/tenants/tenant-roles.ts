import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { applicationGroup } from "../derived-names.ts";
import { group as tenantGroup } from "./names.ts";
import { securityGroup } from "./security-groups.ts";

const rbac = "rbac.authorization.k8s.io";
const read = ["get", "list", "watch"];
const write = ["create", "update", "patch", "delete"];

/** Kinds that tenant administrators may create. Others, such as child tenants, need a higher role. */
const ordered = [
  "buckets",
  "clickhouses",
  "foundationdbs",
  "harbors",
  "httpcaches",
  "infos",
  "kafkas",
  "kuberneteses",
  "mariadbs",
  "mongodbs",
  "natses",
  "openbaos",
  "opensearches",
  "postgreses",
  "qdrants",
  "rabbitmqs",
  "redises",
  "seaweedfses",
  "tcpbalancers",
  "virtualprivateclouds",
  "vmdisks",
  "vminstances",
  "vpns",
];

const rule = (apiGroup: string, resources: readonly string[], verbs: readonly string[]): JsonObject => ({
  apiGroups: [apiGroup],
  resources,
  verbs,
});

const workloads = [
  rule("", ["pods", "services", "persistentvolumes", "endpoints", "events", "resourcequotas"], read),
  rule("discovery.k8s.io", ["endpointslices"], read),
  rule("networking.k8s.io", ["ingresses"], read),
  rule(rbac, ["roles"], ["get"]),
  rule("cozystack.io", ["workloadmonitors", "workloads"], read),
];

interface TenantRole {
  /** The name of the ClusterRole, and of the RoleBinding in each tenant's namespace. */
  readonly role: string;
  /** The groups (`TENANT-GROUP`) bound to the role, in addition to the service accounts. */
  readonly groups: readonly string[];
  /** Rules added to those of the previous role. */
  readonly rules: readonly JsonObject[];
}

/** The role for tenants' service accounts. */
const account: TenantRole = {
  role: "cozy:tenant",
  groups: [],
  rules: [
    ...workloads,
    rule(applicationGroup, ["*"], ["*"]),
    rule(securityGroup.group, ["securitygroups"], ["*"]),
    rule(tenantGroup, ["tenantmodules", "tenantsecrets", "options"], read),
  ],
};

/** The roles for people. Each includes the previous one. */
const levels: readonly TenantRole[] = [
  {
    role: "cozy:tenant:view",
    groups: ["admin", "super-admin", "use", "view"],
    rules: [
      ...workloads,
      rule(applicationGroup, ["*"], read),
      rule(securityGroup.group, ["securitygroups"], read),
      rule(tenantGroup, ["options"], read),
    ],
  },
  {
    role: "cozy:tenant:use",
    groups: ["admin", "super-admin", "use"],
    rules: [rule(tenantGroup, ["tenantmodules", "tenantsecrets"], read)],
  },
  {
    role: "cozy:tenant:admin",
    groups: ["admin", "super-admin"],
    rules: [
      rule("", ["pods", "services", "persistentvolumes", "endpoints", "events"], ["delete"]),
      rule(applicationGroup, ordered, write),
      rule(securityGroup.group, ["securitygroups"], write),
    ],
  },
  { role: "cozy:tenant:super-admin", groups: ["super-admin"], rules: [rule(applicationGroup, ["*"], ["*"])] },
];

/**
 * The roles that people and programs have in the namespace of a tenant.
 *
 * @see Cozystack, `packages/system/cozystack-basics` at commit `3c780acd`, without virtual machines
 */
export const tenantRoles: readonly TenantRole[] = [account, ...levels];

const aggregateTo = (role: string): string => `rbac.cozystack.io/aggregate-to-${role.slice(5).replaceAll(":", "-")}`;

/** Each role aggregates all ClusterRoles that carry its label, including third-party ones. */
export const tenantClusterRoles: readonly KubernetesObject[] = tenantRoles.flatMap(({ role, rules }) => {
  const above = levels.slice(levels.findIndex((level) => level.role === role) + 1);
  const joined = role === account.role ? [] : above.map((level) => [aggregateTo(level.role), "true"]);
  const clusterRole = (name: string, labels: Readonly<Record<string, string>>, rest: JsonObject): KubernetesObject => ({
    apiVersion: `${rbac}/v1`,
    kind: "ClusterRole",
    metadata: { name, labels },
    ...rest,
  });
  const aggregationRule = { clusterRoleSelectors: [{ matchLabels: { [aggregateTo(role)]: "true" } }] };
  return [
    clusterRole(role, Object.fromEntries(joined), { aggregationRule, rules: [] }),
    clusterRole(`${role}:base`, { [aggregateTo(role)]: "true" }, { rules }),
  ];
});
