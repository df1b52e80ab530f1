import { hasReason } from "@slipway/controller";
import { deleteChildren, faultOf, refOfChild } from "@slipway/deploy/reconcile";
import { formatReference, type ObjectRef, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { controllerManager, formatKey, listSome } from "../../../definition/names.ts";
import { reconciling } from "../../../definition/outcome.ts";
import { setFinalizer } from "../../conditions.ts";
import { recordedChildren } from "../children/pass-options.ts";
import type { InstancePass } from "../instance-pass.ts";
import { isKeptNamespace } from "../prune/left-behind.ts";
import type { RunningKind } from "../running-kind.ts";
import { briefFaultMs } from "../status/fault-timer.ts";
import type { Report } from "../status/instance-status.ts";
import { deleteAnchor } from "./anchor.ts";
import { hasOrphans, readClusterChildren, recordedClusterChildren, unreachableChildren } from "./cluster-children.ts";
import { announceFinalized } from "./deleted-data.ts";
import type { SeenDeletion } from "./seen-deletions.ts";

/** The finalizer of instances whose children wait for each other or cannot have an owner, or whose deletion needs a warning. Kubernetes collects all other children. */
export const childrenFinalizer = "slipway/children";

/** Deletes the children in order, without the kind's code. Returns `undefined` once the instance is let go. */
export async function finalizeInstance(pass: InstancePass): Promise<Report | undefined> {
  const { instance, objects, deletion, kind } = pass;
  const { client, host, signal } = kind.options;
  const finalizers = textsAt(instance, "metadata", "finalizers");
  if (!finalizers.includes(childrenFinalizer)) return undefined;
  if (deletion === undefined) return undefined; // the answer to a write is ahead of the watch, which causes another pass
  const orphans = finalizers.includes("orphan") || deletion.orphans;
  const { going, left = [], why, isOrphaned = false } = orphans ? { going: [] } : await deleteNext(pass, deletion);
  if (going.length > 0) {
    return {
      outcome: reconciling("Deleting", `waiting for the deletion of ${listSome(going.map(formatReference))}`),
      polls: true,
    };
  }
  await setFinalizer(instance, childrenFinalizer, false, client, { signal });
  deletion.orphans ||= isOrphaned;
  const warn = (message: string): Promise<void> =>
    kind.cluster.recordEvent(instance, {
      type: "Warning",
      reason: "LeftBehind",
      message,
      component: controllerManager,
    });
  if (left.length > 0) {
    const message = `Left behind, because ${why}: ${listSome(left.map(formatReference))}`;
    host.logError(`${instance.kind} ${formatKey(instance.metadata)}`, message); // a terminating namespace takes no Event
    await warn(message);
  }
  const namespaces = orphans ? [] : [...objects.values()].filter(isKeptNamespace).map(refOf).map(formatReference);
  if (namespaces.length > 0)
    await warn(`Left behind, without the instance's quotas and policies: ${listSome(namespaces)}`);
  if (kind.state.definition.spec.clusterCreates !== undefined) await deleteAnchor(instance, kind);
  return undefined;
}

interface DeletionStep {
  /** The children whose deletion has to end first. */
  readonly going: readonly ObjectRef[];
  /** The cluster-scoped children that stay although they are not marked to, and why. */
  readonly left?: readonly ObjectRef[];
  readonly why?: string;
  readonly isOrphaned?: boolean;
}

async function deleteNext(pass: InstancePass, deletion: SeenDeletion): Promise<DeletionStep> {
  const { instance, objects, memory, kind } = pass;
  const { childClient, signal } = kind.options;
  const [parent, cached] = [{ ...memory.marks, object: instance }, [...objects.values()]];
  try {
    const beyond = await readClusterChildren(parent, kind);
    const isOrphaned = beyond.length > 0 && (await hasOrphans(parent, cached, kind));
    const going = await deleteChildren(
      instance,
      recordedChildren(instance),
      cached,
      childClient,
      { signal },
      isOrphaned ? [] : beyond,
      (child) => announceFinalized(child, instance, deletion, kind),
    );
    memory.refusedSinceMs = undefined;
    if (going.length > 0) return { going: going.map(refOfChild) };
    if (isOrphaned)
      return { going: [], left: beyond.map(refOf), why: "the instance's dependents were orphaned", isOrphaned };
    return {
      going: [],
      left: unreachableChildren(instance, kind.state),
      why: "their resource is not served, or not in creates",
    };
  } catch (error) {
    if (!hasReason(error, "Forbidden") || !(hasLostRights(kind) || isLastingRefusal(error, pass))) throw error;
    return { going: [], left: recordedClusterChildren(instance), why: "the kind has lost its rights" };
  }
}

/** A server that has just started refuses everybody, so a missing right counts only after a while. A webhook's denial never does. */
function isLastingRefusal(error: unknown, { instance, memory, kind }: InstancePass): boolean {
  if (faultOf(error) !== "authorization" || recordedClusterChildren(instance).length === 0) return false;
  const nowMs = kind.options.host.now().getTime();
  memory.refusedSinceMs ??= nowMs;
  return nowMs - memory.refusedSinceMs >= briefFaultMs;
}

/** A GitOps tool deletes the kind's roles with its definition, and open watches do not notice. Kubernetes then collects the children. */
function hasLostRights({ isForbidden, state }: RunningKind): boolean {
  return isForbidden || state.definition.metadata.deletionTimestamp !== undefined;
}
