import { conditionOf } from "@slipway/objects";
import type { PassContext } from "../context.ts";
import type { ExaminedChild, PassState } from "./examine-child.ts";

/**
 * Leaves a chart's object as it is while its new output is postponed, unless it needs a repair. The earlier output is not
 * stored, so a repair uses the present one.
 */
export function unlessPostponed(child: ExaminedChild, state: PassState, context: PassContext): ExaminedChild {
  const { action, target } = child.change;
  if (!context.rendered.charts?.isPostponed || !target.isOfHelmConstruct || action === "unchanged") return child;
  const [live, entry] = [state.live.get(target.key), state.entries.get(target.key)];
  // An object that was never made is new in this output, unless the parent was still on its way to it.
  const isOwed = entry ? entry.isComplete !== true : conditionOf(context.parent.object, "Ready")?.status !== "True";
  if (live === undefined ? isOwed : child.drift.length > 0) return child;
  // As a proven one, it keeps its recorded fingerprint, so that the next edit finds the difference.
  return { change: { action: "unchanged", target, live, isProven: true }, drift: [] };
}
