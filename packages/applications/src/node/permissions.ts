import type { JsonObject, KubeClient } from "@slipway/objects";
import { valueAt } from "@slipway/objects";
import { apiServices } from "./names.ts";

type PolicyRule = {
  readonly apiGroups: readonly [string];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
  readonly resourceNames?: readonly string[];
};

/** Something that the server does, and the RBAC rules it needs for that. */
export interface Feature {
  readonly name: string;
  readonly rules: readonly PolicyRule[];
  /** @default all namespaces */
  readonly namespace?: string;
  /**
   * - `start`: serving without it would be unsafe, so the server waits for the permissions;
   * - `basic`: cozystack-api has it, so an installation without it is broken;
   * - `extra`: the ClusterRole of cozystack-api does not cover it.
   */
  readonly need: "start" | "basic" | "extra";
}

const list = ["list"];
const watch = ["list", "watch"];
const read = ["get", ...watch];
const write = [...read, "create", "update", "delete"];
const admission = "admissionregistration.k8s.io";
const rbac = "rbac.authorization.k8s.io";

function rule(apiGroup: string, resources: readonly string[], verbs: readonly string[]): PolicyRule {
  return { apiGroups: [apiGroup], resources, verbs };
}

export const mutatingPolicies: Feature = {
  name: "MutatingAdmissionPolicy",
  need: "extra",
  rules: [rule(admission, ["mutatingadmissionpolicies", "mutatingadmissionpolicybindings"], watch)],
};

/** What the server's own ClusterRole grants. */
export const features: readonly Feature[] = [
  { name: "definitions", need: "start", rules: [rule("cozystack.io", ["applicationdefinitions"], watch)] },
  {
    name: "admission",
    need: "start",
    rules: [
      rule("", ["namespaces"], read),
      rule("", ["services"], ["get"]),
      rule(admission, ["validatingadmissionpolicies", "validatingadmissionpolicybindings"], watch),
      rule(admission, ["mutatingwebhookconfigurations", "validatingwebhookconfigurations"], watch),
    ],
  },
  { name: "applications", need: "basic", rules: [rule("helm.toolkit.fluxcd.io", ["helmreleases"], write)] },
  {
    name: "workload status",
    need: "basic",
    rules: [rule("cozystack.io", ["workloadmonitors"], watch), rule("", ["services"], watch)],
  },
  { name: "tenant quotas", need: "basic", rules: [rule("", ["resourcequotas"], list)] },
  { name: "TenantNamespace", need: "basic", rules: [rule(rbac, ["rolebindings"], watch)] },
  { name: "TenantSecret", need: "basic", rules: [rule("", ["secrets"], write)] },
  { name: "saved definitions", need: "basic", rules: [rule("", ["secrets"], ["list", "create", "patch", "delete"])] },
  { name: "SecurityGroup", need: "basic", rules: [rule("cilium.io", ["ciliumnetworkpolicies"], write)] },
  {
    name: "Option",
    need: "basic",
    rules: [
      rule("", ["nodes", "persistentvolumeclaims"], watch),
      rule("backups.cozystack.io", ["backupclasses", "backups", "plans"], watch),
      rule(
        "instancetype.kubevirt.io",
        ["virtualmachineclusterinstancetypes", "virtualmachineclusterpreferences"],
        watch,
      ),
      rule("k8s.cni.cncf.io", ["network-attachment-definitions"], watch),
      rule("kubevirt.io", ["kubevirts"], watch),
      rule("storage.k8s.io", ["storageclasses"], watch),
    ],
  },
  mutatingPolicies,
  {
    name: "definition status",
    need: "extra",
    rules: [rule("cozystack.io", ["applicationdefinitions/status"], ["patch"]), rule("", ["events"], ["create"])],
  },
  {
    name: "TenantNamespace by role rules",
    need: "extra",
    rules: [rule(rbac, ["clusterrolebindings", "clusterroles", "roles"], watch)],
  },
];

/** Needed with `--certificate-secret` only. The rule for TenantSecret covers the Secret. */
export const certificateRotation: Feature = {
  name: "certificate rotation",
  need: "start",
  rules: [{ ...rule("apiregistration.k8s.io", ["apiservices"], [...read, "patch"]), resourceNames: apiServices }],
};

/** Granted by Kubernetes' roles `system:auth-delegator` and `extension-apiserver-authentication-reader`. */
export const delegation: readonly Feature[] = [
  {
    name: "delegated authentication and authorization",
    need: "basic",
    rules: [
      rule("authentication.k8s.io", ["tokenreviews"], ["create"]),
      rule("authorization.k8s.io", ["subjectaccessreviews"], ["create"]),
    ],
  },
  {
    name: "front-proxy authentication",
    need: "basic",
    namespace: "kube-system",
    rules: [{ ...rule("", ["configmaps"], watch), resourceNames: ["extension-apiserver-authentication"] }],
  },
];

export interface DeniedFeature {
  readonly feature: Feature;
  /** `list, watch rolebindings in rbac.authorization.k8s.io` */
  readonly missing: string;
}

/**
 * Asks the cluster which of the features lack permissions.
 *
 * @param subject `user` and `groups` of a SubjectAccessReview; by default the client asks about itself
 */
export async function findDeniedFeatures(
  client: Pick<KubeClient, "create">,
  wanted: readonly Feature[],
  subject?: JsonObject,
): Promise<DeniedFeature[]> {
  const kind = subject === undefined ? "SelfSubjectAccessReview" : "SubjectAccessReview";
  const isAllowed = async (resourceAttributes: JsonObject): Promise<boolean> => {
    const spec = { ...subject, resourceAttributes };
    const review = await client.create({ apiVersion: "authorization.k8s.io/v1", kind, metadata: {}, spec });
    return valueAt(review, "status", "allowed") === true;
  };
  const results = await Promise.all(
    wanted.map(async (feature) => ({ feature, missing: await missingPermissions(feature, isAllowed) })),
  );
  return results.filter(({ missing }) => missing !== "");
}

async function missingPermissions(
  { rules, namespace = "" }: Feature,
  isAllowed: (attributes: JsonObject) => Promise<boolean>,
): Promise<string> {
  const missing: string[] = [];
  for (const { apiGroups, resources, verbs, resourceNames: [name = ""] = [] } of rules) {
    const [group] = apiGroups;
    for (const path of resources) {
      const [resource = "", subresource = ""] = path.split("/");
      const denied: string[] = [];
      for (const verb of verbs) {
        if (!(await isAllowed({ verb, group, resource, subresource, namespace, name }))) denied.push(verb);
      }
      if (denied.length > 0) missing.push(`${denied.join(", ")} ${path}${group === "" ? "" : ` in ${group}`}`);
    }
  }
  return missing.join("; ");
}
