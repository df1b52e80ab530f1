import type { Removal } from "@slipway/deploy";
import { hasPruneConsent, isKept, judgeRemovals, mapBounded, recordedUid } from "@slipway/deploy/engine";
import { formatObjectKey, type KubeClient, type ObjectKey } from "@slipway/objects";
import { actionRecordOf } from "../../record/action-record.ts";
import { type ChildRecords, toChildRecord } from "../../record/children.ts";
import { hookRunOf } from "../../record/hook-run.ts";
import type { JudgedChildren } from "../apply/await-children.ts";
import { isIngressOrRoute } from "../apply/new-routes.ts";
import { ifForbidden } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import { mayMoveToNested } from "../ownership/hand-down.ts";
import { type DroppedChild, droppedChildFactsOf, examineDroppedChild } from "../plan/find-dropped.ts";
import { type DroppedChildFacts, decideDroppedChild, hadDependents, mayLoseData } from "../plan/prune-rules.ts";
import { findQuotaRoom } from "../plan/quota-room.ts";
import { isProvisionalRender } from "../render/extent.ts";
import { transientFaultAmong } from "../status/refusals.ts";
import { deploySetOf } from "../targets.ts";
import { findUsedByPods } from "../workloads/pods.ts";
import { waitForPredecessor } from "../workloads/running-jobs.ts";
import { claimStemsOf } from "./left-claims.ts";
import { pruneInOrder } from "./remove-in-order.ts";

/**
 * Deletes the dropped children that `decideDroppedChild` lets go. Returns the wanted records, and those of the children that stay.
 *
 * @param owesHooks whether a `post-upgrade` hook has yet to pass
 */
export async function pruneChildren(
  judged: JudgedChildren,
  records: ChildRecords,
  owesHooks: boolean,
): Promise<ChildRecords> {
  const [{ plan, context }, children] = [judged, new Map(records)];
  const { recorded, cause } = context;
  if (isProvisionalRender(context.rendered)) {
    const pending = cause.isMove && cause.direction !== "forward" && { awaitsUndo: true };
    for (const [key, child] of recorded) {
      const applied = children.get(key);
      if (applied === undefined) children.set(key, { ...child, ...pending });
      else if (child.neededBy) children.set(key, { ...applied, neededBy: child.neededBy });
    }
    return children;
  }
  const reasons = new Map<ObjectKey, string>();
  const wanted = plan.targets.map(({ key }) => recorded.get(key));
  const [others, room] = [stateOfWanted(judged), roomFor(judged)];
  for (const child of plan.dropped) {
    const { ref, live, prune, sparesData, byNewCode } = child;
    const key = formatObjectKey(ref);
    const isAwaited = hadDependents(recorded.get(key), wanted);
    const found = {
      others,
      hadDependents: isAwaited,
      makesRoom: room.includes(child),
      awaitsHooks: byNewCode && owesHooks,
      awaitsRoute: isIngressOrRoute(ref) && plan.targets.some((each) => judged.readiness.isAwaitedRoute(each)),
    };
    const facts = { ...child, ...droppedChildFactsOf(live, context), ...found };
    const isNeeded = decideDroppedChild(facts).goes && (await isStillNeeded(child, judged));
    const { goes, why, awaitsEmpty, data } = await examineDroppedChild({ ...facts, isNeeded }, context);
    if (goes) reasons.set(key, why);
    const isConsented = mayLoseData(child) || hasPruneConsent(live);
    const holdsData = isConsented ? undefined : data?.isCertain ? data.fact : recorded.get(key)?.holdsData;
    const mayHoldData = data?.isCertain === false ? data.fact : undefined;
    const more = { prune, isAwaited, sparesData, holdsData, mayHoldData, awaitsEmpty, claimStems: claimStemsOf(live) };
    children.set(
      key,
      toChildRecord({ ref, uid: recordedUid(live) }, { ...more, byNewCode, order: recorded.get(key)?.order }),
    );
  }
  const due = plan.dropped.filter(({ ref }) => reasons.has(formatObjectKey(ref)));
  const free = new Map<ObjectKey, string>();
  for (const removal of await confirmUnused(due, judged)) {
    const key = formatObjectKey(removal.ref);
    const record = children.get(key);
    if (removal.action === "blocked" && record) children.set(key, { ...record, mayHoldData: removal.reason });
    if (removal.action === "delete") free.set(key, reasons.get(key) ?? "");
  }
  return pruneInOrder(free, room, children, judged);
}

function stateOfWanted({ readiness, problems, waitingFor }: JudgedChildren): DroppedChildFacts["others"] {
  if (readiness.hasLostReport) return "unreported";
  if (problems.length > 0) return transientFaultAmong(problems) === "quota" ? "over quota" : "refused";
  return waitingFor === undefined ? "ready" : "waiting";
}

/** The dropped children whose deletion lets the refused ones fit into their quota. */
function roomFor({ plan, problems, context }: JudgedChildren): readonly DroppedChild[] {
  if (transientFaultAmong(problems) !== "quota") return [];
  const due = plan.dropped.filter(({ prune }) => prune !== "AfterNextChange");
  const missing = problems.map(({ target }) => target.ref);
  return problems.flatMap((problem) => findQuotaRoom(problem, missing, due, context.kind.state.kinds));
}

/** Whether a wanted child may still take the dropped one over, or waits for it to finish. */
async function isStillNeeded({ live: child, heir }: DroppedChild, judged: JudgedChildren): Promise<boolean> {
  const { context } = judged;
  if (heir !== undefined && !judged.live.has(heir) && judged.problems.length === 0) return true;
  if (judged.awaitsHook || [...judged.predecessors.values()].flat().some(({ live }) => live === child)) return true;
  const run = hookRunOf(child, context.parent.object);
  if (
    run &&
    actionRecordOf(context.writer.instance)?.runs.some(({ id, state }) => id === run.id && state === "Running")
  )
    return true;
  if (run && (await waitForPredecessor(child, context))) return true;
  return mayMoveToNested(child, judged);
}

/** Checks in the cluster that no running pod uses the children, and that none has been protected or contains others' objects. */
async function confirmUnused(
  due: readonly DroppedChild[],
  { plan, context }: JudgedChildren,
): Promise<readonly Removal[]> {
  if (due.length === 0) return [];
  const { parent, rendered, kind, client, signal, concurrency } = context;
  const used = await findUsedByPods(due, context);
  const unused = due.filter(({ live }) => !used.has(live));
  const free = (await mapBounded(unused, concurrency, (child) => readAgain(child, context))).flat();
  return judgeRemovals(free, {
    kinds: kind.state.kinds,
    set: deploySetOf(context),
    manager: parent.fieldManager,
    desired: new Map(plan.targets.map(({ key, ref }) => [key, ref])),
    isDeletion: false,
    client: rendered.isEarlyBundle ? client : listingVisible(context),
    signal,
  });
}

/**
 * A client that lists, in a Namespace, what the parent or the reader may see. No parent may list all that it can contain,
 * and it is pruned only if its author has marked it. An owner may be out of sight, so each object counts by itself.
 */
function listingVisible({ client, reader }: PassContext): KubeClient {
  return {
    ...client,
    async listMetadata(kind, options) {
      if (options?.namespace === undefined) return client.listMetadata(kind, options);
      const { items } = await client
        .listMetadata(kind, options)
        .catch(ifForbidden(() => reader.list(kind, options)))
        .catch(ifForbidden(() => ({ items: [] })));
      const ownerless = items.map((each) => ({ ...each, metadata: { ...each.metadata, ownerReferences: [] } }));
      return { items: ownerless, resourceVersion: "" };
    },
  };
}

/** Returns the child as it is now, or nothing if somebody has protected it since the cache saw it. */
async function readAgain(child: DroppedChild, { client, signal }: PassContext): Promise<readonly DroppedChild[]> {
  const live = await client.get(child.ref, { signal });
  if (live === undefined || live.metadata.uid !== child.live.metadata.uid) return [child]; // its delete finds it gone
  return isKept(live) || (hasPruneConsent(child.live) && !hasPruneConsent(live)) ? [] : [{ ...child, live }];
}
