/** Tells a tenant's edit, which the old controller has not applied, from a kind that renders something else. */
import { formatJson, type KubernetesObject, numberAt, objectAt, objectsAt, sortMembers } from "@slipway/objects";
import { type ManagedFieldsEntry, managedFieldsOf, treeAt } from "@slipway/objects/facts";
import { hashOf } from "../definition/hash.ts";
import { formerControllersOf } from "../record/adoption-marks.ts";

/**
 * On an instance: a hash of the spec that the old controller has applied, after the number of its format. The take-over clears
 * all other signs of that, and a second run needs to know.
 */
export const adoptedSpecAnnotation = "slipway/adopted-spec";

export function adoptedSpecOf(instance: KubernetesObject, isEdited = false): string {
  return `1:${isEdited ? "earlier" : hashOf(formatJson(sortMembers(objectAt(instance, "spec"))))}`;
}

/** @param hasStatusSubresource whether the instance's CRD has it. Without it, a write of the status raises the generation too. */
export function isEditedSinceApplied(
  instance: KubernetesObject,
  children: readonly KubernetesObject[],
  hasStatusSubresource: boolean,
): boolean {
  const { generation = 1, annotations } = instance.metadata;
  const observed = Math.max(
    ...[objectAt(instance, "status"), ...objectsAt(instance, "status", "conditions")].map(
      (each) => numberAt(each, "observedGeneration") ?? 0,
    ),
  );
  if (observed > 0 && hasStatusSubresource) return observed < generation;
  const noted = annotations?.[adoptedSpecAnnotation];
  if (noted !== undefined) return noted !== adoptedSpecOf(instance);

  // The controller reports no generation, so its last write is compared with the last one to the spec.
  const writesTo = (field: string): readonly ManagedFieldsEntry[] =>
    managedFieldsOf(instance).filter(({ fieldsV1 }) => treeAt(fieldsV1, [`f:${field}`]));
  const toChildren = children.flatMap((child) =>
    managedFieldsOf(child).filter(
      ({ manager, subresource }) => !subresource && formerControllersOf(child, instance).includes(manager),
    ),
  );
  const appliedMs = lastTimeOf([...writesTo("status"), ...toChildren]);
  return generation > 1 && appliedMs > 0 && lastTimeOf(writesTo("spec")) > appliedMs;
}

function lastTimeOf(entries: readonly ManagedFieldsEntry[]): number {
  return Math.max(0, ...entries.map(({ time }) => Date.parse(String(time)) || 0));
}
