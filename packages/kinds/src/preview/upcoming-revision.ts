import type { KubernetesObject } from "@slipway/objects";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { type Assignment, revisionFor } from "../release/decide/assignment.ts";
import { rolloutInstanceOf } from "../release/stored/instance.ts";
import { isLagging, rolloutOf } from "../release/stored/rollout-status.ts";

/**
 * The revision that a nested instance runs when its parent takes a new one. Inner instances move first.
 *
 * @param stored the names of the revisions that exist
 */
export function upcomingRevisionOf(
  instance: KubernetesObject,
  definition: KindDefinition,
  assignment: Assignment,
  stored: readonly string[],
): string {
  const rollout = rolloutOf(definition, [], assignment.stable);
  const isComing = !rollout.isWithdrawn && rollout.status.stopped?.reason !== "RevisionRejected";
  return isComing && isLagging(rolloutInstanceOf(instance), rollout)
    ? rollout.status.revision
    : revisionFor(instance, assignment, stored);
}
