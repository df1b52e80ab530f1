import {
  CachedClient,
  type ControllerHost,
  controllerRef,
  hasReason,
  isLostRace,
  WorkQueue,
} from "@slipway/controller";
import type { StandIn } from "@slipway/kinds/build";
import { formatKey, reactionOf, simulatedAnnotation } from "@slipway/kinds/definitions";
import {
  formatJson,
  formatReference,
  formatTime,
  type KubeClient,
  type KubernetesObject,
  parseApiVersion,
} from "@slipway/objects";
import { abortScope, refOf } from "@slipway/objects/cluster";

export interface StandInOptions {
  readonly client: KubeClient;
  readonly host: ControllerHost;
  /** Receives why the stand-in has failed for an object. It runs again when that object is edited. */
  readonly onFailure: (message: string) => void;
}

export const standInManager = "slipway-stand-in";
const mark = { [simulatedAnnotation]: "by a stand-in" };

/** Plays an operator until it is disposed. It reacts only to edits, so a status that somebody sets by hand stays until the next. */
export function runStandIn(standIn: StandIn, { client, host, onFailure }: StandInOptions): AsyncDisposable {
  const { apiVersion, kind } = standIn.standsInFor;
  const { signal, end } = abortScope();
  const cluster = new CachedClient({ client, host, signal, fieldManager: standInManager });
  const store = cluster.objects({ ...parseApiVersion(apiVersion), kind });
  /** What each object asked for when the stand-in last reacted to it. */
  const handled = new Map<string, string>();
  const work = async (key: string): Promise<undefined> => {
    const [name = "", namespace = ""] = key.split("/").reverse();
    const live = store.get(namespace, name);
    if (live === undefined || live.metadata.deletionTimestamp !== undefined) return void handled.delete(key);
    const request = requestOf(live);
    if (handled.get(key) === request) return;
    try {
      await react(standIn, live, cluster);
    } catch (error) {
      if (isLostRace(error) || signal.aborted) throw error;
      onFailure(
        `the stand-in for ${formatReference(refOf(live))} failed: ${error instanceof Error ? error.message : error}`,
      );
    }
    handled.set(key, request);
  };
  const queue = new WorkQueue({ host, work, onError: () => {} });
  store.onChange(({ metadata }) => queue.add(formatKey(metadata)));
  queue.start();
  return {
    async [Symbol.asyncDispose]() {
      end();
      await Promise.all([queue.stop(), cluster.ended()]);
    },
  };
}

function requestOf({ metadata: { uid, labels, annotations }, status: _, ...rest }: KubernetesObject): string {
  const { [simulatedAnnotation]: _mark, ...others } = annotations ?? {};
  return formatJson({ ...rest, uid, labels, annotations: others });
}

async function react(standIn: StandIn, live: KubernetesObject, cluster: CachedClient): Promise<void> {
  const { client, host, signal } = cluster;
  const { annotations } = live.metadata;
  const { status, objects } = await reactionOf(standIn, live, formatTime(host.now()));
  for (const object of objects) {
    const metadata = {
      ownerReferences: [controllerRef(live)],
      ...object.metadata,
      annotations: { ...object.metadata.annotations, ...mark },
    };
    await client.apply({ ...object, metadata }, { fieldManager: standInManager, force: true, signal });
  }
  const marked = await cluster.patch(live, [
    { op: "add", path: "/metadata/annotations", value: { ...annotations, ...mark } },
  ]);
  if (status === undefined) return;
  await cluster.writeStatus(marked, status).catch((error: unknown) => {
    if (!hasReason(error, "NotFound")) throw error;
    return cluster.patch(marked, [{ op: "add", path: "/status", value: status }]); // its CRD has no status subresource
  });
}
