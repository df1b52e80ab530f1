/**
 * A kind's roles may be deleted before its definition. The controller keeps a copy of its rights on the instances, so that
 * it can still let them and the definition go. Kubernetes lets it grant only what it already has.
 */
import { type CachedClient, hasReason } from "@slipway/controller";
import { customResourceDefinitions } from "@slipway/controller/kinds";
import { refOf } from "@slipway/objects/cluster";
import { retainedRights } from "../../author/rbac.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { controllerFieldManager } from "../../definition/names.ts";

export class RetainedRights {
  readonly #cluster: CachedClient;
  /** By definition, the uid of the CRD whose copy is known to exist. */
  readonly #retained = new Map<string, string>();

  constructor(cluster: CachedClient) {
    this.#cluster = cluster;
  }

  /** Creates the copy, which goes with the kind's CRD. The controller's role of version 0.1 may not allow that. */
  async ensure(definition: KindDefinition): Promise<void> {
    const { client, signal } = this.#cluster;
    const name = definition.metadata.name ?? "";
    const crd = this.#cluster.objects(customResourceDefinitions).get("", name);
    const uid = crd?.metadata.uid;
    if (crd === undefined || uid === undefined || this.#retained.get(name) === uid) return;
    const ownerReferences = [{ apiVersion: crd.apiVersion, kind: crd.kind, name, uid }];
    try {
      for (const wanted of retainedRights(definition)) {
        const body = { ...wanted, metadata: { ...wanted.metadata, ownerReferences } };
        const present =
          (await client.get(refOf(wanted), { signal })) ??
          (await client.create(body, { fieldManager: controllerFieldManager, signal }));
        // The copy for an earlier CRD or definition of this name is about to be collected.
        if (present.metadata.ownerReferences?.some((owner) => owner.uid !== uid)) return;
      }
      this.#retained.set(name, uid);
    } catch (error) {
      if (!hasReason(error, "Forbidden")) throw error;
    }
  }

  /** Has Kubernetes collect the copy, by giving it to the definition that has just been let go. */
  async discard(definition: KindDefinition): Promise<void> {
    const { client, signal } = this.#cluster;
    const {
      apiVersion,
      kind,
      metadata: { name = "", uid },
    } = definition;
    const patch = [{ op: "add", path: "/metadata/ownerReferences", value: [{ apiVersion, kind, name, uid }] }] as const;
    this.#retained.delete(name);
    for (const copy of retainedRights(definition)) {
      await client
        .patch(refOf(copy), patch, { fieldManager: controllerFieldManager, signal })
        .catch((error: unknown) => {
          if (!hasReason(error, "NotFound") && !hasReason(error, "Forbidden")) throw error;
        });
    }
  }
}
