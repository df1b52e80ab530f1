/** A render that waits for a new child ends before it shows whether an old one is still wanted. */
import { shortName } from "@slipway/deploy/engine";
import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import { findDataToKeep } from "../../instances/consequences/find-data.ts";
import type { PassContext } from "../../instances/context.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";
import { isWantedBy } from "../../record/children.ts";
import type { PlannedConsequence } from "./describe-plan.ts";

/** Names the children with data that a new child of the same kind may replace. It may also be a second one, so this refuses nothing. */
export async function findHiddenRenames(
  { changes }: PassPlan,
  context: PassContext,
): Promise<readonly PlannedConsequence[]> {
  const { rendered, cached, parent, secrets } = context;
  if (rendered.needs === undefined) return [];
  const unseen = cached.filter(
    (live) => isWantedBy(parent.object, live) && changes.every(({ target }) => target.key !== keyOf(live)),
  );
  const found: PlannedConsequence[] = [];
  for (const live of unseen) {
    const old = refOf(live);
    const added = changes.find(
      ({ action, target: { ref } }) => action === "create" && ref.group === old.group && ref.kind === old.kind,
    );
    if (added === undefined || !(await findDataToKeep(live, context))?.isCertain) continue;
    const text = `the empty ${shortName(added.target.ref)} may take the place of ${shortName(old)}, which holds data`;
    found.push({ topic: "Data", reason: "MayBeRenamed", text: secrets.mask(text) });
  }
  return found;
}
