import {
  type Budget,
  byCodeUnit,
  compareQuantities,
  formatJson,
  formatQuantity,
  type GroupVersionKind,
  type JsonObject,
  type KubeClient,
  type KubernetesObject,
  objectAt,
  objectsAt,
  parseQuantity,
  type Quantity,
  textAt,
} from "@slipway/objects";
import { type Amounts, parseAmounts, wholePodAmounts } from "@slipway/objects/kubernetes";
import { type AdmissionStep, type Review, refusal } from "../../generic/admission/chain.ts";
import { toNumber } from "../validation/core/resource-requirements.ts";

const zero = parseQuantity("0");
const kind: GroupVersionKind = { group: "", version: "v1", kind: "LimitRange" };

/** One item of a LimitRange: the constraints on each container, pod or claim. */
interface Limit {
  /** `Container`, `Pod` or `PersistentVolumeClaim`. */
  readonly type: string;
  readonly min: Amounts;
  readonly max: Amounts;
  readonly maxLimitRequestRatio: Amounts;
}

interface Asked {
  readonly requests: Amounts;
  readonly limits: Amounts;
}

/**
 * Gives containers the default requests and limits of their namespace, and refuses pods and claims that ask for too much
 * or too little.
 *
 * @see Kubernetes, the LimitRanger admission plugin
 */
export function limitRanger(client: Pick<KubeClient, "list">): AdmissionStep {
  const rangesFor = async (review: Review, budget: Budget): Promise<readonly KubernetesObject[]> => {
    if (!concerns(review)) return [];
    const { items } = await client.list(kind, { namespace: review.namespace });
    // Every entry of every range applies to every container.
    const containers = ["containers", "initContainers"].flatMap((list) => objectsAt(review.object, "spec", list));
    for (const { spec = {} } of items) budget.spend(formatJson(spec).length * (1 + containers.length));
    return items;
  };
  return {
    async mutate({ budget }, review) {
      if (!isOfKind(review, "Pod")) return undefined;
      return (await rangesFor(review, budget)).reduce(withDefaults, review.object as KubernetesObject);
    },
    async validate({ budget }, review) {
      for (const range of await rangesFor(review, budget)) {
        const problems = new Set(
          objectsAt(range, "spec", "limits")
            .map(readLimit)
            .flatMap((limit) => problemsOf(limit, review)),
        );
        if (problems.size === 0) continue;
        const texts = [...problems].join(", ");
        throw refusal(review, problems.size === 1 ? texts : `[${texts}]`);
      }
    },
  };
}

function isOfKind({ kind: { group, names } }: Review, name: string): boolean {
  return group === "" && names.kind === name;
}

/** Whether LimitRanges apply to a request. After creation, pod resources change only through `resize`. */
function concerns(review: Review): boolean {
  const { operation, subresource, oldObject } = review;
  if (operation === "DELETE" || oldObject?.metadata.deletionTimestamp !== undefined) return false;
  if (isOfKind(review, "Pod")) return subresource === (operation === "UPDATE" ? "resize" : "");
  return isOfKind(review, "PersistentVolumeClaim") && subresource === "";
}

function withDefaults(pod: KubernetesObject, range: KubernetesObject): KubernetesObject {
  const defaults = { requests: {}, limits: {} } as { requests: JsonObject; limits: JsonObject };
  for (const limit of objectsAt(range, "spec", "limits")) {
    if (limit.type !== "Container") continue;
    defaults.requests = { ...defaults.requests, ...objectAt(limit, "defaultRequest") };
    defaults.limits = { ...defaults.limits, ...objectAt(limit, "default") };
  }
  const given: string[] = [];
  const fill = (container: JsonObject, what: string): JsonObject => {
    const own = objectAt(container, "resources");
    const filled = { ...own };
    for (const part of ["requests", "limits"] as const) {
      const present = objectAt(own, part);
      const names = Object.keys(defaults[part]).filter((name) => !Object.hasOwn(present, name));
      if (names.length === 0) continue;
      filled[part] = { ...defaults[part], ...present };
      given.push(`${names.sort(byCodeUnit).join(", ")} ${part.slice(0, -1)} for ${what} ${textAt(container, "name")}`);
    }
    return { ...container, resources: filled };
  };
  const spec = { ...objectAt(pod, "spec") };
  for (const [list, what] of [
    ["containers", "container"],
    ["initContainers", "init container"],
  ] as const) {
    const containers = objectsAt(spec, list);
    if (containers.length > 0) spec[list] = containers.map((container) => fill(container, what));
  }
  if (given.length === 0) return pod;
  const note = { "kubernetes.io/limit-ranger": `LimitRanger plugin set: ${given.join("; ")}` };
  return { ...pod, metadata: { ...pod.metadata, annotations: { ...pod.metadata.annotations, ...note } }, spec };
}

function readLimit(limit: JsonObject): Limit {
  return {
    type: textAt(limit, "type"),
    min: parseAmounts(limit.min),
    max: parseAmounts(limit.max),
    maxLimitRequestRatio: parseAmounts(limit.maxLimitRequestRatio),
  };
}

function problemsOf(limit: Limit, review: Review): readonly string[] {
  const spec = objectAt(review.object, "spec");
  const ownOf = (holder: JsonObject): Asked => ({
    requests: parseAmounts(objectAt(holder, "resources").requests),
    limits: parseAmounts(objectAt(holder, "resources").limits),
  });
  if (isOfKind(review, "PersistentVolumeClaim")) {
    return limit.type === "PersistentVolumeClaim" ? claimProblems(limit, ownOf(spec)) : [];
  }
  if (limit.type === "Pod") {
    const [requests, limits] = [wholePodAmounts(spec, "requests"), wholePodAmounts(spec, "limits")];
    return computeProblems(limit, { requests, limits });
  }
  if (limit.type !== "Container") return [];
  const containers = [...objectsAt(spec, "containers"), ...objectsAt(spec, "initContainers")];
  return containers.flatMap((container) => computeProblems(limit, ownOf(container)));
}

/** Only the requests of a claim are checked, not its limits. */
function claimProblems(limit: Limit, { requests }: Asked): readonly string[] {
  return [
    ...minimumProblems(limit, { requests, limits: new Map() }),
    ...each(limit.max, (name, most) => {
      const rule = `maximum ${name} usage per ${limit.type} is ${formatQuantity(most)}`;
      const request = requests.get(name);
      if (request === undefined) return `${rule}.  No request is specified`;
      return compareQuantities(request, most) > 0 ? `${rule}, but request is ${formatQuantity(request)}` : undefined;
    }),
  ];
}

function computeProblems(limit: Limit, asked: Asked): readonly string[] {
  return [...minimumProblems(limit, asked), ...maximumProblems(limit, asked), ...ratioProblems(limit, asked)];
}

function each(amounts: Amounts, check: (name: string, amount: Quantity) => string | undefined): readonly string[] {
  return [...amounts].flatMap(([name, amount]) => check(name, amount) ?? []);
}

function minimumProblems({ type, min }: Limit, { requests, limits }: Asked): readonly string[] {
  return each(min, (name, least) => {
    const rule = `minimum ${name} usage per ${type} is ${formatQuantity(least)}`;
    const [request, limit] = [requests.get(name), limits.get(name)];
    if (request === undefined) return `${rule}.  No request is specified`;
    if (compareQuantities(request, least) < 0) return `${rule}, but request is ${formatQuantity(request)}`;
    const isLow = limit !== undefined && compareQuantities(limit, least) < 0;
    return isLow ? `${rule}, but limit is ${formatQuantity(limit)}` : undefined;
  });
}

function maximumProblems({ type, max }: Limit, { requests, limits }: Asked): readonly string[] {
  return each(max, (name, most) => {
    const rule = `maximum ${name} usage per ${type} is ${formatQuantity(most)}`;
    const [request, limit] = [requests.get(name), limits.get(name)];
    if (limit === undefined) return `${rule}.  No limit is specified`;
    if (compareQuantities(limit, most) > 0) return `${rule}, but limit is ${formatQuantity(limit)}`;
    const isHigh = request !== undefined && compareQuantities(request, most) > 0;
    return isHigh ? `${rule}, but request is ${formatQuantity(request)}` : undefined;
  });
}

function ratioProblems({ type, maxLimitRequestRatio }: Limit, { requests, limits }: Asked): readonly string[] {
  return each(maxLimitRequestRatio, (name, most) => {
    const rule = `${name} max limit to request ratio per ${type} is ${formatQuantity(most)}`;
    const [request, limit] = [requests, limits].map((amounts) => toNumber(amounts.get(name) ?? zero)) as [
      number,
      number,
    ];
    if (request === 0) return `${rule}, but no request is specified or request is 0`;
    if (limit === 0) return `${rule}, but no limit is specified or limit is 0`;
    const ratio = limit / request;
    return ratio > toNumber(most) ? `${rule}, but provided ratio is ${ratio.toFixed(6)}` : undefined;
  });
}
