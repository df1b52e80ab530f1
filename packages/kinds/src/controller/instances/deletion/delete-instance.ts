import { hasReason } from "@slipway/controller";
import { hasDeleteHooks, hooksFinalizer, refOfChild } from "@slipway/deploy/engine";
import {
  conditionOf,
  formatObjectKey,
  formatReference,
  type KubernetesObject,
  type ObjectRef,
  textAt,
  textsAt,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { SecretValues } from "@slipway/objects/secrets";
import { controllerManager, formatKey, listSome } from "../../../definition/names.ts";
import { reconciling, stalled } from "../../../definition/outcome.ts";
import { recordedChildren } from "../apply/pass-options.ts";
import { faultOf } from "../apply/refusal.ts";
import type { InstancePass } from "../instance-pass.ts";
import { InstanceWriter } from "../instance-writer.ts";
import { deleteAnchor } from "../ownership/anchor.ts";
import { isKeptNamespace } from "../prune/left-behind.ts";
import { deleteChildren } from "../prune/prune-children.ts";
import type { RunningKind } from "../running-kind.ts";
import { briefFaultMs } from "../status/fault-timer.ts";
import type { Report } from "../status/instance-status.ts";
import { hasOrphans, readClusterChildren, recordedClusterChildren, unreachableChildren } from "./cluster-children.ts";
import { DeletionHooks } from "./delete-hooks.ts";
import { announceFinalized } from "./deleted-data.ts";
import type { SeenDeletion } from "./seen-deletions.ts";

/** The finalizer of instances whose children wait for each other or cannot have an owner, or whose deletion needs a warning. Kubernetes collects all other children. */
export const childrenFinalizer = "slipway/children";

/** Deletes the children in order, between the delete hooks. Returns `undefined` once the instance is let go. */
export async function finalizeInstance(pass: InstancePass, secrets: SecretValues): Promise<Report | undefined> {
  const { instance, objects, deletion, kind } = pass;
  const { host } = kind.options;
  const finalizers = textsAt(instance, "metadata", "finalizers");
  const hasHooks = hasDeleteHooks(instance);
  if (!finalizers.includes(childrenFinalizer) && !hasHooks) return undefined;
  if (deletion === undefined) return undefined; // the answer to a write is ahead of the watch, which causes another pass
  const orphans = finalizers.includes("orphan") || deletion.orphans;
  const writer = new InstanceWriter(instance, kind);
  const hooks =
    hasHooks && !orphans ? await advanceHooks(new DeletionHooks(pass, writer, secrets), pass, deletion) : "done";
  if (hooks !== "done") return hooks === "again" ? undefined : hooks;
  const { going, left = [], why, isOrphaned = false } = orphans ? { going: [] } : await deleteNext(pass, deletion);
  if (going.length > 0) return reportGoing(going, pass);
  await writer.setFinalizers({ [childrenFinalizer]: false, [hooksFinalizer]: false });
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
  if (hasHooks || kind.state.definition.spec.clusterCreates !== undefined) await deleteAnchor(instance, kind);
  return undefined;
}

/** A nested instance whose delete hook has failed says how to go on, and the tenant looks only at the outer one. */
function reportGoing(going: readonly ObjectRef[], { objects }: InstancePass): Report {
  const keys = new Set(going.map(formatObjectKey));
  for (const child of objects.values()) {
    const stall = conditionOf(child, "Stalled");
    const isCurrent = child.metadata.deletionTimestamp && stall?.observedGeneration === child.metadata.generation;
    if (stall?.status !== "True" || !isCurrent || !hasDeleteHooks(child) || !keys.has(formatObjectKey(refOf(child))))
      continue;
    return {
      outcome: stalled("Waiting", `${formatReference(refOf(child))}: ${textAt(stall, "message")}`),
      polls: true,
    };
  }
  const outcome = reconciling("Deleting", `waiting for the deletion of ${listSome(going.map(formatReference))}`);
  return { outcome, polls: true };
}

async function advanceHooks(
  hooks: DeletionHooks,
  pass: InstancePass,
  deletion: SeenDeletion,
): ReturnType<DeletionHooks["advance"]> {
  const { memory, kind } = pass;
  const sinceMs = memory.refusedSinceMs;
  try {
    const step = await hooks.advance(async (spared) => {
      const { going } = await deleteNext(pass, deletion, spared);
      return going.length > 0 ? reportGoing(going, pass) : undefined;
    });
    if (step !== "done") memory.refusedSinceMs = undefined;
    return step;
  } catch (error) {
    memory.refusedSinceMs = sinceMs; // the right to delete children says nothing about the right to run hooks
    const isUnpublished = faultOf(error) === "authorization" && kind.state.definition.metadata.deletionTimestamp;
    if (!isUnpublished && !isLastingRefusal(error, pass)) throw error;
    return hooks.skip("the kind has lost its rights");
  }
}

interface DeletionStep {
  /** The children whose deletion has to end first. */
  readonly going: readonly ObjectRef[];
  /** The cluster-scoped children that stay although they are not marked to, and why. */
  readonly left?: readonly ObjectRef[];
  readonly why?: string;
  readonly isOrphaned?: boolean;
}

/** @param spared the keys of the children that stay for now */
async function deleteNext(
  pass: InstancePass,
  deletion: SeenDeletion,
  spared?: ReadonlySet<string>,
): Promise<DeletionStep> {
  const { instance, objects, memory, kind } = pass;
  const { childClient, signal } = kind.options;
  const [parent, cached] = [{ ...memory.marks, object: instance }, [...objects.values()]];
  const goes = (child: KubernetesObject): boolean => spared?.has(formatObjectKey(refOf(child))) !== true;
  try {
    const beyond = await readClusterChildren(parent, kind);
    const isOrphaned = beyond.length > 0 && (await hasOrphans(parent, cached, kind));
    const going = await deleteChildren(
      instance,
      recordedChildren(instance),
      cached.filter(goes),
      childClient,
      { signal },
      isOrphaned ? [] : beyond.filter(goes),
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
  const mayHang = recordedClusterChildren(instance).length > 0 || hasDeleteHooks(instance);
  if (faultOf(error) !== "authorization" || !mayHang) return false;
  const nowMs = kind.options.host.now().getTime();
  memory.refusedSinceMs ??= nowMs;
  return nowMs - memory.refusedSinceMs >= briefFaultMs;
}

/** A GitOps tool deletes the kind's roles with its definition, and open watches do not notice. Kubernetes then collects the children. */
function hasLostRights({ isForbidden, state }: RunningKind): boolean {
  return isForbidden || state.definition.metadata.deletionTimestamp !== undefined;
}
