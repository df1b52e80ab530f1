import type { JsonArray, JsonObject, JsonValue, KubernetesObject, ObjectMeta } from "@slipway/objects";
import type { Lens } from "../kinds/kind.ts";
import { type FieldSet, hasField, isEmptyFieldSet, singleField, subtractFields } from "./field-set.ts";
import type { FieldSetPool } from "./field-set-pool.ts";
import { formatManagedFields, type Manager, managerId, NO_MANAGERS, parseManagedFields } from "./managed-fields.ts";

const scaleApiVersion = "autoscaling/v1";
const scaleReplicas = ["f:spec", "f:replicas"];

export interface ScaledVersion {
  readonly apiVersion: string;
  readonly fieldSets: FieldSetPool;
}

/** Where a kind keeps the number that its `/scale` shows. */
interface ScaledField extends ScaledVersion {
  /** Path elements: `["f:spec", "f:replicas"]`. */
  readonly path: readonly string[];
}

/** `lens`, which shows an object as a Scale, with those who manage the replicas. */
export function withScaleManagers(lens: Lens, field: ScaledField): Lens {
  return {
    show: lens.show,
    current: (object) =>
      withManagedFields(lens.current(object), scaleManagedFields(object.metadata.managedFields, field)),
    put(object, scale) {
      const entries = scaledManagedFields(object.metadata.managedFields, scale.metadata.managedFields, field);
      return withManagedFields(lens.put(object, scale), entries);
    },
  };
}

function withManagedFields(object: KubernetesObject, managedFields: ObjectMeta["managedFields"]): KubernetesObject {
  const { managedFields: _, ...metadata } = object.metadata;
  return { ...object, metadata: managedFields === undefined ? metadata : { ...metadata, managedFields } };
}

/** The managedFields of an object's Scale: who owns the replicas of the object. */
function scaleManagedFields(entries: JsonValue | undefined, field: ScaledField): readonly JsonObject[] | undefined {
  const managers = new Map<string, Manager>();
  for (const manager of (parseManagedFields(entries, field.fieldSets) ?? NO_MANAGERS).values()) {
    if (!hasField(manager.fields, field.path)) continue;
    const scaler = { ...manager, apiVersion: scaleApiVersion, fields: singleField(scaleReplicas) };
    managers.set(managerId(scaler), scaler);
  }
  return formatManagedFields(managers, field.fieldSets);
}

/** The managedFields of an object after its Scale was written, which now has those in `scaleEntries`. */
function scaledManagedFields(
  entries: JsonValue | undefined,
  scaleEntries: JsonArray | undefined,
  field: ScaledField,
): readonly JsonObject[] | undefined {
  const parent = parseManagedFields(entries, field.fieldSets) ?? NO_MANAGERS;
  const scaling = parseManagedFields(scaleEntries, field.fieldSets) ?? NO_MANAGERS;
  const scalers = new Map([...scaling].filter(([, { fields }]) => hasField(fields, scaleReplicas)));
  const replicas = singleField(field.path);
  const managers = new Map<string, Manager>();
  for (const [id, manager] of parent) {
    const scalerId = managerId({ ...manager, apiVersion: scaleApiVersion });
    const keepsIt = !hasField(manager.fields, field.path) || scalers.delete(scalerId);
    const fields: FieldSet = keepsIt ? manager.fields : subtractFields(manager.fields, replicas);
    if (!isEmptyFieldSet(fields)) managers.set(id, { ...manager, fields });
  }
  for (const [id, scaler] of scalers) {
    const { time } = parent.get(id) ?? {};
    managers.set(id, { ...scaler, apiVersion: field.apiVersion, time, fields: replicas });
  }
  return formatManagedFields(managers, field.fieldSets);
}
