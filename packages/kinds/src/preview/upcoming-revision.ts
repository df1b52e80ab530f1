import type { KubernetesObject } from "@slipway/objects";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { assignedRevisionOf } from "../release/decide/assignment.ts";
import { lagsBelowMovingParent } from "../release/decide/trees.ts";
import { rolloutInstanceOf } from "../release/stored/instance.ts";
import type { Kind } from "../release/stored/kind.ts";
import { kindsOf } from "../release/stored/kind.ts";
import type { RevisionAssignment } from "../release/stored/revisions.ts";
import { latestRolloutStatusOf } from "../release/stored/rollout-status.ts";

/**
 * The revision that a nested instance runs when its parent takes a new one. Inner instances move first.
 *
 * @param stored the names of the revisions that exist
 */
export function upcomingRevisionOf(
  instance: KubernetesObject,
  definition: KindDefinition,
  assignment: RevisionAssignment,
  stored: readonly string[],
): string {
  const [kind] = kindsOf([{ definition, instances: [], stable: assignment.stable }]) as [Kind]; // one for each definition
  const isRejected = latestRolloutStatusOf(definition).stopped?.reason === "RevisionRejected";
  const moves = !isRejected && lagsBelowMovingParent({ kind, instance: rolloutInstanceOf(instance) });
  return moves ? kind.latest : assignedRevisionOf(instance, assignment, stored);
}
