import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { definitionStatusOf } from "../definition/definition-status.ts";
import { type KindDefinition, kindDefinitionKind } from "../definition/kind-definition.ts";
import { schedule } from "../release/decide/schedule.ts";
import { type RolloutInstance, rolloutInstanceOf } from "../release/stored/instance.ts";
import type { KindFacts } from "../release/stored/kind.ts";
import { groupLinkedKinds, nameOfDefinition } from "../release/stored/links.ts";
import { type KindStatus, kindStatusOf } from "../release/view/kind-status.ts";
import { assertKindsServed } from "./await-controller.ts";
import { findRelease } from "./find-definition.ts";
import { unlessUnreadable } from "./read-linked.ts";
import { readStoredRevisions } from "./read-revisions.ts";

/** The status of every kind, without the revisions that nothing uses. */
export async function readKinds(client: KubeClient, signal: AbortSignal): Promise<readonly KindStatus[]> {
  await assertKindsServed(client, signal);
  const definitions = (await client.list(kindDefinitionKind, { signal })).items as readonly KindDefinition[];
  const kinds: KindStatus[] = [];
  for (const linked of groupLinkedKinds(definitions))
    kinds.push(...(await readStatuses(linked, linked, client, signal)));
  return definitions.flatMap((each) => kinds.filter(({ name }) => name === nameOfDefinition(each)));
}

export async function readKind(name: string, client: KubeClient, signal: AbortSignal): Promise<KindStatus> {
  const { definition, linked } = await findRelease(name, {}, client, signal);
  // Revisions hold code, so somebody on call may not be allowed to read them.
  const revisions = await readStoredRevisions(nameOfDefinition(definition), { client, signal }).catch(unlessUnreadable);
  const [status] = await readStatuses([definition], linked, client, signal, revisions);
  return status as KindStatus; // the definition is among the linked ones
}

/** Runs the scheduler on some linked kinds. The user has to be allowed to list the instances of the `wanted` ones only. */
async function readStatuses(
  wanted: readonly KindDefinition[],
  linked: readonly KindDefinition[],
  client: KubeClient,
  signal: AbortSignal,
  revisions: readonly KubernetesObject[] = [],
): Promise<readonly KindStatus[]> {
  const facts: KindFacts[] = [];
  for (const definition of linked) {
    const reading = readServedInstances(definition, client, signal);
    const instances = await (wanted.includes(definition) ? reading : reading.catch(unlessUnreadable));
    facts.push({ definition, instances: instances ?? [] });
  }
  const stored = revisions.map(({ metadata }) => ({ name: metadata.name ?? "", created: metadata.creationTimestamp }));
  // Neither the waves nor who is left out depend on the time.
  return schedule(facts, { nowMs: 0 }).flatMap((scheduled) =>
    scheduled.release.kinds
      .filter(({ definition }) => wanted.includes(definition))
      .map((kind) => kindStatusOf(kind, scheduled, stored)),
  );
}

/** Lists a kind's instances in the version that the cluster serves, because a refused definition may name another. */
export async function readServedInstances(
  definition: KindDefinition,
  client: KubeClient,
  signal?: AbortSignal,
): Promise<readonly RolloutInstance[]> {
  const { group, kind } = definition.spec;
  if (definitionStatusOf(definition).revision === undefined) return [];
  const served = (await client.kinds({ signal })).find((each) => each.group === group && each.kind === kind);
  return served === undefined ? [] : (await client.list(served, { signal })).items.map(rolloutInstanceOf);
}
