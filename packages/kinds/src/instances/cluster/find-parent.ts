import type { Parent } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { hashOf } from "../../definition/hash.ts";
import { type KindDefinition, kindDefinitionKind } from "../../definition/kind-definition.ts";
import { formatKey, instanceLabel, kindLabel } from "../../definition/names.ts";
import { isWantedBy } from "../../record/children.ts";
import { instanceAsParent, instanceIdOf } from "../../record/parent.ts";
import type { RunningKindOptions } from "../cache/running-kind.ts";

type Access = Pick<RunningKindOptions, "client" | "signal">;

/** Names the other instance that has an object as its child. */
export async function describeOtherParent(
  object: KubernetesObject,
  parent: Parent,
  options: Access,
): Promise<string | undefined> {
  if (object.metadata.labels?.[instanceLabel] === parent.labels[instanceLabel]) return undefined;
  const other = (await findParent(object, options))?.object;
  if (other === undefined || !isWantedBy(other, object)) return undefined;
  return `${formatReference(refOf(object))}: it is a child of ${other.kind} ${formatKey(other.metadata)}.`;
}

/** Finds the instance that lists an object as its child, or else the one that its labels name. A kept or cluster-scoped child has no owner reference. */
export async function findParent(object: KubernetesObject, options: Access): Promise<Parent | undefined> {
  const { client, signal } = options;
  const { labels = {} } = object.metadata;
  if (labels[instanceLabel] === undefined) return undefined;
  for (const { metadata, spec } of (await client.list(kindDefinitionKind, { signal })).items as KindDefinition[]) {
    const { name = "" } = metadata;
    if (hashOf(name) !== labels[kindLabel]) continue;
    const { group, version, kind, scope } = spec;
    const namespace = scope === "Cluster" ? undefined : object.metadata.namespace;
    const isNamed = (each: KubernetesObject): boolean => instanceIdOf(each.metadata, name) === labels[instanceLabel];
    // A kind may have thousands of instances, so the others lose their content as each page arrives.
    const reduce = (each: KubernetesObject): KubernetesObject =>
      isNamed(each) || isWantedBy(each, object) ? each : { apiVersion: each.apiVersion, kind, metadata: {} };
    const { items } = await client.list({ group, version, kind }, { namespace, signal, reduce });
    const found = items.find((each) => isWantedBy(each, object)) ?? items.find(isNamed);
    return found && instanceAsParent(found, name);
  }
  return undefined;
}
