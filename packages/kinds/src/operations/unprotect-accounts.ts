import type { KubeClient } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch } from "@slipway/objects/facts";
import { kindsNamespace } from "../definition/kind-definition.ts";
import { finalizersOfRight, hasRightsFinalizer, serviceAccountKind } from "../definition/rights-finalizer.ts";

/**
 * Removes the finalizer from the kinds' accounts, which would hold up the deletion of their namespace once the
 * controller is uninstalled. The roles keep theirs for the delete hooks, since the next controller can impersonate an
 * account that is gone.
 * @returns the names of their definitions
 */
export async function unprotectAccounts(client: KubeClient, signal: AbortSignal): Promise<readonly string[]> {
  const kept = (await client.list(serviceAccountKind, { namespace: kindsNamespace, signal })).items.filter(
    hasRightsFinalizer,
  );
  for (const account of kept) {
    await client.patch(refOf(account), metadataPatch(account, { finalizers: finalizersOfRight(account, false) }), {
      signal,
    });
  }
  return kept.map(({ metadata }) => metadata.name ?? "");
}
