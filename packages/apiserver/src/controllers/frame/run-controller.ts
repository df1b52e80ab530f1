import type { GroupVersionKind, KubernetesObject } from "@slipway/objects";
import type { ObjectKey } from "../../kinds/objects.ts";
import { definitions } from "./kinds.ts";
import { hasReason, type ObservedCluster } from "./observed-cluster.ts";
import { WorkQueue } from "./work-queue.ts";

/** Kinds whose changes concern a controller. */
export interface WatchedKind {
  readonly kind: GroupVersionKind;
  /** Which objects of the controller the change of this one concerns. @default the object itself */
  readonly concerns?: ((object: KubernetesObject, cluster: ObservedCluster) => readonly ObjectKey[]) | undefined;
}

/** Rules that bring objects into the state that they ask for. */
export interface Controller {
  /** As it signs its Events: `deployment-controller`. */
  readonly name: string;
  readonly watches: readonly WatchedKind[];
  /** Reconciled at startup, whether or not the objects exist. @default none */
  readonly initialKeys?: readonly ObjectKey[] | undefined;
  /**
   * Brings one object, and what belongs to it, a step nearer to its wanted state. It is called again with each change that
   * concerns the object, so it need not wait for anything. The object may be gone.
   *
   * @returns after how many milliseconds to look again without a change @default never
   */
  reconcile(key: ObjectKey, cluster: ObservedCluster): Promise<number | undefined>;
}

export function keyOf({ metadata: { namespace = "", name = "" } }: KubernetesObject): ObjectKey {
  return { namespace, name };
}

/** Runs a controller until `stop` of its queue is called. It begins when all objects that it watches are known. */
export function runController(controller: Controller, cluster: ObservedCluster): WorkQueue {
  const { host, signal } = cluster;
  const queue = new WorkQueue({
    host,
    work: (key) => {
      const slash = key.indexOf("/");
      return controller.reconcile({ namespace: key.slice(0, slash), name: key.slice(slash + 1) }, cluster);
    },
    onError: (key, error) => {
      // Somebody else was faster, or the namespace is going away: no failures, and the next try sees it.
      if (signal.aborted || ["Conflict", "NotFound", "AlreadyExists"].some((reason) => hasReason(error, reason)))
        return;
      // Admission has refused a write, for a quota say. That is reported on the object, and is no fault of the server.
      if (hasReason(error, "Forbidden") && !/ User ".*" cannot /.test(`${error}`)) return;
      host.logError(`${controller.name}: ${key}`, error);
    },
  });
  for (const { namespace, name } of controller.initialKeys ?? []) queue.add(`${namespace}/${name}`);
  const observed = controller.watches.map(({ kind, concerns = (object) => [keyOf(object)] }) => {
    const objects = cluster.objects(kind);
    const hear = (object: KubernetesObject): void => {
      for (const { namespace, name } of concerns(object, cluster)) queue.add(`${namespace}/${name}`);
    };
    for (const object of objects.all()) hear(object); // known already, because others watch the kind
    objects.onChange(hear);
    return objects.whenComplete;
  });
  void Promise.all(observed).then(() => {
    if (!signal.aborted) queue.start();
  });
  return queue;
}

/** A controller of a kind that may come later, or never. */
export interface WaitingController {
  stop(): Promise<void>;
}

/** Runs a controller as soon as the cluster serves the kind that it is about. */
export function runWhenServed(
  controller: Controller,
  kind: GroupVersionKind,
  cluster: ObservedCluster,
): WaitingController {
  let running: WorkQueue | undefined;
  const { client, host, signal } = cluster;
  const looking = new WorkQueue({
    host,
    async work() {
      if (running !== undefined) return undefined;
      const kinds = await client.kinds({ refresh: true, signal });
      const isServed = kinds.some((each) => each.kind === kind.kind && each.group === kind.group);
      if (isServed && !signal.aborted) running = runController(controller, cluster);
      return undefined;
    },
    onError: (_key, error) => {
      if (!signal.aborted) host.logError(controller.name, error);
    },
  });
  cluster.objects(definitions).onChange(() => looking.add(""));
  looking.add("");
  looking.start();
  return {
    async stop() {
      await looking.stop();
      await running?.stop();
    },
  };
}
