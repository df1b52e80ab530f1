import type { GroupVersionKind, KubeClient, KubernetesObject } from "@slipway/objects";
import { followObjects } from "@slipway/objects/cluster";
import type { ServerHost } from "../../generic/host.ts";

export interface FactsOptions {
  readonly client: KubeClient;
  readonly host: ServerHost;
  /** Ends the watches. */
  readonly signal: AbortSignal;
}

export type FindNamespace = (name: string) => Promise<KubernetesObject | undefined>;

const namespaceKind: GroupVersionKind = { group: "", version: "v1", kind: "Namespace" };

/** The namespaces of the cluster. Resolves when all are known. */
export async function followNamespaces({ client, host, signal }: FactsOptions): Promise<FindNamespace> {
  const namespaces = new Map<string, KubernetesObject>();
  await new Promise<void>((complete) => {
    const follower = {
      changed: (namespace: KubernetesObject) => void namespaces.set(namespace.metadata.name ?? "", namespace),
      deleted: (namespace: KubernetesObject) => void namespaces.delete(namespace.metadata.name ?? ""),
      complete,
    };
    const onError = (error: unknown): void => host.logError("watch of Namespaces", error);
    void followObjects(client, namespaceKind, follower, { signal, onError });
  });
  // A namespace that was just created may not be in the cache yet.
  return async (name) => namespaces.get(name) ?? client.get({ ...namespaceKind, namespace: "", name });
}
