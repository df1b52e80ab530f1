import type { Change, Target } from "@slipway/deploy";
import { deleteObject, dependentsFirst, updateObject, workAlong } from "@slipway/deploy/engine";
import { ApiStatusError, byCodeUnit, type KubernetesObject, type ObjectKey } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keyOf, metadataPatch } from "@slipway/objects/facts";
import { controllerFieldManager } from "../../definition/names.ts";
import type { LiveObjects } from "../../record/children.ts";
import { causeOfChild, isByNewCode } from "../cause/child-cause.ts";
import { markBeforeEdit } from "../cause/pass-cause.ts";
import { announceDataDeletion } from "../cluster/announce-data.ts";
import { createOnlyClient } from "../cluster/create-only.ts";
import { definitionOf } from "../cluster/definition-of.ts";
import { isRetriedSilently, transientFaultOf } from "../cluster/faults.ts";
import { confirmInstanceUndeleted, orphanSparingClient } from "../cluster/spare-orphans.ts";
import { findLostData } from "../consequences/find-data.ts";
import { noteWrittenObject, type PassContext } from "../context.ts";
import { type ChildEntry, childEntryAfterApply } from "../plan/applied-values.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import { readinessRulesOf } from "../render/ready-when.ts";
import { type ChildProblem, foreignObjectsAmong } from "../status/refusals.ts";
import { ChildReadiness } from "./child-readiness.ts";
import { waitsForDependency } from "./dependencies.ts";
import { type ChildWriteFacts, mayWriteChild } from "./may-write.ts";
import { findPredecessorJobs, type PredecessorJobs } from "./predecessors.ts";

/** Whether a child has to wait for a `pre-` hook. It is absent if no such hook is pending. */
type AwaitsHook = ((child: ObjectKey) => boolean) | undefined;

/** What the writes of a pass have left. */
export interface WrittenChildren {
  readonly context: PassContext;
  readonly plan: PassPlan;
  readonly awaitsHook: AwaitsHook;
  readonly predecessors: PredecessorJobs;
  readonly readiness: ChildReadiness;
  /** The children, with what this pass has written. */
  readonly live: LiveObjects;
  /** What to record about the children that are in their wanted state. */
  readonly entries: ReadonlyMap<ObjectKey, ChildEntry>;
  /** The children whose change is left to a later pass. */
  readonly deferred: ReadonlySet<ObjectKey>;
  /** The deferred children whose predecessors are being deleted. */
  readonly leaving: readonly Target[];
  /** The problems that the plan has found, and those that the writes have met. */
  readonly problems: readonly ChildProblem[];
}

interface Writing extends WrittenChildren {
  readonly live: Map<ObjectKey, KubernetesObject>;
  readonly entries: Map<ObjectKey, ChildEntry>;
  readonly deferred: Set<ObjectKey>;
  readonly leaving: Target[];
  readonly problems: ChildProblem[];
}

/**
 * Moves the children a step toward the render, without waiting. A refused child stops only those that need it.
 *
 * @throws if a write has lost a race
 */
export async function writeChildren(
  plan: PassPlan,
  awaitsHook: AwaitsHook,
  context: PassContext,
): Promise<WrittenChildren> {
  const predecessors = await findPredecessorJobs(plan, context);
  const readiness = new ChildReadiness(context, readinessRulesOf(context.revision.code), plan.dropped);
  const [live, problems] = [new Map(plan.live), [...plan.problems]];
  const given = { context, plan, awaitsHook, predecessors, readiness, live, problems };
  const writing: Writing = { ...given, entries: new Map(), deferred: new Set(), leaving: [] };
  const byKey = new Map(plan.changes.map((change) => [change.target.key, change]));
  const errors: unknown[] = [];
  await readiness.findCrashLoops(plan.live);
  for (const { items } of plan.order.stages) {
    const stage = new Map(items.map((target) => [target.key, target]));
    const needsOf = ({ key }: Target): Target[] => plan.order.uses(key).flatMap((used) => stage.get(used) ?? []);
    await workAlong(items, needsOf, context.concurrency, async ({ key }) => {
      const change = byKey.get(key);
      if (change === undefined) return;
      await writeChild(change, writing).catch((error: unknown) => {
        const isAnswer = ApiStatusError.isApiStatusError(error) || transientFaultOf(error) !== undefined;
        if (!isAnswer || isRetriedSilently(error)) errors.push(error);
        else problems.push({ is: "refused", target: change.target, error });
      });
    });
    if (errors.length > 0) throw errors[0];
    await readiness.judgeLateClaims(items, plan.order, plan.live);
  }
  // In the order of the server's answers, the message would change from one pass to the next.
  problems.sort((a, b) => byCodeUnit(a.target.key, b.target.key));
  return writing;
}

function factsOf(change: Change, writing: Writing): ChildWriteFacts {
  const [{ action }, { key }] = [change, change.target];
  const { plan, awaitsHook, predecessors, problems, deferred } = writing;
  const uses = plan.order.uses(key).filter((other) => deferred.has(other));
  const isRefused = (other: ObjectKey): boolean => problems.some(({ target }) => target.key === other);
  return {
    action,
    recorded: plan.entries.get(key),
    waits: awaitsHook?.(key) || predecessors.has(key) || waitsForDependency(change, writing),
    others: foreignObjectsAmong(problems).length > 0 ? "taken" : problems.length > 0 ? "refused" : "accepted",
    deferredUses: uses.map((other) => ({ exists: plan.live.has(other), isRefused: isRefused(other) })),
  };
}

async function writeChild(change: Change, writing: Writing): Promise<void> {
  const { key, ref, body } = change.target;
  const { plan, deferred, entries, readiness, context } = writing;
  const { parent, kind, client, host, signal } = context;
  const [{ fieldManager: manager }, present, previous] = [parent, plan.live.get(key), plan.entries.get(key)];
  const settle = (live: KubernetesObject): void => {
    const entry = childEntryAfterApply(change, live, previous, manager);
    entries.set(key, entry);
    readiness.judge(change, live, entry);
  };
  if (change.action === "unchanged") {
    if (present !== undefined && !change.isComplete) return settle(present);
    // The Events that have shown the end of a Job that was cleaned up expire, so its record has to say it.
    if (previous && change.isComplete) entries.set(key, { ...previous, isComplete: true });
    return readiness.excuse(key);
  }
  deferred.add(key);
  if (change.action === "blocked" || !mayWriteChild(factsOf(change, writing))) return;
  // A successor is created by a later pass, which the deletion of its predecessor triggers.
  if (change.action === "recreate") {
    await confirmInstanceUndeleted(parent.object, kind); // an orphan would get no successor
    const data = await findLostData(change.live, context.recorded.get(key), kind);
    await announceDataDeletion(change.live, data, "it has to be replaced in order to change", parent.object, kind);
    await deleteObject(client, ref, change.live.metadata.uid, dependentsFirst(change.live), signal);
  }
  if (change.action === "recreate" || (change.action === "create" && change.after !== undefined))
    return void writing.leaving.push(change.target);
  // A missing child may have gone with its instance, whose deletion the cache does not show yet.
  if (change.action === "create" && context.recorded.has(key)) await confirmInstanceUndeleted(parent.object, kind);
  const changesSpec = change.action === "change" && change.differences.some(({ path }) => /^spec\b/.test(path));
  if (changesSpec)
    await markEdit(change.live, causeOfChild({ ...change, live: present ?? change.live }, context).isTenants, context);
  const written = await (change.action === "create"
    ? createOnlyClient(client, !plan.unread.has(key)).apply(body, { fieldManager: manager, signal })
    : updateObject(withPrecondition(change), {
        client: orphanSparingClient(client, change.live, parent.object, kind),
        host,
        signal,
        manager,
      }));
  deferred.delete(key);
  writing.live.set(key, written);
  noteWrittenObject(written, context);
  settle(written);
}

/** Adds the live uid to a change, so that its apply fails instead of changing or creating another object of the same name. */
function withPrecondition(change: Extract<Change, { action: "change" | "adopt" }>): typeof change {
  return { ...change, body: { ...change.body, metadata: { ...change.body.metadata, uid: change.live.metadata.uid } } };
}

/** Tells a nested instance whether the coming change of its spec is a tenant's edit or new code. Call it before that change. */
async function markEdit(child: KubernetesObject, isTenants: boolean, context: PassContext): Promise<void> {
  const { options, state } = context.kind;
  const { childClient, signal } = options;
  const mark = markBeforeEdit(child, isTenants, isByNewCode(keyOf(child), context));
  if (mark === undefined || (await definitionOf(child, state.kinds, options)) === undefined) return;
  const patch = metadataPatch(child, { annotations: { ...child.metadata.annotations, ...mark } });
  await childClient.patch(refOf(child), patch, { fieldManager: controllerFieldManager, signal });
}
