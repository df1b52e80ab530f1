import {
  byCodeUnit,
  conditionOf,
  formatQuantity,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textMapAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import type { KubernetesKind } from "@slipway/objects/kubernetes";
import { ageOf, humanDuration } from "../../generic/go/age.ts";
import type { TableColumn, TableColumns } from "../../generic/kinds/kind.ts";
import { ageDescription, nameDescription } from "../../generic/kinds/printer-columns.ts";
import { quantityOf } from "../validation/core/resource-requirements.ts";
import type { Cell, Cells } from "./cells.ts";
import { eventCells } from "./event-cells.ts";
import { podCells, podRowConditions } from "./pod-cells.ts";

const nameColumn: TableColumn = {
  name: "Name",
  type: "string",
  format: "name",
  description: nameDescription,
  priority: 0,
};
const ageColumn: TableColumn = { name: "Age", type: "string", format: "", description: ageDescription, priority: 0 };

/** The columns of kinds that have no printer in Kubernetes. */
const plainTable: TableColumns = {
  columns: [nameColumn, { ...ageColumn, name: "Created At", type: "date" }],
  cells: ({ metadata }) => [metadata.name ?? "", metadata.creationTimestamp ?? null],
};

const replicas = { type: "integer", format: "", priority: 0 } as const;

/** The columns of a Scale. */
export const scaleTable: TableColumns = {
  columns: [
    { ...nameColumn, format: "" },
    { ...replicas, name: "Desired", description: "replicas is the desired number of instances for the scaled object." },
    {
      ...replicas,
      name: "Available",
      description: "replicas is the actual number of observed instances of the scaled object.",
    },
    ageColumn,
  ],
  cells: (scale, now) => [
    scale.metadata.name ?? "",
    numberAt(scale, "spec", "replicas") ?? 0,
    numberAt(scale, "status", "replicas") ?? 0,
    ageOf(scale.metadata.creationTimestamp, now),
  ],
};

/** Builds a kind's table from its generated column definitions. */
export function tableOf({ columns, type }: KubernetesKind): TableColumns {
  if (columns === undefined) return plainTable;
  const own = cells[type] ?? {};
  const filled = columns.map(({ name }) => own[name] ?? shared[name] ?? nothing);
  return {
    columns: columns as readonly TableColumn[],
    cells: (object, now) => filled.map((cell) => cell(object, now)),
    ...(type === "core.v1.Pod" ? { conditions: podRowConditions } : {}),
    ...(type === "flowcontrol.v1.FlowSchema" ? { compare: (a, b) => precedenceOf(a) - precedenceOf(b) } : {}),
  };
}

const precedenceOf = (schema: KubernetesObject): number => numberAt(schema, "spec", "matchingPrecedence") ?? 0;

const nothing: Cell = () => "";

/** A text field, with a replacement for an empty value. */
const text =
  (path: string, otherwise = ""): Cell =>
  (object) => {
    const value = valueAt(object, ...path.split("."));
    return value === undefined || value === "" ? otherwise : String(value);
  };

const count =
  (path: string): Cell =>
  (object) =>
    numberAt(object, ...path.split(".")) ?? 0;

const length =
  (path: string): Cell =>
  (object) =>
    listAt(object, ...path.split(".")).length;

const age =
  (path: string, otherwise = "<unknown>"): Cell =>
  (object, now) => {
    const time = textAt(object, ...path.split("."));
    return time === "" ? otherwise : ageOf(time, now);
  };

const outOf =
  (some: string, all: string): Cell =>
  (object) =>
    `${count(some)(object, new Date(0))}/${count(all)(object, new Date(0))}`;

const joined =
  (path: string, otherwise = "<none>", separator = ","): Cell =>
  (object) =>
    textsAt(object, ...path.split(".")).join(separator) || otherwise;

/** Formats the first `most` items and a count of the rest. */
function few(items: readonly string[], most: number, total = items.length): string {
  if (total === 0) return "<none>";
  const shown = items.slice(0, most).join(",");
  return items.length > most ? `${shown} + ${total - most} more...` : shown;
}

/** A label selector, or a map of labels, on one line. */
export function selectorText(selector: JsonObject): string {
  const isFull = ["matchLabels", "matchExpressions"].some((name) => valueAt(selector, name) !== undefined);
  const labels = Object.entries(isFull ? textMapAt(selector, "matchLabels") : textMapAt(selector));
  const operators: Readonly<Record<string, string>> = { In: "in", NotIn: "notin" };
  const parts = labels.map(([key, value]): [key: string, part: string] => [key, `${key}=${value}`]);
  for (const expression of objectsAt(isFull ? selector : {}, "matchExpressions")) {
    const [key, operator] = [textAt(expression, "key"), textAt(expression, "operator")];
    const values = textsAt(expression, "values").toSorted(byCodeUnit).join(",");
    if (operator === "Exists") parts.push([key, key]);
    else if (operator === "DoesNotExist") parts.push([key, `!${key}`]);
    else parts.push([key, `${key} ${operators[operator] ?? operator} (${values})`]);
  }
  const sorted = parts.toSorted(([a], [b]) => (a < b ? -1 : 1));
  return sorted.map(([, part]) => part).join(",") || "<none>";
}

const selector =
  (path: string): Cell =>
  (object) =>
    selectorText(objectAt(object, ...path.split(".")));

/** Names and images of the containers of a template. */
const containers = (path: string): Cells => {
  const each =
    (name: string): Cell =>
    (object) =>
      objectsAt(object, ...path.split("."))
        .map((container) => textAt(container, name))
        .join(",");
  return { Containers: each("name"), Images: each("image") };
};

const shared: Cells = {
  Name: ({ metadata }) => metadata.name ?? "",
  Age: ({ metadata }, now) => ageOf(metadata.creationTimestamp, now),
  Selector: selector("spec.selector"),
  ...containers("spec.template.spec.containers"),
};

const modeWords: Readonly<Record<string, string>> = {
  ReadWriteOnce: "RWO",
  ReadOnlyMany: "ROX",
  ReadWriteMany: "RWX",
  ReadWriteOncePod: "RWOP",
};

const modes =
  (path: string): Cell =>
  (object) => {
    const given = textsAt(object, ...path.split("."));
    return Object.entries(modeWords)
      .flatMap(([mode, word]) => (given.includes(mode) ? [word] : []))
      .join(",");
  };

const phase: Cell = (object) =>
  object.metadata.deletionTimestamp === undefined ? textAt(object, "status", "phase") : "Terminating";

const amount =
  (path: string): Cell =>
  (object) =>
    formatQuantity(quantityOf(valueAt(object, ...path.split("."))));

const scaled: Cells = {
  Desired: count("spec.replicas"),
  Current: count("status.replicas"),
  Ready: count("status.readyReplicas"),
};

const condition = (object: KubernetesObject, type: string): string => textAt(conditionOf(object, type), "status");

const jobStates = { Complete: "Complete", Failed: "Failed" } as const;
const laterStates = ["Suspended", "FailureTarget", "SuccessCriteriaMet"] as const;

const jobCells: Cells = {
  Status: (job) => {
    const has = (type: string): boolean => condition(job, type) === "True";
    const ended = Object.keys(jobStates).find(has);
    if (ended !== undefined) return ended;
    if (job.metadata.deletionTimestamp !== undefined) return "Terminating";
    return laterStates.find(has) ?? "Running";
  },
  Completions: (job) => {
    const done = numberAt(job, "status", "succeeded") ?? 0;
    const wanted = numberAt(job, "spec", "completions");
    const beside = numberAt(job, "spec", "parallelism") ?? 0;
    if (wanted !== undefined) return `${done}/${wanted}`;
    return beside > 1 ? `${done}/1 of ${beside}` : `${done}/1`;
  },
  Duration: (job, now) => {
    const [start, end] = [textAt(job, "status", "startTime"), textAt(job, "status", "completionTime")];
    if (start === "") return "";
    return humanDuration(((end === "" ? now.getTime() : Date.parse(end)) - Date.parse(start)) / 1000);
  },
};

const balancerAddresses = (object: KubernetesObject): string[] =>
  objectsAt(object, "status", "loadBalancer", "ingress")
    .map((each) => textAt(each, "ip") || textAt(each, "hostname"))
    .filter((address) => address !== "");

const serviceCells: Cells = {
  Type: text("spec.type"),
  "Cluster-IP": text("spec.clusterIP", "<none>"),
  "External-IP": (service) => {
    const addresses = [...balancerAddresses(service), ...textsAt(service, "spec", "externalIPs")];
    const type = textAt(service, "spec", "type");
    if (type === "ExternalName") return textAt(service, "spec", "externalName");
    return addresses.join(",") || (type === "LoadBalancer" ? "<pending>" : "<none>");
  },
  "Port(s)": (service) => {
    const ports = objectsAt(service, "spec", "ports").map((port) => {
      const node = numberAt(port, "nodePort") ?? 0;
      return `${numberAt(port, "port")}${node === 0 ? "" : `:${node}`}/${textAt(port, "protocol")}`;
    });
    return ports.join(",") || "<none>";
  },
};

function endpointsText(endpoints: KubernetesObject): string {
  const all = objectsAt(endpoints, "subsets").flatMap((subset) => {
    const addresses = objectsAt(subset, "addresses").map((address) => textAt(address, "ip"));
    const ports = objectsAt(subset, "ports");
    if (ports.length === 0) return addresses;
    const withPort = (address: string, port: JsonObject): string =>
      `${address.includes(":") ? `[${address}]` : address}:${numberAt(port, "port")}`;
    return ports.flatMap((port) => addresses.map((address) => withPort(address, port)));
  });
  return objectsAt(endpoints, "subsets").length > 0 && all.length === 0 ? "" : few(all, 3);
}

const sliceCells: Cells = {
  AddressType: text("addressType"),
  Ports: (slice) => {
    const ports = objectsAt(slice, "ports").map((port) =>
      String(numberAt(port, "port") ?? (textAt(port, "name") || "*")),
    );
    return ports.length === 0 ? "<unset>" : few(ports, 3);
  },
  Endpoints: (slice) => {
    const addresses = objectsAt(slice, "endpoints").flatMap((endpoint) => textsAt(endpoint, "addresses"));
    return addresses.length === 0 ? "<unset>" : few(addresses, 3);
  },
};

const ingressCells: Cells = {
  Class: text("spec.ingressClassName", "<none>"),
  Hosts: (ingress) => {
    const rules = objectsAt(ingress, "spec", "rules");
    const hosts = rules
      .slice(0, 3)
      .map((rule) => textAt(rule, "host"))
      .filter((host) => host !== "");
    if (hosts.length === 0) return "*";
    return rules.length > 3 ? `${hosts.join(",")} + ${rules.length - 3} more...` : hosts.join(",");
  },
  Address: (ingress) => balancerAddresses(ingress).join(","),
  Ports: (ingress) => (listAt(ingress, "spec", "tls").length === 0 ? "80" : "80, 443"),
};

const nodeCells: Cells = {
  Status: (node) => {
    const ready = condition(node, "Ready");
    const state = ready === "" ? "Unknown" : ready === "True" ? "Ready" : "NotReady";
    return valueAt(node, "spec", "unschedulable") === true ? `${state},SchedulingDisabled` : state;
  },
  Roles: ({ metadata: { labels = {} } }) => {
    const prefix = "node-role.kubernetes.io/";
    const roles = Object.entries(labels).flatMap(([label, value]) => {
      if (label.startsWith(prefix)) return label === prefix ? [] : [label.slice(prefix.length)];
      return label === "kubernetes.io/role" && value !== "" ? [value] : [];
    });
    return [...new Set(roles)].toSorted(byCodeUnit).join(",") || "<none>";
  },
  Version: text("status.nodeInfo.kubeletVersion"),
  "Internal-IP": (node) => nodeAddress(node, "InternalIP"),
  "External-IP": (node) => nodeAddress(node, "ExternalIP"),
  "OS-Image": text("status.nodeInfo.osImage", "<unknown>"),
  "Kernel-Version": (node) => {
    const machine = textAt(node, "status", "nodeInfo", "architecture");
    const kernel = textAt(node, "status", "nodeInfo", "kernelVersion") || "<unknown>";
    return machine === "" ? kernel : `${kernel} (${machine})`;
  },
  "Container-Runtime": text("status.nodeInfo.containerRuntimeVersion", "<unknown>"),
};

function nodeAddress(node: KubernetesObject, type: string): string {
  const found = objectsAt(node, "status", "addresses").find((address) => address.type === type);
  return found === undefined ? "<none>" : textAt(found, "address");
}

function quotaText(quota: KubernetesObject, isLimit: boolean): string {
  return Object.keys(objectAt(quota, "status", "hard"))
    .filter((name) => name.startsWith("limits.") === isLimit)
    .toSorted(byCodeUnit)
    .map((name) => {
      const [used, hard] = [valueAt(quota, "status", "used", name), valueAt(quota, "status", "hard", name)];
      return `${name}: ${formatQuantity(quantityOf(used))}/${formatQuantity(quantityOf(hard))}`;
    })
    .join(", ");
}

const metricNames: Readonly<Record<string, string>> = {
  ContainerResource: "containerResource",
  External: "external",
  Object: "object",
  Pods: "pods",
  Resource: "resource",
};

/** `cpu: 20%/80%`, `12/10 (avg)` */
function metricText(spec: JsonObject, status: JsonObject | undefined): string {
  const source = metricNames[textAt(spec, "type")];
  if (source === undefined) return "<unknown type>";
  const target = objectAt(spec, source, "target");
  const current = objectAt(status, source, "current");
  const isResource = source === "resource" || source === "containerResource";
  const average = valueAt(target, "averageValue");
  const start = isResource ? `${textAt(spec, source, "name")}: ` : "";
  if (average !== undefined) {
    const now = valueAt(current, "averageValue") ?? "<unknown>";
    return `${start}${now}/${average}${isResource || source === "pods" ? "" : " (avg)"}`;
  }
  if (!isResource) return `${valueAt(current, "value") ?? "<unknown>"}/${valueAt(target, "value") ?? ""}`;
  const percent = (value: JsonValue | undefined, otherwise: string): string =>
    value === undefined ? otherwise : `${value}%`;
  const use = valueAt(current, "averageUtilization");
  return `${start}${percent(use, "<unknown>")}/${percent(valueAt(target, "averageUtilization"), "<auto>")}`;
}

const autoscalerCells: Cells = {
  Reference: (scaler) =>
    `${text("spec.scaleTargetRef.kind")(scaler, new Date(0))}/${textAt(scaler, "spec", "scaleTargetRef", "name")}`,
  Targets: (scaler) => {
    const statuses = objectsAt(scaler, "status", "currentMetrics");
    const all = objectsAt(scaler, "spec", "metrics").map((metric, index) => metricText(metric, statuses[index]));
    if (all.length === 0) return "<none>";
    const shown = all.slice(0, 2).join(", ");
    return all.length > 2 ? `${shown} + ${all.length - 2} more...` : shown;
  },
  MinPods: text("spec.minReplicas", "<unset>"),
  MaxPods: count("spec.maxReplicas"),
  Replicas: count("status.currentReplicas"),
};

const subjects =
  (kind: string): Cell =>
  (binding) =>
    objectsAt(binding, "subjects")
      .filter((subject) => subject.kind === kind)
      .map((subject) =>
        kind === "ServiceAccount"
          ? `${textAt(subject, "namespace")}/${textAt(subject, "name")}`
          : textAt(subject, "name"),
      )
      .join(", ");

const bindingCells: Cells = {
  Role: (binding) => `${textAt(binding, "roleRef", "kind")}/${textAt(binding, "roleRef", "name")}`,
  Users: subjects("User"),
  Groups: subjects("Group"),
  ServiceAccounts: subjects("ServiceAccount"),
};

const requestState: Cell = (request) => {
  const has = (type: string): boolean => objectsAt(request, "status", "conditions").some((each) => each.type === type);
  const decision = has("Denied") ? "Denied" : has("Approved") ? "Approved" : "Pending";
  const isIssued = textAt(request, "status", "certificate") !== "";
  return `${decision}${has("Failed") ? ",Failed" : ""}${isIssued ? ",Issued" : ""}`;
};

const paramKind: Cell = (policy) => {
  const kind = valueAt(policy, "spec", "paramKind");
  return kind === undefined ? "<unset>" : `${textAt(kind, "apiVersion")}/${textAt(kind, "kind")}`;
};

const paramRef: Cell = (binding) => {
  const reference = valueAt(binding, "spec", "paramRef");
  if (reference === undefined) return "<unset>";
  const [namespace, name] = [textAt(reference, "namespace"), textAt(reference, "name")];
  return name === "" ? "*" : namespace === "" ? `*/${name}` : `${namespace}/${name}`;
};

const levelCells: Cells = {
  Type: text("spec.type"),
  NominalConcurrencyShares: (level) => numberAt(level, "spec", "limited", "nominalConcurrencyShares") ?? "<none>",
  Queues: (level) => numberAt(level, "spec", "limited", "limitResponse", "queuing", "queues") ?? "<none>",
  HandSize: (level) => numberAt(level, "spec", "limited", "limitResponse", "queuing", "handSize") ?? "<none>",
  QueueLengthLimit: (level) =>
    numberAt(level, "spec", "limited", "limitResponse", "queuing", "queueLengthLimit") ?? "<none>",
};

const flag =
  (path: string): Cell =>
  (object) =>
    valueAt(object, ...path.split(".")) === true;

const size = (value: JsonValue | undefined): number => Object.keys(objectAt(value)).length;

/** Appends `(default)` to the name if one of the given annotations is `true`. */
const className =
  (...marks: readonly string[]): Cell =>
  ({ metadata: { name = "", annotations = {} } }) =>
    marks.some((mark) => annotations[mark] === "true") ? `${name} (default)` : name;

const claimState: Cell = (claim) => {
  if (claim.metadata.deletionTimestamp !== undefined) return "deleted";
  const states = [
    ...(valueAt(claim, "status", "allocation") === undefined ? [] : ["allocated"]),
    ...(listAt(claim, "status", "reservedFor").length === 0 ? [] : ["reserved"]),
  ];
  return states.join(",") || "pending";
};

const cells: Readonly<Record<string, Cells>> = {
  "admissionregistration.v1.MutatingAdmissionPolicy": { Mutations: length("spec.mutations"), ParamKind: paramKind },
  "admissionregistration.v1.MutatingAdmissionPolicyBinding": {
    PolicyName: text("spec.policyName"),
    ParamRef: paramRef,
  },
  "admissionregistration.v1.MutatingWebhookConfiguration": { Webhooks: length("webhooks") },
  "admissionregistration.v1.ValidatingAdmissionPolicy": {
    Validations: length("spec.validations"),
    ParamKind: paramKind,
  },
  "admissionregistration.v1.ValidatingAdmissionPolicyBinding": {
    PolicyName: text("spec.policyName"),
    ParamRef: paramRef,
  },
  "admissionregistration.v1.ValidatingWebhookConfiguration": { Webhooks: length("webhooks") },
  "apiregistration.v1.APIService": {
    Service: (service) => {
      const reference = valueAt(service, "spec", "service");
      if (reference === undefined) return "Local";
      return `${textAt(reference, "namespace")}/${textAt(reference, "name")}`;
    },
    Available: (service) => {
      const found = conditionOf(service, "Available");
      if (found === undefined) return "Unknown";
      return found.status === "True" ? "True" : `${textAt(found, "status")} (${textAt(found, "reason")})`;
    },
  },
  "apps.v1.ControllerRevision": {
    Controller: ({ metadata: { ownerReferences = [] } }) => {
      const owner = ownerReferences.find(({ controller }) => controller === true);
      if (owner === undefined) return "<none>";
      const group = owner.apiVersion.includes("/") ? `.${owner.apiVersion.split("/", 1)[0]}` : "";
      return `${owner.kind.toLowerCase()}${group}/${owner.name}`;
    },
    Revision: count("revision"),
  },
  "apps.v1.DaemonSet": {
    Desired: count("status.desiredNumberScheduled"),
    Current: count("status.currentNumberScheduled"),
    Ready: count("status.numberReady"),
    "Up-to-date": count("status.updatedNumberScheduled"),
    Available: count("status.numberAvailable"),
    "Node Selector": selector("spec.template.spec.nodeSelector"),
  },
  "apps.v1.Deployment": {
    Ready: outOf("status.readyReplicas", "spec.replicas"),
    "Up-to-date": count("status.updatedReplicas"),
    Available: count("status.availableReplicas"),
  },
  "apps.v1.ReplicaSet": scaled,
  "apps.v1.StatefulSet": { Ready: outOf("status.readyReplicas", "spec.replicas") },
  "autoscaling.v1.HorizontalPodAutoscaler": autoscalerCells,
  "autoscaling.v2.HorizontalPodAutoscaler": autoscalerCells,
  "batch.v1.CronJob": {
    Schedule: text("spec.schedule"),
    Timezone: text("spec.timeZone", "<none>"),
    Suspend: (object) => (valueAt(object, "spec", "suspend") === true ? "True" : "False"),
    Active: length("status.active"),
    "Last Schedule": age("status.lastScheduleTime", "<none>"),
    ...containers("spec.jobTemplate.spec.template.spec.containers"),
    Selector: selector("spec.jobTemplate.spec.selector"),
  },
  "batch.v1.Job": jobCells,
  "certificates.v1.CertificateSigningRequest": {
    SignerName: text("spec.signerName", "<none>"),
    Requestor: text("spec.username"),
    RequestedDuration: (request) => {
      const seconds = numberAt(request, "spec", "expirationSeconds");
      return seconds === undefined ? "<none>" : humanDuration(seconds);
    },
    Condition: requestState,
  },
  "certificates.v1.ClusterTrustBundle": { SignerName: text("spec.signerName", "<none>") },
  "certificates.v1.PodCertificateRequest": {
    PodName: text("spec.podName"),
    ServiceAccountName: text("spec.serviceAccountName"),
    NodeName: text("spec.nodeName"),
    SignerName: text("spec.signerName"),
  },
  "coordination.v1.Lease": { Holder: text("spec.holderIdentity") },
  "core.v1.ConfigMap": { Data: (object) => size(object.data) + size(object.binaryData) },
  "core.v1.Endpoints": { Endpoints: endpointsText },
  "core.v1.Event": eventCells,
  "core.v1.Namespace": { Status: text("status.phase") },
  "core.v1.Node": nodeCells,
  "core.v1.PersistentVolume": {
    Capacity: amount("spec.capacity.storage"),
    "Access Modes": modes("spec.accessModes"),
    "Reclaim Policy": text("spec.persistentVolumeReclaimPolicy"),
    Status: phase,
    Claim: (volume) => {
      const claim = valueAt(volume, "spec", "claimRef");
      return claim === undefined ? "" : `${textAt(claim, "namespace")}/${textAt(claim, "name")}`;
    },
    StorageClass: text("spec.storageClassName"),
    VolumeAttributesClass: text("spec.volumeAttributesClassName", "<unset>"),
    Reason: text("status.reason"),
    VolumeMode: text("spec.volumeMode", "<unset>"),
  },
  "core.v1.PersistentVolumeClaim": {
    Status: phase,
    Volume: text("spec.volumeName"),
    Capacity: (claim) =>
      textAt(claim, "spec", "volumeName") === "" ? "" : amount("status.capacity.storage")(claim, new Date(0)),
    "Access Modes": (claim) =>
      textAt(claim, "spec", "volumeName") === "" ? "" : modes("status.accessModes")(claim, new Date(0)),
    StorageClass: text("spec.storageClassName"),
    VolumeAttributesClass: text("spec.volumeAttributesClassName", "<unset>"),
    VolumeMode: text("spec.volumeMode", "<unset>"),
  },
  "core.v1.Pod": podCells,
  "core.v1.PodTemplate": {
    ...containers("template.spec.containers"),
    "Pod Labels": (template) => selectorText(textMapAt(template, "template", "metadata", "labels")),
  },
  "core.v1.ReplicationController": scaled,
  "core.v1.ResourceQuota": { Request: (quota) => quotaText(quota, false), Limit: (quota) => quotaText(quota, true) },
  "core.v1.Secret": { Type: text("type"), Data: (object) => size(object.data) },
  "core.v1.Service": serviceCells,
  "core.v1.ServiceAccount": { Secrets: length("secrets") },
  "discovery.v1.EndpointSlice": sliceCells,
  "events.v1.Event": eventCells,
  "flowcontrol.v1.FlowSchema": {
    PriorityLevel: text("spec.priorityLevelConfiguration.name"),
    MatchingPrecedence: count("spec.matchingPrecedence"),
    DistinguisherMethod: text("spec.distinguisherMethod.type", "<none>"),
    MissingPL: (schema) => condition(schema, "Dangling") || "?",
  },
  "flowcontrol.v1.PriorityLevelConfiguration": levelCells,
  "networking.v1.IPAddress": {
    ParentRef: (address) => {
      const parent = objectAt(address, "spec", "parentRef");
      const [group, resource] = [textAt(parent, "group"), textAt(parent, "resource")];
      const [namespace, name] = [textAt(parent, "namespace"), textAt(parent, "name")];
      return `${group === "" ? "" : `${group}/`}${resource}/${namespace === "" ? "" : `${namespace}/`}${name}`;
    },
  },
  "networking.v1.Ingress": ingressCells,
  "networking.v1.IngressClass": {
    Name: className("ingressclass.kubernetes.io/is-default-class"),
    Controller: text("spec.controller"),
    Parameters: (object) => {
      const parameters = valueAt(object, "spec", "parameters");
      if (parameters === undefined) return "<none>";
      const group = textAt(parameters, "apiGroup");
      return `${textAt(parameters, "kind")}${group === "" ? "" : `.${group}`}/${textAt(parameters, "name")}`;
    },
  },
  "networking.v1.NetworkPolicy": { "Pod-Selector": selector("spec.podSelector") },
  "networking.v1.ServiceCIDR": { CIDRs: joined("spec.cidrs", "") },
  "node.v1.RuntimeClass": { Handler: text("handler") },
  "policy.v1.PodDisruptionBudget": {
    "Min Available": text("spec.minAvailable", "N/A"),
    "Max Unavailable": text("spec.maxUnavailable", "N/A"),
    "Allowed Disruptions": count("status.disruptionsAllowed"),
  },
  "rbac.v1.ClusterRoleBinding": bindingCells,
  "rbac.v1.RoleBinding": bindingCells,
  "resource.v1.DeviceTaintRule": {
    Key: text("spec.taint.key"),
    Value: text("spec.taint.value"),
    Effect: text("spec.taint.effect"),
  },
  "resource.v1.ResourceClaim": { State: claimState },
  "resource.v1.ResourceSlice": {
    Node: text("spec.nodeName", "<unset>"),
    Driver: text("spec.driver"),
    Pool: text("spec.pool.name"),
  },
  "scheduling.v1.PriorityClass": {
    Value: count("value"),
    "Global-Default": flag("globalDefault"),
    PreemptionPolicy: text("preemptionPolicy"),
  },
  "storage.v1.CSIDriver": {
    AttachRequired: (driver) => valueAt(driver, "spec", "attachRequired") !== false,
    PodInfoOnMount: flag("spec.podInfoOnMount"),
    StorageCapacity: flag("spec.storageCapacity"),
    TokenRequests: (driver) =>
      objectsAt(driver, "spec", "tokenRequests")
        .map((request) => textAt(request, "audience"))
        .join(",") || "<unset>",
    RequiresRepublish: flag("spec.requiresRepublish"),
    Modes: joined("spec.volumeLifecycleModes"),
  },
  "storage.v1.CSINode": { Drivers: length("spec.drivers") },
  "storage.v1.StorageClass": {
    Name: className("storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"),
    Provisioner: text("provisioner"),
    ReclaimPolicy: text("reclaimPolicy", "Delete"),
    VolumeBindingMode: text("volumeBindingMode", "Immediate"),
    AllowVolumeExpansion: flag("allowVolumeExpansion"),
  },
  "storage.v1.VolumeAttachment": {
    Attacher: text("spec.attacher"),
    PV: text("spec.source.persistentVolumeName"),
    Node: text("spec.nodeName"),
    Attached: flag("status.attached"),
  },
  "storage.v1.VolumeAttributesClass": { DriverName: text("driverName") },
  "storagemigration.v1.StorageVersionMigration": { Resource: text("spec.resource.resource") },
};
