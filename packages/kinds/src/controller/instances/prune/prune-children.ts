import type { Removal } from "@slipway/deploy";
import { deleteObject, hasPruneConsent, isKept, judgeRemovals, mapBounded, recordedUid } from "@slipway/deploy/engine";
import { formatObjectKey, type KubeClient, type ObjectKey } from "@slipway/objects";
import { actionRecordOf } from "../../../record/action-record.ts";
import { toChild } from "../../../record/children.ts";
import { runOf } from "../../../record/hook-run.ts";
import { isUndo } from "../cause/undo.ts";
import type { ChildPass } from "../child-pass.ts";
import { ifForbidden } from "../cluster/faults.ts";
import { findDataToKeep, findLostData, withoutClaimTemplates } from "../consequences/find-data.ts";
import type { PassContext } from "../context.ts";
import { mayMoveDown } from "../ownership/hand-down.ts";
import { type Dropped, factsOf } from "../plan/plan-pass.ts";
import { setOf } from "../targets.ts";
import { findUsedByPods } from "../workloads/pods.ts";
import { waitForPredecessor } from "../workloads/running-jobs.ts";
import { announceDeletion } from "./data-events.ts";
import { type DropDecision, type DropFacts, decideDropped, hadDependents, mayLoseData } from "./dropped-child.ts";
import { claimStemsOf } from "./left-claims.ts";
import type { PassedClaims } from "./passed-claims.ts";
import { findRoom } from "./quota-room.ts";

/** Asks `decideDropped`. The search for data takes requests, so it is made only where its result decides. */
export async function examineDropped(
  facts: DropFacts & PassedClaims,
  context: PassContext,
): Promise<DropDecision & Pick<DropFacts, "data">> {
  const decision = decideDropped(facts);
  if (!decision.goes || decideDropped({ ...facts, data: { fact: "", isCertain: true } }).goes) return decision;
  const data = await findDataToKeep(facts.hasPassedClaims ? withoutClaimTemplates(facts.live) : facts.live, context);
  return { ...decideDropped({ ...facts, data }), data };
}

/** Deletes the dropped children that `decideDropped` lets go, and records those that stay. */
export async function pruneChildren(pass: ChildPass): Promise<undefined> {
  const { plan, targets, recorded, children, parent, kind, client, signal } = pass;
  if (pass.isPartial) {
    for (const [key, child] of recorded)
      if (!children.has(key)) children.set(key, isUndo(key, pass) ? { ...child, awaitsUndo: true } : child);
    return;
  }
  const reasons = new Map<ObjectKey, string>();
  const [wanted, others, room] = [targets.map(({ key }) => recorded.get(key)), stateOfWanted(pass), roomFor(pass)];
  for (const child of plan.dropped) {
    const { ref, live, prune, sparesData } = child;
    const key = formatObjectKey(ref);
    const isAwaited = hadDependents(recorded.get(key), wanted);
    const facts = {
      ...child,
      ...factsOf(live, pass),
      others,
      hadDependents: isAwaited,
      makesRoom: room.includes(child),
    };
    const isNeeded = decideDropped(facts).goes && (await isStillNeeded(child, pass));
    const { goes, why, awaitsEmpty, data } = await examineDropped({ ...facts, isNeeded }, pass);
    if (goes) reasons.set(key, why);
    const isConsented = mayLoseData(child) || hasPruneConsent(live);
    const holdsData = isConsented ? undefined : data?.isCertain ? data.fact : recorded.get(key)?.holdsData;
    const mayHoldData = data?.isCertain === false ? data.fact : undefined;
    const more = { prune, isAwaited, sparesData, holdsData, mayHoldData, awaitsEmpty, claimStems: claimStemsOf(live) };
    children.set(key, toChild({ ref, uid: recordedUid(live) }, more));
  }
  const due = plan.dropped.filter(({ ref }) => reasons.has(formatObjectKey(ref)));
  for (const removal of await confirmUnused(due, pass)) {
    const key = formatObjectKey(removal.ref);
    const [record, why = ""] = [children.get(key), reasons.get(key)];
    if (removal.action === "blocked" && record) children.set(key, { ...record, mayHoldData: removal.reason });
    if (removal.action !== "delete") continue;
    const data = await findLostData(removal.live, recorded.get(key), kind);
    await announceDeletion(removal.live, data, why, parent.object, kind);
    await deleteObject(client, removal.ref, removal.live.metadata.uid, "Background", signal);
    children.delete(key);
  }
}

function stateOfWanted({ readiness, refusal, waitingFor }: ChildPass): DropFacts["others"] {
  if (readiness.hasLostReport) return "unreported";
  if (refusal !== undefined) return refusal.fault === "quota" ? "over quota" : "refused";
  return waitingFor === undefined ? "ready" : "waiting";
}

/** The dropped children whose deletion lets the refused ones fit into their quota. */
function roomFor({ plan, problems, refusal, kind }: ChildPass): readonly Dropped[] {
  if (refusal?.fault !== "quota") return [];
  const due = plan.dropped.filter(({ prune }) => prune !== "AfterNextChange");
  const missing = problems.map(({ target }) => target.ref);
  return problems.flatMap((problem) => findRoom(problem, missing, due, kind.state.kinds));
}

/** Whether a wanted child may still take the dropped one over, or waits for it to finish. */
async function isStillNeeded({ live: child, heir }: Dropped, pass: ChildPass): Promise<boolean> {
  if (heir !== undefined && !pass.live.has(heir) && pass.refusal === undefined) return true;
  if (pass.hooks?.blocksChildren || [...pass.predecessors.values()].flat().some(({ live }) => live === child))
    return true;
  const run = runOf(child, pass.parent.object);
  if (run && actionRecordOf(pass.writer.instance)?.runs.some(({ id, state }) => id === run.id && state === "Running"))
    return true;
  if (run && (await waitForPredecessor(child, pass))) return true;
  return mayMoveDown(child, pass);
}

/** Checks in the cluster that no running pod uses the children, and that none has been protected or contains others' objects. */
async function confirmUnused(due: readonly Dropped[], pass: ChildPass): Promise<readonly Removal[]> {
  if (due.length === 0) return [];
  const { targets, parent, rendered, kind, client, signal, concurrency } = pass;
  const used = await findUsedByPods(due, pass);
  const unused = due.filter(({ live }) => !used.has(live));
  const free = (await mapBounded(unused, concurrency, (child) => readAgain(child, pass))).flat();
  return judgeRemovals(free, {
    kinds: kind.state.kinds,
    set: setOf(pass),
    manager: parent.fieldManager,
    desired: new Map(targets.map(({ key, ref }) => [key, ref])),
    isDeletion: false,
    client: rendered.isEarlyBundle ? client : listingVisible(pass),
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
async function readAgain(child: Dropped, { client, signal }: PassContext): Promise<readonly Dropped[]> {
  const live = await client.get(child.ref, { signal });
  if (live === undefined || live.metadata.uid !== child.live.metadata.uid) return [child]; // its delete finds it gone
  return isKept(live) || (hasPruneConsent(child.live) && !hasPruneConsent(live)) ? [] : [{ ...child, live }];
}
