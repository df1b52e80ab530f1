import { type Controller, keyOf } from "@slipway/controller";
import type { KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";

/** Creates objects of one kind at startup, and again when they are deleted. Changes that users make to them are kept. */
export function keepObjects(objects: readonly KubernetesObject[], fieldManager = "kube-apiserver"): Controller {
  const find = (namespace: string, name: string): KubernetesObject | undefined =>
    objects.find(({ metadata }) => (metadata.namespace ?? "") === namespace && metadata.name === name);
  return {
    name: "system-objects",
    watches: objects.slice(0, 1).map((object) => ({ kind: refOf(object) })),
    initialKeys: objects.map(keyOf),
    async reconcile({ namespace, name }, cluster) {
      const wanted = find(namespace, name);
      if (wanted === undefined || cluster.objects(refOf(wanted)).get(namespace, name) !== undefined) return undefined;
      await cluster.client.create(wanted, { fieldManager, signal: cluster.signal });
      return undefined;
    },
  };
}
