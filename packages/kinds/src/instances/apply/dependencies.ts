/** Decides whether a child's change waits for the children that it depends on. */

import { type Change, type Readiness, readinessOf } from "@slipway/deploy";
import type { ApplyOrder } from "@slipway/deploy/engine";
import type { ObjectKey } from "@slipway/objects";
import { isJob } from "@slipway/objects/facts";
import { causeOfChild } from "../cause/child-cause.ts";
import type { ChangeDirection, DownReason } from "../cause/pass-cause.ts";
import type { PassContext } from "../context.ts";
import type { PassPlan } from "../plan/plan-pass.ts";
import type { ChildReadiness } from "./child-readiness.ts";
import { wasChildDeleted } from "./may-write.ts";

/**
 * Why a child is written.
 * - `undo`: the instance returns from an abandoned revision.
 * - `fix`: a revision follows one that has broken the instance.
 * - `repair`: the child was deleted, or the instance was down for a reason of its own before this change.
 */
export type WritePurpose = "change" | "undo" | "fix" | "repair";

type ChildState = Readiness["state"] | "new" | "deleted";

export interface UnreadyDependency {
  readonly isDirect: boolean;
  readonly isJob: boolean;
}

/**
 * Whether a write waits for a dependency that is not ready. Nothing is created before what it needs. A fix still waits
 * for its Jobs, since new code must not run before its migration.
 */
export function mustAwaitDependency(
  { isDirect, isJob }: UnreadyDependency,
  purpose: WritePurpose,
  exists: boolean,
): boolean {
  if (purpose === "change") return true;
  return isDirect && (!exists || purpose === "repair" || (purpose === "fix" && isJob));
}

/** What must be ready before a child changes: what it waits for, and what anything that it waits for or uses does. */
function allAwaitedBy(key: ObjectKey, order: Pick<ApplyOrder, "awaits" | "uses">): ReadonlySet<ObjectKey> {
  const [reached, awaited] = [new Set([key]), new Set<ObjectKey>()];
  const seen = new Set<readonly ObjectKey[]>(); // many children may share one list
  for (const each of reached) {
    const awaits = order.awaits(each);
    for (const other of seen.has(awaits) ? [] : awaits) {
      awaited.add(other);
      reached.add(other);
    }
    seen.add(awaits);
    for (const other of order.uses(each)) reached.add(other);
  }
  return awaited;
}

type Progress = { readonly plan: PassPlan; readonly readiness: ChildReadiness; readonly context: PassContext };

export function waitsForDependency(change: Change, { plan, readiness, context }: Progress): boolean {
  const { key } = change.target;
  const unready = new Set([...allAwaitedBy(key, plan.order)].filter((other) => !readiness.isReady(other)));
  if (unready.size === 0) return false;
  const [live, direct] = [plan.live.get(key), new Set(plan.order.awaits(key))];
  const state = live ? readinessOf(live).state : wasChildDeleted(plan.entries.get(key)) ? "deleted" : "new";
  const purpose = writePurposeOf(causeOfChild(change, context).direction, context.cause.wasDown, state);
  return plan.targets.some(
    (other) =>
      unready.has(other.key) &&
      mustAwaitDependency(
        { isDirect: direct.has(other.key), isJob: isJob(other.ref) },
        purpose,
        change.action !== "create",
      ),
  );
}

/** Says why a child is written. A rollback leads from working code to working code, so it keeps the order like any change. */
export function writePurposeOf(direction: ChangeDirection, wasDown: DownReason, child: ChildState): WritePurpose {
  if (direction === "undo") return "undo";
  if (wasDown === "broken") return "fix";
  if (child === "new") return "change";
  return child === "deleted" || wasDown === "already" || (wasDown === "settling" && child !== "ready")
    ? "repair"
    : "change";
}
