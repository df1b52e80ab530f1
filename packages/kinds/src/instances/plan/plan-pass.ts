import type { Change, Target } from "@slipway/deploy";
import { mapBounded, orderTargets, type RecordEntry } from "@slipway/deploy/engine";
import { formatObjectKey, type ObjectKey } from "@slipway/objects";
import { isCompleteJob, isNamespace, keyOf } from "@slipway/objects/facts";
import { type LiveObjects, toRecordEntry } from "../../record/children.ts";
import { transientFaultOf } from "../cluster/faults.ts";
import type { JudgedConsequence } from "../consequences/verdicts.ts";
import type { PassContext } from "../context.ts";
import type { ChildProblem, RenderRefusal } from "../status/refusals.ts";
import { deploySetOf, type PreparedPass, preparePassIfValid } from "../targets.ts";
import { requestUniqueValues, type UniqueValueRequest } from "../unique/request-values.ts";
import type { ConfigChecksums } from "../workloads/config-sources.ts";
import { followConfig } from "../workloads/follow-config.ts";
import { findUsedByPods } from "../workloads/pods.ts";
import { withValidFingerprint } from "./applied-values.ts";
import {
  blockedChild,
  type Drift,
  type ExaminedChild,
  examineChild,
  type PassState,
  unlessChartPostponed,
} from "./examine-child.ts";
import { type DroppedChild, findDroppedChildren } from "./find-dropped.ts";
import { keptScalings, withLiveReplicas } from "./keep-replicas.ts";
import { findQuotaRoom } from "./quota-room.ts";
import { findRenderConsequences } from "./weigh-render.ts";

export interface PassPlan extends PreparedPass {
  /** Why nothing may be written, if that is so. The plan then has no changes. */
  readonly refusal?: RenderRefusal | undefined;
  readonly problems: readonly ChildProblem[];
  readonly changes: readonly Change[];
  /** The new children whose names were free a while ago, and have not been read since. */
  readonly unread: ReadonlySet<ObjectKey>;
  /** For each workload that follows live configuration, the checksums to record once it is applied. */
  readonly followed: ReadonlyMap<ObjectKey, ConfigChecksums>;
  /** The requests for the unique values of the wanted children. */
  readonly requests: readonly UniqueValueRequest[];
  readonly dropped: readonly DroppedChild[];
  /** The consequences of the change, which a refused plan has too. */
  readonly costs: readonly JudgedConsequence[];
  readonly drift: readonly Drift[];
  readonly live: LiveObjects;
  readonly entries: ReadonlyMap<ObjectKey, RecordEntry>;
}

/**
 * Finds out what one pass would do, by reads and dry runs. Children that are cached and unchanged need no request.
 * The plan has the values of Secrets, and its `targets` are in the order of applying. Outside a preview, this also takes the
 * unique values that are free.
 */
export async function planPass(context: PassContext): Promise<PassPlan> {
  const live = new Map(context.cached.map((object) => [keyOf(object), object]));
  const entries = entriesOf(context, live);
  const refuse = (
    refusal: RenderRefusal,
    costs: readonly JudgedConsequence[] = [],
    problems: readonly ChildProblem[] = [],
  ): PassPlan => {
    const none = { targets: [], hooks: [], changes: [], requests: [], dropped: [], costs, drift: [] };
    const order = orderTargets([], new Map(), undefined);
    return { ...none, refusal, problems, order, live, entries, unread: new Set(), followed: new Map() };
  };
  const prepared = preparePassIfValid(context);
  if (prepared.invalid !== undefined) return refuse({ is: "invalid", reason: prepared.invalid });
  const { targets, hooks, order } = prepared;
  const { dropped, tooMany } = await findDroppedChildren(prepared, context);

  const absentNamespaces = targets.filter(({ key, ref }) => isNamespace(ref) && !live.has(key));
  const state: PassState = {
    live,
    entries,
    wanted: targets.map(({ body }) => body),
    desired: new Set(targets.map(({ key }) => key)),
    homeNamespace: deploySetOf(context).namespace,
    newNamespaces: new Set(absentNamespaces.map(({ ref }) => ref.name)),
  };
  const { followed, ...restarting } = await followConfig(targets, live, context);
  const examine = (target: Target): Promise<ExaminedChild> =>
    examineChild(target, state, context).then((child) => unlessChartPostponed(child, state, context));
  const examined = await mapBounded(restarting.targets, context.concurrency, examine);
  const { costs, gained } = await findRenderConsequences(prepared, context, {
    changes: examined.map(({ change }) => change),
    dropped,
  });
  // A pass that meets fewer replicas which no check has foreseen can go on without them.
  const refusedCosts = costs.filter(
    ({ verdict, reason }) => verdict === "refused" && (context.preview || reason !== "ClaimsScaledAway"),
  );
  const unmounts = refusedCosts.some((each) => "mount" in each || each.reason === "NamespaceAbandoned");
  if (tooMany !== undefined && !unmounts) return refuse({ is: "too many deletions", reason: tooMany }, costs);
  for (const scaling of keptScalings(costs)) {
    const index = restarting.targets.findIndex(({ key }) => key === formatObjectKey(scaling.ref));
    const [target, present] = [restarting.targets[index], live.get(formatObjectKey(scaling.ref))];
    if (target && present) examined[index] = await examine(withLiveReplicas(target, present, scaling));
  }
  const [children, requests]: [ExaminedChild[], UniqueValueRequest[]] = [[], []];
  for (const child of context.checksCreations ? await excuseSwaps(examined, live, dropped, context) : examined) {
    const own = await requestUniqueValues(child.change, live.get(child.change.target.key), child.problem, context);
    requests.push(...own.requests);
    children.push(own.problem === undefined ? child : blockedChild(own.problem));
  }
  const problems = children.flatMap(({ problem }) => problem ?? []);
  if (refusedCosts.length > 0) {
    // What is wrong with a workload that loses a claim depends on how the author decides about that.
    const losing = refusedCosts.flatMap((each) =>
      each.reason === "ClaimUnmounted" && each.mount.isFromTemplate ? keyOf(each.mount.workload) : [],
    );
    const others = problems.filter(({ target }) => !losing.includes(target.key));
    return refuse({ is: "costs", refused: refusedCosts, gained, wanted: state.wanted }, costs, others);
  }
  const [changes, drift] = [children.map(({ change }) => change), children.flatMap((child) => child.drift)];
  const unread = new Set(examined.flatMap(({ isUnread, change }) => (isUnread ? [change.target.key] : [])));
  const inOrder = { targets: order.stages.flatMap(({ items }) => items), hooks, order, live, entries };
  return { ...inOrder, problems, changes, unread, followed, requests, dropped, costs, drift };
}

/** Clears the refusals of a quota in which the pass will make room by deleting dropped children, which a dry run cannot know. */
async function excuseSwaps(
  children: readonly ExaminedChild[],
  live: PassPlan["live"],
  dropped: readonly DroppedChild[],
  context: PassContext,
): Promise<readonly ExaminedChild[]> {
  if (children.every(({ problem }) => transientFaultOf(problem?.error) !== "quota")) return children;
  const used = await findUsedByPods(dropped, context);
  const free = dropped.filter((child) => child.prune !== "AfterNextChange" && !used.has(child.live));
  const missing = children.flatMap(({ change: { target } }) => (live.has(target.key) ? [] : [target.ref]));
  return children.map(({ problem, ...child }) =>
    problem !== undefined && findQuotaRoom(problem, missing, free, context.kind.state.kinds).length > 0
      ? { change: { action: "create", target: problem.target }, drift: [] }
      : { ...child, ...(problem && { problem }) },
  );
}

/** The children's records as the planner takes them. A Job that has completed and disappeared between two passes counts as complete. */
function entriesOf({ parent, recorded, deleted = [] }: PassContext, live: PassPlan["live"]): PassPlan["entries"] {
  const completed = new Set(deleted.filter(isCompleteJob).map(({ metadata }) => metadata.uid));
  const entries = new Map<ObjectKey, RecordEntry>();
  for (const [key, child] of recorded) {
    const entry = withValidFingerprint(toRecordEntry(child), live.get(key), parent.fieldManager);
    entries.set(key, entry.jobSpec && completed.has(entry.uid) ? { ...entry, isComplete: true } : entry);
  }
  return entries;
}
