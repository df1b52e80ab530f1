import type { ApiResource, KubeClient, LabelSelector, ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { ObjectSource } from "../../render/object-source.ts";
import { resourceName } from "../cache/resources.ts";

export interface ClusterAccess {
  readonly client: KubeClient;
  readonly kinds: readonly ApiResource[];
  readonly signal: AbortSignal;
  /** Called before each `lookup` or `list` is sent, so that a watch misses no change of its answer. */
  readonly onRead?: ((ref: ObjectRef, selector: LabelSelector | undefined) => void) | undefined;
}

/** Reads what a render asks for from a cluster. */
export function clusterObjectSource({ client, kinds, signal, onRead }: ClusterAccess): ObjectSource {
  const served = (name: string, version?: string): ApiResource | undefined => {
    const versions = kinds.filter((each) => resourceName(each) === name);
    return versions.find((each) => each.version === version) ?? versions[0];
  };
  return {
    scopeOf(name) {
      const resource = served(name);
      return resource === undefined ? "not served" : resource.namespaced ? "Namespaced" : "Cluster";
    },
    async find({ lookup, namespace, selector }, onBytes) {
      const { group, version, kind } = served(lookup.resource, lookup.version) as ApiResource; // only a served resource is selected
      const ref = { group, version, kind, namespace, name: lookup.name };
      onRead?.(ref, selector);
      if (selector === undefined) return [(await client.get(ref, { signal })) ?? []].flat();
      const options = { namespace, labelSelector: selector.text, onBytes, signal };
      return (await client.list({ group, version, kind }, options)).items;
    },
    async inVersion(child, version) {
      const ref = { ...refOf(child), version };
      const isServed = (each: ApiResource): boolean =>
        each.group === ref.group && each.kind === ref.kind && each.version === version;
      if (!kinds.some(isServed) && !(await client.kinds({ signal, refresh: true })).some(isServed)) return child;
      const converted = await client.get(ref, { signal });
      return converted?.metadata.uid === child.metadata.uid ? converted : undefined;
    },
  };
}
