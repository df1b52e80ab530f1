import { controllerOf } from "@slipway/controller";
import { isKept } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCustom } from "@slipway/objects/facts";
import { restoredRecordOf } from "../../record/instance-record.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { findAnyData } from "../consequences/find-data.ts";
import { wasChildApplied } from "./request-values.ts";
import { belongsToNoGrantee } from "./who-may-use.ts";

/**
 * Deletes a restored child that has another's value, unless it may hold data. A keep mark alone does not save it.
 *
 * @param instance absent while only the children are restored
 * @returns whether such a child stays
 */
export async function deleteRestoredDuplicate(
  live: KubernetesObject,
  value: string,
  instance: KubernetesObject | undefined,
  kind: RunningKind,
): Promise<boolean> {
  const { grants, childClient, signal } = kind.options;
  const { uid, name, resourceVersion, deletionTimestamp } = live.metadata;
  const owner = controllerOf(live);
  // Operators copy labels and annotations to objects of their own.
  if (deletionTimestamp || (owner && owner.kind !== kind.served.kind.kind)) return false;
  const isCopy = (grant = grants?.get(value)): boolean => grant !== undefined && belongsToNoGrantee(live, grant);
  if (!isCopy() || (instance && wasChildApplied(live, instance))) return false;
  const saved =
    instance && restoredRecordOf(instance)?.children.find((it) => it.kind === live.kind && it.name === name);
  if (saved?.holdsData || mayHideData(live) || (await findAnyData(live, kind))) return true;
  if (!isCopy()) return false;
  const preconditions = { uid, resourceVersion };
  await childClient.delete(refOf(live), { preconditions, propagationPolicy: "Background", signal });
  const message = `Deleted the restored ${formatReference(refOf(live))}, because its unique value is already taken`;
  await kind.recordEvent(instance ?? live, "Warning", "ValueTaken", message);
  return false;
}

/**
 * Whether deleting an object may lose data that no search finds. A Namespace, a volume or a CRD is kept without a mark.
 * The finalizer of a kept custom object may delete something outside the cluster, such as a bucket, which the copy
 * shares with its original.
 */
function mayHideData(live: KubernetesObject): boolean {
  const { finalizers = [] } = live.metadata;
  return isKept({ ...live, metadata: {} }) || (isKept(live) && isCustom(live) && finalizers.length > 0);
}
