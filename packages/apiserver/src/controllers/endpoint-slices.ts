import type { CachedClient } from "@slipway/controller";
import { type Controller, controllerRef, isControlledBy, keyOf, type WatchedKind } from "@slipway/controller";
import { endpointSlices, endpoints, pods, services } from "@slipway/controller/kinds";
import {
  type JsonObject,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  selectorMatches,
  textAt,
  textMapAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { isOver, isReady } from "./pods.ts";

import { TriggerTimes } from "./trigger-times.ts";

/** A pod change queues the Services that select the pod or still list it as an endpoint. */
const selected: WatchedKind = {
  kind: pods,
  mapToKeys: (pod, cluster) => {
    const { namespace = "", name, labels = {} } = pod.metadata;
    const knows = (service: KubernetesObject): boolean =>
      slicesOf(cluster, service).some((slice) =>
        objectsAt(slice, "endpoints").some((endpoint) => textAt(endpoint, "targetRef", "name") === name),
      );
    const all = cluster.objects(services).in(namespace).filter(hasSelector);
    return all.filter((service) => selects(service, labels) || knows(service)).map(keyOf);
  },
};

export const slicesOfServices: WatchedKind = {
  kind: endpointSlices,
  mapToKeys: ({ metadata }) => {
    const service = metadata.labels?.["kubernetes.io/service-name"];
    return service === undefined ? [] : [{ namespace: metadata.namespace ?? "", name: service }];
  },
};

function hasSelector(service: KubernetesObject): boolean {
  const isNamed = textAt(service, "spec", "type") === "ExternalName";
  return !isNamed && Object.keys(objectAt(service, "spec", "selector")).length > 0;
}

function selects(service: KubernetesObject, labels: Readonly<Record<string, string>>): boolean {
  return selectorMatches({ matchLabels: textMapAt(service, "spec", "selector") }, labels);
}

export function slicesOf(cluster: CachedClient, service: KubernetesObject): readonly KubernetesObject[] {
  const inNamespace = cluster.objects(endpointSlices).in(service.metadata.namespace ?? "");
  return inNamespace.filter((slice) => isControlledBy(slice, service));
}

/** Returns the selected pods that have an IP address and have not terminated. */
function podsOf(cluster: CachedClient, service: KubernetesObject): readonly KubernetesObject[] {
  return cluster
    .objects(pods)
    .in(service.metadata.namespace ?? "")
    .filter(
      (pod) => selects(service, pod.metadata.labels ?? {}) && textAt(pod, "status", "podIP") !== "" && !isOver(pod),
    );
}

/** Resolves a Service's target port for a pod; `undefined` if the pod has no port of that name. */
function targetPort(port: JsonObject, pod: KubernetesObject): number | undefined {
  const target = valueAt(port, "targetPort");
  if (typeof target !== "string") return numberAt(port, "targetPort") ?? numberAt(port, "port");
  const ports = objectsAt(pod, "spec", "containers").flatMap((container) => objectsAt(container, "ports"));
  return numberAt(
    ports.find(({ name }) => name === target),
    "containerPort",
  );
}

interface Target {
  readonly pod: KubernetesObject;
  /** In EndpointSlice format. */
  readonly ports: readonly JsonObject[];
}

function targetsOf(cluster: CachedClient, service: KubernetesObject): readonly Target[] {
  return podsOf(cluster, service).map((pod) => {
    const ports = objectsAt(service, "spec", "ports").flatMap((port) => {
      const number = targetPort(port, pod);
      const protocol = textAt(port, "protocol") || "TCP";
      return number === undefined ? [] : [{ name: textAt(port, "name"), protocol, port: number }];
    });
    return { pod, ports };
  });
}

function isHeadless(service: KubernetesObject): boolean {
  return textAt(service, "spec", "clusterIP") === "None";
}

function hostnameOf(pod: KubernetesObject, service: KubernetesObject): JsonObject {
  const hostname = textAt(pod, "spec", "hostname");
  return hostname !== "" && textAt(pod, "spec", "subdomain") === service.metadata.name ? { hostname } : {};
}

function referenceTo({ metadata }: KubernetesObject): JsonObject {
  const { namespace, name, uid } = metadata;
  return { kind: "Pod", namespace, name, uid };
}

/** Publishes the addresses of a Service's pods as EndpointSlices. */
export const endpointSliceController = (triggers: TriggerTimes = new TriggerTimes()): Controller => ({
  name: "endpoint-slice-controller",
  watches: [{ kind: services }, selected, slicesOfServices],
  async reconcile({ namespace, name }, cluster) {
    const service = cluster.objects(services).get(namespace, name);
    if (service === undefined) triggers.forget(namespace, name);
    if (service === undefined || !hasSelector(service) || service.metadata.deletionTimestamp !== undefined)
      return undefined;
    // Each distinct set of port numbers gets its own slice.
    const groups = new Map<string, Target[]>([["[]", []]]);
    for (const target of targetsOf(cluster, service)) {
      const key = JSON.stringify(target.ports);
      groups.set(key, [...(groups.get(key) ?? []), target]);
    }
    if (groups.size > 1) groups.delete("[]");
    const wanted = [...groups.values()].map((targets) => sliceContent(service, targets));
    const stamp = triggers.observe(service, podsOf(cluster, service));
    const present = [...slicesOf(cluster, service)];
    for (const content of wanted) {
      const same = present.findIndex((slice) => jsonEquals(slice.ports ?? null, content.ports));
      const [slice] = present.splice(Math.max(0, same), 1);
      if (slice === undefined) await cluster.create(newSlice(service, content, stamp()));
      else if (
        !jsonEquals(slice.endpoints ?? null, content.endpoints) ||
        !jsonEquals(slice.ports ?? null, content.ports)
      ) {
        await cluster.patch(slice, [
          { op: "add", path: "/endpoints", value: content.endpoints },
          { op: "add", path: "/ports", value: content.ports },
          { op: "add", path: "/metadata/annotations", value: stamp(slice.metadata.annotations) },
        ]);
      }
    }
    for (const slice of present) await cluster.delete(slice);
    return undefined;
  },
});

type SliceContent = Readonly<Record<"endpoints" | "ports", readonly JsonObject[] | null>>;

function sliceContent(service: KubernetesObject, targets: readonly Target[]): SliceContent {
  const [first] = targets;
  if (first === undefined) return { endpoints: null, ports: null };
  const publishesAll = valueAt(service, "spec", "publishNotReadyAddresses") === true;
  const endpointOf = ({ pod }: Target): JsonObject => {
    const terminating = pod.metadata.deletionTimestamp !== undefined;
    const serving = isReady(pod);
    return {
      addresses: [textAt(pod, "status", "podIP")],
      conditions: { ready: publishesAll || (serving && !terminating), serving, terminating },
      ...hostnameOf(pod, service),
      targetRef: referenceTo(pod),
      nodeName: textAt(pod, "spec", "nodeName"),
    };
  };
  return { endpoints: targets.map(endpointOf), ports: first.ports };
}

function newSlice(
  service: KubernetesObject,
  content: SliceContent,
  annotations: Readonly<Record<string, string>>,
): KubernetesObject {
  const { name = "", namespace, labels } = service.metadata;
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata: {
      generateName: `${name}-`,
      namespace,
      labels: {
        ...labels,
        "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io",
        "kubernetes.io/service-name": name,
        ...(isHeadless(service) ? { "service.kubernetes.io/headless": "" } : {}),
      },
      annotations,
      ownerReferences: [controllerRef(service)],
    },
    addressType: textsAt(service, "spec", "ipFamilies")[0] === "IPv6" ? "IPv6" : "IPv4",
    ...content,
  };
}

/** Publishes the addresses of a Service's pods as legacy Endpoints. */
export const endpointsController = (triggers: TriggerTimes = new TriggerTimes()): Controller => ({
  name: "endpoint-controller",
  watches: [{ kind: services }, selected, { kind: endpoints }],
  async reconcile({ namespace, name }, cluster) {
    const service = cluster.objects(services).get(namespace, name);
    const present = cluster.objects(endpoints).get(namespace, name);
    const managedBy = { "endpoints.kubernetes.io/managed-by": "endpoint-controller" };
    if (service === undefined) {
      triggers.forget(namespace, name);
      const isOurs = present?.metadata.labels?.["endpoints.kubernetes.io/managed-by"] === "endpoint-controller";
      if (present !== undefined && isOurs) await cluster.delete(present);
      return undefined;
    }
    if (!hasSelector(service)) return undefined;
    const stamp = triggers.observe(service, podsOf(cluster, service));
    const subsets = subsetsOf(service, targetsOf(cluster, service));
    if (present !== undefined) {
      if (!jsonEquals(present.subsets ?? [], subsets)) {
        await cluster.patch(present, [
          { op: "add", path: "/subsets", value: subsets },
          { op: "add", path: "/metadata/annotations", value: stamp(present.metadata.annotations) },
        ]);
      }
      return undefined;
    }
    const headless = isHeadless(service) ? { "service.kubernetes.io/headless": "" } : {};
    const labels = { ...service.metadata.labels, ...managedBy, ...headless };
    await cluster.create({
      apiVersion: "v1",
      kind: "Endpoints",
      metadata: { name, namespace, labels, annotations: stamp() },
      subsets,
    });
    return undefined;
  },
});

function subsetsOf(service: KubernetesObject, targets: readonly Target[]): readonly JsonObject[] {
  const publishesAll = valueAt(service, "spec", "publishNotReadyAddresses") === true;
  const subsets = new Map<string, { ports: readonly JsonObject[]; ready: JsonObject[]; others: JsonObject[] }>();
  for (const { pod, ports } of targets) {
    const key = JSON.stringify(ports);
    const subset = subsets.get(key) ?? { ports, ready: [], others: [] };
    subsets.set(key, subset);
    const isThere = publishesAll || (isReady(pod) && pod.metadata.deletionTimestamp === undefined);
    if (!isThere && pod.metadata.deletionTimestamp !== undefined) continue;
    (isThere ? subset.ready : subset.others).push({
      ip: textAt(pod, "status", "podIP"),
      ...hostnameOf(pod, service),
      nodeName: textAt(pod, "spec", "nodeName"),
      targetRef: referenceTo(pod),
    });
  }
  return [...subsets.values()]
    .filter(({ ready, others }) => ready.length + others.length > 0)
    .map(({ ports, ready, others }) => ({
      ...(ready.length === 0 ? {} : { addresses: ready }),
      ...(others.length === 0 ? {} : { notReadyAddresses: others }),
      ports: ports.map(({ name, ...port }) => (name === "" ? port : { name, ...port })),
    }));
}
