/**
 * Keeps a pass from taking orphans back. A pass may not know yet that its instance was deleted with `--cascade=orphan`.
 * If it gave an orphan its owner back, Kubernetes would delete that orphan.
 */
import { hasReason } from "@slipway/controller";
import { ApiStatusError, failure, type KubeClient, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isOwnedBy } from "@slipway/objects/facts";
import type { RunningKind } from "../cache/running-kind.ts";

/** How often an apply is tried with a precondition. The next has none, so that a child whose status keeps changing is written too. */
const conditionalTries = 3;

/** Asks the cluster, and not the cache, whether an instance is gone or is being deleted. */
export async function isInstanceDeleted(instance: KubernetesObject, { options }: RunningKind): Promise<boolean> {
  const present = await options.client.get(refOf(instance), { signal: options.signal });
  return present?.metadata.uid !== instance.metadata.uid || present?.metadata.deletionTimestamp !== undefined;
}

/** Rejects with a conflict if the instance was deleted after the pass read it. */
export async function confirmInstanceUndeleted(instance: KubernetesObject, kind: RunningKind): Promise<void> {
  if (instance.metadata.deletionTimestamp === undefined && (await isInstanceDeleted(instance, kind)))
    throw new ApiStatusError(failure("Conflict", "the instance has been deleted since it was read"));
}

/** A client whose apply of this child fails with a conflict if the child is an orphan, or has become one since it was read. */
export function orphanSparingClient(
  client: KubeClient,
  child: KubernetesObject,
  instance: KubernetesObject,
  kind: RunningKind,
): KubeClient {
  return {
    ...client,
    async apply(body, options) {
      if (!isOwnedBy(instance, body)) return client.apply(body, options);
      for (let [live, tries] = [child, 0]; ; tries++) {
        if (!isOwnedBy(instance, live)) await confirmInstanceUndeleted(instance, kind);
        if (tries === conditionalTries) return client.apply(body, options);
        const { uid, resourceVersion } = live.metadata;
        try {
          return await client.apply({ ...body, metadata: { ...body.metadata, resourceVersion } }, options);
        } catch (error) {
          const now = hasReason(error, "Conflict") && (await client.get(refOf(body), { signal: options.signal }));
          if (!now || now.metadata.uid !== uid || now.metadata.resourceVersion === resourceVersion) throw error;
          live = now;
        }
      }
    },
  };
}
