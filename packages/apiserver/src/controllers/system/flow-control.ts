import { type Controller, keyOf } from "@slipway/controller";
import type { GroupVersionKind, JsonObject, KubernetesObject } from "@slipway/objects";
import { textAt } from "@slipway/objects";
import { applyCondition } from "./apply-condition.ts";
import { keepObjects } from "./keep-objects.ts";

const flowSchemas: GroupVersionKind = { group: "flowcontrol.apiserver.k8s.io", version: "v1", kind: "FlowSchema" };
const priorityLevels: GroupVersionKind = { ...flowSchemas, kind: "PriorityLevelConfiguration" };

function keepSpecs(
  { group, version, kind }: GroupVersionKind,
  specs: Readonly<Record<string, JsonObject>>,
): Controller {
  const annotations = { "apf.kubernetes.io/autoupdate-spec": "true" };
  const objects = Object.entries(specs).map(
    ([name, spec]): KubernetesObject => ({
      apiVersion: `${group}/${version}`,
      kind,
      metadata: { name, annotations },
      spec,
    }),
  );
  return keepObjects(objects, "api-priority-and-fairness-config-producer-v1");
}

function limited(nominalConcurrencyShares: number, lendablePercent: number, queues = 0, handSize = 6): JsonObject {
  const limitResponse =
    queues === 0 ? { type: "Reject" } : { type: "Queue", queuing: { queues, handSize, queueLengthLimit: 50 } };
  return { type: "Limited", limited: { nominalConcurrencyShares, lendablePercent, limitResponse } };
}

const defaultLevels = {
  exempt: { type: "Exempt", exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } },
  "catch-all": limited(5, 0),
  system: limited(30, 33, 64),
  "node-high": limited(40, 25, 64),
  "leader-election": limited(10, 0, 16, 4),
  "workload-high": limited(40, 50, 128),
  "workload-low": limited(100, 90, 128),
  "global-default": limited(20, 50, 128),
};

const group = (name: string): JsonObject => ({ kind: "Group", group: { name: `system:${name}` } });
const user = (name: string): JsonObject => ({ kind: "User", user: { name: `system:${name}` } });
const systemAccounts = { kind: "ServiceAccount", serviceAccount: { namespace: "kube-system", name: "*" } };
const everybody = [group("unauthenticated"), group("authenticated")];

const any = ["*"];
const allResources = { verbs: any, apiGroups: any, resources: any, clusterScope: true, namespaces: any };
const allRequests = { resourceRules: [allResources], nonResourceRules: [{ verbs: any, nonResourceURLs: any }] };
const leases = { verbs: any, apiGroups: ["coordination.k8s.io"], resources: ["leases"], namespaces: any };

function flow(
  level: string,
  matchingPrecedence: number,
  subjects: readonly JsonObject[],
  requests: JsonObject = allRequests,
): JsonObject {
  const type = level === "workload-high" ? "ByNamespace" : "ByUser";
  return {
    priorityLevelConfiguration: { name: level },
    matchingPrecedence,
    ...(level === "exempt" ? {} : { distinguisherMethod: { type } }),
    rules: [{ subjects, ...requests }],
  };
}

const defaultFlows = {
  exempt: flow("exempt", 1, [group("masters")]),
  probes: flow("exempt", 2, everybody, {
    nonResourceRules: [{ verbs: ["get"], nonResourceURLs: ["/healthz", "/readyz", "/livez"] }],
  }),
  "system-leader-election": flow(
    "leader-election",
    100,
    [user("kube-controller-manager"), user("kube-scheduler"), systemAccounts],
    { resourceRules: [{ ...leases, verbs: ["get", "create", "update"] }] },
  ),
  "system-node-high": flow("node-high", 400, [group("nodes")], {
    resourceRules: [{ ...allResources, apiGroups: [""], resources: ["nodes", "nodes/status"] }, leases],
  }),
  "system-nodes": flow("system", 500, [group("nodes")]),
  "kube-controller-manager": flow("workload-high", 800, [user("kube-controller-manager")]),
  "kube-scheduler": flow("workload-high", 800, [user("kube-scheduler")]),
  "kube-system-service-accounts": flow("workload-high", 900, [systemAccounts]),
  "service-accounts": flow("workload-low", 9_000, [group("serviceaccounts")]),
  "global-default": flow("global-default", 9_900, everybody),
  "catch-all": flow("catch-all", 10_000, everybody),
};

const danglingStatus: Controller = {
  name: "api-priority-and-fairness-config-consumer-v1",
  watches: [
    { kind: flowSchemas },
    { kind: priorityLevels, mapToKeys: (_level, cluster) => cluster.objects(flowSchemas).all().map(keyOf) },
  ],
  async reconcile({ name }, cluster) {
    const schema = cluster.objects(flowSchemas).get("", name);
    const level = textAt(schema, "spec", "priorityLevelConfiguration", "name");
    const start = `This FlowSchema references the PriorityLevelConfiguration object named "${level}"`;
    const state =
      cluster.objects(priorityLevels).get("", level) === undefined
        ? ({ status: "True", reason: "NotFound", message: `${start} but there is no such object` } as const)
        : ({ status: "False", reason: "Found", message: `${start} and it exists` } as const);
    return schema && applyCondition(cluster, schema, { type: "Dangling", ...state }, this.name);
  },
};

/**
 * Keeps the default objects of API Priority and Fairness, to which charts refer. They do not affect how requests are
 * scheduled: see request/in-flight.ts and request/work-shares.ts for that.
 *
 * @see Kubernetes, k8s.io/apiserver/pkg/apis/flowcontrol/bootstrap
 */
export const flowControlControllers: readonly Controller[] = [
  keepSpecs(priorityLevels, defaultLevels),
  keepSpecs(flowSchemas, defaultFlows),
  danglingStatus,
];
