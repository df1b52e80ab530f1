import type { Target } from "@slipway/deploy";
import { byCodeUnit } from "@slipway/objects";
import { hookWeightOf } from "@slipway/objects/facts";
import type { PassContext } from "../context.ts";
import { hookHasResult } from "../hooks/hook-ids.ts";
import { isMarkOfAction } from "../render/action-marks.ts";
import { preparePass } from "../targets.ts";

export interface ActionStep {
  readonly target: Target;
  readonly isNested: boolean;
}

/** The objects of an action in their order. Within a weight, those without a result come first, because they serve the others. */
export function stepsOfAction(action: string, context: PassContext): readonly ActionStep[] {
  const { targets, hooks } = preparePass(context);
  // A hook with the name of a child stands for that child, which no action may replace.
  const own = hooks.filter((hook) => !targets.some(({ key }) => key === hook.key));
  return (context.rendered.actionMarks ?? [])
    .filter(({ actions }) => actions.includes(action))
    .flatMap((mark) =>
      (mark.isNested ? targets : own)
        .filter((target) => isMarkOfAction(mark, target))
        .map((target) => ({ target, isNested: mark.isNested })),
    )
    .sort(
      ({ target: a }, { target: b }) =>
        hookWeightOf(a.body) - hookWeightOf(b.body) ||
        Number(hookHasResult(a)) - Number(hookHasResult(b)) ||
        byCodeUnit(a.ref.name, b.ref.name),
    );
}
