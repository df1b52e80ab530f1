import type { Parent } from "@slipway/deploy/reconcile";
import type { ApiResource, KubeClient, KubernetesObject } from "@slipway/objects";
import { instanceLabel, kindLabel, secretLabel } from "../../../definition/names.ts";

/** Lists from the cluster what a `ChildCache` holds for one instance: the objects with its labels, and its generated Secret. */
export async function listObjectsOf(
  { labels, object }: Parent,
  resources: readonly ApiResource[],
  client: KubeClient,
  signal: AbortSignal,
): Promise<readonly KubernetesObject[]> {
  const { namespace } = object.metadata;
  const [ofKind, id] = [`${kindLabel}=${labels[kindLabel]}`, labels[instanceLabel]];
  const children = `${ofKind},${instanceLabel}=${id}`;
  const generated = `${ofKind},${secretLabel}=${id},!${instanceLabel}`;
  const lists = resources
    .filter(({ namespaced }) => namespaced || namespace === undefined)
    .flatMap(({ group, version, kind }) => {
      const selectors = group === "" && kind === "Secret" ? [children, generated] : [children];
      return selectors.map((labelSelector) =>
        client.list({ group, version, kind }, { namespace, labelSelector, signal }),
      );
    });
  return (await Promise.all(lists)).flatMap(({ items }) => items);
}
