import type { Change, Target } from "@slipway/deploy";
import { deleteObject, dependentsFirst, updateObject, workAlong } from "@slipway/deploy/engine";
import { ApiStatusError, byCodeUnit, type KubernetesObject, type ObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { metadataPatch } from "@slipway/objects/facts";
import { controllerManager } from "../../../definition/names.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { isTenantsChange } from "../cause/child-cause.ts";
import { indirectAnnotation } from "../cause/pass-cause.ts";
import type { ChildPass } from "../child-pass.ts";
import { creatingOnly } from "../cluster/create-only.ts";
import { definitionOf } from "../cluster/definition-of.ts";
import { faultOf, isRetriedSilently } from "../cluster/faults.ts";
import { confirmUndeleted, sparingOrphan } from "../cluster/spare-orphans.ts";
import { findLostData } from "../consequences/find-data.ts";
import { noteWritten } from "../context.ts";
import { announceDeletion } from "../prune/data-events.ts";
import { problemOf, refusalOf } from "../status/refusals.ts";
import { waitsForDependency } from "./dependencies.ts";
import { mayWrite, type WriteFacts } from "./may-write.ts";
import { settle } from "./record-children.ts";

/**
 * Moves the children a step toward the render, without waiting. A refused child holds up only those that need it.
 *
 * @throws if a write has lost a race
 */
export async function writeChildren(pass: ChildPass): Promise<undefined> {
  const { plan, problems, concurrency } = pass;
  const byKey = new Map(plan.changes.map((change) => [change.target.key, change]));
  const errors: unknown[] = [];
  await pass.readiness.findCrashLoops(plan.live);
  for (const { items } of plan.order.stages) {
    const stage = new Map(items.map((target) => [target.key, target]));
    const needsOf = ({ key }: Target): Target[] => plan.order.uses(key).flatMap((used) => stage.get(used) ?? []);
    await workAlong(items, needsOf, concurrency, async ({ key }) => {
      const change = byKey.get(key);
      if (change === undefined) return;
      await writeChild(change, pass).catch((error: unknown) => {
        const isAnswer = ApiStatusError.isApiStatusError(error) || faultOf(error) !== undefined;
        if (!isAnswer || isRetriedSilently(error)) errors.push(error);
        else problems.push(problemOf(change.target, error));
      });
    });
    if (errors.length > 0) throw errors[0];
    await pass.readiness.judgeLateClaims(items, plan.order, plan.live);
  }
  // In the order of the server's answers, the message would change from one pass to the next.
  problems.sort((a, b) => byCodeUnit(a.target.key, b.target.key));
  pass.refusal = refusalOf(problems, pass.parent);
}

function factsOf(change: Change, pass: ChildPass): WriteFacts {
  const [{ action }, { key }] = [change, change.target];
  const { plan, hooks, predecessors, problems, deferred } = pass;
  const uses = plan.order.uses(key).filter((other) => deferred.has(other));
  const isRefused = (other: ObjectKey): boolean => problems.some(({ target }) => target.key === other);
  return {
    action,
    recorded: plan.entries.get(key),
    waits: hooks?.blocks(key) || predecessors.has(key) || waitsForDependency(change, pass),
    others: plan.refusal?.reason === "NotOwned" ? "taken" : problems.length > 0 ? "refused" : "accepted",
    deferredUses: uses.map((other) => ({ exists: plan.live.has(other), isRefused: isRefused(other) })),
  };
}

async function writeChild(change: Change, pass: ChildPass): Promise<void> {
  const { key, ref, body } = change.target;
  const { plan, parent, kind, client, host, signal } = pass;
  if (change.action === "unchanged") return settle(change, change.isComplete ? undefined : plan.live.get(key), pass);
  pass.deferred.add(key);
  if (change.action === "blocked" || !mayWrite(factsOf(change, pass))) return;
  const recorded = pass.recorded.get(key);
  // A successor is created by a later pass, which the deletion of its predecessor triggers.
  if (change.action === "recreate") {
    await confirmUndeleted(parent.object, kind); // an orphan would get no successor
    const why = "it has to be replaced in order to change";
    await announceDeletion(change.live, await findLostData(change.live, recorded, kind), why, parent.object, kind);
    await deleteObject(client, ref, change.live.metadata.uid, dependentsFirst(change.live), signal);
  }
  if (change.action === "recreate" || (change.action === "create" && change.after !== undefined)) {
    pass.leaving.push(change.target);
    return;
  }
  const changesSpec = change.action === "change" && change.differences.some(({ path }) => /^spec\b/.test(path));
  if (changesSpec && !isTenantsChange({ ...change, live: plan.live.get(key) ?? change.live }, pass))
    await markIndirectEdit(change.live, kind);
  const { fieldManager } = parent;
  const written = await (change.action === "create"
    ? creatingOnly(client, !plan.unread?.has(key)).apply(body, { fieldManager, signal })
    : updateObject(withPrecondition(change), {
        client: sparingOrphan(client, change.live, parent.object, kind),
        host,
        signal,
        manager: fieldManager,
      }));
  pass.deferred.delete(key);
  pass.live.set(key, written);
  noteWritten(written, pass);
  settle(change, written, pass);
}

/** With its uid, an apply fails instead of changing or creating another object of the same name. */
function withPrecondition(change: Extract<Change, { action: "change" | "adopt" }>): typeof change {
  return { ...change, body: { ...change.body, metadata: { ...change.body.metadata, uid: change.live.metadata.uid } } };
}

/** Call this before a child's spec is changed. If the child is an instance, it will not take the change for a tenant's edit. */
async function markIndirectEdit(child: KubernetesObject, { options, state }: RunningKind): Promise<void> {
  const { childClient, signal } = options;
  if ((await definitionOf(child, state.kinds, options)) === undefined) return;
  const { generation = 0, annotations } = child.metadata;
  const value = { ...annotations, [indirectAnnotation]: String(generation + 1) };
  await childClient.patch(refOf(child), metadataPatch(child, { annotations: value }), {
    fieldManager: controllerManager,
    signal,
  });
}
