/** The pass over a deleted instance: it finds the mode, runs the hooks around the children's deletion, and lets the instance go. */

import { hasReason } from "@slipway/controller";
import { hasDeleteHooks, hooksFinalizer, refOfChild } from "@slipway/deploy/engine";
import { formatReference, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import type { SecretValues } from "@slipway/objects/secrets";
import { listSome } from "../../definition/names.ts";
import { recordedChildren } from "../../record/children.ts";
import type { Findings } from "../../record/findings.ts";
import { hasSecondOwner } from "../../record/second-owner.ts";
import { resourceOf, servedResourcesAmong } from "../cache/resources.ts";
import { transientFaultOf } from "../cluster/faults.ts";
import { InstanceWriter, isInstanceOutdated } from "../cluster/instance-writer.ts";
import type { InstancePass } from "../instance-pass.ts";
import { deleteAnchor, readAnchor } from "../ownership/anchor.ts";
import { needsSecondOwner, usesSecondOwner } from "../ownership/next-owners.ts";
import { settleOwners } from "../ownership/second-owner.ts";
import { isKeptNamespace } from "../prune/left-behind.ts";
import { briefFaultMs } from "../timing.ts";
import { deleteChildren, findingOfDeletion, isClusterChild, nextChildrenToDelete } from "./delete-children.ts";
import { DeletionHooks, type DeletionProgress } from "./delete-hooks.ts";
import { type DeletionMode, deletionModeOf } from "./deletion-mode.ts";
import { warnOfDeletion } from "./warn-of-deletion.ts";

/** The finalizer of instances whose children wait for each other or cannot have an owner, or whose deletion needs a warning. Kubernetes collects all other children. */
export const childrenFinalizer = "slipway/children";

const noFinalizers = { [childrenFinalizer]: false, [hooksFinalizer]: false };

/** Takes a deletion a step forward. Returns what it waits for, or `undefined` if there is nothing to report. */
export async function finalizeInstance(pass: InstancePass, secrets: SecretValues): Promise<Findings | undefined> {
  const { instance, deletion, memory, kind } = pass;
  if (!instance.metadata.finalizers?.includes(childrenFinalizer) && !hasDeleteHooks(instance)) return undefined;
  if (deletion === undefined) return undefined; // the answer to a write is ahead of the watch, which causes another pass
  const writer = new InstanceWriter(instance, kind);
  const hooks = hasDeleteHooks(instance) ? new DeletionHooks(pass, writer, secrets) : undefined;
  try {
    const step = await advance(pass, writer, hooks);
    memory.refusedSinceMs = undefined;
    return typeof step === "string" ? undefined : step;
  } catch (error) {
    if (!hasLostRights(error, pass)) throw error;
    const why = "the kind has lost its rights";
    // The next pass finds out whether the kind may still delete the children.
    if (hooks?.areOwed) return void (await hooks.skip(why));
    await writer.setFinalizers(noFinalizers);
    await warnOfLeft(uncollectedChildren(pass), `because ${why}`, pass);
    return undefined;
  }
}

async function advance(
  pass: InstancePass,
  writer: InstanceWriter,
  hooks: DeletionHooks | undefined,
): Promise<DeletionProgress> {
  const { parent, kind } = pass;
  if (await hooks?.dropsOldRequest()) return "again";
  const found = await observe(pass);
  if (found === undefined) return "again";
  const { mode } = found;
  if (mode === "collecting" && (hooks || found.objects.some(hasSecondOwner))) {
    const going = found.objects.filter(({ metadata }) => metadata.deletionTimestamp);
    return [{ reason: "Collecting" }, ...going.map(findingOfDeletion)];
  }
  // Each write clears a `skip`. Whoever puts that back at once would keep the finalizers from ever being removed.
  if (mode === "orphan" && hooks?.areOwed) await hooks.end();
  // The children get their instance back after a foreground deletion, which may be repeated, so they keep the second owner.
  const isNeeded = hooks
    ? hooks.areOwed || found.objects.some(hasDeleteHooks)
    : nextChildrenToDelete(found.objects, parent).length > 0 && found.objects.some(hasSecondOwner);
  const aim = mode === "orphan" ? mode : isNeeded ? "both" : "instance";
  const { objects } = await settleOwners(found.objects, aim, parent, kind);
  if (mode !== "orphan") {
    const step = (await hooks?.advance(mode, objects)) ?? "done";
    if (step !== "done") return step;
    const going = await deleteChildren(objects, pass);
    if (going.length > 0) return going;
    await settleOwners(objects, "instance", parent, kind);
  }
  return letGo({ mode, objects }, pass, writer);
}

interface Observed {
  readonly mode: DeletionMode;
  readonly objects: readonly KubernetesObject[];
}

/** Finds an instance's objects and the mode of its deletion. Returns `undefined` if the pass has an outdated instance. */
async function observe(pass: InstancePass): Promise<Observed | undefined> {
  const { instance, parent, deletion, kind } = pass;
  const facts = { parent, sawOrphaning: deletion?.orphans === true };
  if (!mayHaveAnchor(pass)) {
    const objects = [...pass.objects.values()];
    return { objects, mode: deletionModeOf({ ...facts, objects, anchor: "missing" }) };
  }
  // In this order, an orphan deletion that has reached one of the objects also shows in the instance or in the anchor.
  const objects = await kind.listObjectsOf([parent]);
  if (await isInstanceOutdated(instance, kind)) return undefined;
  try {
    return { objects, mode: deletionModeOf({ ...facts, objects, anchor: await readAnchor(instance, kind) }) };
  } catch (error) {
    const mode = deletionModeOf({ ...facts, objects, anchor: "unreadable" });
    if (!hasReason(error, "Forbidden") || mode === "unknown") throw error;
    return { objects, mode };
  }
}

function mayHaveAnchor({ instance, objects, kind }: InstancePass): boolean {
  const isWide = kind.state.definition.spec.clusterCreates !== undefined;
  return isWide || hasDeleteHooks(instance) || [...objects.values()].some(hasSecondOwner);
}

async function letGo({ mode, objects }: Observed, pass: InstancePass, writer: InstanceWriter): Promise<"done"> {
  const { instance, parent, kind } = pass;
  const served = servedResourcesAmong(kind.state.definition.spec.creates, kind.state.kinds);
  const isUnreachable = (ref: ObjectRef): boolean => resourceOf(ref, served) === undefined;
  const unreachable = uncollectedChildren(pass).filter(isUnreachable);
  const orphans = objects.filter((each) => isClusterChild(each, parent)).map(refOf);
  // Only the anchor protects an orphan that still has the second owner, or one without an owner while the finalizer lasts.
  const isNeeded = usesSecondOwner(instance) && recordedChildren(instance).map(refOfChild).some(isUnreachable);
  // An orphaned anchor is never collected, and an earlier pass may have removed the second owners that would show it.
  const dropsAnchor = mode === "orphan" ? !isNeeded : mayHaveAnchor(pass);
  if (dropsAnchor && orphans.length === 0) await deleteAnchor(instance, kind);
  await writer.setFinalizers(noFinalizers);
  if (dropsAnchor && orphans.length > 0) await deleteAnchor(instance, kind);
  if (mode !== "orphan") {
    await warnOfLeft(unreachable, "because their resource is not served, or not in creates", pass);
    await warnOfLeft(objects.filter(isKeptNamespace).map(refOf), "without the instance's quotas and policies", pass);
  } else if (!pass.deletion?.orphans)
    await warnOfLeft(orphans, "because the instance's dependents were orphaned", pass);
  return "done";
}

/** The children that Kubernetes does not collect, because they have the second owner or cannot have the instance as their owner. */
function uncollectedChildren({ instance, objects }: InstancePass): readonly ObjectRef[] {
  const holds = hasDeleteHooks(instance) || [...objects.values()].some(hasSecondOwner);
  return recordedChildren(instance)
    .filter(
      (child) =>
        (holds && needsSecondOwner(child, instance)) ||
        (refOfChild(child).namespace === "" && instance.metadata.namespace),
    )
    .map(refOfChild);
}

async function warnOfLeft(left: readonly ObjectRef[], how: string, pass: InstancePass): Promise<void> {
  if (left.length > 0)
    await warnOfDeletion("LeftBehind", `Left behind, ${how}: ${listSome(left.map(formatReference))}`, pass);
}

/**
 * Whether an error shows that the kind has lost its rights for good. A server that has just started refuses everybody,
 * so one refusal is not enough. A webhook's denial never counts.
 */
function hasLostRights(error: unknown, pass: InstancePass): boolean {
  const { instance, memory, kind } = pass;
  if (transientFaultOf(error) !== "authorization") return false;
  // Letting go costs only the order if Kubernetes collects all children. Open watches do not notice that a role is gone.
  if (!hasDeleteHooks(instance) && uncollectedChildren(pass).length === 0)
    return kind.isForbidden || kind.state.definition.metadata.deletionTimestamp !== undefined;
  const nowMs = kind.options.host.now().getTime();
  memory.refusedSinceMs ??= nowMs;
  return nowMs - memory.refusedSinceMs >= briefFaultMs;
}
