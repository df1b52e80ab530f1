import type { Parent } from "@slipway/deploy/engine";
import type { ApiResource, GroupKind, KubeClient, KubernetesObject } from "@slipway/objects";
import { hasStatusCode } from "@slipway/objects/facts";
import { generatedSecretLabel, instanceLabel, kindLabel } from "../../definition/names.ts";

/**
 * Lists from the cluster what a `ChildCache` holds for some instances of a kind: their children and generated Secrets.
 *
 * @param onForbidden is told of a resource that may not be listed, which is otherwise an error
 */
export async function listObjectsOfInstances(
  parents: readonly Parent[],
  resources: readonly ApiResource[],
  client: KubeClient,
  signal: AbortSignal,
  onForbidden?: (resource: GroupKind, error: unknown) => void,
): Promise<readonly KubernetesObject[]> {
  const namespaces = new Set(parents.map(({ object }) => object.metadata.namespace));
  const [namespace] = namespaces.size === 1 ? namespaces : [];
  const ids = parents.map(({ labels }) => labels[instanceLabel]);
  const ofKind = `${kindLabel}=${parents[0]?.labels[kindLabel]}`;
  const isAmong = ids.length === 1 ? `=${ids}` : ` in (${ids})`;
  const children = `${ofKind},${instanceLabel}${isAmong}`;
  const generated = `${ofKind},${generatedSecretLabel}${isAmong},!${instanceLabel}`;
  const lists = resources.flatMap(({ group, version, kind, namespaced }) => {
    const selectors = group === "" && kind === "Secret" ? [children, generated] : [children];
    return selectors.map((labelSelector) =>
      client
        .list({ group, version, kind }, { namespace: namespaced ? namespace : undefined, labelSelector, signal })
        .catch((error: unknown) => {
          if (onForbidden === undefined || !hasStatusCode(error, 403)) throw error;
          onForbidden({ group, kind }, error);
          return { items: [] };
        }),
    );
  });
  return (await Promise.all(lists)).flatMap(({ items }) => items);
}
