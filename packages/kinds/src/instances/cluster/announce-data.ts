import { hasReason } from "@slipway/controller";
import { formatReference, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { formatKey } from "../../definition/names.ts";
import type { FoundData } from "../../record/children.ts";
import type { RunningKind } from "../cache/running-kind.ts";

/**
 * Leaves an Event and a log line if a child that is about to be deleted holds data. They come before the deletion, so that
 * a crash cannot lose them, and after a dry run, so that a refused deletion leaves none.
 *
 * @param why continues "because"
 */
export async function announceDataDeletion(
  child: KubernetesObject,
  data: FoundData | undefined,
  why: string,
  instance: KubernetesObject,
  kind: RunningKind,
): Promise<void> {
  const { childClient, signal } = kind.options;
  if (data === undefined) return;
  const how = { dryRun: true, propagationPolicy: "Background", preconditions: { uid: child.metadata.uid } } as const;
  try {
    await childClient.delete(refOf(child), { ...how, signal });
  } catch (error) {
    if (hasReason(error, "NotFound")) return;
    throw error;
  }
  await recordDataEvent(child, data, why, instance, kind);
}

export async function recordDataEvent(
  child: KubernetesObject,
  data: FoundData,
  why: string,
  instance: KubernetesObject,
  kind: RunningKind,
): Promise<void> {
  const holds = data.isCertain ? "holds" : "may hold";
  const message = `Deleting ${formatReference(refOf(child))}, which ${holds} data (${data.fact}), because ${why}`;
  kind.options.onDataDeleted?.(kind.name, formatKey(instance.metadata), message);
  await kind.recordEvent(instance, "Warning", "DataDeleted", message);
}
