import type { GroupVersionKind, KubeClient, KubernetesObject } from "@slipway/objects";
import { formatTime, objectsAt, textAt } from "@slipway/objects";
import { followObjects } from "@slipway/objects/cluster";
import type { ServerHost } from "../../generic/host.ts";
import type { ServedKind } from "../../generic/kinds/kind.ts";
import type { Caller } from "../../generic/kinds/objects.ts";
import { deleteAllObjects, type ServedObjects } from "./delete-objects.ts";
import { type NamespaceRemains, remainingConditions } from "./namespace-conditions.ts";
import { ignoreNotFound, untilDone } from "./retry.ts";

export interface NamespaceControllerOptions {
  readonly client: KubeClient;
  readonly server: ServedObjects;
  /** The caller that deletes the contents. Its signal stops the controller. */
  readonly caller: Caller;
  /** Finalizes a namespace once it is empty. */
  readonly finalize: (name: string) => Promise<void>;
  readonly host: Pick<ServerHost, "logError" | "now">;
}

const namespaceKind: GroupVersionKind = { group: "", version: "v1", kind: "Namespace" };

/**
 * Deletes the contents of a terminating namespace, then the namespace itself. Runs until the signal aborts.
 *
 * @see Kubernetes, kube-controller-manager's namespace controller
 */
export async function runNamespaceController(options: NamespaceControllerOptions): Promise<void> {
  const { client, host, caller } = options;
  const ending = new Set<string>();
  const changed = (namespace: KubernetesObject): void => {
    const { name = "" } = namespace.metadata;
    if (!isTerminating(namespace) || ending.has(name)) return;
    ending.add(name);
    void endNamespace(name, options).finally(() => ending.delete(name));
  };
  await followObjects(
    client,
    namespaceKind,
    { changed, deleted: () => {} },
    { signal: caller.signal, onError: (error) => host.logError("namespace controller", error) },
  );
}

function isTerminating(namespace: KubernetesObject): boolean {
  return namespace.metadata.deletionTimestamp !== undefined && textAt(namespace, "status", "phase") === "Terminating";
}

async function endNamespace(name: string, options: NamespaceControllerOptions): Promise<void> {
  const { host, caller } = options;
  const isOver = async (): Promise<boolean> => {
    // Another client may have finalized the namespace, and a new one may have the same name.
    const present = await options.client.get({ ...namespaceKind, namespace: "", name });
    if (present === undefined || !isTerminating(present)) return true;
    const remains = await deleteContents(name, options);
    if (remains.objects.size > 0 || remains.failures.length > 0) {
      await tell(name, remains, options).catch(ignoreNotFound);
      return false;
    }
    await options.finalize(name).catch(ignoreNotFound);
    return true;
  };
  await untilDone(`namespace ${name}: contents cannot be deleted yet`, isOver, { host, signal: caller.signal });
}

/**
 * Deletes everything in the namespace. Pods go first, because they may need other objects until they terminate. A
 * failure on any other resource does not block the rest.
 */
async function deleteContents(
  namespace: string,
  { server, caller, host }: NamespaceControllerOptions,
): Promise<NamespaceRemains> {
  // All versions of a kind share their objects. Prefer the storage version, which needs no conversion webhook.
  const isStored = ({ version, storageVersion }: ServedKind): number => Number(version === storageVersion);
  const sorted = server.catalog.kinds.toSorted((a, b) => isStored(a) - isStored(b));
  const kinds = new Map(sorted.map((kind) => [`${kind.names.plural}.${kind.group}`, kind]));
  const objects = new Map<string, readonly KubernetesObject[]>();
  const failures: string[] = [];
  const deleteOne = async (resource: string, kind: ServedKind): Promise<void> => {
    if (!kind.namespaced || !kind.verbs.includes("list") || !kind.verbs.includes("delete")) return;
    try {
      const left = await deleteAllObjects(caller, { ...server, kind }, namespace);
      if (left.length > 0) objects.set(resource, left);
    } catch (error) {
      if (caller.signal.aborted) throw error;
      host.logError(`namespace ${namespace}: ${resource} cannot be deleted yet`, error);
      failures.push(error instanceof Error ? error.message : String(error));
    }
  };
  const pods = kinds.get("pods.");
  if (pods !== undefined) await deleteOne("pods.", pods);
  kinds.delete("pods.");
  if (objects.size === 0) await Promise.all([...kinds].map(([resource, kind]) => deleteOne(resource, kind)));
  return { objects, failures };
}

async function tell(name: string, remains: NamespaceRemains, options: NamespaceControllerOptions): Promise<void> {
  const { client, host, caller } = options;
  const ref = { ...namespaceKind, namespace: "", name };
  const present = await client.get(ref);
  const before = objectsAt(present, "status", "conditions");
  const value = remainingConditions(remains, before, formatTime(host.now()));
  await client.patch({ ...ref, subresource: "status" }, [{ op: "add", path: "/status/conditions", value }], {
    fieldManager: "kube-controller-manager",
    signal: caller.signal,
  });
}
