import type { CachedClient } from "@slipway/controller";
import { type Controller, keyOf } from "@slipway/controller";
import { customResourceDefinitions, services } from "@slipway/controller/kinds";
import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";
import { objectsAt, textAt, valueAt } from "@slipway/objects";
import { applyCondition } from "./apply-condition.ts";
import { keepObjects } from "./keep-objects.ts";

const apiServices: GroupVersionKind = { group: "apiregistration.k8s.io", version: "v1", kind: "APIService" };
const automanaged = "kube-aggregator.kubernetes.io/automanaged";

type Priorities = readonly [group: number, version: number];

/** @see Kubernetes, apiVersionPriorities in cmd/kube-apiserver/app */
const builtIn: Readonly<Record<string, Priorities>> = {
  "v1.": [18_000, 1],
  "v1.apps": [17_800, 15],
  "v1.events.k8s.io": [17_750, 15],
  "v1.authentication.k8s.io": [17_700, 15],
  "v1.authorization.k8s.io": [17_600, 15],
  "v1.autoscaling": [17_500, 15],
  "v2.autoscaling": [17_500, 30],
  "v1.batch": [17_400, 15],
  "v1.certificates.k8s.io": [17_300, 15],
  "v1.networking.k8s.io": [17_200, 15],
  "v1.policy": [17_100, 15],
  "v1.rbac.authorization.k8s.io": [17_000, 15],
  "v1.storage.k8s.io": [16_800, 15],
  "v1.apiextensions.k8s.io": [16_700, 15],
  "v1.admissionregistration.k8s.io": [16_700, 15],
  "v1.scheduling.k8s.io": [16_600, 15],
  "v1.coordination.k8s.io": [16_500, 15],
  "v1.node.k8s.io": [16_300, 15],
  "v1.discovery.k8s.io": [16_200, 15],
  "v1.resource.k8s.io": [16_200, 21],
  "v1.flowcontrol.apiserver.k8s.io": [16_100, 21],
};

function localService(
  name: string,
  [groupPriorityMinimum, versionPriority]: Priorities,
  managed: string,
): KubernetesObject {
  const [version, ...group] = name.split(".");
  return {
    apiVersion: "apiregistration.k8s.io/v1",
    kind: "APIService",
    metadata: { name, labels: { [automanaged]: managed } },
    spec: { group: group.join("."), version, groupPriorityMinimum, versionPriority },
  };
}

/** One key for all changes: several definitions can share a group version. */
const everything = () => [{ namespace: "", name: "" }];

/** Registers each group version that a CustomResourceDefinition serves. */
const customGroups: Controller = {
  name: "crd-registration",
  watches: [customResourceDefinitions, apiServices].map((kind) => ({ kind, mapToKeys: everything })),
  async reconcile(_key, cluster) {
    const missing = new Set(cluster.objects(customResourceDefinitions).all().flatMap(servedNames));
    for (const present of cluster.objects(apiServices).all()) {
      const { name = "", labels } = present.metadata;
      if (!missing.delete(name) && labels?.[automanaged] === "true") await cluster.delete(present);
    }
    for (const name of missing) await cluster.create(localService(name, [1_000, 100], "true"));
    return undefined;
  },
};

function servedNames({ spec }: KubernetesObject): string[] {
  const served = objectsAt(spec, "versions").filter((version) => version.served === true);
  return served.map(({ name }) => `${name}.${textAt(spec, "group")}`);
}

function remoteServices(cluster: CachedClient): KubernetesObject[] {
  return cluster
    .objects(apiServices)
    .all()
    .filter(({ spec }) => valueAt(spec, "service") !== undefined);
}

/** Reports why an APIService that points to another server is unavailable: this server has no aggregation layer. */
const availability: Controller = {
  name: "apiservice-availability",
  watches: [
    { kind: apiServices },
    { kind: services, mapToKeys: (_service, cluster) => remoteServices(cluster).map(keyOf) },
  ],
  async reconcile(key, cluster) {
    const remote = remoteServices(cluster).find(({ metadata }) => metadata.name === key.name);
    if (remote === undefined) return undefined;
    const [namespace, name] = [textAt(remote.spec, "service", "namespace"), textAt(remote.spec, "service", "name")];
    const why =
      cluster.objects(services).get(namespace, name) === undefined
        ? { reason: "ServiceNotFound", message: `service/${name} in "${namespace}" is not present` }
        : { reason: "AggregationNotSupported", message: "this server does not forward requests to other API servers" };
    return applyCondition(cluster, remote, { type: "Available", status: "False", ...why }, "kube-apiserver");
  },
};

/** Maintains an APIService for each group version, and the status of user-created APIServices. */
export const apiServiceControllers: readonly Controller[] = [
  keepObjects(Object.entries(builtIn).map(([name, priorities]) => localService(name, priorities, "onstart"))),
  customGroups,
  availability,
];
