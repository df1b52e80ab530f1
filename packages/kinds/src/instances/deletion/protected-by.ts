/** Mirrors the field that a kind names in `protectedBy` into the label that protects an instance. */
import { type KubernetesObject, memberAt, objectAt, protectedLabel } from "@slipway/objects";
import { managedFieldsOf, treeAt } from "@slipway/objects/facts";
import { isProtected, protectedByAnnotation } from "@slipway/objects/internal";
import { specResolverOf } from "../../definition/instance-crd.ts";
import { isWriteRefusal } from "../cluster/faults.ts";
import { InstanceWriter } from "../cluster/instance-writer.ts";
import type { InstancePass } from "../instance-pass.ts";

/** The path in `protectedBy`, if it is true in this instance. It is read from the CRD, so that a refused definition lifts no protection. */
export function protectingField(instance: KubernetesObject, crd: KubernetesObject): string | undefined {
  const path = crd.metadata.annotations?.[protectedByAnnotation];
  if (path === undefined) return undefined;
  const spec = specResolverOf(crd).resolve(objectAt(instance, "spec"));
  return memberAt({ spec }, ...path.split(".")) === true ? path : undefined;
}

/** The values that the label and the annotation are to have. The annotation says that the label is a mirror. */
export function nextProtectionMarks(
  instance: KubernetesObject,
  field: string | undefined,
): Readonly<Record<"label" | "annotation", string | undefined>> {
  const label = instance.metadata.labels?.[protectedLabel];
  if (label !== undefined && !isMirror(instance)) return { label, annotation: undefined };
  return { label: field && "true", annotation: field };
}

/** Whether the label only mirrors the field. Whoever restores an instance manages both marks, and whoever sets the label only that. */
function isMirror(instance: KubernetesObject): boolean {
  if (!isProtected(instance) || instance.metadata.annotations?.[protectedByAnnotation] === undefined) return false;
  return managedFieldsOf(instance).every(
    ({ fieldsV1 }) =>
      treeAt(fieldsV1, ["f:metadata", "f:labels", `f:${protectedLabel}`]) === undefined ||
      treeAt(fieldsV1, ["f:metadata", "f:annotations", `f:${protectedByAnnotation}`]) !== undefined,
  );
}

/**
 * Makes the label follow the field. Resolves to whether that has changed the instance, which causes another pass. The
 * condition `Protected` reports a refusal.
 */
export async function syncProtectedLabel({ instance, kind }: InstancePass): Promise<boolean> {
  const { labels, annotations, deletionTimestamp, resourceVersion } = instance.metadata;
  if (deletionTimestamp !== undefined) return false;
  const { label, annotation } = nextProtectionMarks(instance, protectingField(instance, kind.state.crd));
  if (label === labels?.[protectedLabel] && annotation === annotations?.[protectedByAnnotation]) return false;
  const writer = new InstanceWriter(instance, kind);
  await writer
    .mark({ [protectedLabel]: label }, { [protectedByAnnotation]: annotation })
    .catch((error: unknown) => isWriteRefusal(error) || Promise.reject(error));
  return writer.instance.metadata.resourceVersion !== resourceVersion;
}
