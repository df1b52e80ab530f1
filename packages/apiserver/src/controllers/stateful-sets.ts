import type { CachedClient, Controller } from "@slipway/controller";
import { claimObjects, controllerOf, controllerRef, owns, withoutOwner } from "@slipway/controller";
import { controllerRevisions, persistentVolumeClaims, pods, statefulSets } from "@slipway/controller/kinds";
import type { JsonObject, KubernetesObject } from "@slipway/objects";
import { numberAt, objectAt, objectsAt, textAt, withValueAt } from "@slipway/objects";
import {
  assertRoomForPod,
  countAvailable,
  failCreation,
  isOver,
  isReady,
  podFromTemplate,
  podsPerRound,
} from "./pods.ts";
import { positive } from "./replica-sets.ts";
import { forgetRevisions, type Revisions, syncRevisions, templateOf } from "./revisions.ts";

const component = "statefulset-controller";
const revisionLabel = "controller-revision-hash";

/** Manages pods with stable names, in ordinal order. */
export const statefulSetController: Controller = {
  name: component,
  watches: [
    { kind: statefulSets },
    owns(pods, statefulSets, (owner) => objectAt(owner, "spec", "selector")),
    { kind: persistentVolumeClaims, mapToKeys: () => [] },
    { kind: controllerRevisions, mapToKeys: () => [] },
  ],
  async reconcile({ namespace, name }, cluster) {
    const set = cluster.objects(statefulSets).get(namespace, name);
    if (set === undefined || set.metadata.deletionTimestamp !== undefined) return undefined;
    const revisions = await syncRevisions(cluster, set, "controller.kubernetes.io/hash");
    const claimed = await claimObjects(cluster, pods, set, objectAt(set, "spec", "selector"));
    const mine = claimed.filter((pod) => ordinalOf(set, pod) !== undefined);
    const update = revisions.latest.metadata.name ?? "";
    const current = textAt(set, "status", "currentRevision") || update;
    // The status must keep counting pods while a further one is refused.
    const [round] = await Promise.allSettled([new Round(cluster, set, mine, { ...revisions, current, update }).step()]);
    const isUsed = ({ metadata }: KubernetesObject): boolean => metadata.name === current || metadata.name === update;
    await forgetRevisions(cluster, set, revisions, isUsed);
    const after = cluster
      .objects(pods)
      .in(namespace)
      .filter((pod) => ordinalOf(set, pod) !== undefined);
    const { available, nextMs } = countAvailable(
      after,
      numberAt(set, "spec", "minReadySeconds") ?? 0,
      cluster.host.now(),
    );
    await cluster.writeStatus(set, statusOf(set, after, { current, update, available }));
    if (round.status === "rejected") throw round.reason;
    return nextMs;
  },
};

/** Returns a pod's ordinal; `undefined` if the pod does not belong to the set. */
function ordinalOf(set: KubernetesObject, { metadata }: KubernetesObject): number | undefined {
  const { name = "", ownerReferences = [] } = metadata;
  const dash = name.lastIndexOf("-");
  const isOurs =
    ownerReferences.some(({ uid }) => uid === set.metadata.uid) && name.slice(0, dash) === set.metadata.name;
  return isOurs && /^\d+$/.test(name.slice(dash + 1)) ? Number(name.slice(dash + 1)) : undefined;
}

function isOfRevision(pod: KubernetesObject, revision: string): boolean {
  return pod.metadata.labels?.[revisionLabel] === revision;
}

function isHealthy(pod: KubernetesObject | undefined): boolean {
  return pod !== undefined && isReady(pod) && pod.metadata.deletionTimestamp === undefined;
}

interface NamedRevisions extends Revisions {
  /** The name of the revision that was current before the update. */
  readonly current: string;
  readonly update: string;
}

/** One reconcile pass over a StatefulSet's pods. Under `OrderedReady` it stops after the first change. */
class Round {
  readonly #cluster: CachedClient;
  readonly #set: KubernetesObject;
  readonly #pods: ReadonlyMap<number, KubernetesObject>;
  readonly #revisions: NamedRevisions;
  readonly #ordered: boolean;

  constructor(
    cluster: CachedClient,
    set: KubernetesObject,
    own: readonly KubernetesObject[],
    revisions: NamedRevisions,
  ) {
    this.#cluster = cluster;
    this.#set = set;
    this.#pods = new Map(own.map((pod) => [ordinalOf(set, pod) ?? 0, pod]));
    this.#revisions = revisions;
    this.#ordered = textAt(set, "spec", "podManagementPolicy") !== "Parallel";
  }

  async step(): Promise<void> {
    const start = numberAt(this.#set, "spec", "ordinals", "start") ?? 0;
    const end = start + (numberAt(this.#set, "spec", "replicas") ?? 0);
    for (const pod of this.#pods.values()) await this.#syncClaimOwners(pod);
    let created = 0;
    for (let ordinal = start; ordinal < end; ordinal++) {
      const pod = this.#pods.get(ordinal);
      if (pod === undefined && ++created > podsPerRound) return;
      if (pod === undefined) await this.#create(ordinal, start);
      else if (isOver(pod) && pod.metadata.deletionTimestamp === undefined) await this.#delete(pod);
      if (this.#ordered && !isHealthy(pod)) return;
    }
    const tooMany = [...this.#pods].filter(([ordinal]) => ordinal < start || ordinal >= end).sort(([a], [b]) => b - a);
    for (const [, pod] of tooMany) {
      if (this.#deletesClaims("whenScaled")) for (const claim of this.#claimsOf(pod)) await this.#cluster.delete(claim);
      if (pod.metadata.deletionTimestamp === undefined) await this.#delete(pod);
      if (this.#ordered) return;
    }
    if (textAt(this.#set, "spec", "updateStrategy", "type") === "OnDelete") return;
    const partition = numberAt(this.#set, "spec", "updateStrategy", "rollingUpdate", "partition") ?? 0;
    for (let ordinal = end - 1; ordinal >= start + partition; ordinal--) {
      const pod = this.#pods.get(ordinal);
      const isOld = pod !== undefined && !isOfRevision(pod, this.#revisions.update);
      if (isOld && pod.metadata.deletionTimestamp === undefined) await this.#delete(pod);
      if (isOld || !isHealthy(pod)) return;
    }
  }

  async #create(ordinal: number, start: number): Promise<void> {
    const set = this.#set;
    const { name: setName = "", namespace } = set.metadata;
    const name = `${setName}-${ordinal}`;
    const { current, update, all } = this.#revisions;
    const partition = numberAt(set, "spec", "updateStrategy", "rollingUpdate", "partition");
    const isKept =
      partition !== undefined
        ? ordinal < start + partition
        : current !== update && ordinal < start + (numberAt(set, "status", "currentReplicas") ?? 0);
    const wanted = isKept ? current : update;
    const revision = all.find(({ metadata }) => metadata.name === wanted) ?? this.#revisions.latest;
    await assertRoomForPod(this.#cluster, set, component);
    const pod = podFromTemplate(set, templateOf(revision), name);
    const claims = objectsAt(set, "spec", "volumeClaimTemplates");
    for (const claim of claims) await this.#createClaim(claim, name);
    const claimed = claims.map((claim) => textAt(claim, "metadata", "name"));
    const others = objectsAt(pod, "spec", "volumes").filter((volume) => !claimed.includes(textAt(volume, "name")));
    const volumes = claimed.map((volume) => ({
      name: volume,
      persistentVolumeClaim: { claimName: `${volume}-${name}` },
    }));
    await this.#createObject({
      ...pod,
      metadata: {
        ...pod.metadata,
        namespace,
        labels: {
          ...pod.metadata.labels,
          "apps.kubernetes.io/pod-index": String(ordinal),
          [revisionLabel]: revision.metadata.name ?? "",
          "statefulset.kubernetes.io/pod-name": name,
        },
      },
      spec: {
        ...objectAt(pod, "spec"),
        hostname: name,
        subdomain: textAt(set, "spec", "serviceName"),
        ...(volumes.length + others.length === 0 ? {} : { volumes: [...volumes, ...others] }),
      },
    });
    await this.#recordEvent("SuccessfulCreate", `Create Pod ${name} in StatefulSet ${setName} successful`);
  }

  /** Records a refusal as an Event, which is the only place where a StatefulSet names a quota or a policy. */
  async #createObject(object: KubernetesObject): Promise<void> {
    await this.#cluster
      .create(object)
      .catch((error: Error) => failCreation(this.#cluster, this.#set, component, error));
  }

  async #createClaim(template: JsonObject, pod: string): Promise<void> {
    const { name: setName, namespace = "" } = this.#set.metadata;
    const name = `${textAt(template, "metadata", "name")}-${pod}`;
    if (this.#cluster.objects(persistentVolumeClaims).get(namespace, name) !== undefined) return;
    const labels = {
      ...objectAt(template, "metadata", "labels"),
      ...objectAt(this.#set, "spec", "selector", "matchLabels"),
    };
    const { status: _, ...claim } = withValueAt(template, ["metadata"], {
      ...objectAt(template, "metadata"),
      labels,
      name,
      namespace,
      ...(this.#deletesClaims("whenDeleted") ? { ownerReferences: [controllerRef(this.#set)] } : {}),
    });
    await this.#createObject({ ...claim, apiVersion: "v1", kind: "PersistentVolumeClaim" } as KubernetesObject);
    await this.#recordEvent("SuccessfulCreate", `Create Claim ${name} Pod ${pod} in StatefulSet ${setName} success`);
  }

  #deletesClaims(when: "whenDeleted" | "whenScaled"): boolean {
    return textAt(this.#set, "spec", "persistentVolumeClaimRetentionPolicy", when) === "Delete";
  }

  #claimsOf({ metadata: { namespace = "", name } }: KubernetesObject): KubernetesObject[] {
    const claims = this.#cluster.objects(persistentVolumeClaims);
    return objectsAt(this.#set, "spec", "volumeClaimTemplates")
      .flatMap((template) => claims.get(namespace, `${textAt(template, "metadata", "name")}-${name}`) ?? [])
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  /** Makes the set the owner of a pod's claims if they are to be deleted with it, and releases them if not. */
  async #syncClaimOwners(pod: KubernetesObject): Promise<void> {
    const { name, uid = "" } = this.#set.metadata;
    const owns = this.#deletesClaims("whenDeleted");
    for (const claim of this.#claimsOf(pod)) {
      if (controllerOf(claim)?.uid !== (owns ? undefined : uid)) continue;
      const value = [
        ...withoutOwner(claim.metadata.ownerReferences ?? [], uid),
        ...(owns ? [controllerRef(this.#set)] : []),
      ];
      await this.#cluster.patch(claim, [{ op: "add", path: "/metadata/ownerReferences", value }]);
      await this.#recordEvent("SuccessfulUpdate", `Update Pod ${pod.metadata.name} in StatefulSet ${name} successful`);
    }
  }

  async #delete(pod: KubernetesObject): Promise<void> {
    await this.#cluster.delete(pod);
    await this.#recordEvent(
      "SuccessfulDelete",
      `Delete Pod ${pod.metadata.name} in StatefulSet ${this.#set.metadata.name} successful`,
    );
  }

  #recordEvent(reason: string, message: string): Promise<void> {
    return this.#cluster.recordEvent(this.#set, { reason, message, component });
  }
}

function statusOf(
  set: KubernetesObject,
  all: readonly KubernetesObject[],
  { current, update, available }: { readonly current: string; readonly update: string; readonly available: number },
): JsonObject {
  const staying = all.filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const ready = all.filter(isReady).length;
  const updated = staying.filter((pod) => isOfRevision(pod, update)).length;
  const isRolling = textAt(set, "spec", "updateStrategy", "type") !== "OnDelete";
  const isDone =
    isRolling && updated === all.length && ready === all.length && all.length === numberAt(set, "spec", "replicas");
  return {
    observedGeneration: set.metadata.generation,
    replicas: all.length,
    ...positive({
      readyReplicas: ready,
      currentReplicas: isDone ? updated : staying.filter((pod) => isOfRevision(pod, current)).length,
      updatedReplicas: updated,
    }),
    currentRevision: isDone ? update : current,
    updateRevision: update,
    collisionCount: numberAt(set, "status", "collisionCount") ?? 0,
    availableReplicas: available,
  };
}
