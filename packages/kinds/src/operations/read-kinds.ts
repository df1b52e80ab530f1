/** Reads what `slipway kinds status` and `slipway doctor` show. */
import { hasReason } from "@slipway/controller";
import { controllerRevisions } from "@slipway/controller/kinds";
import { type KubeClient, type KubernetesObject, numberAt } from "@slipway/objects";
import { statusOf } from "../definition/definition-status.ts";
import { hashOf } from "../definition/hash.ts";
import { type KindDefinition, kindDefinitionKind, kindsNamespace } from "../definition/kind-definition.ts";
import { kindLabel } from "../definition/names.ts";
import { type RolloutInstance, rolloutInstanceOf } from "../release/stored/instance.ts";
import { type KindStatus, kindStatusOf } from "../release/view/kind-status.ts";
import { assertKindsServed } from "./await-controller.ts";
import { findRelease } from "./find-definition.ts";
import { readMembers } from "./read-linked.ts";

/** Every kind, without the revisions that nothing uses. */
export async function readKinds(client: KubeClient, signal: AbortSignal): Promise<readonly KindStatus[]> {
  await assertKindsServed(client, signal);
  const definitions = (await client.list(kindDefinitionKind, { signal })).items as readonly KindDefinition[];
  const kinds: KindStatus[] = [];
  for (const definition of definitions) kinds.push(await readKindStatus(definition, client, signal));
  return kinds;
}

export async function readKind(name: string, client: KubeClient, signal: AbortSignal): Promise<KindStatus> {
  const { definition, linked } = await findRelease(name, {}, client, signal);
  const labelSelector = `${kindLabel}=${hashOf(definition.metadata.name ?? "")}`;
  // Revisions hold code, so somebody on call may not be allowed to read them.
  const { items } = await client
    .list(controllerRevisions, { namespace: kindsNamespace, labelSelector, signal })
    .catch((error: unknown) => (hasReason(error, "Forbidden") ? { items: [] } : Promise.reject(error)));
  if (linked.length === 1) return readKindStatus(definition, client, signal, items);
  const own = (await readMembers(linked, client, signal))
    .filter(({ kind }) => kind.definition === definition)
    .map(({ instance, leftOut }) => {
      const isHeld = leftOut === "held" || leftOut === "skipped";
      return { ...instance, isHeld, isActive: instance.isActive && (isHeld || leftOut === undefined) };
    });
  return readKindStatus(definition, client, signal, items, own);
}

export async function readKindStatus(
  definition: KindDefinition,
  client: KubeClient,
  signal?: AbortSignal,
  revisions: readonly KubernetesObject[] = [],
  instances: readonly RolloutInstance[] = [],
): Promise<KindStatus> {
  const stored = revisions
    .toSorted((a, b) => (numberAt(a, "revision") ?? 0) - (numberAt(b, "revision") ?? 0))
    .map(({ metadata }) => ({ name: metadata.name ?? "", created: metadata.creationTimestamp }));
  const own = instances.length > 0 ? instances : await readServedInstances(definition, client, signal);
  return kindStatusOf(definition, own, stored);
}

/** A refused definition may name a version that is not served. */
export async function readServedInstances(
  definition: KindDefinition,
  client: KubeClient,
  signal: AbortSignal | undefined,
): Promise<readonly RolloutInstance[]> {
  const { group, kind } = definition.spec;
  if (statusOf(definition).revision === undefined) return [];
  const served = (await client.kinds({ signal })).find((each) => each.group === group && each.kind === kind);
  return served === undefined ? [] : (await client.list(served, { signal })).items.map(rolloutInstanceOf);
}
