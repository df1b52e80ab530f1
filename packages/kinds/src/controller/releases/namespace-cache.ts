import { CachedClient, type InformerStore } from "@slipway/controller";
import { namespaces } from "@slipway/controller/kinds";
import type { KubernetesObject } from "@slipway/objects";
import { controllerFieldManager } from "../../definition/names.ts";
import type { FindNamespace } from "../../release/stored/calendar.ts";
import { windowAnnotation } from "../../release/stored/maintenance-window.ts";

/** The labels and maintenance windows of all Namespaces. */
export class NamespaceCache {
  readonly #cluster: CachedClient;
  readonly store: InformerStore;
  readonly find: FindNamespace = (name) => this.store.get("", name)?.metadata;

  constructor({ client, host, signal }: CachedClient) {
    // The roles of early versions do not allow this watch. A rollout that needs it says so.
    const quiet = { ...host, logError: () => {} };
    this.#cluster = new CachedClient({
      client,
      host: quiet,
      signal,
      fieldManager: controllerFieldManager,
      transform: reduce,
    });
    this.store = this.#cluster.objects(namespaces);
  }

  ended(): Promise<void> {
    return this.#cluster.ended();
  }
}

function reduce({ apiVersion, kind, metadata }: KubernetesObject): KubernetesObject {
  const { managedFields: _, annotations, ...kept } = metadata;
  const window = annotations?.[windowAnnotation];
  return {
    apiVersion,
    kind,
    metadata: { ...kept, annotations: window === undefined ? {} : { [windowAnnotation]: window } },
  };
}
