/** The few controllers of Kubernetes that the kind needs. All of them, with pods, would cost more than the rest of a history. */
import { CachedClient, runController } from "@slipway/controller";
import { refOf } from "@slipway/objects/cluster";
import { GarbageCollector } from "../../../packages/apiserver/src/controllers/garbage-collector.ts";
import { runQuotaController } from "../../../packages/apiserver/src/controllers/quotas.ts";
import { protectionControllers } from "../../../packages/apiserver/src/controllers/storage-protection.ts";
import type { Live } from "../support/live.ts";
import { brokenImage, shortLivedImage } from "./children.ts";
import { isDisk } from "./disk-invariants.ts";
import { isOfAction } from "./hooks.ts";
import type { World } from "./world.ts";

const startMs = 2_000;

const shortLifeMs = 500;

const imageOf = (deployment: Live) => deployment.spec.template.spec.containers[0].image;
const isAboutToCrash = (object: Live) =>
  object.kind === "Deployment" &&
  imageOf(object) === shortLivedImage &&
  object.status?.observedGeneration === object.metadata.generation &&
  object.status.readyReplicas > 0;
const crashes = (deployment: Live) => imageOf(deployment) === brokenImage || isAboutToCrash(deployment);

const statusOf: Record<string, (object: Live) => object | undefined> = {
  Deployment(object) {
    const { replicas } = object.spec;
    const { generation } = object.metadata;
    if (object.status?.observedGeneration === generation && !isAboutToCrash(object)) return undefined;
    const ready = crashes(object) ? 0 : replicas;
    const counts = { replicas, updatedReplicas: replicas, readyReplicas: ready, availableReplicas: ready };
    const conditions = [
      { type: "Available", status: ready > 0 ? "True" : "False" },
      { type: "Progressing", status: "True", reason: ready > 0 ? "NewReplicaSetAvailable" : "ReplicaSetUpdated" },
    ];
    return { observedGeneration: generation, ...counts, conditions };
  },
  StatefulSet({ metadata: { generation }, spec: { replicas }, status }) {
    if (status?.observedGeneration === generation) return undefined;
    const counts = {
      replicas,
      currentReplicas: replicas,
      updatedReplicas: replicas,
      readyReplicas: replicas,
      availableReplicas: replicas,
    };
    return { observedGeneration: generation, ...counts, currentRevision: "1", updateRevision: "1" };
  },
  Job({ status }) {
    if (status?.succeeded === 1) return undefined;
    const now = new Date(Date.now()).toISOString().replace(/\.\d+/, "");
    const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => ({ type, status: "True" }));
    return { succeeded: 1, startTime: now, completionTime: now, conditions };
  },
  PersistentVolumeClaim: ({ status }) => (status?.phase === "Bound" ? undefined : { phase: "Bound" }),
};

export function runKubernetes(world: World): AsyncDisposable {
  const { now, after } = world.cluster.clock;
  const host = { now, after, logError: (message: string, error: unknown) => world.log(`${message}: ${error}`) };
  const stop = new AbortController();
  const cluster = new CachedClient({ client: world.admin, host, signal: stop.signal, fieldManager: "kubernetes" });
  const running = [
    new GarbageCollector(cluster),
    runQuotaController(cluster),
    ...protectionControllers.map((each) => runController(each, cluster)),
  ];
  reportOnWorkloads(world);
  scaleClaims(world);
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await Promise.all([...running.map((each) => each.stop()), cluster.ended()]);
    },
  };
}

/** Each replica of a disk gets its claims, which have a volume at once, and loses them when it is scaled away. */
function scaleClaims(world: World): void {
  async function scale({ metadata: { namespace, name }, spec }: Live, formerReplicas: number): Promise<void> {
    for (let ordinal = 0; ordinal < Math.max(spec.replicas, formerReplicas); ordinal++) {
      for (const template of spec.volumeClaimTemplates) {
        const metadata = { namespace, name: `${template.metadata.name}-${name}-${ordinal}` };
        const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata };
        const live = world.find(claim.kind, metadata);
        if (ordinal >= spec.replicas) await world.remove(live);
        else if (!live) await world.admin.create({ ...claim, spec: { ...template.spec, volumeName: metadata.name } });
      }
    }
  }
  world.onChange((before, after) => {
    if (after === undefined || !isDisk(after) || before?.spec.replicas === after.spec.replicas) return;
    setTimeout(() => scale(after, before?.spec.replicas ?? 0).catch((error) => world.log(`no claims: ${error}`)));
  });
}

function reportOnWorkloads(world: World): void {
  world.onChange((_before, after) => {
    if (after === undefined || statusOf[after.kind]?.(after) === undefined) return;
    setTimeout(
      () => {
        const live = world.find(after.kind, after.metadata);
        const value = live && live.metadata.uid === after.metadata.uid && statusOf[live.kind]?.(live);
        if (!value || live.metadata.generation !== after.metadata.generation) return;
        const operations = [{ op: "add", path: "/status", value }] as never;
        world.admin
          .patch({ ...refOf(live), subresource: "status" }, operations, { fieldManager: "workloads" })
          .catch((error) => world.log(`no status for ${live.kind}: ${error}`));
      },
      isAboutToCrash(after) ? shortLifeMs : (isOfAction(after) && world.actionMs) || startMs,
    );
  });
}
