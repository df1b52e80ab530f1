import type { BuiltKind } from "@slipway/kinds/build";
import { gainedRights } from "@slipway/objects/facts";

const deletingPods = { apiGroups: [""], resources: ["pods"], verbs: ["delete"] };

/** A warning for each kind whose StatefulSet could not follow `returnOnFailure`, be that its own setting or an outer kind's. */
export function describeBlockedReturns(kinds: readonly BuiltKind[]): readonly string[] {
  const settingFrom = new Map(
    kinds.filter(({ definition }) => definition.spec.rollout?.returnOnFailure).map((each) => [each, each]),
  );
  // The loop also visits the entries that it adds.
  for (const [{ definition }, source] of settingFrom)
    for (const inner of kinds)
      if (!settingFrom.has(inner) && definition.spec.creates.includes(inner.definition.metadata.name ?? ""))
        settingFrom.set(inner, source);
  return [...settingFrom]
    .filter(([kind]) => kind.definition.spec.creates.includes("statefulsets.apps") && !mayDeletePods(kind))
    .map(([kind, source]) => {
      const setting = `rollout.returnOnFailure${source === kind ? "" : ` of ${source.definition.spec.kind}`}`;
      return (
        `${kind.definition.spec.kind} may not delete pods, so ${setting} cannot mend its StatefulSets: Kubernetes does not replace their pods while those are not ready. ` +
        'Write the class StatefulSet in its creates, or add { apiGroups: [""], resources: ["pods"], verbs: ["delete"] } to its rules.'
      );
    });
}

function mayDeletePods({ definition, objects }: BuiltKind): boolean {
  const roles = objects.filter(
    ({ kind, metadata }) => kind === "ClusterRole" && metadata.name === `slipway:kind:${definition.metadata.name}`,
  );
  return gainedRights(roles, [{ rules: [deletingPods] }]).length === 0;
}
