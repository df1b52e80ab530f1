import type { Parent } from "@slipway/deploy/reconcile";
import { formatReference, type KubeClient, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { hashOf } from "../../../definition/hash.ts";
import { type KindDefinition, kindDefinitionKind } from "../../../definition/kind-definition.ts";
import { formatKey, instanceLabel, kindLabel } from "../../../definition/names.ts";
import { isWantedBy } from "./hand-down.ts";

/** Names the other instance that has an object as its child. A kept or cluster-scoped child has no owner reference to tell that. */
export async function describeHolder(
  object: KubernetesObject,
  parent: Parent,
  client: KubeClient,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { labels = {} } = object.metadata;
  if ([undefined, parent.labels[instanceLabel]].includes(labels[instanceLabel])) return undefined;
  for (const { metadata, spec } of (await client.list(kindDefinitionKind, { signal })).items as KindDefinition[]) {
    if (hashOf(metadata.name ?? "") !== labels[kindLabel]) continue;
    const { group, version, kind, scope } = spec;
    const namespace = scope === "Cluster" ? undefined : object.metadata.namespace;
    const { items } = await client.list({ group, version, kind }, { namespace, signal });
    const holder = items.find((each) => isWantedBy(each, object));
    if (holder !== undefined)
      return `${formatReference(refOf(object))}: it is a child of ${kind} ${formatKey(holder.metadata)}.`;
  }
  return undefined;
}
