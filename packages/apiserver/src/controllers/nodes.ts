import type { CachedClient } from "@slipway/controller";
import { type Controller, isTrue, keyOf } from "@slipway/controller";
import { leases, nodes, pods } from "@slipway/controller/kinds";
import {
  conditionOf,
  formatTime,
  type JsonObject,
  type JsonPatchOperation,
  jsonEquals,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
  withCondition,
} from "@slipway/objects";
import { isOver } from "./pods.ts";
import { tolerationOf } from "./taints.ts";

export const leaseNamespace = "kube-node-lease";

/** A node is considered unreachable after this long without a heartbeat. */
const graceMs = 50_000;

/** Node conditions and the taints they cause. */
const taintsByCondition = [
  ["Ready", "False", "not-ready"],
  ["Ready", "Unknown", "unreachable"],
  ["MemoryPressure", "True", "memory-pressure"],
  ["DiskPressure", "True", "disk-pressure"],
  ["PIDPressure", "True", "pid-pressure"],
  ["NetworkUnavailable", "True", "network-unavailable"],
] as const;

const ownTaints = [...taintsByCondition.map(([, , name]) => name), "unschedulable"].map(
  (name) => `node.kubernetes.io/${name}`,
);

/**
 * Detects unreachable nodes and taints unhealthy ones.
 *
 * @param ownNode a node in this process, which is never considered unreachable, even after the machine has slept
 * @see Kubernetes, pkg/controller/nodelifecycle
 */
export function nodeLifecycleController(ownNode?: string): Controller {
  /** The last heartbeat of each node and when it was observed, by node name. */
  const heard = new Map<string, { readonly text: string; readonly at: number }>();
  return {
    name: "node-controller",
    watches: [
      // Queue every node, because `NoExecute` taints depend on whether any node is ready.
      { kind: nodes, mapToKeys: (_node, cluster) => cluster.objects(nodes).all().map(keyOf) },
      { kind: leases, mapToKeys: ({ metadata }) => [{ namespace: "", name: metadata.name ?? "" }] },
    ],
    async reconcile({ name }, cluster) {
      const node = cluster.objects(nodes).get("", name);
      if (node === undefined) {
        heard.delete(name);
        return undefined;
      }
      if (!heard.has(name)) {
        const message = `Node ${name} event: Registered Node ${name} in Controller`;
        await cluster.recordEvent(node, { reason: "RegisteredNode", message, component: "node-controller" });
      }
      const now = cluster.host.now();
      const lease = cluster.objects(leases).get(leaseNamespace, name);
      const sayings = (of: KubernetesObject): string =>
        JSON.stringify([valueAt(lease, "spec", "renewTime"), valueAt(of, "status", "conditions")]);
      if (heard.get(name)?.text !== sayings(node)) heard.set(name, { text: sayings(node), at: now.getTime() });
      const { at } = heard.get(name) ?? { at: 0 };
      const leftMs = name === ownNode ? graceMs : at + graceMs - now.getTime();
      const isLost = leftMs <= 0 && conditionOf(node, "Ready")?.status !== "Unknown";
      const known = isLost ? await declareLost(cluster, node) : node;
      if (isLost) heard.set(name, { text: sayings(known), at });
      const settled = await settle(cluster, known);
      if (!isTrue(settled, "Ready")) await markPods(cluster, name);
      return leftMs > 0 ? leftMs : undefined;
    },
  };
}

async function declareLost(cluster: CachedClient, node: KubernetesObject): Promise<KubernetesObject> {
  const now = formatTime(cluster.host.now());
  let conditions = objectsAt(node, "status", "conditions");
  for (const type of ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"]) {
    const before = conditionOf(node, type);
    const [reason, message] =
      before === undefined
        ? ["NodeStatusNeverUpdated", "Kubelet never posted node status."]
        : ["NodeStatusUnknown", "Kubelet stopped posting node status."];
    conditions = withCondition(conditions, { ...before, type, status: "Unknown", reason, message }, now);
  }
  const { name } = node.metadata;
  const message = `Node ${name} status is now: NodeNotReady`;
  await cluster.recordEvent(node, { reason: "NodeNotReady", message, component: "node-controller" });
  return cluster.writeStatus(node, { ...objectAt(node, "status"), conditions });
}

/** Updates a node's condition taints and standard metadata. */
async function settle(cluster: CachedClient, node: KubernetesObject): Promise<KubernetesObject> {
  const before = objectsAt(node, "spec", "taints");
  const time = formatTime(cluster.host.now());
  const wanted = taintsOf(node, cluster.objects(nodes).all()).map(
    (taint) =>
      before.find(({ key, effect }) => key === taint.key && effect === taint.effect) ?? { ...taint, timeAdded: time },
  );
  const kept = before.filter((taint) => wanted.includes(taint) || !ownTaints.includes(String(taint.key)));
  const taints = [...new Set([...kept, ...wanted])];
  const { labels = {}, annotations = {} } = node.metadata;
  const older = ["os", "arch"].flatMap((name) => {
    const value = labels[`kubernetes.io/${name}`];
    return value === undefined ? [] : [[`beta.kubernetes.io/${name}`, value]];
  });
  const next = {
    labels: { ...labels, ...Object.fromEntries(older) },
    annotations: { "node.alpha.kubernetes.io/ttl": "0", ...annotations },
  };
  const isSame =
    jsonEquals(next.labels, labels) &&
    jsonEquals(next.annotations, annotations) &&
    taints.length === before.length &&
    taints.every((taint) => before.includes(taint));
  if (isSame) return node;
  const operations: JsonPatchOperation[] = [
    { op: "add", path: "/metadata/labels", value: next.labels },
    { op: "add", path: "/metadata/annotations", value: next.annotations },
    { op: "add", path: "/spec/taints", value: taints },
  ];
  return cluster.patch(node, operations);
}

function taintsOf(node: KubernetesObject, all: readonly KubernetesObject[]): JsonObject[] {
  const taints: JsonObject[] = taintsByCondition
    .filter(([type, status]) => conditionOf(node, type)?.status === status)
    .map(([, , name]) => ({ key: `node.kubernetes.io/${name}`, effect: "NoSchedule" }));
  if (valueAt(node, "spec", "unschedulable") === true)
    taints.push({ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" });
  // If no node is ready, assume a network partition and evict nothing.
  const ready = conditionOf(node, "Ready")?.status;
  const leaves = (ready === "False" || ready === "Unknown") && all.some((each) => isTrue(each, "Ready"));
  if (leaves) {
    const name = ready === "False" ? "not-ready" : "unreachable";
    taints.push({ key: `node.kubernetes.io/${name}`, effect: "NoExecute" });
  }
  return taints;
}

/** Marks the pods on a node as not ready. */
async function markPods(cluster: CachedClient, nodeName: string): Promise<void> {
  const now = formatTime(cluster.host.now());
  for (const pod of cluster.objects(pods).all()) {
    if (textAt(pod, "spec", "nodeName") !== nodeName || !isTrue(pod, "Ready")) continue;
    const ready = { ...conditionOf(pod, "Ready"), type: "Ready", status: "False" } as const;
    const conditions = withCondition(objectsAt(pod, "status", "conditions"), ready, now);
    await cluster.writeStatus(pod, { ...objectAt(pod, "status"), conditions });
    await cluster.recordEvent(pod, {
      type: "Warning",
      reason: "NodeNotReady",
      message: "Node is not ready",
      component: "node-controller",
    });
  }
}

/** How long a node may be missing before its pods are deleted. */
const goneMs = 40_000;

/**
 * Deletes pods whose node is gone, or has a `NoExecute` taint that they do not tolerate or no longer tolerate.
 *
 * @see Kubernetes, pkg/controller/tainteviction and pkg/controller/podgc
 */
export function evictionController(): Controller {
  /** When each pod became a candidate for eviction, by pod key. */
  const unwanted = new Map<string, { readonly uid: string | undefined; readonly since: number }>();
  return {
    name: "taint-eviction-controller",
    watches: [
      { kind: pods },
      {
        kind: nodes,
        mapToKeys: ({ metadata }, cluster) => {
          const all = cluster.objects(pods).all();
          return all.filter((pod) => textAt(pod, "spec", "nodeName") === metadata.name).map(keyOf);
        },
      },
    ],
    async reconcile({ namespace, name }, cluster) {
      const key = `${namespace}/${name}`;
      const pod = cluster.objects(pods).get(namespace, name);
      const node = cluster.objects(nodes).get("", textAt(pod, "spec", "nodeName"));
      const patienceMs = pod === undefined ? undefined : patienceFor(pod, node);
      if (pod === undefined || patienceMs === undefined) {
        unwanted.delete(key);
        return undefined;
      }
      const { uid } = pod.metadata;
      const nowMs = cluster.host.now().getTime();
      const known = unwanted.get(key);
      const since = known !== undefined && known.uid === uid ? known.since : nowMs;
      unwanted.set(key, { uid, since });
      if (nowMs < since + patienceMs) return since + patienceMs - nowMs;
      if (node === undefined) await cluster.delete(pod, { gracePeriodSeconds: 0 });
      else await evict(cluster, pod);
      return undefined;
    },
  };
}

/** How many milliseconds a pod may stay on its node; `undefined` means indefinitely. */
function patienceFor(pod: KubernetesObject, node: KubernetesObject | undefined): number | undefined {
  if (textAt(pod, "spec", "nodeName") === "") return undefined;
  if (node === undefined) return goneMs;
  if (isOver(pod) || pod.metadata.deletionTimestamp !== undefined) return undefined;
  const tolerations = objectsAt(pod, "spec", "tolerations");
  const taints = objectsAt(node, "spec", "taints").filter(({ effect }) => effect === "NoExecute");
  const seconds = taints.map((taint) => {
    const toleration = tolerationOf(taint, tolerations);
    return toleration === undefined ? 0 : (numberAt(toleration, "tolerationSeconds") ?? Number.POSITIVE_INFINITY);
  });
  const least = Math.min(...seconds);
  return Number.isFinite(least) ? Math.max(0, least * 1000) : undefined;
}

async function evict(cluster: CachedClient, pod: KubernetesObject): Promise<void> {
  const { namespace, name } = pod.metadata;
  const component = "taint-eviction-controller";
  await cluster.recordEvent(pod, {
    reason: "TaintManagerEviction",
    message: `Marking for deletion Pod ${namespace}/${name}`,
    component,
  });
  const target = {
    type: "DisruptionTarget",
    status: "True",
    reason: "DeletionByTaintManager",
    message: "Taint manager: deleting due to NoExecute taint",
  } as const;
  const now = formatTime(cluster.host.now());
  const conditions = withCondition(objectsAt(pod, "status", "conditions"), target, now);
  await cluster.delete(await cluster.writeStatus(pod, { ...objectAt(pod, "status"), conditions }));
}
