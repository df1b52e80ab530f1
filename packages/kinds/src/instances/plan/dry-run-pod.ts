/** The pod that stands for a template in a dry run, and what its refusal means. Nothing here reads the cluster. */
import type { Change, Target } from "@slipway/deploy";
import { type KubernetesObject, objectAt, objectsAt, textAt, textMapAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCustom, podTemplatePath } from "@slipway/objects/facts";
import type { PassPlan } from "./plan-pass.ts";

export function changesPodTemplate(change: Change): boolean {
  const template = podTemplatePath(change.target.ref)?.join(".");
  if (!template) return false; // a Pod has had its own dry run
  if (change.action === "create" || change.action === "recreate") return true;
  return "differences" in change && change.differences.some(({ path }) => path.startsWith(template));
}

interface PodDryRun {
  readonly pod: KubernetesObject;
  /** The pod that stands for the live template, if the workload exists. */
  readonly live: KubernetesObject | undefined;
  /** Whether the rest of the plan may remove the cause of a refusal. */
  readonly mayLift: (refusal: string) => boolean;
}

export function preparePodDryRun(target: Target, plan: PassPlan): PodDryRun {
  const workload = plan.live.get(target.key);
  const live = workload && dryRunPodOf(workload);
  const written = plan.changes.flatMap((each) => (each.action === "unchanged" ? [] : each.target));
  const coming = [...written, ...plan.hooks].filter(({ key }) => !plan.live.has(key));
  const { pod, replaced } = withExistingReferences(dryRunPodOf(target.body), live, (kind, name) =>
    coming.some(({ ref }) => ref.kind === kind && ref.name === name),
  );
  const account = textAt(pod, "spec", "serviceAccountName") || "default";
  // An operator or a nested kind may create the account, and Kubernetes gives each namespace its default one.
  const mayGetAccount = account === "default" || written.some(({ body }) => isCustom(body));
  const rules = [...written, ...plan.dropped].map(({ ref }) => ref.kind).filter((kind) => kind !== "ServiceAccount");
  const mayLift = (refusal: string): boolean =>
    (mayGetAccount && refusal.includes(`serviceaccount "${account}" not found`)) ||
    [...replaced, ...rules].some((kind) => isAbout(refusal, kind));
  return { pod, live, mayLift };
}

const makers: Readonly<Record<string, string>> = { Deployment: "ReplicaSet", CronJob: "Job" };

/** A pod from a workload's template, with what its controller would add, as far as validation and policies depend on it. */
export function dryRunPodOf(workload: KubernetesObject): KubernetesObject {
  const ref = refOf(workload);
  const template = objectAt(workload, ...(podTemplatePath(ref) ?? []));
  const claims = objectsAt(workload, "spec", "volumeClaimTemplates").map((each) => textAt(each, "metadata", "name"));
  const volumes = [
    ...claims.map((name) => ({ name, persistentVolumeClaim: { claimName: `${name}-${ref.name}-0` } })),
    ...objectsAt(template, "spec", "volumes").filter((each) => !claims.includes(textAt(each, "name"))),
  ];
  const owner = { apiVersion: workload.apiVersion, kind: makers[ref.kind] ?? ref.kind, name: ref.name };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      namespace: ref.namespace,
      name: `${ref.name.slice(0, 55).replace(/\.$/, "")}-dry-run`,
      labels: textMapAt(template, "metadata", "labels"),
      annotations: textMapAt(template, "metadata", "annotations"),
      ownerReferences: [{ ...owner, uid: "00000000-0000-0000-0000-000000000000", controller: true }],
    },
    spec: { ...objectAt(template, "spec"), ...(volumes.length > 0 && { volumes }) },
  };
}

/** The fields of a pod that admission resolves to an object, by the kind of that object. */
const references = {
  ServiceAccount: ["serviceAccountName", "serviceAccount"],
  PriorityClass: ["priorityClassName"],
  RuntimeClass: ["runtimeClassName"],
} as const;

/**
 * Names the live pod's account and classes in place of those that the revision has yet to create. Admission stops at its first
 * refusal, so their absence would hide any other.
 */
function withExistingReferences(
  pod: KubernetesObject,
  live: KubernetesObject | undefined,
  isComing: (kind: string, name: string) => boolean,
): { readonly pod: KubernetesObject; readonly replaced: readonly string[] } {
  const replaced = Object.entries(references).filter(([kind, fields]) =>
    fields.some((field) => isComing(kind, textAt(pod, "spec", field))),
  );
  const fields: readonly string[] = replaced.flatMap(([, some]) => some);
  const spec = Object.fromEntries([
    ...Object.entries(objectAt(pod, "spec")).filter(([field]) => !fields.includes(field)),
    ...Object.entries(objectAt(live, "spec")).filter(([field]) => fields.includes(field)),
  ]);
  return { pod: { ...pod, spec }, replaced: replaced.map(([kind]) => kind) };
}

/** Whether a refusal has a word that the live template's lacks, apart from amounts and tags. Admission gives no codes to compare. */
export function isNewPodRefusal(next: string, live: string | undefined): boolean {
  const wordsOf = (text: string): string[] => text.split(/\W+/).filter((word) => /^\D+$/.test(word));
  const known = new Set(wordsOf(live ?? ""));
  return wordsOf(next).some((word) => !known.has(word));
}

/** What the refusals mention that an object of each kind can bring about. */
const subjects: Readonly<Record<string, RegExp>> = {
  LimitRange: /per (?:Container|Pod)|limit of|failed quota/,
  Namespace: /PodSecurity|namespaces? "[^"]*" not found/,
  PriorityClass: /priority ?class/i,
  ResourceQuota: /quota/,
  RoleBinding: /security context constraint/,
  RuntimeClass: /runtime ?class/i,
  ServiceAccount: /service ?account/i,
};

function isAbout(refusal: string, kind: string): boolean {
  return subjects[kind]?.test(refusal) === true;
}
