import { controllerLease, kindDefinitionKind } from "@slipway/kinds/definitions";
import { hasLeader } from "@slipway/kinds/operations";
import type { KubeClient } from "@slipway/objects";
import { ifAllowed } from "./events.ts";

const leaseRef = { group: "coordination.k8s.io", version: "v1", kind: "Lease", ...controllerLease };

/** Whether the cluster has kinds and no controller for them. It is `false` for a user who may not read the Lease. */
export async function isControllerAbsent(client: KubeClient, signal: AbortSignal): Promise<boolean> {
  if (!(await client.kinds({ signal })).some(({ group }) => group === kindDefinitionKind.group)) return false;
  const lease = await ifAllowed(client.get(leaseRef, { signal }));
  if (lease === null || hasLeader(lease, new Date())) return false;
  return (await ifAllowed(client.listMetadata(kindDefinitionKind, { signal })))?.items.length !== 0;
}
