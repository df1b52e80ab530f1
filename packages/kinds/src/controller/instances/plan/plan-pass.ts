import type { Change, Target } from "@slipway/deploy";
import {
  type ApplyOrder,
  checkRevisionLimit,
  isKept,
  type Mount,
  mapBounded,
  orderTargets,
  type RecordEntry,
} from "@slipway/deploy/engine";
import { type KubernetesObject, type ObjectKey, type ObjectRef, SlipwayError } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isCompleteJob, isNamespace, keyOf } from "@slipway/objects/facts";
import { toEntry } from "../../../record/children.ts";
import { isRenamed } from "../../../record/hook-run.ts";
import { hasLabelsOf, isManagedBy } from "../../../record/owners.ts";
import { mayVary } from "../../../render/read-record.ts";
import { claimKind } from "../cache/resources.ts";
import { faultOf } from "../cluster/faults.ts";
import { describeRefusedMounts, examineMounts, mayUnmount } from "../consequences/mounts.ts";
import type { PassContext } from "../context.ts";
import { type DropDecision, type DropFacts, decideDropped } from "../prune/dropped-child.ts";
import { findPassedClaims, type PassedClaims } from "../prune/passed-claims.ts";
import { findRoom } from "../prune/quota-room.ts";
import { type ChildProblem, type Refusal, refusalOf } from "../status/refusals.ts";
import { type PreparedPass, preparePass, setOf } from "../targets.ts";
import { requestValues, type UniqueRequest } from "../unique/request-values.ts";
import { followConfig } from "../workloads/follow-config.ts";
import { findUsedByPods } from "../workloads/pods.ts";
import { withValidProof } from "./applied-values.ts";
import { type Drift, type ExaminedChild, examineChild, type PassState, unlessPostponed } from "./examine-child.ts";

/** A child that is no longer wanted. */
export interface Dropped extends Pick<DropDecision, "prune" | "sparesData">, PassedClaims {
  readonly ref: ObjectRef;
  readonly live: KubernetesObject;
}

export interface PassPlan {
  /** Without `problems`, it concerns the whole input, and nothing may be written. */
  readonly refusal: Refusal | undefined;
  /** @default none */
  readonly problems?: readonly ChildProblem[] | undefined;
  readonly changes: readonly Change[];
  /** The Helm hooks of the input, which are no children. */
  readonly hooks: readonly Target[];
  /** The new children whose names were free a while ago, and have not been read since. @default none */
  readonly unread?: ReadonlySet<ObjectKey> | undefined;
  /** For each workload that follows live configuration, the checksums to record once it is applied. @default none */
  readonly followed?: ReadonlyMap<ObjectKey, Readonly<Record<string, string>>> | undefined;
  /** The unique values of the wanted children. @default none */
  readonly requests?: readonly UniqueRequest[] | undefined;
  readonly dropped: readonly Dropped[];
  /** The mounts that end by a tenant's edit or with consent. @default none */
  readonly unmounted?: readonly Mount[] | undefined;
  readonly drift: readonly Drift[];
  readonly order: ApplyOrder;
  readonly live: ReadonlyMap<ObjectKey, KubernetesObject>;
  readonly entries: ReadonlyMap<ObjectKey, RecordEntry>;
}

/**
 * Finds out what one pass would do, by reads and dry runs. Children that are cached and unchanged need no request.
 * The plan holds the values of Secrets. With `context.upcomingValues`, this also takes the unique values that are free.
 */
export async function planPass(context: PassContext): Promise<PassPlan> {
  const { parent, cached, concurrency } = context;
  const live = new Map(cached.map((object) => [keyOf(object), object]));
  const entries = entriesOf(context, live);
  const refuse = (reason: Refusal["reason"], message: string): PassPlan => {
    const order = orderTargets([], new Map(), undefined);
    return { refusal: { reason, message }, changes: [], hooks: [], dropped: [], drift: [], order, live, entries };
  };
  let prepared: PreparedPass;
  try {
    prepared = preparePass(context);
  } catch (error) {
    if (!SlipwayError.isSlipwayError(error)) throw error;
    return refuse("ApplyFailed", error.message);
  }

  const { targets, hooks, order } = prepared;
  const { dropped, tooMany } = context.isPartial
    ? { dropped: [], tooMany: undefined }
    : await findDropped(prepared, context);
  const mounts = await examineMounts(prepared, context);
  if (tooMany !== undefined && mounts.refused.length === 0) return refuse("NotAllowed", tooMany);

  const absentNamespaces = targets.filter(({ key, ref }) => isNamespace(ref) && !live.has(key));
  const state: PassState = {
    live,
    entries,
    wanted: targets.map(({ body }) => body),
    desired: new Set(targets.map(({ key }) => key)),
    homeNamespace: setOf(context).namespace,
    newNamespaces: new Set(absentNamespaces.map(({ ref }) => ref.name)),
  };
  const { followed, ...restarting } = await followConfig(targets, live, context);
  const examined = await mapBounded(restarting.targets, concurrency, (target) =>
    examineChild(target, state, context).then((child) => unlessPostponed(child, state, context)),
  );
  const excused = context.checksCreations ? await excuseSwaps(examined, live, dropped, context) : examined;
  const { children, requests } = await requestValues(excused, live, context);
  const problems = children.flatMap(({ problem }) => problem ?? []);
  const [changes, drift] = [children.map(({ change }) => change), children.flatMap((child) => child.drift)];
  const unread = new Set(examined.flatMap(({ isUnread, change }) => (isUnread ? [change.target.key] : [])));
  if (mounts.refused.length > 0) {
    // What is wrong with a workload that loses a claim depends on how the author decides about that.
    const others = problems.filter(
      ({ target }) =>
        !mounts.refused.some(({ workload, isFromTemplate }) => isFromTemplate && keyOf(workload) === target.key),
    );
    const more = refusalOf(others, parent)?.message ?? [];
    return refuse("NotAllowed", [describeRefusedMounts(mounts, state.wanted, context)].concat(more).join(" "));
  }
  const refusal = refusalOf(problems, parent);
  return {
    unmounted: mounts.lost,
    refusal,
    problems,
    changes,
    hooks,
    unread,
    followed,
    requests,
    dropped,
    drift,
    order,
    live,
    entries,
  };
}

/** A dry run cannot know that the pass will delete dropped children to make room in a quota. */
async function excuseSwaps(
  children: readonly ExaminedChild[],
  live: PassPlan["live"],
  dropped: readonly Dropped[],
  context: PassContext,
): Promise<readonly ExaminedChild[]> {
  if (children.every(({ problem }) => faultOf(problem?.error) !== "quota")) return children;
  const used = await findUsedByPods(dropped, context);
  const free = dropped.filter((child) => child.prune !== "AfterNextChange" && !used.has(child.live));
  const missing = children.flatMap(({ change: { target } }) => (live.has(target.key) ? [] : [target.ref]));
  return children.map(({ problem, ...child }) =>
    problem !== undefined && findRoom(problem, missing, free, context.kind.state.kinds).length > 0
      ? { change: { action: "create", target: problem.target }, drift: [] }
      : { ...child, ...(problem && { problem }) },
  );
}

/** A Job with a short time to live may complete and disappear between two passes. */
function entriesOf({ parent, recorded, deleted = [] }: PassContext, live: PassPlan["live"]): PassPlan["entries"] {
  const completed = new Set(deleted.filter(isCompleteJob).map(({ metadata }) => metadata.uid));
  const entries = new Map<ObjectKey, RecordEntry>();
  for (const [key, child] of recorded) {
    const entry = withValidProof(toEntry(child), live.get(key), parent.fieldManager);
    entries.set(key, entry.jobSpec && completed.has(entry.uid) ? { ...entry, isComplete: true } : entry);
  }
  return entries;
}

/** Only what has both the labels and the manager is a child: controllers and people copy labels to other objects. */
async function findDropped(
  { targets, hooks }: PreparedPass,
  context: PassContext,
): Promise<{ readonly dropped: readonly Dropped[]; readonly tooMany: string | undefined }> {
  const { parent, cached, recorded, cause, kind } = context;
  const wanted = new Set(targets.map(({ key }) => key));
  const hookKeys = new Set(hooks.map(({ key }) => key));
  const children = cached
    .filter((live) => hasLabelsOf(parent, live) && isManagedBy(parent, live))
    .filter((live) => live.metadata.deletionTimestamp === undefined && !hookKeys.has(keyOf(live)) && !isRenamed(live));
  const bodies = targets.map(({ body }) => body);
  let byRevision = 0;
  const examined = children
    .filter((live) => !wanted.has(keyOf(live)) && !isKept(live))
    // Consent to unmount a claim deletes nothing, even if the claim is marked to be pruned.
    .filter((live) => live.kind !== claimKind.kind || !mayUnmount(refOf(live), [...bodies, live], context))
    .map(async (live): Promise<Dropped> => {
      const child = recorded.get(keyOf(live));
      const passed = await findPassedClaims(live, bodies, context);
      const { prune, sparesData } = decideDropped({ ...passed, ...factsOf(live, context), others: "ready" });
      if (cause === "revision" && prune === "WhenReady" && child !== undefined && child.prune === undefined)
        byRevision += 1;
      return { ref: refOf(live), live, prune, sparesData, ...passed };
    });
  const dropped = await Promise.all(examined);
  const counts = { deletions: byRevision, children: children.length, wanted: targets.length };
  return { dropped, tooMany: checkRevisionLimit(counts, kind.state.definition.spec.rollout?.pruneLimit) };
}

/** What is known about a dropped child before the pass has written anything. */
export function factsOf(live: KubernetesObject, { cause, recorded, rendered }: PassContext): Omit<DropFacts, "others"> {
  const isUnlisted = rendered.unlisted?.has(live.metadata.uid) === true;
  return { live, recorded: recorded.get(keyOf(live)), cause, readsCluster: mayVary(rendered.reads), isUnlisted };
}
