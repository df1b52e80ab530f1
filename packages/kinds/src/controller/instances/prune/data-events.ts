import { hasReason } from "@slipway/controller";
import type { ChildRecord } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { controllerManager, formatKey } from "../../../definition/names.ts";
import type { HeldData } from "../../../record/children.ts";
import type { RunningKind } from "../running-kind.ts";
import { findLostData } from "./held-data.ts";

interface Deletion {
  readonly child: KubernetesObject;
  readonly recorded: ChildRecord | undefined;
  /** Continues "because". */
  readonly why: string;
}

/**
 * Leaves an Event and a log line if a child that is about to be deleted holds data. They come before the deletion, so that
 * a crash cannot lose them, and after a dry run, so that a refused deletion leaves none.
 */
export async function announceDeletion(
  { child, recorded, why }: Deletion,
  instance: KubernetesObject,
  kind: RunningKind,
  findData: typeof findLostData = findLostData,
): Promise<void> {
  const { childClient, signal } = kind.options;
  const data = await findData(child, recorded, kind);
  if (data === undefined) return;
  try {
    await childClient.delete(refOf(child), {
      dryRun: true,
      propagationPolicy: "Background",
      preconditions: { uid: child.metadata.uid },
      signal,
    });
  } catch (error) {
    if (hasReason(error, "NotFound")) return;
    throw error;
  }
  await recordDataEvent({ child, why }, data, instance, kind);
}

export async function recordDataEvent(
  { child, why }: Omit<Deletion, "recorded">,
  data: HeldData,
  instance: KubernetesObject,
  kind: RunningKind,
): Promise<void> {
  const holds = data.isCertain ? "holds" : "may hold";
  const message = `Deleting ${formatReference(refOf(child))}, which ${holds} data (${data.fact}), because ${why}`;
  kind.options.onDataDeleted?.(kind.name, formatKey(instance.metadata), message);
  const event = { type: "Warning", reason: "DataDeleted", message, component: controllerManager } as const;
  await kind.cluster.recordEvent(instance, event);
}
