/** Tells a tenant's own edit, which alone may delete data, from the other causes of a pass. */
import { type JsonObject, type KubernetesObject, numberAt, objectAt, textAt } from "@slipway/objects";
import type { Revision } from "../../../definition/revision.ts";
import { mayVary } from "../../../render/read-record.ts";
import type { Rendered } from "../render/render-instance.ts";
import { otherInputOf } from "../render/unlisted-children.ts";

/** On a nested instance: the last generation that its parent has written without a tenant's edit. */
export const indirectAnnotation = "slipway/indirect-edit";

export function isComplete({ unserved, needs }: Pick<Rendered, "unserved" | "needs">): boolean {
  return unserved === undefined && needs === undefined;
}

/** A pass is an `edit` only if the tenant has changed the spec, and all else that was read is known to be the same. */
export function causeOf(
  instance: KubernetesObject,
  revision: string,
  rendered: Pick<Rendered, "unserved" | "needs" | "reads" | "changed">,
): PassCause {
  const { reads, changed } = rendered;
  // An incomplete input says nothing about what is no longer wanted.
  if (!isComplete(rendered)) return "other";
  const reconciled = numberAt(instance, "status", "reconciled", "generation") ?? 0;
  // After a restore, what the render reads may not be back yet.
  if (reconciled === 0 && mayVary(reads)) return "other";
  if (textAt(instance, "status", "reconciled", "revision") !== revision) return "revision";
  const { generation = 0 } = instance.metadata;
  if (reconciled === generation) return "other";
  if (changed === undefined ? mayVary(reads) : changed.size > 0) return "indirect edit";
  return isIndirectEdit(instance) ? "indirect edit" : "edit";
}

/** Whether the instance above has changed this one's spec since its last pass, without a tenant's edit. */
export function isIndirectEdit(instance: KubernetesObject): boolean {
  const { generation = 0, annotations } = instance.metadata;
  const indirect = Number(annotations?.[indirectAnnotation]);
  const reconciled = numberAt(instance, "status", "reconciled", "generation") ?? 0;
  // The mark for the next generation is written before its spec, and may have replaced that of a pending edit.
  return reconciled < Math.min(indirect, generation) && indirect <= generation + 1;
}

/** The `status.reconciled` after a pass. Children that were made in part by another revision are of none. */
export function reconciledAfter(instance: KubernetesObject, revision: Revision, rendered: Rendered): JsonObject {
  if (isComplete(rendered)) {
    const otherInput = otherInputOf(instance, revision, rendered.reads);
    return {
      generation: instance.metadata.generation,
      revision: revision.name,
      ...(otherInput && { otherInput }),
      ...(rendered.charts && { charts: rendered.charts.digests }),
    };
  }
  const { otherInput: _, ...before } = objectAt(instance, "status", "reconciled");
  return before.revision === revision.name ? before : { ...before, revision: "" };
}

/**
 * Why a parent's children differ from those of the previous pass. An `indirect edit` of the parent was made by its own
 * parent's code, or comes with other changes, so that a tenant may not have asked for its effects.
 */
export type PassCause = "edit" | "indirect edit" | "revision" | "other";
