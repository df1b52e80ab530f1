import type { Target } from "@slipway/deploy";
import { type ApplyOrder, useEdges, withNeeds } from "@slipway/deploy/engine";
import { findUses, formatObjectKey, type KubernetesObject, type ObjectKey, objectsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isHook, isWorkload, keyOf } from "@slipway/objects/facts";
import { findNameUses } from "@slipway/objects/internal";

/** The children that a hook names or depends on, what those need themselves, and the bindings that give its account rights. */
export function childrenNeededByHook(
  hook: Target,
  children: readonly Target[],
  order: ApplyOrder,
): ReadonlySet<ObjectKey> {
  const named = useEdges([...children, hook]).flatMap(({ before, after }) => (after === hook ? before : []));
  const bindings = children.filter(({ body, ref }) =>
    objectsAt(body, "subjects").some(({ kind, name, namespace }) =>
      named.some(
        (each) =>
          each.ref.kind === kind && each.ref.name === name && each.ref.namespace === (namespace ?? ref.namespace),
      ),
    ),
  );
  return withNeeds([...[...named, ...bindings].map(({ key }) => key), ...(hook.dependsOn ?? [])], order);
}

/** Whether a child names a hook's object. Many charts make their pods' Secret a hook, so that a migration finds it. */
export function isNamedByChild(hook: Target, children: readonly Target[]): boolean {
  return useEdges([...children, hook]).some(({ before }) => before === hook);
}

/** Whether the pods of a child cannot do without a hook's object. A role or an optional Secret may be meant to last only for the hooks. */
export function isRequiredByPods(hook: ObjectKey, objects: readonly KubernetesObject[]): boolean {
  return objects
    .filter((each) => isWorkload(refOf(each)) && !isHook(each))
    .flatMap((each) => findNameUses(each))
    .some((use) => use.holder.optional !== true && formatObjectKey(use) === hook);
}

/**
 * Whether the pods of a child use a hook's object, or get their rights from it. A pod's token is bound to the uid of its account.
 *
 * @param objects the live children and hooks
 */
export function isUsedByPods(hook: ObjectKey, objects: readonly KubernetesObject[]): boolean {
  const uses = findUses(objects);
  const usedBy = (users: readonly KubernetesObject[]): readonly KubernetesObject[] =>
    uses.flatMap(({ before, after }) => (users.includes(after) ? before : []));
  const named = usedBy(objects.filter((each) => isWorkload(refOf(each)) && !isHook(each)));
  const bindings = uses.flatMap(({ before, after }) =>
    named.includes(before) && after.roleRef !== undefined ? after : [],
  );
  return [...named, ...bindings, ...usedBy(bindings)].some((each) => keyOf(each) === hook);
}
