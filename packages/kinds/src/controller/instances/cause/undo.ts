import { type KubernetesObject, type ObjectKey, textAt } from "@slipway/objects";
import { statusOf, withdrawnOf } from "../../../definition/definition-status.ts";
import { rolloutOf } from "../../../rollout-model/phase.ts";
import type { PassContext } from "../context.ts";

/** The revision from which an instance's children were made, as far as one has made them all. */
export function appliedRevisionOf(instance: KubernetesObject): string {
  return textAt(instance, "status", "reconciled", "revision") || textAt(instance, "status", "revision");
}

/** Whether a child's change takes it back to a completed revision. That code could not foresee the change, so it has no mark for it. */
export function isUndo(key: ObjectKey, { parent, revision, recorded, kind }: PassContext): boolean {
  const from = appliedRevisionOf(parent.object);
  if (from === revision.name || from === "") return recorded.get(key)?.awaitsUndo === true;
  const { definition } = kind.state;
  const { completedRevisions: completed = [], revision: latest } = statusOf(definition);
  if (revision.name === latest && !completed.includes(from) && rolloutOf(definition, []).status.isReturn) return true;
  const position = completed.indexOf(revision.name);
  return (
    position !== -1 && (from === latest || withdrawnOf(definition).includes(from) || completed.indexOf(from) > position)
  );
}
