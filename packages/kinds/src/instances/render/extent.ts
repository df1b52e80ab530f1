/**
 * How much of an instance a render stands for.
 * - `whole`: it has all children.
 * - `postponed`: it has all children, but helm's new output for a chart waits for the next revision or edit.
 * - `served`: it lacks the children whose kinds the cluster does not serve yet.
 * - `unfinished`: it has stopped at a `need`, or is both postponed and lacks a kind.
 */
export type RenderExtent = "whole" | "postponed" | "served" | "unfinished";

export function renderExtentOf(
  gaps: Readonly<Record<"lacksValue" | "lacksKind" | "isPostponed", boolean>>,
): RenderExtent {
  if (gaps.lacksValue || (gaps.lacksKind && gaps.isPostponed)) return "unfinished";
  return gaps.lacksKind ? "served" : gaps.isPostponed ? "postponed" : "whole";
}

/** Whether a child or an action that the render lacks is no longer wanted. */
export function listsAllChildren({ extent }: { readonly extent: RenderExtent }): boolean {
  return extent === "whole" || extent === "postponed";
}

/** Whether a render is provisional: its children are written, but no hook runs for it, and the other children keep their records. */
export function isProvisionalRender({ extent }: { readonly extent: RenderExtent }): boolean {
  return extent === "postponed" || extent === "unfinished";
}
