import {
  conditionOf,
  type JsonObject,
  type KubernetesObject,
  objectsAt,
  parseApiVersion,
  textAt,
  textsAt,
} from "@slipway/objects";
import { isVerification, storedFindingsOf } from "@slipway/objects/facts";
import { formatKey, instanceLabel } from "../../definition/names.ts";
import { runningActionOf } from "../../record/action-record.ts";
import { declaredHooksOf } from "../../record/declared-hooks.ts";
import { conditionRegressionOf } from "../../record/failing-conditions.ts";
import type { FailingPod } from "../../record/failing-pod.ts";
import { failingPodOf } from "../../record/failing-pod.ts";
import { restoredRecordOf } from "../../record/instance-record.ts";
import { type RevisionChange, revisionChangeOf, unscaledSpecHashOf } from "../../record/revision-change.ts";
import { type RevertedPods, revertedPodsOf } from "../../record/stale-pods.ts";
import { type Verification, verificationsOf } from "../../record/verifications.ts";

/** On an instance: the controller leaves it and its children alone. */
export const pausedAnnotation = "slipway/paused";

export function isInstancePaused({ metadata }: KubernetesObject): boolean {
  const value = metadata.annotations?.[pausedAnnotation];
  return value !== undefined && value !== "false";
}

/** All that a rollout needs to know about an instance. */
export interface RolloutInstance {
  /** `namespace/name` */
  readonly key: string;
  readonly namespace: string;
  /** The revision that the instance runs; `""` before its first pass. */
  readonly revision: string;
  /** `false` while the instance is paused or being deleted, because it then runs no code. */
  readonly isActive: boolean;
  readonly isDeleted?: boolean | undefined;
  /** The uid and the generation, which differ after an edit, and for a new instance of the same name. */
  readonly specId?: string | undefined;
  /** Like `specId`, but scaling leaves it as it is. @default the instance cannot be scaled */
  readonly unscaledSpecId?: string | undefined;
  /** For each custom child that waits for one of another kind, the two kinds: `acme.example/Front acme.example/Store`. */
  readonly dependencies?: readonly string[] | undefined;
  readonly isReady: boolean;
  /** What a ready instance still reports, such as that a claim has yet to grow. The text serves only to tell when that changes. */
  readonly findings?: string | undefined;
  /** When the instance last became ready, in milliseconds since 1970. */
  readonly readySinceMs?: number | undefined;
  /** Since when the instance has not been ready. A new spec or revision begins this time anew, until the instance stalls. */
  readonly downSinceMs?: number | undefined;
  /** What the last change of revision has done to the instance, if that is known. */
  readonly change?: RevisionChange | undefined;
  /** `reason: message`, if the instance is stalled. */
  readonly stall?: string | undefined;
  /** Why the instance is not ready, once the controller has said so about its present spec. */
  readonly trouble?: { readonly reason: string; readonly message: string; readonly isStalled: boolean } | undefined;
  /** Whether the instance is down only because the definition or the roles of its kind no longer serve its code. */
  readonly hasLostRight?: boolean | undefined;
  /** The pod that crashes or cannot start, if the instance has one. */
  readonly failingPod?: FailingPod | undefined;
  /** The workloads with a pod that keeps values which were taken back. @default none */
  readonly revertedPods?: readonly RevertedPods[] | undefined;
  /** Since when `Ready` has been false without a break. */
  readonly unreadySinceMs?: number | undefined;
  /** The id of the instance that nests this one, or has done so. */
  readonly parentId?: string | undefined;
  /** Whether the instance is nested, and has come from a backup, so that a missing parent may be on its way. */
  readonly isRestoredChild?: boolean | undefined;
  /** The action that the instance is running. Meanwhile it joins no wave. */
  readonly action?: RunningAction | undefined;
  /** The instance's verifications, with their last results. @default none */
  readonly verifications?: readonly Verification[] | undefined;
  /** For a plan: the `post-upgrade` hooks that are no verifications, such as `Job/smoke`. @default none */
  readonly postUpgradeHooks?: readonly string[] | undefined;
}

export type RunningAction = {
  readonly name: string;
  /** The kind and the key of the instance that runs the action. */
  readonly kind: string;
  readonly key: string;
};

/** Reads an instance as a rollout sees it. A ready one counts as down if the revision has made a condition of a child fail. */
export function rolloutInstanceOf(instance: KubernetesObject): RolloutInstance {
  const reported = asReported(instance);
  const regression = reported.isReady ? conditionRegressionOf(instance) : undefined;
  if (regression === undefined) return reported;
  const { message, sinceMs: downSinceMs, isOverdue: isStalled } = regression;
  const trouble = { reason: "ConditionFailing", message, isStalled };
  const stall = isStalled ? `${trouble.reason}: ${message}` : undefined;
  return { ...reported, isReady: false, readySinceMs: undefined, downSinceMs, stall, trouble };
}

function asReported(instance: KubernetesObject): RolloutInstance {
  const { metadata } = instance;
  const stall = trueCondition(instance, "Stalled");
  const cause = stall ?? trueCondition(instance, "Reconciling");
  const [ready, change, parentId] = [
    conditionOf(instance, "Ready"),
    revisionChangeOf(instance),
    metadata.labels?.[instanceLabel],
  ];
  const [run, verifications] = [runningActionOf(instance), verificationsOf(instance)];
  const specHash = unscaledSpecHashOf(instance);
  return {
    key: formatKey(metadata),
    namespace: metadata.namespace ?? "",
    revision: textAt(instance, "status", "revision"),
    isActive: metadata.deletionTimestamp === undefined && !isInstancePaused(instance),
    isDeleted: metadata.deletionTimestamp !== undefined,
    specId: `${metadata.uid}/${metadata.generation}`,
    unscaledSpecId: specHash && `${metadata.uid}/${specHash}`,
    dependencies: dependenciesOf(instance),
    isReady: trueCondition(instance, "Ready") !== undefined,
    findings: ready?.status === "True" ? findingsOf(instance) : undefined,
    readySinceMs: Date.parse(textAt(trueCondition(instance, "Ready"), "lastTransitionTime")) || undefined,
    downSinceMs: downSinceOf(instance),
    failingPod: failingPodOf(instance),
    revertedPods: revertedPodsOf(instance),
    unreadySinceMs: ready?.status === "False" ? Date.parse(textAt(ready, "lastTransitionTime")) : undefined,
    change,
    action: run && { name: run.action, kind: instance.kind, key: formatKey(metadata) },
    verifications: verifications.length > 0 ? verifications : undefined,
    postUpgradeHooks: postUpgradeHooksOf(instance),
    parentId,
    isRestoredChild:
      parentId !== undefined && (change ? change.tree?.isRestored === true : restoredRecordOf(instance) !== undefined),
    hasLostRight: (ready?.status === "False" && hasLostRight(instance)) || undefined,
    stall: stall && `${stall.reason}: ${stall.message}`,
    trouble: cause && {
      reason: textAt(cause, "reason"),
      message: textAt(cause, "message"),
      isStalled: cause === stall,
    },
  };
}

function findingsOf(instance: KubernetesObject): string | undefined {
  const own = storedFindingsOf(instance).filter(({ reason }) => reason !== "NewRevision");
  return own.length === 0
    ? undefined
    : JSON.stringify(own.map(({ reason, child, facts }) => [reason, child?.name, facts]));
}

function postUpgradeHooksOf(instance: KubernetesObject): readonly string[] | undefined {
  const hooks = declaredHooksOf(instance).filter(
    ({ events, actions }) => events.includes("post-upgrade") && !actions.some(isVerification),
  );
  return hooks.length === 0 ? undefined : hooks.map(({ kind, name }) => `${kind}/${name}`);
}

export function hasLostRight(instance: KubernetesObject): boolean {
  return storedFindingsOf(instance).some(({ reason }) => reason === "RightLost");
}

function dependenciesOf(instance: KubernetesObject): readonly string[] | undefined {
  const waiting = objectsAt(instance, "status", "children").filter(({ after }) => after !== undefined);
  if (waiting.length === 0) return undefined;
  return waiting.flatMap((child) =>
    textsAt(child, "after").map(
      (other) => `${parseApiVersion(textAt(child, "apiVersion")).group}/${child.kind} ${other}`,
    ),
  );
}

function downSinceOf(instance: KubernetesObject): number | undefined {
  const ready = conditionOf(instance, "Ready");
  if (ready === undefined) return Date.parse(instance.metadata.creationTimestamp ?? "") || undefined;
  if (ready.status !== "False") return undefined;
  return Date.parse(textAt(trueCondition(instance, "Reconciling") ?? ready, "lastTransitionTime")) || undefined;
}

/** Whether the instance has had a pass, but none since its spec last changed. */
export function hasUnseenEdit({ revision, isActive, isReady, trouble }: RolloutInstance): boolean {
  return revision !== "" && isActive && !isReady && trouble === undefined;
}

/** A condition counts only if it is about the instance's present spec. */
function trueCondition(instance: KubernetesObject, type: string): JsonObject | undefined {
  const condition = conditionOf(instance, type);
  const isTrue = condition?.status === "True" && condition.observedGeneration === instance.metadata.generation;
  return isTrue ? condition : undefined;
}
