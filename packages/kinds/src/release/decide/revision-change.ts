/** Decides whether a revision is to blame for an instance that is not ready. */

import { conditionOf, type JsonObject, jsonEquals, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import { statusOf, withdrawnOf } from "../../definition/definition-status.ts";
import { controllerStatusFields } from "../../definition/status-schema.ts";
import { haveSameChildren } from "../../record/child-fields.ts";
import { type RevisionChange, specHashOf, type TreeNote } from "../../record/revision-change.ts";
import { type RolloutInstance, rolloutInstanceOf } from "../stored/instance.ts";
import { lastCompleted } from "./assignment.ts";

export interface RevisionHistory {
  /** The revision that new instances get. */
  readonly stable: string;
  /** The revisions whose rollout was completed. @default only the stable one */
  readonly completed?: readonly string[] | undefined;
  /** @default none */
  readonly withdrawn?: readonly string[] | undefined;
  /** The instances that were still on their way to the stable revision when another was published. @default none */
  readonly interrupted?: readonly string[] | undefined;
}

export function historyOf(definition: KubernetesObject): RevisionHistory {
  const { revision = "", completedRevisions: completed, rollout } = statusOf(definition);
  return {
    stable: lastCompleted(definition) ?? revision,
    completed,
    withdrawn: withdrawnOf(definition),
    interrupted: rollout?.interrupted,
  };
}

/** Whether a revision is still being rolled out, was abandoned on the way, or is withdrawn. */
export function isUnproven(revision: string, { stable, completed, withdrawn }: RevisionHistory): boolean {
  if (revision === "" || revision === stable) return false;
  return !completed?.includes(revision) || withdrawn?.includes(revision) === true;
}

/** Whether the stable revision was replaced before this instance had proved it. */
export function isInterrupted(key: string, revision: string, { stable, interrupted = [] }: RevisionHistory): boolean {
  return revision === stable && interrupted.includes(key);
}

/** Whether a rollout still answers for an instance. That of a stable revision does so while others wait for their windows. */
export function isOnTrial(
  { key, revision, change }: Pick<RolloutInstance, "key" | "revision" | "change">,
  definition: KubernetesObject,
): boolean {
  const [history, { rollout }] = [historyOf(definition), statusOf(definition)];
  if (isUnproven(revision, history) || isInterrupted(key, revision, history) || rollout?.wave?.includes(key))
    return true;
  return rollout?.revision === revision && Boolean(rollout.waves) && rollout.restartedAt === change?.rollout;
}

/** Whether an instance is down since an unproven revision has changed it. It may have left that revision meanwhile. */
export function isBroken(instance: RolloutInstance, history: RevisionHistory): boolean {
  return !instance.isReady && (isRecovering(instance, history) || hasUnprovenChange(instance, history));
}

export function isRecovering({ change }: RolloutInstance, { stable }: RevisionHistory): boolean {
  return change?.state === "Recovering" && change.stable === stable;
}

/**
 * A restored instance has no record of its change, and neither has one that an earlier release has moved. Only a wave can have
 * given it an unproven revision, so it counts as changed. A withdrawn revision may instead be the one that it was created with.
 */
export function hasUnprovenChange({ key, revision, change }: RolloutInstance, history: RevisionHistory): boolean {
  if (isInterrupted(key, revision, history)) return change?.state === "Changed";
  if (!isUnproven(revision, history)) return false;
  return change === undefined ? !history.withdrawn?.includes(revision) : change.state === "Changed";
}

/**
 * The `revisionChange` that belongs into `status`, which is about to replace the status of `instance`.
 *
 * @param treeOf says how the instance's tree stands, if it is in one
 */
export function revisionChangeAfter(
  instance: KubernetesObject,
  status: JsonObject,
  definition: KubernetesObject,
  treeOf: () => TreeNote | undefined = () => undefined,
): RevisionChange | undefined {
  const [before, history] = [rolloutInstanceOf(instance), historyOf(definition)];
  const found =
    before.revision === "" || before.revision === textAt(status, "revision")
      ? changeWithoutMove(instance, status, history, treeOf)
      : changeByMove(instance, status, definition, treeOf());
  const replicasPath = textAt(definition, "spec", "scale", "specReplicasPath");
  if (replicasPath === "" || found?.state === "Edited") return found;
  // An instance needs a hash before it is scaled. So a restored one gets the state that it counts with, and so does a root.
  const state = hasUnprovenChange(before, history)
    ? "Changed"
    : found === undefined && treeOf()
      ? "Unchanged"
      : undefined;
  const change: RevisionChange | undefined = found ?? (state && { state });
  return change && { ...change, replicasPath, specHash: specHashOf(instance, replicasPath) };
}

function changeWithoutMove(
  instance: KubernetesObject,
  status: JsonObject,
  history: RevisionHistory,
  treeOf: () => TreeNote | undefined,
): RevisionChange | undefined {
  const before = rolloutInstanceOf(instance);
  const { revision, change } = before;
  if (before.isRestoredChild && change === undefined) {
    const isChanged = hasUnprovenChange({ ...before, revision: textAt(status, "revision") }, history);
    return { state: isChanged ? "Changed" : "Unchanged", tree: { isRestored: true } };
  }
  if (revision === "" || change === undefined) return undefined;
  // The edit of a root matters to what it nests, whichever revision the root runs.
  const isStored = objectAt(instance, "status").revisionChange !== undefined;
  if (!isStored && !isUnproven(revision, history) && treeOf() === undefined) return undefined;
  if (change.state !== "Recovering" || !isReadyIn(instance, status)) return change;
  const { stable: _, ...recovered } = change;
  return { ...recovered, state: "Changed" };
}

function changeByMove(
  instance: KubernetesObject,
  status: JsonObject,
  definition: KubernetesObject,
  tree: TreeNote | undefined,
): RevisionChange {
  const [before, present, history] = [rolloutInstanceOf(instance), objectAt(instance, "status"), historyOf(definition)];
  const isReady = isReadyIn(instance, status);
  const rollout = statusOf(definition).rollout?.restartedAt;
  const origin = rollout === undefined ? {} : { rollout };
  const withTree = (change: RevisionChange): RevisionChange =>
    tree === undefined ? change : { ...change, ...origin, tree: { ...tree, state: change.state } };
  if (isBroken(before, history) ? tree?.was !== "Ready" : tree?.was === "Broken" && !before.isReady)
    return withTree(
      isReady ? { state: "Changed", ...origin } : { state: "Recovering", stable: history.stable, ...origin },
    );
  if (!before.isReady && !before.hasLostRight && tree?.was !== "Ready") return withTree({ state: "WasNotReady" });
  // A revision that keeps the changes of an abandoned one answers for them. A parent also feels the status of what it nests.
  const isSame =
    isReady &&
    haveSameChildren(present, status) &&
    !hasUnprovenChange(before, history) &&
    (tree?.root === undefined || jsonEquals(authorsFieldsOf(present), authorsFieldsOf(status)));
  return withTree(isSame ? { state: "Unchanged" } : { state: "Changed", ...origin });
}

function isReadyIn(instance: KubernetesObject, status: JsonObject): boolean {
  return conditionOf({ ...instance, status }, "Ready")?.status === "True";
}

export function authorsFieldsOf({ revisionChange: _, ...status }: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(status).filter(([name]) => !Object.hasOwn(controllerStatusFields, name)));
}
