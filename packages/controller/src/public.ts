/** `slipway/controller`: the loop of an operator, on any `KubeClient`. */
import type { GroupVersionKind, KubeClient, KubernetesObject, NamespacedName } from "@slipway/objects";
import { abortScope } from "@slipway/objects/cluster";
import { CachedClient } from "./cached-client.ts";
import { type ControllerHost, hostWithTimers } from "./controller-host.ts";
import type { InformerStore } from "./informer-store.ts";
import { runAsLeader } from "./leader-election.ts";
import { controllerOf } from "./owners.ts";
import { runController } from "./run-controller.ts";

export { controllerRef } from "./owners.ts";

/** A controller's view of the cluster. Reads come from watches, and its own writes show in them at once. */
export interface ControllerCluster
  extends Pick<CachedClient, "client" | "signal" | "create" | "patch" | "writeStatus" | "delete" | "recordEvent"> {
  /** The objects of a watched kind. They are shared, so do not change them. */
  objects(kind: GroupVersionKind): Pick<InformerStore, "get" | "in" | "all">;
}

export interface Controller {
  /** Its name in logs, and its field manager. */
  readonly name: string;
  /** The kind whose objects are reconciled. */
  readonly kind: GroupVersionKind;
  /** The kinds of their children. A change of a child reconciles the owner in its {@link controllerRef}. @default none */
  readonly owns?: readonly GroupVersionKind[] | undefined;
  /** Other kinds that it reads, each with the objects that a change concerns. @default none */
  readonly watches?:
    | readonly {
        readonly kind: GroupVersionKind;
        readonly mapToKeys: (changed: KubernetesObject, cluster: ControllerCluster) => readonly NamespacedName[];
      }[]
    | undefined;
  /**
   * Moves one object a step toward its desired state. It runs again after every change, and with backoff if it throws.
   * It is not called for an object that is gone: use owner references or a finalizer to clean up.
   *
   * @returns the milliseconds after which to run again without a change, if any
   */
  // biome-ignore lint/suspicious/noConfusingVoidType: most functions return nothing
  reconcile(object: KubernetesObject, cluster: ControllerCluster): Promise<number | void>;
}

export interface StartControllerOptions {
  readonly client: KubeClient;
  /** Runs the controller only while this process holds that Lease. @default it runs at once */
  readonly lease?: NamespacedName | undefined;
  /** For retries, Events and the Lease. A test cluster's `clock` fits. @default the machine's */
  readonly clock?: Pick<ControllerHost, "now" | "after"> | undefined;
  /** Is told what has failed, except for lost races and refusals by admission. The work is retried in any case. */
  readonly onError: (what: string, error: unknown) => void;
}

export interface RunningController extends AsyncDisposable {
  /** Ends the watches, waits for the work in progress and releases the Lease. */
  stop(): Promise<void>;
}

/** Runs a controller until it is stopped. Reconciling starts once all its kinds have been read. */
export function startController(controller: Controller, options: StartControllerOptions): RunningController {
  const { client, lease, clock, onError: logError } = options;
  const { now, after } = clock ?? hostWithTimers({ now: () => new Date(), logError });
  const host = { now, after, logError };
  const start = (): AsyncDisposable => run(controller, client, host);
  const identity = `${controller.name}_${crypto.randomUUID()}`;
  const running = lease === undefined ? start() : runAsLeader(start, { client, host, lease, identity });
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= Promise.resolve(running[Symbol.asyncDispose]());
    return stopped;
  };
  return { stop, [Symbol.asyncDispose]: stop };
}

function run(controller: Controller, client: KubeClient, host: ControllerHost): AsyncDisposable {
  const { name, kind, owns = [], watches = [] } = controller;
  const { signal, end } = abortScope(undefined);
  const cluster = new CachedClient({ client, host, signal, fieldManager: name });
  const ownerKeys = (child: KubernetesObject): NamespacedName[] => {
    const owner = controllerOf(child);
    if (owner?.kind !== kind.kind) return [];
    // The owner may be cluster-scoped.
    return [child.metadata.namespace ?? "", ""].map((namespace) => ({ namespace, name: owner.name }));
  };
  const queue = runController(
    {
      name,
      watches: [{ kind }, ...owns.map((child) => ({ kind: child, mapToKeys: ownerKeys })), ...watches],
      async reconcile(key) {
        const object = cluster.objects(kind).get(key.namespace, key.name);
        return (object && (await controller.reconcile(object, cluster))) ?? undefined;
      },
    },
    cluster,
  );
  return {
    async [Symbol.asyncDispose]() {
      end();
      await Promise.all([queue.stop(), cluster.ended()]);
    },
  };
}
