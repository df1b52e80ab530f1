import {
  byCodeUnit,
  type FieldError,
  invalid,
  jsonEquals,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  objectsAt,
  textAt,
} from "@slipway/objects";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";
import type { FindNamespace } from "../../generic/admission/namespace-lifecycle.ts";
import type { Caller } from "../../generic/kinds/objects.ts";
import { invalidValue } from "../validation/checks.ts";
import { findViolations, type SecurityLevel, type Violation } from "./pod-security-checks.ts";

const prefix = "pod-security.kubernetes.io/";
const levels = ["privileged", "baseline", "restricted"] as const;

/** The Pod Security levels set by a namespace's labels. */
interface SecurityPolicy {
  readonly enforce: SecurityLevel;
  readonly audit: SecurityLevel;
  readonly warn: SecurityLevel;
  /** Errors for invalid labels. */
  readonly errors: readonly FieldError[];
}

/** The path of the pod template in each workload resource. */
const templates: Readonly<Record<string, readonly string[]>> = {
  "/podtemplates": ["template"],
  "/replicationcontrollers": ["spec", "template"],
  "apps/daemonsets": ["spec", "template"],
  "apps/deployments": ["spec", "template"],
  "apps/replicasets": ["spec", "template"],
  "apps/statefulsets": ["spec", "template"],
  "batch/cronjobs": ["spec", "jobTemplate", "spec", "template"],
  "batch/jobs": ["spec", "template"],
};

/** Subresources that cannot affect pod security. */
const harmless: ReadonlySet<string> = new Set("attach binding eviction exec log portforward proxy status".split(" "));

export interface PodSecurityOptions {
  readonly client: Pick<KubeClient, "list">;
  readonly findNamespace: FindNamespace;
}

/**
 * Enforces the Pod Security Standard set by the labels of a pod's namespace.
 *
 * @see Kubernetes, the PodSecurity admission plugin
 */
export function podSecurity({ client, findNamespace }: PodSecurityOptions): AdmissionStep {
  return {
    async validate(caller, review) {
      const { kind, operation, subresource, object, oldObject } = review;
      if (object === undefined || operation === "DELETE" || operation === "CONNECT") return;
      const address = `${kind.group}/${kind.names.plural}`;
      if (address === "/namespaces") {
        if (subresource === "") await checkNamespace(caller, object, oldObject, client);
        return;
      }
      const isPod = address === "/pods";
      const path = templates[address];
      if (isPod ? harmless.has(subresource) : path === undefined || subresource !== "") return;
      if (isPod && oldObject !== undefined && !hasOtherImages(object, oldObject)) return;
      const namespace = await findNamespace(caller, review.namespace);
      const policy = readPolicy(namespace?.metadata.labels);
      // The cast is safe because the checks read only `metadata` and `spec`.
      const pod = isPod ? object : (objectAt(object, ...(path ?? [])) as unknown as KubernetesObject);
      judge(pod, policy, { caller, review, isPod });
    },
  };
}

/** Throws if a pod violates the enforced level. Workloads are never rejected. */
function judge(
  pod: KubernetesObject,
  { enforce, audit, warn, errors }: SecurityPolicy,
  { caller, review, isPod }: { readonly caller: Caller; readonly review: Review; readonly isPod: boolean },
): void {
  if (errors.length > 0) {
    const problems = errors
      .map(({ field, value, detail }) => `${field}: Invalid value: "${value}": ${detail}`)
      .join(", ");
    caller.annotate?.(`${prefix}error`, `Failed to parse policy: ${errors.length === 1 ? problems : `[${problems}]`}`);
  }
  if (isPod) caller.annotate?.(`${prefix}enforce-policy`, formatLevel(enforce));
  const audited = findViolations(pod, audit);
  if (audited.length > 0) caller.annotate?.(`${prefix}audit-violations`, `would violate ${describe(audit, audited)}`);
  const forbidden = isPod ? findViolations(pod, enforce) : [];
  if (forbidden.length > 0) throw refusal(review, `violates ${describe(enforce, forbidden)}`);
  const warned = findViolations(pod, warn);
  if (warned.length > 0) caller.warn(`would violate ${describe(warn, warned)}`);
}

function describe(level: SecurityLevel, violations: readonly Violation[]): string {
  const details = violations.map(({ reason, detail }) => `${reason} (${detail})`).join(", ");
  return `PodSecurity "${formatLevel(level)}": ${details}`;
}

function formatLevel({ level, version }: SecurityLevel): string {
  return `${level}:${version === "latest" ? version : `v1.${version}`}`;
}

function readPolicy(labels: Readonly<Record<string, string>> = {}): SecurityPolicy {
  const errors: FieldError[] = [];
  const refuse = (label: string, value: string, why: string): void => {
    errors.push(invalidValue(`metadata.labels[${label}]`, value, why));
  };
  /** @param unreadable the fallback for an invalid level */
  const levelOf = (mode: string, unreadable: string): string | undefined => {
    const label = prefix + mode;
    const value = labels[label];
    if (value === undefined || (levels as readonly string[]).includes(value)) return value;
    refuse(label, value, `must be one of ${levels.join(", ")}`);
    return unreadable;
  };
  const versionOf = (mode: string): SecurityLevel["version"] | undefined => {
    const label = `${prefix}${mode}-version`;
    const value = labels[label];
    if (value === undefined || value === "latest") return value;
    const minor = /^v1\.(0|[1-9][0-9]*)$/.exec(value)?.[1];
    if (minor !== undefined) return Number(minor);
    refuse(label, value, 'must be "latest" or "v1.x"');
    return "latest";
  };
  const enforceLevel = levelOf("enforce", "restricted");
  const isEnforced = enforceLevel !== undefined && errors.length === 0;
  const enforce = { level: enforceLevel ?? "privileged", version: versionOf("enforce") ?? "latest" } as const;
  const audit = {
    level: levelOf("audit", "privileged") ?? "privileged",
    version: versionOf("audit") ?? "latest",
  } as const;
  const [warnLevel, warnVersion] = [levelOf("warn", "privileged"), versionOf("warn")];
  // `warn` defaults to the `enforce` level.
  const isSame = warnLevel === undefined && isEnforced && enforce.level !== "privileged";
  const warn: SecurityLevel = isSame
    ? { level: enforce.level, version: warnVersion ?? enforce.version }
    : { level: warnLevel ?? "privileged", version: warnVersion ?? "latest" };
  return { enforce, audit, warn, errors };
}

function hasOtherImages(pod: KubernetesObject, old: KubernetesObject): boolean {
  const imagesOf = (of: KubernetesObject): readonly string[] =>
    ["containers", "initContainers"].flatMap((list) =>
      objectsAt(of, "spec", list).map((each) => textAt(each, "image")),
    );
  const debuggers = new Map(
    objectsAt(old, "spec", "ephemeralContainers").map((each) => [textAt(each, "name"), textAt(each, "image")]),
  );
  return (
    !jsonEquals(imagesOf(pod), imagesOf(old)) ||
    objectsAt(pod, "spec", "ephemeralContainers").some(
      (each) => debuggers.get(textAt(each, "name")) !== textAt(each, "image"),
    )
  );
}

/** Rejects invalid labels, and warns about existing pods that violate a new `enforce` level. */
async function checkNamespace(
  caller: Caller,
  namespace: KubernetesObject,
  old: KubernetesObject | undefined,
  client: PodSecurityOptions["client"],
): Promise<void> {
  const { name = "", labels } = namespace.metadata;
  const policy = readPolicy(labels);
  const before = old && readPolicy(old.metadata.labels);
  const isOldMistake = before !== undefined && jsonEquals(policy.errors as never, before.errors as never);
  if (policy.errors.length > 0 && !isOldMistake) throw invalid({ group: "", kind: "Namespace" }, name, policy.errors);
  if (before === undefined) return;
  const { enforce } = policy;
  const rank = ({ level }: SecurityLevel): number => (levels as readonly string[]).indexOf(level);
  const isStricter = enforce.version !== before.enforce.version || rank(enforce) > rank(before.enforce);
  if (enforce.level === "privileged" || !isStricter) return;
  const { items } = await client.list({ group: "", version: "v1", kind: "Pod" }, { namespace: name });
  const warnings = podWarnings(items, enforce);
  if (warnings.length === 0) return;
  const level = formatLevel(enforce);
  caller.warn(`existing pods in namespace "${name}" violate the new PodSecurity enforce level "${level}"`);
  for (const warning of warnings) caller.warn(warning);
}

/** Returns one warning per group of pods with the same violations: `a (and 2 other pods): host namespaces`. */
function podWarnings(pods: readonly KubernetesObject[], enforce: SecurityLevel): readonly string[] {
  const byReasons = new Map<string, string[]>();
  for (const pod of pods) {
    const reasons = findViolations(pod, enforce).map(({ reason }) => reason);
    if (reasons.length === 0) continue;
    const key = reasons.join(", ");
    byReasons.set(key, [...(byReasons.get(key) ?? []), pod.metadata.name ?? ""]);
  }
  return Array.from(byReasons, ([reasons, names]) => {
    const [first = "", ...others] = names.sort(byCodeUnit);
    const more = others.length === 0 ? "" : ` (and ${others.length} other ${others.length === 1 ? "pod" : "pods"})`;
    return `${first}${more}: ${reasons}`;
  }).sort(byCodeUnit);
}
