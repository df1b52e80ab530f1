import { defineKind } from "slipway/kinds";
import * as z from "zod";
import { LimitRange, Namespace, ResourceQuota } from "./imports/core-v1.ts";
import { RoleBinding } from "./imports/rbac-v1.ts";

const rbac = "rbac.authorization.k8s.io";
const groups = z.array(z.string().min(1));
const quotas = {
  small: { "requests.cpu": "4", "requests.memory": "8Gi", "requests.storage": "50Gi" },
  large: { "requests.cpu": "32", "requests.memory": "64Gi", "requests.storage": "500Gi" },
};

export default defineKind({
  apiVersion: "acme.example/v1",
  kind: "Team",
  scope: "Cluster",
  name: z.string().regex(/^[-a-z0-9]{1,40}$/),
  spec: z.object({
    developers: groups.min(1).describe("The groups that may change what runs in the namespace."),
    viewers: groups.default([]).describe("The groups that may look, though not at Secrets."),
    size: z.enum(["small", "large"]).default("small").describe("How much the team may request in all."),
  }),
  status: z.object({ namespace: z.string() }),
  creates: [Namespace, ResourceQuota, LimitRange, RoleBinding],
  // Kubernetes lets the kind hand out a role only if it may bind that role, or has all of its rights.
  rules: [{ apiGroups: [rbac], resources: ["clusterroles"], resourceNames: ["edit", "view"], verbs: ["bind"] }],
  // A Team grants access, so the built-in roles give no right to order one.
  tenantRoles: false,

  render(chart, { name, spec }) {
    const namespace = `team-${name}`;
    new Namespace(chart, "namespace", {
      metadata: { name: namespace, labels: { "pod-security.kubernetes.io/enforce": "baseline" } },
    });

    // The Namespace outlives the Team, so its limits are marked to stay with it.
    const kept = { name: "team", namespace, annotations: { "helm.sh/resource-policy": "keep" } };
    new ResourceQuota(chart, "quota", { metadata: kept, spec: { hard: quotas[spec.size] } });
    // Without these defaults, the quota would refuse every pod that names no requests.
    new LimitRange(chart, "defaults", {
      metadata: kept,
      spec: { limits: [{ type: "Container", defaultRequest: { cpu: "50m", memory: "64Mi" } }] },
    });

    for (const [role, members] of Object.entries({ edit: spec.developers, view: spec.viewers })) {
      new RoleBinding(chart, role, {
        metadata: { name: `team-${role}`, namespace },
        roleRef: { apiGroup: rbac, kind: "ClusterRole", name: role },
        subjects: members.map((group) => ({ apiGroup: rbac, kind: "Group", name: group })),
      });
    }
    return { namespace };
  },
});
