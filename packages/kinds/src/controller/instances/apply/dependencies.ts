/** Decides whether a child's change waits for the children that it depends on. */
import { type Change, readinessOf } from "@slipway/deploy";
import type { ApplyOrder } from "@slipway/deploy/engine";
import { conditionOf, type ObjectKey, textAt } from "@slipway/objects";
import { isJob } from "@slipway/objects/facts";
import { statusOf } from "../../../definition/definition-status.ts";
import { historyOf, isBroken, isUnproven } from "../../../rollout-model/blame.ts";
import { rolloutInstanceOf } from "../../../rollout-model/instance.ts";
import type { ChildPass } from "../child-pass.ts";

/**
 * Why a child is written.
 * - `undo`: the instance returns from an abandoned revision.
 * - `fix`: a revision follows one that has broken the instance.
 * - `repair`: the child was deleted, or the instance was down for a reason of its own before this change.
 */
export type Purpose = "change" | "undo" | "fix" | "repair";

export interface UnreadyDependency {
  readonly isDirect: boolean;
  readonly isJob: boolean;
}

/** Nothing is created before what it needs. A fix still waits for its Jobs, since new code must not run before its migration. */
export function waitsFor({ isDirect, isJob }: UnreadyDependency, purpose: Purpose, exists: boolean): boolean {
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

export function waitsForDependency({ action, target: { key } }: Change, pass: ChildPass): boolean {
  const {
    plan: { order },
    targets,
    readiness,
  } = pass;
  const unready = new Set([...allAwaitedBy(key, order)].filter((other) => !readiness.isReady(other)));
  if (unready.size === 0) return false;
  const [direct, purpose] = [new Set(order.awaits(key)), purposeOf(key, pass)];
  return targets.some(
    (other) =>
      unready.has(other.key) &&
      waitsFor({ isDirect: direct.has(other.key), isJob: isJob(other.ref) }, purpose, action !== "create"),
  );
}

function purposeOf(key: ObjectKey, { parent: { object }, revision, kind, plan, cause, hooks }: ChildPass): Purpose {
  const { definition } = kind.state;
  const [instance, history] = [rolloutInstanceOf(object), historyOf(definition)];
  const moves = instance.revision !== revision.name;
  const state = moves ? undefined : instance.change?.state;
  // Hooks put off the writes until the status has forgotten the revision that the instance comes from.
  const followsHooks = (state === "Changed" || state === "Recovering") && (hooks?.due.length ?? 0) > 0;
  const left = followsHooks ? (statusOf(definition).revision ?? "") : instance.revision;
  const isAbandoned = moves ? isUnproven(left, history) : history.withdrawn?.includes(left);
  if (isAbandoned && revision.name === history.stable) return "undo";
  if (moves ? isBroken(instance, history) : state === "Recovering") return "fix";

  const [live, entry] = [plan.live.get(key), plan.entries.get(key)];
  if (live === undefined) return entry === undefined || entry.isComplete ? "change" : "repair";
  if (cause === "other" || textAt(conditionOf(object, "Ready"), "status") !== "False")
    return state === "WasNotReady" ? "repair" : "change";
  return moves || conditionOf(object, "Stalled")?.status === "True" || readinessOf(live).state !== "ready"
    ? "repair"
    : "change";
}
