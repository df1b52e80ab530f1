import {
  addQuantities,
  byCodeUnit,
  compareQuantities,
  type GroupResource,
  type JsonObject,
  type KubernetesObject,
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  parseQuantity,
  type Quantity,
  roundQuantityUp,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { type Amounts, parseAmounts, sumAmounts, wholePodAmounts } from "@slipway/objects/kubernetes";
import { storageClassOf } from "../validation/core/persistent-volume-claim.ts";
import { qualityOfService } from "../validation/core/pod.ts";
import { isExtendedResource } from "../validation/core/resource-requirements.ts";

/** Computes ResourceQuota usage for both the quota controller and admission. */

/** The quota evaluator for a kind, covering resources other than `count/<resource>.<group>`. */
interface Measure {
  /** Whether this kind consumes the named quota resource. */
  counts(resource: string): boolean;
  usage(object: KubernetesObject, now: Date): Amounts;
  /** If omitted, the kind matches no scope. */
  isInScope?(object: KubernetesObject, scope: Scope): boolean;
}

interface Scope {
  readonly scopeName: string;
  readonly operator: string;
  readonly values: readonly string[];
}

const one = parseQuantity("1");
const zero = parseQuantity("0");

/** Resources that quotas ignore: Events and kinds that are never stored. */
const uncounted: ReadonlySet<string> = new Set([
  "/bindings",
  "/componentstatuses",
  "/events",
  "events.k8s.io/events",
  "authentication.k8s.io/tokenreviews",
  "authentication.k8s.io/selfsubjectreviews",
  "authorization.k8s.io/subjectaccessreviews",
  "authorization.k8s.io/selfsubjectaccessreviews",
  "authorization.k8s.io/localsubjectaccessreviews",
  "authorization.k8s.io/selfsubjectrulesreviews",
]);

const measures: Readonly<Record<string, Measure>> = {
  "/configmaps": byName("configmaps"),
  "/persistentvolumeclaims": {
    counts: (resource) =>
      /^(?:.*\.storageclass\.storage\.k8s\.io\/)?(?:persistentvolumeclaims|requests\.storage)$/.test(resource),
    usage: claimUsage,
    isInScope: (claim, scope) =>
      scope.scopeName === "VolumeAttributesClass" && selects(scope, attributeClassesOf(claim)),
  },
  "/pods": { counts: isOfPods, usage: podUsage, isInScope: isPodInScope },
  "/replicationcontrollers": byName("replicationcontrollers"),
  "/resourcequotas": byName("resourcequotas"),
  "/secrets": byName("secrets"),
  "/services": {
    counts: (resource) => ["services", "services.loadbalancers", "services.nodeports"].includes(resource),
    usage: serviceUsage,
  },
};

/** Counts objects under a legacy name without the `count/` prefix. */
function byName(name: string): Measure {
  return { counts: (resource) => resource === name, usage: () => new Map([[name, one]]) };
}

const measureOf = ({ group, resource }: GroupResource): Measure | undefined => measures[`${group}/${resource}`];

/** `count/deployments.apps` */
function countName({ group, resource }: GroupResource): string {
  return group === "" ? `count/${resource}` : `count/${resource}.${group}`;
}

export function isCounted({ group, resource }: GroupResource): boolean {
  return !uncounted.has(`${group}/${resource}`);
}

/** Whether a quota on `resource` applies to a kind. */
export function limits(resource: string, kind: GroupResource): boolean {
  return resource === countName(kind) || measureOf(kind)?.counts(resource) === true;
}

/** Returns an object's usage, by quota resource name. */
export function usageOf(object: KubernetesObject, kind: GroupResource, now: Date): Amounts {
  return new Map([[countName(kind), one], ...(measureOf(kind)?.usage(object, now) ?? [])]);
}

/** Whether the object matches all of the quota's scopes. */
export function isInScopes(object: KubernetesObject, kind: GroupResource, quota: KubernetesObject): boolean {
  const scopes = [
    ...textsAt(quota, "spec", "scopes").map((scopeName) => ({ scopeName, operator: "Exists", values: [] })),
    ...objectsAt(quota, "spec", "scopeSelector", "matchExpressions").map((expression) => ({
      scopeName: textAt(expression, "scopeName"),
      operator: textAt(expression, "operator"),
      values: textsAt(expression, "values"),
    })),
  ];
  return scopes.every((scope) => measureOf(kind)?.isInScope?.(object, scope) === true);
}

/** Matches like a label selector, treating each name as a label value. */
function selects({ operator, values }: Scope, names: readonly string[]): boolean {
  if (operator === "Exists") return names.length > 0;
  if (operator === "DoesNotExist") return names.length === 0;
  if (operator === "In") return names.some((name) => values.includes(name));
  return names.length === 0 || names.some((name) => !values.includes(name));
}

/** Resources that every container must specify if a quota limits them. */
const demanded: readonly string[] = ["cpu", "limits.cpu", "limits.memory", "memory", "requests.cpu", "requests.memory"];

/**
 * Lists the containers that omit required resources: `limits.memory for: web; requests.cpu for: web`.
 *
 * @returns `undefined` if nothing is missing or the pod sets pod-level resources
 */
export function missingAmounts(pod: KubernetesObject, resources: readonly string[]): string | undefined {
  const spec = objectAt(pod, "spec");
  if (
    parseAmounts(objectAt(spec, "resources").requests).size + parseAmounts(objectAt(spec, "resources").limits).size >
    0
  ) {
    return undefined;
  }
  const containers = [...objectsAt(spec, "containers"), ...objectsAt(spec, "initContainers")];
  const missing = demanded
    .filter((resource) => resources.includes(resource))
    .flatMap((resource) => {
      const [, kind = "requests", name = ""] = /^(?:(limits|requests)\.)?(.+)$/.exec(resource) ?? [];
      const silent = containers.filter((container) => valueAt(container, "resources", kind, name) === undefined);
      const names = new Set(silent.map((container) => textAt(container, "name")));
      return names.size === 0 ? [] : [`${resource} for: ${[...names].sort(byCodeUnit).join(",")}`];
    });
  return missing.length === 0 ? undefined : missing.join("; ");
}

const computed: readonly string[] = ["cpu", "memory", "ephemeral-storage"];

function isOfPods(resource: string): boolean {
  const [, prefix, name = ""] = /^(?:(limits|requests)\.)?(.+)$/.exec(resource) ?? [];
  if (resource === "pods" || computed.includes(name)) return true;
  if (prefix !== "limits" && name.startsWith("hugepages-")) return true;
  return prefix === "requests" && isExtendedResource(name);
}

/** Pods that have terminated or are past their deletion grace period count only toward `count/pods`. */
function podUsage(pod: KubernetesObject, now: Date): Amounts {
  if (isOver(pod, now)) return new Map();
  const spec = objectAt(pod, "spec");
  const overhead = parseAmounts(spec.overhead);
  const usage = new Map([["pods", one]]);
  for (const [name, amount] of sumAmounts(wholePodAmounts(spec, "requests"), overhead)) {
    if (computed.includes(name) || name.startsWith("hugepages-")) usage.set(name, amount);
    if (computed.includes(name) || name.startsWith("hugepages-") || isExtendedResource(name)) {
      usage.set(`requests.${name}`, amount);
    }
  }
  for (const [name, amount] of wholePodAmounts(spec, "limits")) {
    const extra = overhead.get(name);
    const isLimited = extra !== undefined && amount.unscaled !== 0n;
    if (computed.includes(name)) usage.set(`limits.${name}`, isLimited ? addQuantities(amount, extra) : amount);
  }
  return usage;
}

function isOver({ metadata, status }: KubernetesObject, now: Date): boolean {
  if (["Failed", "Succeeded"].includes(textAt(status, "phase"))) return true;
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata;
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds === undefined) return false;
  return now.getTime() > Date.parse(deletionTimestamp) + Number(deletionGracePeriodSeconds) * 1000;
}

export function isTerminating(pod: KubernetesObject | undefined): boolean {
  return numberAt(pod, "spec", "activeDeadlineSeconds") !== undefined;
}

function isPodInScope(pod: KubernetesObject, scope: Scope): boolean {
  const spec = objectAt(pod, "spec");
  switch (scope.scopeName) {
    case "Terminating":
      return isTerminating(pod);
    case "NotTerminating":
      return !isTerminating(pod);
    case "BestEffort":
      return qualityOfService(spec) === "BestEffort";
    case "NotBestEffort":
      return qualityOfService(spec) !== "BestEffort";
    case "PriorityClass":
      return selects(scope, [textAt(spec, "priorityClassName")].filter(Boolean));
    case "CrossNamespacePodAffinity":
      return affinityTerms(spec).some(
        (term) => listAt(term, "namespaces").length > 0 || valueAt(term, "namespaceSelector") !== undefined,
      );
    default:
      return false;
  }
}

function affinityTerms(spec: JsonObject): readonly JsonObject[] {
  return ["podAffinity", "podAntiAffinity"].flatMap((side) => {
    const affinity = objectAt(spec, "affinity", side);
    const preferred = objectsAt(affinity, "preferredDuringSchedulingIgnoredDuringExecution");
    return [
      ...objectsAt(affinity, "requiredDuringSchedulingIgnoredDuringExecution"),
      ...preferred.map((term) => objectAt(term, "podAffinityTerm")),
    ];
  });
}

function claimUsage(claim: KubernetesObject): Amounts {
  const asked = parseAmounts(valueAt(claim, "spec", "resources", "requests")).get("storage");
  const allocated = parseAmounts(valueAt(claim, "status", "allocatedResources")).get("storage") ?? zero;
  const storage = asked === undefined || compareQuantities(asked, allocated) > 0 ? asked : allocated;
  const usage: [string, Quantity][] = [["persistentvolumeclaims", one]];
  if (storage !== undefined) usage.push(["requests.storage", roundQuantityUp(storage, 0)]);
  const storageClass = storageClassOf(claim) ?? "";
  const ofClass = usage.map(
    ([name, amount]) => [`${storageClass}.storageclass.storage.k8s.io/${name}`, amount] as const,
  );
  return new Map([...usage, ...(storageClass === "" ? [] : ofClass)]);
}

function attributeClassesOf({ spec, status }: KubernetesObject): readonly string[] {
  return [
    textAt(spec, "volumeAttributesClassName"),
    textAt(status, "currentVolumeAttributesClassName"),
    textAt(status, "modifyVolumeStatus", "targetVolumeAttributesClassName"),
  ].filter(Boolean);
}

/** Includes node ports that have not been allocated yet. */
function serviceUsage({ spec }: KubernetesObject): Amounts {
  const type = textAt(spec, "type");
  const ports = objectsAt(spec, "ports");
  const getsAll = type === "NodePort" || valueAt(spec, "allocateLoadBalancerNodePorts") !== false;
  const withNodePort = getsAll ? ports : ports.filter(({ nodePort }) => Boolean(nodePort));
  const hasNodePorts = type === "NodePort" || type === "LoadBalancer";
  return new Map([
    ["services", one],
    ["services.loadbalancers", type === "LoadBalancer" ? one : zero],
    ["services.nodeports", hasNodePorts ? parseQuantity(String(withNodePort.length)) : zero],
  ]);
}
