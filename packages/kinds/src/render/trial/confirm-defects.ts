import type { JsonObject } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import type { ChildDefect } from "./find-defects.ts";
import type { TrialResult } from "./trial-result.ts";

interface Retrial {
  defectsOf(order: TrialResult): readonly ChildDefect[];
  /** Other specs, in which a defect would vanish if this one were its cause. */
  variantsOf(spec: JsonObject): readonly JsonObject[];
  order(spec: JsonObject): Promise<TrialResult>;
  /** Renders a spec in a cluster where each `lookup` and `list` finds something. */
  orderWithAnswers(spec: JsonObject): Promise<TrialResult>;
}

/** Returns a warning for each defect that is the code's own. Only a doubtful one costs further renders. */
export async function confirmChildDefects(
  kind: string,
  orders: readonly TrialResult[],
  retrial: Retrial,
): Promise<readonly string[]> {
  const results = new Map<string, { order: TrialResult; defects: readonly ChildDefect[] }>();
  const tried = new Set<string>();
  const add = (order: TrialResult): void => {
    const key = JSON.stringify(order.spec);
    if (!tried.has(key) && order.failure === undefined) results.set(key, { order, defects: retrial.defectsOf(order) });
    tried.add(key);
  };
  const holds = ({ id, evidence, isExpectedIn }: ChildDefect): boolean =>
    [...results.values()].every(
      ({ order, defects }) =>
        !isExpectedIn?.(order) || defects.some((each) => each.id === id && each.evidence === evidence),
    );
  orders.forEach(add);
  const found = [...results.values()].flatMap(({ order, defects }) =>
    defects.map((each) => ({ ...each, spec: order.spec })),
  );
  const warnings: string[] = [];
  for (const [id, alike] of groupBy(found, ({ id }) => id)) {
    const [defect = alike[0]] = alike.toSorted((a, b) => doubtOf(a) - doubtOf(b));
    if (defect.mayFollowRead) {
      const remaining = retrial.defectsOf(await retrial.orderWithAnswers(defect.spec));
      if (!remaining.some((each) => each.id === id && each.evidence === defect.evidence)) continue;
    }
    for (const spec of defect.isExpectedIn && holds(defect) ? retrial.variantsOf(defect.spec) : []) {
      if (!tried.has(JSON.stringify(spec)) && holds(defect)) add(await retrial.order(spec));
    }
    if (!holds(defect)) continue;
    const isAlways = [...results.values()].every(({ defects }) => defects.some((each) => each.id === id));
    warnings.push(`${kind}, for ${isAlways ? "every spec that was tried" : "some specs"}: ${defect.message}`);
  }
  return warnings;
}

function doubtOf({ mayFollowRead, isExpectedIn }: ChildDefect): number {
  return (mayFollowRead ? 2 : 0) + (isExpectedIn ? 1 : 0);
}
