/** Which members of a tree of instances have lately taken a new revision. The controller and `explain` go by the same rule. */

import type { ObjectRef } from "../cluster/kube-client.ts";
import { refOf } from "../cluster/object-ref.ts";
import { objectAt, textAt } from "../json/fields.ts";
import { conditionOf } from "../meta/condition.ts";
import type { KubernetesObject } from "../meta/object.ts";

export interface RevisionMove {
  readonly instance: ObjectRef;
  readonly revision: string;
  readonly movedAt: string;
}

/** How long before an outage a move may have caused it. */
const recentMs = 10 * 60_000;

/** The last move of a member of a tree, unless that has changed nothing or the member is being deleted. */
export function lastMoveOf(instance: KubernetesObject): RevisionMove | undefined {
  const note = objectAt(instance, "status", "revisionChange", "tree");
  const movedAt = textAt(note, "movedAt");
  if (movedAt === "" || note.state === "Unchanged" || instance.metadata.deletionTimestamp) return undefined;
  return { instance: refOf(instance), revision: textAt(instance, "status", "revision"), movedAt };
}

/** The newest come first. The time counts from when the root went down, so a move is named for as long as that outage lasts. */
export function recentMoves(
  moves: readonly RevisionMove[],
  root: KubernetesObject,
  now: Date,
): readonly RevisionMove[] {
  const ready = conditionOf(root, "Ready");
  const downSinceMs = ready?.status === "False" ? Date.parse(textAt(ready, "lastTransitionTime")) : undefined;
  const earliestMs = (downSinceMs || now.getTime()) - recentMs;
  return moves
    .filter(({ movedAt }) => Date.parse(movedAt) >= earliestMs)
    .sort((a, b) => Date.parse(b.movedAt) - Date.parse(a.movedAt));
}
