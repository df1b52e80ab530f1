/** Reads linked kinds with a user's rights, so that a command can see their trees. */
import { hasReason } from "@slipway/controller";
import { type KubeClient, type KubernetesObject, objectsAt } from "@slipway/objects";
import { isKindAbsent } from "@slipway/objects/cluster";
import { definitionStatusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { Forest, type Member } from "../release/decide/trees.ts";
import { type RolloutInstance, rolloutInstanceOf } from "../release/stored/instance.ts";
import { type KindFacts, kindsOf } from "../release/stored/kind.ts";

/** The instances of all these kinds as the members of their trees, outer kinds first. */
export async function readMembers(
  linked: readonly KindDefinition[],
  client: Pick<KubeClient, "list">,
  signal: AbortSignal,
): Promise<readonly Member[]> {
  const facts: KindFacts[] = [];
  for (const definition of linked)
    facts.push({ definition, instances: await readInstances(definition, client, signal) });
  const kinds = kindsOf(facts);
  const forest = new Forest(kinds);
  return kinds.toReversed().flatMap((kind) => forest.membersOf(kind));
}

/** Lists a kind's instances as a release sees them. A kind that is not served, or that the user may not list, has none. */
export async function readInstances(
  definition: KindDefinition | undefined,
  client: Pick<KubeClient, "list">,
  signal: AbortSignal,
): Promise<readonly RolloutInstance[]> {
  if (definition === undefined || definitionStatusOf(definition).revision === undefined) return [];
  const { group, version, kind } = definition.spec;
  const listed = await client.list({ group, version, kind }, { signal, reduce }).catch(unlessUnreadable);
  return listed?.items.map(rolloutInstanceOf) ?? [];
}

/** Drops who manages the fields of an instance's status, which no command asks. A list that is reduced is also read in pages. */
function reduce(instance: KubernetesObject): KubernetesObject {
  const managedFields = objectsAt(instance, "metadata", "managedFields").map((entry) =>
    entry.subresource === "status" ? { ...entry, fieldsV1: {} } : entry,
  );
  return { ...instance, metadata: { ...instance.metadata, managedFields } };
}

export function unlessUnreadable(error: unknown): undefined {
  if (hasReason(error, "Forbidden") || isKindAbsent(error)) return undefined;
  throw error;
}
