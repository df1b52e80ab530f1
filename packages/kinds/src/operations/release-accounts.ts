import type { KubeClient } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch } from "@slipway/objects/facts";
import { accounts, finalizersOf, isHeld } from "../definition/held-rights.ts";
import { kindsNamespace } from "../definition/kind-definition.ts";

/**
 * Lets go of the kinds' accounts, which would hold up the deletion of their namespace once the controller is uninstalled. The
 * roles stay held for the delete hooks, since the next controller can impersonate an account that is gone.
 *
 * @returns the names of their definitions
 */
export async function releaseAccounts(client: KubeClient, signal: AbortSignal): Promise<readonly string[]> {
  const held = (await client.list(accounts, { namespace: kindsNamespace, signal })).items.filter(isHeld);
  for (const account of held) {
    await client.patch(refOf(account), metadataPatch(account, { finalizers: finalizersOf(account, false) }), {
      signal,
    });
  }
  return held.map(({ metadata }) => metadata.name ?? "");
}
