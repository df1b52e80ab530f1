/** Gathers from the caches what a rollout depends on beyond its own kind. */

import { statusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { type ReconcileOutcome, reconciling, stalled } from "../../definition/outcome.ts";
import { findStageProblems } from "../../definition/stage-problems.ts";
import { calendarOf } from "../../rollout-model/calendar.ts";
import { kindsBefore, nestsSeveral, orderKinds, relatedKinds } from "../../rollout-model/kind-order.ts";
import { kindPhaseOf } from "../../rollout-model/kind-status.ts";
import { nestedKinds } from "../../rollout-model/nested-kinds.ts";
import { type KindRollout, rolloutOf } from "../../rollout-model/phase.ts";
import { type Peer, releaseGates } from "../../rollout-model/release.ts";
import type { RunningKind } from "../instances/cache/running-kind.ts";
import type { NamespaceCache } from "./namespace-cache.ts";

export interface Surroundings {
  readonly namespaces: NamespaceCache;
  definitions(): readonly KindDefinition[];
  running(
    definition: KindDefinition,
  ): { readonly kind: RunningKind; readonly unaffected: ReadonlySet<string> } | undefined;
}

/** Says which cache a rollout has to wait for. Without the right to read Namespaces, a kind without stages sees no windows. */
export function findUnread(definition: KindDefinition, around: Surroundings): ReconcileOutcome | undefined {
  const { isComplete, isForbidden, failure } = around.namespaces.store;
  if (isForbidden && definition.spec.rollout?.stages?.length)
    return stalled(
      "NotAllowed",
      `rollout.stages: ${failure}. Upgrade the controller's roles with: slipway install --kinds`,
    );
  if (!isForbidden && (!isComplete || failure !== undefined))
    return reconciling("Waiting", failure ?? "reading the Namespaces");
  const unread = relatedKinds(definition, around.definitions()).find((each) => {
    const kind = around.running(each)?.kind;
    if (kind !== undefined) return !kind.instances.isComplete && kind.failure === undefined;
    return statusOf(each).revision !== undefined && !["Refused", "Deleting", "Pending"].includes(kindPhaseOf(each));
  });
  return unread && reconciling("Waiting", `reading the instances of ${unread.spec.kind}`);
}

/** The kinds that this one nests or depends on. */
export function findEarlierKinds(definition: KindDefinition, around: Surroundings): readonly KindDefinition[] {
  const related = relatedKinds(definition, around.definitions());
  const outer = related
    .filter((each) => nestsSeveral(each, related))
    .flatMap((each) => around.running(each)?.kind.instances.summaries() ?? []);
  return kindsBefore(definition, related, orderKinds(related, outer).pairs);
}

/** The earlier kinds that this one does not nest. */
export function findDependencies(definition: KindDefinition, around: Surroundings): readonly KindDefinition[] {
  const nested = nestedKinds(definition, around.definitions());
  return findEarlierKinds(definition, around).filter((each) => !nested.includes(each));
}

/** Adds the calendar, and the gates that related kinds set. */
export function withSurroundings(
  rollout: KindRollout,
  definition: KindDefinition,
  around: Surroundings,
  nowMs: number,
): KindRollout {
  const withCalendar = (each: KindRollout): KindRollout => ({
    ...each,
    calendar: calendarOf(each.settings, around.namespaces.find, nowMs),
  });
  const own = withCalendar(rollout);
  const busy = relatedKinds(definition, around.definitions())
    .slice(1)
    .filter((each) => ["Pending", "RollingOut", "Stopped"].includes(kindPhaseOf(each)))
    .filter(({ spec }) => findStageProblems(spec.rollout).length === 0);
  if (busy.length === 0) return own;
  const earlier = findEarlierKinds(definition, around);
  const peers = busy.map((each): Peer => {
    const { kind, unaffected } = around.running(each) ?? {};
    const theirs = withCalendar({ ...rolloutOf(each, kind?.instances.summaries() ?? []), unaffected });
    return { definition: each, rollout: theirs, isBefore: earlier.includes(each) };
  });
  return { ...own, release: releaseGates(own, peers) };
}
