import { groupOf, type KubernetesObject, numberAt } from "@slipway/objects";

/** Whether an object is a deleted KindDefinition that stays, and works as before, because it has instances. */
export function isDeletedKindInUse(object: KubernetesObject): boolean {
  return (
    object.metadata.deletionTimestamp !== undefined &&
    object.kind === "KindDefinition" &&
    groupOf(object.apiVersion) === "kinds.slipway" &&
    (numberAt(object, "status", "instances") ?? 0) > 0
  );
}
