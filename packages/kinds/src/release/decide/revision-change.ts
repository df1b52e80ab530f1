/** What an instance notes about its move in `status.revisionChange`. `blame.ts` later judges by that note. */

import { conditionOf, type JsonObject, jsonEquals, type KubernetesObject, objectAt, textAt } from "@slipway/objects";
import { definitionStatusOf } from "../../definition/definition-status.ts";
import { controllerStatusFields } from "../../definition/status-schema.ts";
import { haveSameChildren } from "../../record/child-fields.ts";
import { type RevisionChange, specHashOf, type TreeNote } from "../../record/revision-change.ts";
import { verificationsOf } from "../../record/verifications.ts";
import { rolloutInstanceOf } from "../stored/instance.ts";
import type { RevisionHistory } from "../stored/revisions.ts";
import { isUnproven, revisionHistoryOf } from "../stored/revisions.ts";
import { hasUnprovenChange, isBroken } from "./blame.ts";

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
  const [before, history] = [rolloutInstanceOf(instance), revisionHistoryOf(definition)];
  const found =
    before.revision === "" || before.revision === textAt(status, "revision")
      ? changeWithoutMove(instance, status, history, treeOf)
      : changeByMove(instance, status, definition, treeOf());
  const replicasPath = textAt(definition, "spec", "scale", "specReplicasPath");
  if (replicasPath === "") return found;
  // An instance needs a hash before it is scaled. So a restored one gets the state that it counts with, and so do a root and a verified one.
  const isVerified = verificationsOf({ ...instance, status }).length > 0;
  const state = hasUnprovenChange(before, history)
    ? "Changed"
    : found === undefined && (isVerified || treeOf())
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
  const [before, present, history] = [
    rolloutInstanceOf(instance),
    objectAt(instance, "status"),
    revisionHistoryOf(definition),
  ];
  const isReady = isReadyIn(instance, status);
  const rollout = definitionStatusOf(definition).rollout?.restartedAt;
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
    (tree?.root === undefined || jsonEquals(authorStatusFieldsOf(present), authorStatusFieldsOf(status)));
  return withTree(isSame ? { state: "Unchanged" } : { state: "Changed", ...origin });
}

function isReadyIn(instance: KubernetesObject, status: JsonObject): boolean {
  return conditionOf({ ...instance, status }, "Ready")?.status === "True";
}

/** The fields of a status that the kind's own code has returned. */
export function authorStatusFieldsOf({ revisionChange: _, ...status }: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(status).filter(([name]) => !Object.hasOwn(controllerStatusFields, name)));
}

/** Adds when an instance has moved, and from where, to the change that its pass has just made. */
export function withMoveNoted(
  change: RevisionChange,
  instance: KubernetesObject,
  definition: KubernetesObject,
  times: { readonly startMs: number; readonly now: string },
): RevisionChange {
  const { revision, specId } = rolloutInstanceOf(instance);
  const leftStable = revision === revisionHistoryOf(definition).stable;
  const move = { atMs: times.startMs, leftStable, specId, ...(change.state === "WasNotReady" && { wasDown: true }) };
  return { ...change, move, ...(change.tree && { tree: { ...change.tree, movedAt: times.now } }) };
}
