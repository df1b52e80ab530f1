/**
 * A deleted definition stays until its instances are gone, because nothing else could finalize them. It works as before meanwhile,
 * because Kubernetes cannot take back a deletion that was a mistake.
 */
import { type CachedClient, hasReason } from "@slipway/controller";
import { customResourceDefinitions } from "@slipway/controller/kinds";
import type { KubernetesObject } from "@slipway/objects";
import { isKindAbsent } from "@slipway/objects/cluster";
import { instancesServedBy } from "../../definition/instance-crd.ts";
import { type KindDefinition, kindDefinitionKind } from "../../definition/kind-definition.ts";
import { formatKey, listSome } from "../../definition/names.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../../definition/outcome.ts";
import { setFinalizer } from "../../instances/conditions.ts";
import { storedRevisions } from "../revisions.ts";

const instancesFinalizer = "slipway/instances";

/** Adds the finalizer, unless the definition is being deleted already. */
export async function protectDefinition(found: KubernetesObject, cluster: CachedClient): Promise<KindDefinition> {
  const { client, signal } = cluster;
  const isDeleted = found.metadata.deletionTimestamp !== undefined;
  const definition = isDeleted ? found : await setFinalizer(found, instancesFinalizer, true, client, { signal });
  cluster.objects(kindDefinitionKind).wrote(definition);
  return definition as KindDefinition; // its CRD has validated it
}

/**
 * Lets a deleted definition go once it has no instances. Its revisions go with it, and its CRD stays.
 *
 * @param cached the keys of the instances that a working watch shows. Only the server can say that there are none.
 * @returns what keeps it, if anything does
 */
export async function finalizeDefinition(
  definition: KindDefinition,
  cached: readonly string[],
  cluster: CachedClient,
): Promise<ReconcileOutcome | undefined> {
  const { client, signal } = cluster;
  if (cached.length > 0) return waitingFor(cached);
  const crd = cluster.objects(customResourceDefinitions).get("", definition.metadata.name ?? "");
  try {
    const instances =
      crd === undefined ? [] : (await client.listMetadata(instancesServedBy(crd).kind, { signal })).items;
    if (instances.length > 0) return waitingFor(instances.map(({ metadata }) => formatKey(metadata)));
  } catch (error) {
    if (hasReason(error, "Forbidden")) {
      const remedy = "Apply the kind's roles again, and delete them after the definition.";
      return stalled("NotAllowed", `its instances cannot be counted: ${(error as Error).message}. ${remedy}`); // checked
    }
    if (!isKindAbsent(error)) throw error;
  }
  for (const revision of storedRevisions(definition.metadata.name ?? "", cluster)) {
    // The definition may be gone already. A revision without owners then comes from a restore.
    if (revision.metadata.ownerReferences !== undefined) await cluster.delete(revision);
  }
  await setFinalizer(definition, instancesFinalizer, false, client, { signal });
  return undefined;
}

function waitingFor(instances: readonly string[]): ReconcileOutcome {
  return reconciling(
    "Deleting",
    `it is deleted, and works as before until its instances are gone: ${listSome(instances.toSorted())}`,
  );
}

/** What a definition reports. A deletion can last for months, so it must not hide a rollout or refused code. */
export function outcomeWithDeletion(
  outcome: ReconcileOutcome,
  deletion: ReconcileOutcome | undefined,
): ReconcileOutcome {
  const isIdle = outcome.state === "ready" || outcome.reason === "NotAllowed";
  return deletion !== undefined && isIdle ? deletion : outcome;
}
