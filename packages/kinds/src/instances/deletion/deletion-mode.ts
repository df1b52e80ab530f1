/** Decides how an instance is being deleted. Kubernetes' own finalizers last only seconds, so its dependents have to show it. */

import { isKept, type Parent, refOfChild } from "@slipway/deploy/engine";
import { formatObjectKey, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { isBeyondNamespace, isHook, isOwnedBy, keyOf } from "@slipway/objects/facts";
import { recordedChildren } from "../../record/children.ts";
import { isManagedBy } from "../../record/owners.ts";
import { secondOwnedFor } from "../../record/second-owner.ts";
import type { AnchorState } from "../ownership/anchor.ts";

export interface DeletionFacts {
  readonly parent: Parent;
  /** The objects with the instance's labels. */
  readonly objects: readonly KubernetesObject[];
  readonly anchor: AnchorState | "unreadable";
  /** Whether the watch has shown the finalizer `orphan`. @default false */
  readonly sawOrphaning?: boolean;
}

/**
 * How an instance is being deleted.
 * - `orphan`: everything stays, and no hook runs.
 * - `collecting`: Kubernetes is deleting the dependents that have no second owner, and would take a new Job too.
 * - `collected`: the instance has had dependents, and none is left.
 * - `cascade`: the children wait for the controller.
 * - `unknown`: only the anchor could tell.
 */
export type DeletionMode = "orphan" | "collecting" | "collected" | "cascade" | "unknown";

export function deletionModeOf({ parent, objects, anchor, sawOrphaning }: DeletionFacts): DeletionMode {
  const { object: instance } = parent;
  const { uid, finalizers = [] } = instance.metadata;
  if (finalizers.includes("orphan") || sawOrphaning || anchor === "orphaned") return "orphan";
  if (finalizers.includes("foregroundDeletion")) return "collecting";
  const dependents = objects.filter(
    (each) => isManagedBy(parent, each) && !isKept(each) && !isBeyondNamespace(each, instance),
  );
  const witnesses = dependents.every(isHook) ? dependents : dependents.filter((each) => !isHook(each));
  // One child without an owner proves nothing, and the others would go without their backup.
  if (witnesses.some((each) => isOwnedBy(instance, each))) return "cascade";
  if (witnesses.length > 0 && !witnesses.some((each) => secondOwnedFor(each) === uid)) return "orphan";
  if (anchor === "unreadable") return "unknown";
  return dependents.length === 0 && missingChildren(instance, objects).length > 0 ? "collected" : "cascade";
}

export function missingChildren(
  instance: KubernetesObject,
  objects: readonly KubernetesObject[],
): readonly ObjectRef[] {
  const present = new Set(objects.map(keyOf));
  return recordedChildren(instance)
    .filter((child) => !child.isComplete && !child.isLeftBehind)
    .map(refOfChild)
    .filter((ref) => !present.has(formatObjectKey(ref)));
}
