import { kindDefinitionKind } from "@slipway/kinds/definitions";
import { isControllerRunning } from "@slipway/kinds/operations";
import type { KubeClient } from "@slipway/objects";
import { ifAllowed } from "./events.ts";

/** Whether the cluster has kinds and no controller for them. It is `false` for a user who may not read the Lease. */
export async function isControllerAbsent(client: KubeClient, signal: AbortSignal): Promise<boolean> {
  if (!(await client.kinds({ signal })).some(({ group }) => group === kindDefinitionKind.group)) return false;
  if (await isControllerRunning(client, new Date(), signal)) return false;
  return (await ifAllowed(client.listMetadata(kindDefinitionKind, { signal })))?.items.length !== 0;
}
