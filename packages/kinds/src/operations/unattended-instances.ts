/** Finds out why nothing acts on an instance. Its own status cannot say so, because only the controller writes it. */
import { customResourceDefinitions } from "@slipway/controller/kinds";
import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { isKindAbsent, refOf } from "@slipway/objects/cluster";
import { crdLabel, instancesServedBy } from "../definition/instance-crd.ts";
import { kindDefinitionKind } from "../definition/kind-definition.ts";
import { isControllerRunning } from "./await-controller.ts";

/** Says why nothing acts on an instance. Resolves to `undefined` if the object is no instance, or the controller looks after it. */
export async function explainUnattendedInstance(
  object: KubernetesObject,
  client: KubeClient,
  now: Date,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { group, kind } = refOf(object);
  const served = (await client.kinds({ signal })).find((each) => each.group === group && each.kind === kind);
  const place = { namespace: "", name: `${served?.resource}.${group}` };
  const crd = await client.get({ ...customResourceDefinitions, ...place }, { signal });
  if (crd?.metadata.labels?.[crdLabel] === undefined) return undefined;
  if ((await client.get({ ...kindDefinitionKind, ...place }, { signal })) === undefined)
    return `the kind ${kind} is not published, so nothing acts on this instance. Run slipway apply on its module.`;
  if (await isControllerRunning(client, now, signal)) return undefined;
  return "no controller is running, so nothing acts on this instance. Run: slipway doctor";
}

/** The names of the kinds that have instances, but no definition. A deleted kind's CRD still accepts orders. */
export async function findUnpublishedKinds(client: KubeClient): Promise<string[]> {
  const definitions = (await client.listMetadata(kindDefinitionKind)).items;
  const published = new Set(definitions.map(({ metadata }) => metadata.name));
  const crds = (await client.list(customResourceDefinitions, { labelSelector: crdLabel })).items;
  const names: string[] = [];
  for (const crd of crds.filter(({ metadata }) => !published.has(metadata.name))) {
    const { items } = await client
      .listMetadata(instancesServedBy(crd).kind)
      .catch((error: unknown) => (isKindAbsent(error) ? { items: [] } : Promise.reject(error)));
    if (items.length > 0) names.push(crd.metadata.name ?? "");
  }
  return names;
}
