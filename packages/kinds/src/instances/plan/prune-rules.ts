/** Decides whether a child that is no longer wanted is deleted, and why. Nothing here reads the cluster. */

import { type ChildRecord, hasPruneConsent, isKept } from "@slipway/deploy/engine";
import type { KubernetesObject, ObjectKey } from "@slipway/objects";
import type { FoundData } from "../../record/children.ts";
import { isByEditOrRevision, isByRevision, isByTenantAlone, type PassCause } from "../cause/pass-cause.ts";

export interface DroppedChildFacts {
  readonly live: KubernetesObject;
  /** What the previous pass has recorded. A child that an interrupted pass or a restore has made has no record. */
  readonly recorded: Pick<ChildRecord, "prune" | "sparesData" | "awaitsEmpty"> | undefined;
  readonly cause: PassCause;
  /** Whether a changed list alone has dropped the child. */
  readonly isUnlisted: boolean;
  /** Whether the input depends on more than the parent's spec and code. */
  readonly readsCluster: boolean;
  /** The state of the wanted children. `unreported`: an operator's report is gone, from which this child may have been made. */
  readonly others: "ready" | "waiting" | "refused" | "over quota" | "unreported";
  /** Whether the deletion lets a wanted child fit into its quota. @default false */
  readonly makesRoom?: boolean | undefined;
  /** Whether new code has dropped the child, and its `post-upgrade` hooks have yet to pass. @default false */
  readonly awaitsHooks?: boolean | undefined;
  /** Whether the child is an Ingress or a route, and a new route does not work yet. @default false */
  readonly awaitsRoute?: boolean | undefined;
  /** Whether the dropped child is still in use, such as a running Job, or an object that a nested instance may take over. @default false */
  readonly isNeeded?: boolean | undefined;
  /** Whether a wanted child may have depended on this one, so that its old pods may still call it. @default false */
  readonly hadDependents?: boolean | undefined;
  /** The wanted server that needs this child's volume, and so may never become ready beside it. @default none */
  readonly heir?: ObjectKey | undefined;
  /** The data that the child holds. @default none */
  readonly data?: FoundData | undefined;
}

export interface PruneDecision {
  readonly goes: boolean;
  /** Why the child goes or stays, as a clause that follows "because". */
  readonly why: string;
  /** When the child is pruned. Its record keeps this and `sparesData`, because later passes have other causes. */
  readonly prune: NonNullable<ChildRecord["prune"]>;
  /** Whether the child stays if it holds data, although `prune` is `Now`. */
  readonly sparesData: boolean;
  readonly awaitsEmpty?: true;
}

export function decideDroppedChild(facts: DroppedChildFacts): PruneDecision {
  const { live, others, isUnlisted, makesRoom = false, data } = facts;
  const isNamespace = live.apiVersion === "v1" && live.kind === "Namespace";
  const schedule = isNamespace ? scheduleOfNamespace(facts) : scheduleOf(facts);
  const stays = (why: string): PruneDecision => ({ ...schedule, goes: false, why });
  const goes = (why: string): PruneDecision => ({ ...schedule, goes: true, why });
  const isTenantsWish = mayLoseData(schedule);

  if (isKept(live)) return stays("it is never pruned");
  if (schedule.prune === "AfterNextChange") return stays("neither an edit nor a revision has dropped it");
  if (others === "unreported") return stays("an operator's report is missing");
  const isBlocked = others === "refused" || (others === "over quota" && !isTenantsWish && !makesRoom);
  if (isBlocked && !isUnlisted) return stays("another child is refused");
  if (others === "waiting" && schedule.prune === "WhenReady") return stays("the other children are not ready");
  if (facts.awaitsHooks && !makesRoom) return stays("the post-upgrade hooks have not passed");
  if (facts.awaitsRoute && !makesRoom) return stays("no Gateway has accepted the new route");
  if (facts.isNeeded || (facts.hadDependents && others === "waiting" && !isUnlisted))
    return stays("another child still needs it");
  if (isTenantsWish) return goes("an edit of the spec has dropped it");
  if (hasPruneConsent(live)) return goes("it is no longer rendered, and is marked slipway/prune");
  if (data !== undefined) return stays(`it ${data.isCertain ? "holds" : "may hold"} data`);
  return goes("it is no longer rendered");
}

/**
 * Whether a wanted child may have depended on a dropped one. The record has no edges, so any that came later than an
 * awaited one counts.
 */
export function hadDependents(dropped: ChildRecord | undefined, wanted: readonly (ChildRecord | undefined)[]): boolean {
  if (dropped?.isAwaited !== true) return false;
  return dropped.prune !== undefined || wanted.some((each) => (each?.order ?? 0) > (dropped.order ?? 0));
}

type Schedule = Omit<PruneDecision, "goes" | "why">;

/** When a Namespace is pruned. One that version 0.1 could not prune waits for the next change, because an upgrade deletes nothing. */
function scheduleOfNamespace(facts: DroppedChildFacts): Schedule {
  const isLeft = facts.recorded?.prune !== undefined && facts.recorded.awaitsEmpty !== true;
  if (isLeft && !isByEditOrRevision(facts.cause)) return { prune: "AfterNextChange", sparesData: false };
  return { ...scheduleOf(facts), awaitsEmpty: true };
}

function scheduleOf({ recorded, cause, isUnlisted, readsCluster, heir }: DroppedChildFacts): Schedule {
  const at = (prune: Schedule["prune"], sparesData = false): Schedule => ({ prune, sparesData });
  if (isUnlisted) return at("Now", true);
  if (recorded === undefined) return at(readsCluster && !isByEditOrRevision(cause) ? "AfterNextChange" : "WhenReady");
  if (recorded.prune === "Now") return at("Now", recorded.sparesData);
  if (!isByEditOrRevision(cause)) return at(recorded.prune ?? "AfterNextChange");
  if (isByRevision(cause) && heir !== undefined) return at("Now", true);
  if (isByRevision(cause) || recorded.prune !== undefined) return at("WhenReady");
  return at("Now", !isByTenantAlone(cause));
}

/** Whether a dropped child is deleted even if it holds data, which only a tenant's own edit can ask for. */
export function mayLoseData({ prune, sparesData }: Pick<ChildRecord, "prune" | "sparesData">): boolean {
  return prune === "Now" && sparesData !== true;
}
