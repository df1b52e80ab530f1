import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { podResources } from "./pod-resources.ts";

/** A shallow copy of an object being defaulted. Its nested values may be shared and must not be mutated. */
export type Draft = { [name: string]: JsonValue | undefined };

const THREE_HOURS = 10_800;

/** Defaults derived from other fields, by type. They run after the type's constant defaults and before its members'. */
export const computedDefaults: Readonly<Record<string, (draft: Draft) => void>> = {
  "apiextensions.v1.CustomResourceDefinition": storedVersions,
  "apiextensions.v1.CustomResourceDefinitionNames": definitionNames,
  "apps.v1.DaemonSetUpdateStrategy": (strategy) => {
    if (strategy.type === "RollingUpdate") fill(strategy, "rollingUpdate", { maxUnavailable: 1, maxSurge: 0 });
  },
  "apps.v1.DeploymentStrategy": (strategy) => {
    if (strategy.type === "RollingUpdate") fill(strategy, "rollingUpdate", { maxUnavailable: "25%", maxSurge: "25%" });
  },
  "apps.v1.StatefulSetUpdateStrategy": (strategy) => {
    if (isUnset(strategy.type))
      Object.assign(strategy, { type: "RollingUpdate", rollingUpdate: strategy.rollingUpdate ?? {} });
    if (strategy.type === "RollingUpdate" && isJsonObject(strategy.rollingUpdate)) {
      fill(strategy, "rollingUpdate", { partition: 0 });
    }
  },
  "autoscaling.v2.HorizontalPodAutoscalerSpec": autoscalerMetrics,
  "batch.v1.Job": job,
  "core.v1.Container": (container) => pullPolicy(container, "imagePullPolicy", container.image),
  "core.v1.EphemeralContainer": (container) => pullPolicy(container, "imagePullPolicy", container.image),
  "core.v1.ImageVolumeSource": (source) => pullPolicy(source, "pullPolicy", source.reference),
  "core.v1.LimitRangeItem": limitRangeItem,
  "core.v1.Namespace": namespaceLabel,
  "core.v1.NodeStatus": (status) => {
    status.allocatable ??= status.capacity;
  },
  "core.v1.Pod": pod,
  // Keep the deprecated `serviceAccount` field in sync with `serviceAccountName`.
  "core.v1.PodSpec": (spec) => {
    const account = isUnset(spec.serviceAccountName) ? spec.serviceAccount : spec.serviceAccountName;
    if (!isUnset(account)) Object.assign(spec, { serviceAccountName: account, serviceAccount: account });
  },
  "core.v1.ReplicationController": replicationController,
  "core.v1.Service": service,
  "core.v1.Volume": (volume) => {
    if (Object.keys(volume).every((name) => name === "name")) volume.emptyDir = {};
  },
  "networking.v1.NetworkPolicySpec": (spec) => {
    if (length(spec.policyTypes) > 0) return;
    spec.policyTypes = length(spec.egress) > 0 ? ["Ingress", "Egress"] : ["Ingress"];
  },
  "rbac.v1.Subject": (subject) => {
    if (!isUnset(subject.apiGroup)) return;
    if (subject.kind === "User" || subject.kind === "Group") subject.apiGroup = "rbac.authorization.k8s.io";
  },
  "resource.v1.DeviceSubRequest": deviceCount,
  "resource.v1.ExactDeviceRequest": deviceCount,
};

function isUnset(value: JsonValue | undefined): boolean {
  return value === undefined || value === null || value === "";
}

function length(value: JsonValue | undefined): number {
  return isJsonArray(value) ? value.length : 0;
}

function objectOf(value: JsonValue | undefined): JsonObject {
  return isJsonObject(value) ? value : {};
}

function objectsOf(value: JsonValue | undefined): readonly JsonObject[] {
  return isJsonArray(value) ? value.filter(isJsonObject) : [];
}

/** Applies defaults to an object-valued field, creating it if needed. */
function fill(draft: Draft, name: string, defaults: JsonObject): void {
  const member = objectOf(draft[name]);
  const missing = Object.entries(defaults).filter(([key]) => (member[key] ?? null) === null);
  if (missing.length > 0 || !isJsonObject(draft[name])) draft[name] = { ...member, ...Object.fromEntries(missing) };
}

function storedVersions(definition: Draft): void {
  const status = objectOf(definition.status);
  const stored = objectsOf(objectOf(definition.spec).versions).find(({ storage }) => storage === true);
  if (length(status.storedVersions) > 0 || stored === undefined) return;
  definition.status = { ...status, storedVersions: [stored.name ?? ""] };
}

function definitionNames(names: Draft): void {
  if (typeof names.kind !== "string") return;
  if (isUnset(names.singular)) names.singular = names.kind.toLowerCase();
  if (isUnset(names.listKind) && names.kind !== "") names.listKind = `${names.kind}List`;
}

const scaleUpRules: JsonObject = {
  stabilizationWindowSeconds: 0,
  selectPolicy: "Max",
  policies: [
    { type: "Pods", value: 4, periodSeconds: 15 },
    { type: "Percent", value: 100, periodSeconds: 15 },
  ],
};
const scaleDownRules: JsonObject = {
  selectPolicy: "Max",
  policies: [{ type: "Percent", value: 100, periodSeconds: 15 }],
};

function autoscalerMetrics(spec: Draft): void {
  if (length(spec.metrics) === 0) {
    const target = { type: "Utilization", averageUtilization: 80 };
    spec.metrics = [{ type: "Resource", resource: { name: "cpu", target } }];
  }
  if (!isJsonObject(spec.behavior)) return;
  const behavior: Draft = { ...spec.behavior };
  fill(behavior, "scaleUp", scaleUpRules);
  fill(behavior, "scaleDown", scaleDownRules);
  spec.behavior = behavior as JsonObject;
}

function job(draft: Draft): void {
  const spec: Draft = { ...objectOf(draft.spec) };
  if (isUnset(spec.completions) && isUnset(spec.parallelism)) spec.completions = 1;
  const defaults: JsonObject = {
    parallelism: 1,
    backoffLimit: isUnset(spec.backoffLimitPerIndex) ? 6 : 2_147_483_647,
    completionMode: "NonIndexed",
    suspend: false,
    podReplacementPolicy: isUnset(spec.podFailurePolicy) ? "TerminatingOrFailed" : "Failed",
    manualSelector: false,
  };
  for (const [name, value] of Object.entries(defaults)) if (isUnset(spec[name])) spec[name] = value;
  draft.spec = spec as JsonObject;
  labelsOfTemplate(draft);
}

/** A workload without labels takes those of its pods. */
function labelsOfTemplate(draft: Draft): JsonObject | undefined {
  const { labels } = objectOf(objectOf(objectOf(draft.spec).template).metadata);
  if (!isJsonObject(labels)) return undefined;
  const metadata = objectOf(draft.metadata);
  if (Object.keys(objectOf(metadata.labels)).length === 0) draft.metadata = { ...metadata, labels };
  return labels;
}

function replicationController(draft: Draft): void {
  const labels = labelsOfTemplate(draft);
  const spec = objectOf(draft.spec);
  if (labels !== undefined && Object.keys(objectOf(spec.selector)).length === 0) {
    draft.spec = { ...spec, selector: labels };
  }
}

/** Matches a Docker image reference, with optional tag and digest. */
const imageName =
  /^((?:localhost|[a-zA-Z0-9.-]*[.A-Z][a-zA-Z0-9.-]*|[a-zA-Z0-9.-]+(?=:)|\[[a-fA-F0-9:]+\])(?::\d+)?\/)?([a-z0-9]+(?:(?:\.|__?|-+|\/)[a-z0-9]+)*)(?::([\w][\w.-]{0,127}))?(@[A-Za-z][\w+.-]*:[0-9a-fA-F]{32,})?$/;

function pullPolicy(draft: Draft, name: string, image: JsonValue | undefined): void {
  if (!isUnset(draft[name])) return;
  // 64 hex digits are an image ID, not a name.
  const match = typeof image === "string" && !/^[a-f0-9]{64}$/.test(image) ? imageName.exec(image) : null;
  const [, registry = "docker.io/", path = "", tag, digest] = match ?? [];
  const repository = registry === "docker.io/" && !path.includes("/") ? `library/${path}` : path;
  const isValid = match !== null && repository.length <= 255;
  const isLatest = isValid && (tag === "latest" || (tag === undefined && digest === undefined));
  draft[name] = isLatest ? "Always" : "IfNotPresent";
}

function limitRangeItem(item: Draft): void {
  if (item.type !== "Container") return;
  const limits = { ...objectOf(item.max), ...objectOf(item.default) };
  item.default = limits;
  item.defaultRequest = { ...objectOf(item.min), ...limits, ...objectOf(item.defaultRequest) };
}

/** Adds the name label, unless the name has yet to be generated. */
function namespaceLabel(namespace: Draft): void {
  const metadata = objectOf(namespace.metadata);
  if (isUnset(metadata.name)) return;
  const labels = { ...objectOf(metadata.labels), "kubernetes.io/metadata.name": metadata.name ?? "" };
  namespace.metadata = { ...metadata, labels };
}

function pod(draft: Draft): void {
  const spec: Draft = { ...objectOf(draft.spec) };
  for (const name of ["containers", "initContainers"]) {
    const containers = spec[name];
    if (!isJsonArray(containers)) continue;
    spec[name] = containers.map((container) => {
      if (!isJsonObject(container)) return container;
      return withHostPorts(withRequests(container), spec.hostNetwork === true);
    });
  }
  resourcesOfPod(spec);
  if (isUnset(spec.enableServiceLinks)) spec.enableServiceLinks = true;
  draft.spec = spec as JsonObject;
}

/** Requests default to limits. */
function withRequests(container: JsonObject): JsonObject {
  const resources = objectOf(container.resources);
  if (!isJsonObject(resources.limits)) return container;
  const requests = { ...resources.limits, ...objectOf(resources.requests) };
  return { ...container, resources: { ...resources, requests } };
}

function withHostPorts(container: JsonObject, hostNetwork: boolean): JsonObject {
  if (!hostNetwork || !isJsonArray(container.ports)) return container;
  const ports = container.ports.map((port) => {
    return isJsonObject(port) && !port.hostPort ? { ...port, hostPort: port.containerPort ?? 0 } : port;
  });
  return { ...container, ports };
}

const isHugePages = (resource: string): boolean => resource.startsWith("hugepages-");

/** If the pod has pod-level resources, fills in the missing ones from its containers. */
function resourcesOfPod(spec: Draft): void {
  const resources = objectOf(spec.resources);
  let limits = objectOf(resources.limits);
  const given = objectOf(resources.requests);
  if (Object.keys(limits).length + Object.keys(given).length === 0) return;
  const used = Object.entries(podResources(spec as JsonObject, "limits")).filter(
    ([name]) => isHugePages(name) && !Object.hasOwn(given, name),
  );
  limits = { ...Object.fromEntries(used), ...limits };
  if (Object.keys(limits).length === 0) return;
  const asked = Object.entries(podResources(spec as JsonObject, "requests"));
  const allowed = Object.entries(limits).filter(([name]) => name === "cpu" || name === "memory" || isHugePages(name));
  const requests = {
    ...Object.fromEntries(allowed),
    ...Object.fromEntries(asked.filter(([name]) => name === "cpu" || name === "memory")),
    ...given,
  };
  spec.resources = { ...resources, limits, ...(Object.keys(requests).length === 0 ? {} : { requests }) };
}

function service(draft: Draft): void {
  const spec: Draft = { ...objectOf(draft.spec) };
  const { type } = spec;
  if (isUnset(spec.sessionAffinity) || spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
  if (spec.sessionAffinity === "ClientIP") {
    const config = objectOf(objectOf(spec.sessionAffinityConfig).clientIP);
    if (isUnset(config.timeoutSeconds)) spec.sessionAffinityConfig = { clientIP: { timeoutSeconds: THREE_HOURS } };
  }
  if (isJsonArray(spec.ports))
    spec.ports = spec.ports.map((port) => (isJsonObject(port) ? withTargetPort(port) : port));
  const isClusterIP = isUnset(type) || type === "ClusterIP";
  const isBalanced = type === "LoadBalancer";
  const isReachable = isBalanced || type === "NodePort" || (isClusterIP && length(spec.externalIPs) > 0);
  if (isReachable && isUnset(spec.externalTrafficPolicy)) spec.externalTrafficPolicy = "Cluster";
  if ((spec.internalTrafficPolicy ?? null) === null && (isClusterIP || isBalanced || type === "NodePort")) {
    spec.internalTrafficPolicy = "Cluster";
  }
  if (isBalanced && isUnset(spec.allocateLoadBalancerNodePorts)) spec.allocateLoadBalancerNodePorts = true;
  draft.spec = spec as JsonObject;
  if (isBalanced) addIpModes(draft);
}

function withTargetPort(port: JsonObject): JsonObject {
  return isUnset(port.targetPort) || port.targetPort === 0 ? { ...port, targetPort: port.port ?? 0 } : port;
}

function addIpModes(draft: Draft): void {
  const status = objectOf(draft.status);
  const balancer = objectOf(status.loadBalancer);
  if (!isJsonArray(balancer.ingress)) return;
  const ingress = balancer.ingress.map((each) => {
    return isJsonObject(each) && !isUnset(each.ip) && isUnset(each.ipMode) ? { ...each, ipMode: "VIP" } : each;
  });
  draft.status = { ...status, loadBalancer: { ...balancer, ingress } };
}

function deviceCount(request: Draft): void {
  if (request.allocationMode === "ExactCount" && !request.count) request.count = 1;
}
