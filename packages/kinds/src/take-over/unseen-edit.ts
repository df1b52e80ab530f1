/** Tells a tenant's edit, which the old controller has not applied, from a kind that renders something else. */
import { conditionOf, type KubernetesObject, numberAt, objectAt, objectsAt } from "@slipway/objects";
import { type ManagedFieldsEntry, managedFieldsOf, treeAt } from "@slipway/objects/facts";
import { controllerFieldManager } from "../definition/names.ts";
import { adoptedGenerationAnnotation, isEditedSinceAdopted } from "../record/adopted-generation.ts";
import { formerControllersOf } from "../record/adoption-marks.ts";
import { isOfKro } from "./kro.ts";

export interface OldController {
  /** Whether its CRD has that subresource. Without it, a write of the status raises the generation too. */
  readonly hasStatusSubresource: boolean;
  /** When it last wrote to any instance or child, in milliseconds since 1970. */
  readonly lastWriteMs: number;
}

export function findUnseenEdit(instance: KubernetesObject, old: OldController): "certain" | "likely" | undefined {
  const { generation = 1, annotations } = instance.metadata;
  if (annotations?.[adoptedGenerationAnnotation] === "edited") return "certain";
  const noted = isEditedSinceAdopted(instance);
  if (noted !== undefined) return noted ? "certain" : undefined;
  if (generation === 1) return undefined;

  const reports = [objectAt(instance, "status"), ...objectsAt(instance, "status", "conditions")];
  const observed = Math.max(...reports.map((each) => numberAt(each, "observedGeneration") ?? 0));
  if (observed <= 0 || !old.hasStatusSubresource) {
    // A manager has one time for all its fields, so a new label looks like an edit too.
    return old.lastWriteMs > 0 && lastTimeOf(writesTo("spec", instance)) > old.lastWriteMs ? "likely" : undefined;
  }
  if (observed < generation) return "certain";
  // kro reports a generation even while it is suspended, or waits halfway through the children.
  const applied = isOfKro(instance) ? conditionOf(instance, "ResourcesReady") : undefined;
  return applied !== undefined && applied.status !== "True" ? "likely" : undefined;
}

/** When the old controller last wrote to an instance's status or children, in milliseconds since 1970. */
export function lastWriteMsOf(instance: KubernetesObject, children: readonly KubernetesObject[]): number {
  const toChildren = children.flatMap((child) =>
    managedFieldsOf(child).filter(
      ({ manager, subresource }) => !subresource && formerControllersOf(child, instance).includes(manager),
    ),
  );
  return lastTimeOf([...writesTo("status", instance), ...toChildren]);
}

function writesTo(field: string, instance: KubernetesObject): readonly ManagedFieldsEntry[] {
  return managedFieldsOf(instance).filter(
    ({ manager, fieldsV1 }) => manager !== controllerFieldManager && treeAt(fieldsV1, [`f:${field}`]),
  );
}

function lastTimeOf(entries: readonly ManagedFieldsEntry[]): number {
  return Math.max(0, ...entries.map(({ time }) => Date.parse(String(time)) || 0));
}
