/** Finds out what a pass would do to one child. */

import type { Change, Conflict, Target } from "@slipway/deploy";
import {
  defaultPolicy,
  type ExamineContext,
  examine,
  isReplaceable,
  keepUnchangeableSize,
  type RecordEntry,
} from "@slipway/deploy/engine";
import {
  ApiStatusError,
  failure,
  formatObjectKey,
  formatReference,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  SlipwayError,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { appliedBy, formatSteps, hasStatusCode, leavesOf } from "@slipway/objects/facts";
import { adoptedManagedFieldsOf, withKeepMarkOf } from "../../record/adoption-marks.ts";
import { withLiveTemplateGuards } from "../../record/keep-marks.ts";
import { isForeignTo } from "../../record/owners.ts";
import { findGiveUpProblem } from "../../render/given-up-fields.ts";
import { causeOfChild } from "../cause/child-cause.ts";
import { canCreateOnly } from "../cluster/create-only.ts";
import { isRetriedSilently, listWithEitherClient, transientFaultOf } from "../cluster/faults.ts";
import type { PassContext } from "../context.ts";
import type { ChildProblem } from "../status/refusals.ts";
import { isJobDueAgain, runsAtEveryUpgrade, withPresentLabels } from "../workloads/job-runs.ts";
import { examineKeepingLiveValues, findObstacleToReplacing } from "./immutable-fields.ts";
import { regainsPrunedField } from "./pruned-fields.ts";
import { withKeysOfOthers } from "./selector-keys.ts";

/** A field that somebody else has changed, and that the pass sets back. */
export interface Drift extends Pick<Conflict, "field" | "holder"> {
  readonly ref: ObjectRef;
}

export interface ExaminedChild {
  /** What the pass would do to the child. It is `blocked` if there is a problem. */
  readonly change: Change;
  readonly problem?: ChildProblem;
  readonly drift: readonly Drift[];
  /** Whether the child's name is taken to be free without a read. @default false */
  readonly isUnread?: boolean;
}

export interface PassState extends Pick<ExamineContext, "desired" | "homeNamespace" | "newNamespaces"> {
  /** The live children. Examining them adds those that the cache lacks, and the newer states that it reads. */
  readonly live: Map<ObjectKey, KubernetesObject>;
  readonly entries: ReadonlyMap<ObjectKey, RecordEntry>;
  /** All rendered children. */
  readonly wanted: readonly KubernetesObject[];
}

export const claimRightsAdvice =
  'the kind may not patch claims. Add { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["patch"] } to its rules';

/** Carries a fault past the planner, which would take it for the server's opinion of the object. */
class Interruption extends Error {}

/**
 * Compares a rendered child with the live one, by a dry run where that is needed.
 * @throws if a request has lost a race
 */
export async function examineChild(target: Target, state: PassState, context: PassContext): Promise<ExaminedChild> {
  const { key, ref } = target;
  const { parent, client, signal } = context;
  const reason = findGiveUpProblem(target.body);
  if (reason !== undefined) return blockedChild({ is: "refused", target, reason, error: undefined });
  try {
    const isUnread = !state.live.has(key) && canCreateOnly(ref) && (await context.wasFree?.(ref));
    if (isUnread) return { ...(await examineOwn(target, state, context)), isUnread };
    const live = state.live.get(key) ?? (await client.get(ref, { signal }));
    if (live !== undefined && !context.mayAdopt?.(live) && isForeignTo(parent, live)) {
      state.live.delete(key);
      return blockedChild({ is: "foreign", target, live });
    }
    if (live !== undefined) state.live.set(key, live);
    return await examineOwn(target, state, context);
  } catch (thrown) {
    const error = thrown instanceof Interruption ? thrown.cause : thrown;
    // The client refuses by itself what fits into no request, such as a name with a slash.
    const isAnswer = ApiStatusError.isApiStatusError(error) || SlipwayError.isSlipwayError(error);
    if (!isAnswer || isRetriedSilently(error) || signal?.aborted) throw error;
    return blockedChild({ is: "refused", target, error });
  }
}

export function blockedChild(problem: ChildProblem): ExaminedChild {
  const change: Change = { action: "blocked", target: problem.target, reason: problem.is, conflicts: [] };
  return { change, problem, drift: [] };
}

async function examineOwn(target: Target, state: PassState, context: PassContext): Promise<ExaminedChild> {
  const { live, entries } = state;
  const { parent, kind, host, signal, checksCreations = false } = context;
  const drift = new Map<string, Drift>();
  let lastError: unknown;
  const planning = planningClient(target.key, live, context, (error) => {
    lastError = error;
  });
  const present = live.get(target.key);
  const isAdopted = present !== undefined && context.mayAdopt?.(present) === true;
  const shared = isAdopted
    ? target.body
    : withKeysOfOthers(target, present, parent.fieldManager, () => (context.cause.by.size > 0 ? live.values() : []));
  const resized = keepUnchangeableSize(target.body, present);
  const { body, note } = resized ?? { body: withLiveTemplateGuards(shared, present) };
  const wanted = { ...target, body: isAdopted ? withKeepMarkOf(present, body) : body };
  const recorded = withPresentLabels(entries.get(target.key), target, context);
  const isOutdated = recorded?.fingerprint !== undefined && (await regainsPrunedField(wanted, present, context));
  const entry = isOutdated ? { ...recorded, fingerprint: undefined } : recorded;
  const { direction, mayKeepValues } = causeOfChild({ target }, context);
  const change = await (mayKeepValues ? examineKeepingLiveValues : examine)(wanted, present, entry, {
    desired: state.desired,
    homeNamespace: state.homeNamespace,
    newNamespaces: state.newNamespaces,
    client: planning,
    definitionReader: kind.options.client,
    host,
    signal,
    kinds: kind.state.kinds,
    manager: parent.fieldManager,
    checksCreations,
    ignoresLiveMarks: true,
    adopts: true, // only objects with the parent's labels, or with consent, get this far
    takesFrom: new Set(isAdopted ? adoptedManagedFieldsOf(present, parent).map(({ manager }) => manager) : []),
    claimRightsAdvice,
    mayRecreate: () => false,
    hasOnlyMarks: true,
    alignsLists: true,
    countsAsMarked: isReplaceable(target.ref) && (direction !== "forward" || runsAtEveryUpgrade(target, context)),
    recreates: () => isJobDueAgain(target, present, context),
    policyOf: (conflict) => {
      if (defaultPolicy(conflict, target.body) === "give-up") return "give-up";
      const { field, holder } = conflict;
      if (!stillShares(parent.fieldManager, field, live.get(target.key)))
        drift.set(field, { ref: target.ref, field, holder });
      return "take";
    },
    defined: [],
  });
  if (change.action === "blocked") {
    const error = hasStatusCode(lastError, 409) ? undefined : lastError;
    return blockedChild({ is: "refused", target, reason: change.reason, error });
  }
  if (change.action === "recreate") {
    const obstacle = await findObstacleToReplacing(change, { ...state, isAdopted }, context);
    if (obstacle !== undefined) return blockedChild({ is: "irreplaceable", target, change, ...obstacle });
  }
  // Where a webhook turns our value into the one that another manager has set, nothing is set back.
  const isChanged = "differences" in change && (change.differences ?? []).length > 0;
  return {
    change: note === undefined ? change : { ...change, sizeNotes: [note] },
    drift: isChanged ? [...drift.values()] : [],
  };
}

/** Whether a manager still has a field. It would have lost one that somebody has changed, so a conflict then comes from the render. */
function stillShares(manager: string, field: string, live: KubernetesObject | undefined): boolean {
  const own = live && appliedBy(live, manager)?.fieldsV1;
  return leavesOf(own ?? {}).some((path) => `.${formatSteps(path)}` === field);
}

/**
 * The client with which one child is planned. It reports refusals, and carries faults past the planner.
 * @param live answers the first read of `key`. The planner reads again if that state was stale, which replaces it.
 */
function planningClient(
  key: ObjectKey,
  live: PassState["live"],
  { client, reader }: PassContext,
  onRefusal: (error: unknown) => void,
): KubeClient {
  const cached = live.get(key);
  let unread = cached;
  const judge = (error: unknown): never => {
    const fault = hasStatusCode(error, 409) ? undefined : transientFaultOf(error);
    if (fault === "outage" || fault === "authorization") throw new Interruption(fault, { cause: error });
    onRefusal(error);
    throw error;
  };
  return {
    ...client,
    async get(ref, options) {
      const object = unread;
      unread = undefined;
      const isChild = cached !== undefined && formatObjectKey(ref) === key;
      if (isChild && object !== undefined && refOf(object).version === ref.version) return object;
      const present = await client.get(ref, options).catch(judge);
      if (!isChild || present === undefined) return present;
      if (present.metadata.uid !== cached.metadata.uid) {
        // Only the cached object is known to be the parent's.
        const cause = new ApiStatusError(failure("Conflict", `${formatReference(ref)} has been replaced`));
        throw new Interruption("replaced", { cause });
      }
      if (present.metadata.resourceVersion !== cached.metadata.resourceVersion) live.set(key, present);
      return present;
    },
    list: (kind, options) =>
      listWithEitherClient(reader, client)(kind, options).catch((error) =>
        hasStatusCode(error, 403) ? Promise.reject(error) : judge(error),
      ),
    apply: (object, options) => client.apply(object, options).catch(judge),
    update: (object, options) => client.update(object, options).catch(judge),
    // A refusal to patch one of the child's claims does not block the child.
    patch: (ref, operations, options) =>
      client.patch(ref, operations, options).catch(formatObjectKey(ref) === key ? judge : undefined),
    delete: (ref, options) => client.delete(ref, options).catch(judge),
  };
}

/**
 * Leaves a chart's object as it is while its new output is postponed, unless it needs a repair. The earlier output is not
 * stored, so a repair uses the present one.
 */
export function unlessChartPostponed(child: ExaminedChild, state: PassState, context: PassContext): ExaminedChild {
  const { action, target } = child.change;
  if (!context.rendered.charts?.isPostponed || !target.isOfHelmConstruct || action === "unchanged") return child;
  const [live, entry] = [state.live.get(target.key), state.entries.get(target.key)];
  // An object that was never made is new in this output, unless the parent was still on its way to it.
  const isOwed = entry ? entry.isComplete !== true : !context.cause.wasReady;
  if (live === undefined ? isOwed : child.drift.length > 0) return child;
  // With `isProven`, it keeps its recorded fingerprint, so that the next edit finds the difference.
  return { change: { action: "unchanged", target, live, isProven: true }, drift: [] };
}
