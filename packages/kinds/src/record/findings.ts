/** What the steps of a pass can find. `instances/status/wording.ts` has a row for each reason. */
import type { ObjectRef } from "@slipway/objects";

/**
 * A finding with its facts, which are texts. Only `message` and `hooks` may quote a render or the values of objects,
 * and they are always masked.
 */
type Found<Reason, Fact extends string = never> = { readonly reason: Reason } & Readonly<Record<Fact, string>>;
type About<Reason, Fact extends string = never> = Found<Reason, Fact> & { readonly child: ObjectRef };

/** Kubernetes' reason why the pod that a message names does not run. Earlier releases did not store it. */
export type OfPod = { readonly podReason?: string };

export type Finding = Circumstances &
  (
    | Found<"Paused" | "RevisionMissing" | "GrowthForbidden" | "ChartPostponed" | "Unwatched">
    | Found<"WatchForbidden" | "RenderFailed" | "SecretLost" | "NotAllowed" | "NotOwned" | "ApplyFailed", "message">
    | Found<"Deleting" | "Waiting" | "KindNotServed" | "ValueNeeded", "message">
    | (Found<"ChildFailed" | "ChildNotReady", "message"> & OfPod)
    | Found<"HookRefused" | "HookRunning" | "DeleteHookRunning", "event" | "message">
    | Found<"HookFailed", "event" | "message" | "retry">
    | Found<"RightDropped", "message">
    | Found<"RightLost">
    | Found<"Collecting">
    | Found<"ChildrenNotHeld", "message">
    | Found<"DeleteHooksNotRendered", "events" | "message" | "skip">
    | Found<"HookSkippable", "skip">
    | About<"ChildDeleting" | "ChildGone">
    | About<"ChildDeletionStalled", "message">
    | Found<"InstallSkipped", "hooks" | "command">
    | Found<"UndoDeclined", "claims" | "command">
    | Found<"VerificationFailed", "name" | "message">
    | Found<"UndoWouldStall", "tree" | "message">
    | Found<"NameUnusable", "message">
    | About<"ReplicasKept", "replicas" | "rendered" | "claims">
    | About<"Contested", "field" | "holder" | "times">
    | About<"Adopting" | "JobFailed" | "Simulated" | "NoOperator" | "Kept">
    | About<"ClaimLeftBehind" | "NamespaceLeftBehind" | "Unreachable">
    | About<"ConditionFailing", "type" | "status" | "cause" | "message" | "began" | "regressedAt" | "overdue">
    | About<"NewRevision", "revision" | "movedAt">
    | About<"DuplicateValue", "message">
    | About<"CopyStays", "message">
    | (About<"PodTrouble", "message"> & OfPod)
    | About<"OldTemplate", "old" | "all" | "why">
    | About<"ClaimUnmounted", "by">
    | About<"PodNotReplaced", "pod">
    | About<"HookAwaitsChildren", "event">
    | About<"ChildDiffers", "message">
    | About<"Unwanted", "holdsData" | "mayHoldData">
    | About<"NamespaceOutlives", "guards">
    /** `reverted` names the sources of which some pod has started with values that were taken back since. */
    | (About<"StalePods", "sources" | "strategy"> & { readonly reverted?: string })
  );

export type Findings = readonly Finding[];

interface Circumstances {
  readonly child?: ObjectRef | undefined;
  /** The nested instance that the finding comes from. */
  readonly from?: ObjectRef | undefined;
  /**
   * The cause of a stall, if it may pass by itself. `swap`: a quota is full, and a child was just deleted. `handover`:
   * an instance above this one still has a child of the same name.
   */
  readonly fault?: "outage" | "authorization" | "quota" | "swap" | "handover" | undefined;
  /** When to look again at the latest, in milliseconds from now. */
  readonly recheckMs?: number | undefined;
}
