import type { CachedClient } from "@slipway/controller";
import { type Condition, conditionOf, formatTime, type KubernetesObject } from "@slipway/objects";

/** Sets one status condition of a cluster-scoped object by server-side apply, unless it is up to date. */
export async function applyCondition(
  { client, host, signal }: CachedClient,
  object: KubernetesObject,
  condition: Condition,
  fieldManager: string,
): Promise<undefined> {
  const present = conditionOf(object, condition.type);
  if (present?.status === condition.status && present.message === condition.message) return;
  const { apiVersion, kind, metadata } = object;
  const conditions = [{ ...condition, lastTransitionTime: formatTime(host.now()) }];
  const applied = { apiVersion, kind, metadata: { name: metadata.name }, status: { conditions } };
  await client.apply(applied, { fieldManager, force: true, subresource: "status", signal });
}
