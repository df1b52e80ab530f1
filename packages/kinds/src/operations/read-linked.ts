/** Reads linked kinds with a user's rights, so that a command can see their trees. */
import { hasReason } from "@slipway/controller";
import type { KubeClient } from "@slipway/objects";
import { isKindAbsent } from "@slipway/objects/cluster";
import { statusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { type RolloutInstance, rolloutInstanceOf } from "../rollout-model/instance.ts";
import { rolloutOf } from "../rollout-model/phase.ts";
import type { LinkedKind } from "../rollout-model/release/releases.ts";

export async function readLinked(
  linked: readonly KindDefinition[],
  client: Pick<KubeClient, "list">,
  signal: AbortSignal,
): Promise<readonly LinkedKind[]> {
  const kinds: LinkedKind[] = [];
  for (const definition of linked)
    kinds.push({ definition, rollout: rolloutOf(definition, await readInstances(definition, client, signal)) });
  return kinds;
}

/** A kind that is not served, or that the user may not list, has none. */
export async function readInstances(
  definition: KindDefinition | undefined,
  client: Pick<KubeClient, "list">,
  signal: AbortSignal,
): Promise<readonly RolloutInstance[]> {
  if (definition === undefined || statusOf(definition).revision === undefined) return [];
  const { group, version, kind } = definition.spec;
  const listed = await client.list({ group, version, kind }, { signal }).catch(unlessUnreadable);
  return listed?.items.map(rolloutInstanceOf) ?? [];
}

export function unlessUnreadable(error: unknown): undefined {
  if (hasReason(error, "Forbidden") || isKindAbsent(error)) return undefined;
  throw error;
}
