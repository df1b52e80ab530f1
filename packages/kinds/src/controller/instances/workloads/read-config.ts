import { hasReason } from "@slipway/controller";
import { dns1123Subdomain, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import type { PassContext } from "../context.ts";
import { servedAmong } from "../running-kind.ts";

/**
 * Reads and watches the ConfigMaps and Secrets that an instance's pods use, and that are not its children. A resource that
 * is only in `creates` needs another watch over the whole cluster, so it is read only for a workload that asks for restarts.
 * These reads stay out of the render's record: `render` never sees them, so their change cannot be why a child was dropped.
 */
export async function readConfig(
  ref: ObjectRef,
  restarts: boolean,
  { onRead, kind }: PassContext,
): Promise<KubernetesObject | "absent" | undefined> {
  const { childClient, signal } = kind.options;
  const { creates, reads = [], fixedReads = [] } = kind.state.definition.spec;

  const resource = `${ref.kind.toLowerCase()}s`;
  const isRead =
    reads.includes(resource) ||
    fixedReads.some((each) => each.resource === resource && each.namespace === ref.namespace);
  if (!(isRead || (restarts && creates.includes(resource))) || dns1123Subdomain(ref.name).length > 0) return undefined;
  if (onRead !== undefined && !isRead) kind.lookups.watch(servedAmong([resource], kind.state.kinds));
  onRead?.(ref, undefined);
  try {
    return (await childClient.get(ref, { signal })) ?? "absent";
  } catch (error) {
    if (hasReason(error, "Forbidden")) return undefined; // a preview has only the user's rights
    throw error;
  }
}
