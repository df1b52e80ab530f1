import type { CachedClient } from "@slipway/controller";
import { type Controller, claimObjects, keyOf, owns } from "@slipway/controller";
import { controllerRevisions, daemonSets, nodes, pods } from "@slipway/controller/kinds";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { numberAt, objectAt, objectsAt, textAt, valueAt } from "@slipway/objects";
import { findNodeMismatch } from "./node-matching.ts";
import { countAvailable, createPod, isOver, isReady, podFromTemplate, untilAvailable } from "./pods.ts";
import { positive } from "./replica-sets.ts";
import { forgetRevisions, syncRevisions } from "./revisions.ts";
import { shareOf } from "./rollout.ts";

const component = "daemonset-controller";
const hashLabel = "controller-revision-hash";
const generationNote = "deprecated.daemonset.template.generation";

const exists = (name: string, effect: string): JsonObject => ({
  key: `node.kubernetes.io/${name}`,
  operator: "Exists",
  effect,
});

/** Tolerations that every pod of a DaemonSet gets, whatever its template says. */
const ownTolerations: readonly JsonObject[] = [
  exists("not-ready", "NoExecute"),
  exists("unreachable", "NoExecute"),
  exists("disk-pressure", "NoSchedule"),
  exists("memory-pressure", "NoSchedule"),
  exists("pid-pressure", "NoSchedule"),
  exists("unschedulable", "NoSchedule"),
];

/** Runs one pod on each eligible node. */
export const daemonSetController: Controller = {
  name: component,
  watches: [
    { kind: daemonSets },
    owns(pods, daemonSets, (owner) => objectAt(owner, "spec", "selector")),
    { kind: nodes, mapToKeys: (_node, cluster) => cluster.objects(daemonSets).all().map(keyOf) },
    { kind: controllerRevisions, mapToKeys: () => [] },
  ],
  async reconcile({ namespace, name }, cluster) {
    const set = cluster.objects(daemonSets).get(namespace, name);
    if (set === undefined || set.metadata.deletionTimestamp !== undefined) return undefined;
    const revisions = await syncRevisions(cluster, set, hashLabel);
    const hash = revisions.latest.metadata.labels?.[hashLabel] ?? "";
    const own = await claimObjects(cluster, pods, set, objectAt(set, "spec", "selector"));
    const byNode = groupByNode(own);
    const fitting = cluster
      .objects(nodes)
      .all()
      .filter((node) => fits(set, node));
    const names = new Set(fitting.map(({ metadata }) => metadata.name ?? ""));
    for (const [node, there] of byNode) if (!names.has(node)) for (const pod of there) await remove(cluster, set, pod);
    for (const node of names) {
      const there = byNode.get(node) ?? [];
      for (const pod of there) if (isOver(pod)) await remove(cluster, set, pod);
      if (there.length === 0) await createPod(cluster, set, podFor(set, node, hash), component);
    }
    await update(
      cluster,
      set,
      [...names].flatMap((node) => byNode.get(node)?.[0] ?? []),
      hash,
    );
    await forgetRevisions(cluster, set, revisions, (revision) => revision === revisions.latest);
    await cluster.writeStatus(set, statusOf(cluster, set, names, hash));
    return countAvailable(own, numberAt(set, "spec", "minReadySeconds") ?? 0, cluster.host.now()).nextMs;
  },
};

function groupByNode(own: readonly KubernetesObject[]): ReadonlyMap<string, readonly KubernetesObject[]> {
  const groups = new Map<string, KubernetesObject[]>();
  for (const pod of own) groups.set(nodeOf(pod), [...(groups.get(nodeOf(pod)) ?? []), pod]);
  return groups;
}

/** Returns the node that a pod is bound to, or else the one that its node affinity targets. */
function nodeOf(pod: KubernetesObject): string {
  const affinity = objectAt(pod, "spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution");
  const [field] = objectsAt(objectsAt(affinity, "nodeSelectorTerms")[0], "matchFields");
  const wanted = valueAt(field, "values");
  return textAt(pod, "spec", "nodeName") || (Array.isArray(wanted) ? String(wanted[0]) : "");
}

function podFor(set: KubernetesObject, node: string, hash: string): KubernetesObject {
  const pod = podFromTemplate(set, objectAt(set, "spec", "template"));
  const spec = objectAt(pod, "spec");
  const matchFields = [{ key: "metadata.name", operator: "In", values: [node] }];
  const affinity = objectAt(spec, "affinity");
  const nodeAffinity = objectAt(affinity, "nodeAffinity");
  const nodeSelectorTerms = [{ matchFields }];
  const generation = set.metadata.annotations?.[generationNote] ?? "1";
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      labels: { ...pod.metadata.labels, [hashLabel]: hash, "pod-template-generation": generation },
    },
    spec: {
      ...spec,
      affinity: {
        ...affinity,
        nodeAffinity: { ...nodeAffinity, requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
      },
      tolerations: [...objectsAt(spec, "tolerations"), ...ownTolerations],
    },
  };
}

function fits(set: KubernetesObject, node: KubernetesObject): boolean {
  const pod = podFromTemplate(set, objectAt(set, "spec", "template"));
  const tolerations = [...objectsAt(pod, "spec", "tolerations"), ...ownTolerations];
  return findNodeMismatch({ ...pod, spec: { ...objectAt(pod, "spec"), tolerations } }, node) === undefined;
}

async function remove(cluster: CachedClient, set: KubernetesObject, pod: KubernetesObject): Promise<void> {
  if (pod.metadata.deletionTimestamp !== undefined) return;
  await cluster.delete(pod);
  await cluster.recordEvent(set, {
    reason: "SuccessfulDelete",
    message: `Deleted pod: ${pod.metadata.name}`,
    component,
  });
}

/** Deletes outdated pods, within the limit of `maxUnavailable`. */
async function update(
  cluster: CachedClient,
  set: KubernetesObject,
  own: readonly KubernetesObject[],
  hash: string,
): Promise<void> {
  if (textAt(set, "spec", "updateStrategy", "type") === "OnDelete") return;
  const limit = valueAt(set, "spec", "updateStrategy", "rollingUpdate", "maxUnavailable") ?? 1;
  const isMissing = (pod: KubernetesObject): boolean => !isReady(pod) || pod.metadata.deletionTimestamp !== undefined;
  let room = Math.max(1, shareOf(limit, own.length, Math.ceil)) - own.filter(isMissing).length;
  for (const pod of own.filter(({ metadata }) => metadata.labels?.[hashLabel] !== hash)) {
    if (!isMissing(pod) && --room < 0) return;
    await remove(cluster, set, pod);
  }
}

function statusOf(cluster: CachedClient, set: KubernetesObject, names: ReadonlySet<string>, hash: string): JsonObject {
  const own = cluster
    .objects(pods)
    .in(set.metadata.namespace ?? "")
    .filter((pod) => pod.metadata.ownerReferences?.some(({ uid }) => uid === set.metadata.uid) === true)
    .filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const there = own.filter((pod) => names.has(nodeOf(pod)));
  const seconds = numberAt(set, "spec", "minReadySeconds") ?? 0;
  const available = there.filter((pod) => untilAvailable(pod, seconds, cluster.host.now()) === 0).length;
  return {
    currentNumberScheduled: there.length,
    numberMisscheduled: own.length - there.length,
    desiredNumberScheduled: names.size,
    numberReady: there.filter(isReady).length,
    observedGeneration: set.metadata.generation,
    ...positive({
      updatedNumberScheduled: there.filter(({ metadata }) => metadata.labels?.[hashLabel] === hash).length,
      numberAvailable: available,
      numberUnavailable: names.size - available,
    }),
  };
}
