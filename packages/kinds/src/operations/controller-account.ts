import { hasReason } from "@slipway/controller";
import { leases } from "@slipway/controller/kinds";
import type { KubeClient } from "@slipway/objects";
import { pause } from "@slipway/objects/cluster";
import { controllerLease, controllerName } from "../definition/controller-objects.ts";
import { kindUser } from "../definition/kind-definition.ts";

/** The pauses between tries to act as the controller, because roles that were just created take a moment to apply. */
const pausesMs = [100, 400, 1_500, 0] as const;

/** Returns a client with only the rights of the controller's account, or `undefined` if the user may not act as it. */
export async function asControllerAccount(client: KubeClient, signal: AbortSignal): Promise<KubeClient | undefined> {
  const account = client.as({ name: kindUser(controllerName), groups: ["system:authenticated"] });
  for (const ms of pausesMs) {
    try {
      await account.get({ ...leases, ...controllerLease }, { signal });
      return account;
    } catch (error) {
      if (!hasReason(error, "Forbidden")) throw error;
    }
    await pause(ms, signal);
  }
  return undefined;
}
