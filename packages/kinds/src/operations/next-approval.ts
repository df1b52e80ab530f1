import { definitionStatusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { stageIdOf, stagesOf } from "../release/stored/calendar.ts";
import { lastCompletedRevision } from "../release/stored/revisions.ts";
import { stageTitleOf } from "../release/view/words.ts";

/**
 * The stage of `definition` that `approve` is about: the one that waits, or else the next that needs it. It may be approved already.
 *
 * @param subject the kind whose revision is to be approved, which `definition` may nest
 */
export function nextApproval(
  definition: KindDefinition,
  subject: KindDefinition = definition,
): { readonly id: string; readonly title: string } | undefined {
  const { revision, rollout } = definitionStatusOf(subject);
  const { gate, stages: counts = [], passed = [] } = rollout ?? {};
  const stages = stagesOf(definition.spec.rollout ?? {});
  const awaited = gate?.approvals?.find((each) => each.definition === definition.metadata.name);
  const index = stages.findIndex((stage, at) => {
    if (awaited !== undefined) return stageIdOf(stage) === awaited.stage;
    if (gate?.reason === "Approval" && gate.approvals === undefined)
      return subject === definition && at + 1 === gate.stage;
    const isEmpty = counts.length === stages.length && counts[at]?.instances === 0;
    return (
      stage.approval && lastCompletedRevision(subject) !== revision && !isEmpty && !passed.includes(stageIdOf(stage))
    );
  });
  const stage = stages[index];
  return stage && { id: stageIdOf(stage), title: stageTitleOf(stage, index) };
}
