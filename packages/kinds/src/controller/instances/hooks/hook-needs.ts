import type { Target } from "@slipway/deploy";
import { type ApplyOrder, useEdges, withNeeds } from "@slipway/deploy/engine";
import { type ObjectKey, objectsAt } from "@slipway/objects";

/** The children that a hook names or depends on, what those need in turn, and the bindings that give its account rights. */
export function childrenNamedBy(hook: Target, children: readonly Target[], order: ApplyOrder): ReadonlySet<ObjectKey> {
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
