/** Says once why a pass changes an instance. The steps decide by this value, and read no status to find that out. */

import { conditionOf, type KubernetesObject, numberAt, objectAt, textAt } from "@slipway/objects";
import type { RolloutStatus } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { formatKey } from "../../definition/names.ts";
import { recordedChildren } from "../../record/children.ts";
import { revisionChangeOf, specHashOf } from "../../record/revision-change.ts";
import { storedHooksOf } from "../../record/stored-hooks.ts";
import { isBroken } from "../../release/decide/blame.ts";
import { rolloutInstanceOf } from "../../release/stored/instance.ts";
import { isUnproven, type RevisionHistory, revisionHistoryOf } from "../../release/stored/revisions.ts";
import { isReturning, latestRolloutStatusOf } from "../../release/stored/rollout-status.ts";
import { mayRenderVary } from "../../render/read-record.ts";
import type { InstanceRender } from "../render/render-instance.ts";
import { digestOf } from "./digests.ts";

export interface PassCause {
  /**
   * What differs from the pass that has made the present children. Several things can differ at once.
   * - `tenant`, `parent`: the spec, by a tenant's edit or by the instance above without one.
   * - `revision`: the kind's code.
   * - `reads`: an answer that the render has read, or it is unknown whether one does.
   */
  readonly by: ReadonlySet<"tenant" | "parent" | "revision" | "reads">;
  /** Whether no pass has made all children yet, because the instance is new or restored. */
  readonly isFirst: boolean;
  /** Whether this is the pass that takes the children from one revision to another. */
  readonly isMove: boolean;
  /** Whether the change leads forward or back. Later passes keep the direction of a move for as long as a child still waits for it. */
  readonly direction: ChangeDirection;
  /**
   * Why the instance was not ready before this change, or `false`.
   * - `broken`: an unproven revision has taken the instance down, so the revision that follows is a fix.
   * - `already`: it was down for a reason of its own before this change.
   * - `settling`: it was still on its way to an earlier change.
   */
  readonly wasDown: DownReason;
  /** Whether a revision of this kind, or of one above, takes a working instance forward. A way back and a fix do not. */
  readonly isNewCode: boolean;
  /** Whether the last pass has reported `Ready`. A revision that makes a child's condition fail breaks even a ready instance. */
  readonly wasReady: boolean;
  /** Whether the last pass has stalled with `ApplyFailed`. */
  readonly wasRefused: boolean;
  /** Whether nothing but the field that `scale` names has changed since the hooks last saw the instance. */
  readonly isScaleOnly: boolean;
  readonly isWholeRender: boolean;
}

/**
 * Whether a change leads forward or back. Both ways back lead to a completed revision, whose code could not foresee
 * them.
 * - `undo`: from an unproven or withdrawn revision to the stable one.
 * - `rollback`: any other, as when older code is published again.
 */
export type ChangeDirection = "forward" | "undo" | "rollback";

export type DownReason = "broken" | "already" | "settling" | false;

/** On a nested instance: the last generation that its parent has written without a tenant's edit. */
const indirectAnnotation = "slipway/indirect-edit";
/** On a nested instance: the generation in {@link indirectAnnotation}, if new code was the parent's reason. */
const codeAnnotation = "slipway/code-edit";

/**
 * The annotations that a nested instance needs before its parent changes its spec, if any. A mark for a
 * generation that has not come, as after a restore or a failed write, must not claim a tenant's edit.
 */
export function markBeforeEdit(
  { metadata }: KubernetesObject,
  isTenants: boolean,
  isNewCode = false,
): Record<string, string> | undefined {
  const { generation = 0, annotations } = metadata;
  if (!isTenants) {
    const next = String(generation + 1);
    const code = isNewCode ? next : annotations?.[codeAnnotation] && "0";
    return { [indirectAnnotation]: next, ...(code && { [codeAnnotation]: code }) };
  }
  return Number(annotations?.[indirectAnnotation]) > generation
    ? { [indirectAnnotation]: String(generation) }
    : undefined;
}

type Render = Pick<InstanceRender, "extent" | "reads" | "changed">;

/**
 * Works out why a pass changes an instance.
 * @param revision the one that has been rendered
 */
export function passCauseOf(
  instance: KubernetesObject,
  revision: string,
  rendered: Render,
  kind: KindDefinition,
): PassCause {
  const from = appliedRevisionOf(instance);
  const status = latestRolloutStatusOf(kind);
  const history = { ...revisionHistoryOf(kind), interrupted: status.interrupted };
  const isMove = from !== revision && from !== "";
  const isWholeRender = rendered.extent === "whole";
  const origin = {
    by: changesOf(instance, revision, rendered),
    isFirst: appliedGenerationOf(instance) === 0,
    isWholeRender,
  };
  const stall = conditionOf(instance, "Stalled");
  const cause = {
    ...origin,
    isMove,
    direction: isMove
      ? directionOf(from, revision, history, status)
      : pendingDirectionOf(instance, revision, history, status),
    wasDown: downOf(instance, revision, isByEditOrRevision(origin), history),
    wasReady: conditionOf(instance, "Ready")?.status === "True",
    wasRefused: stall?.status === "True" && stall.reason === "ApplyFailed",
    isScaleOnly: isByEditOrRevision(origin) && isScaled(instance, revision, rendered, kind),
  };
  return { ...cause, isNewCode: bringsNewCode(instance, revision, cause) };
}

function bringsNewCode(instance: KubernetesObject, revision: string, cause: Omit<PassCause, "isNewCode">): boolean {
  const { by, direction, wasDown, wasReady } = cause;
  if (!isByCode(cause) || direction !== "forward") return false;
  if (!by.has("revision")) {
    const { annotations = {} } = instance.metadata;
    return annotations[codeAnnotation] === annotations[indirectAnnotation] && (wasReady || wasDown === "settling");
  }
  if (textAt(instance, "status", "revision") !== revision) return wasDown === false;
  // An earlier pass of this move has not got to the children, and has noted how the instance was.
  return wasDown !== "broken" && revisionChangeOf(instance)?.state !== "WasNotReady";
}

type Origin = Pick<PassCause, "by" | "isFirst" | "isWholeRender">;

/** Whether an edit or a revision is why the render differs. After a restore, what the render reads may not be back yet. */
export function isByEditOrRevision({ by, isFirst, isWholeRender }: Origin): boolean {
  return isWholeRender && (by.has("reads") ? !isFirst && by.size > 1 : by.size > 0);
}

export function isByRevision(cause: Origin): boolean {
  return isByEditOrRevision(cause) && cause.by.has("revision");
}

/** Whether a tenant's edit is the only cause. Only then may data be deleted, because otherwise the tenant may not have asked for it. */
export function isByTenantAlone(cause: Origin): boolean {
  return isByEditOrRevision(cause) && cause.by.has("tenant") && cause.by.size === 1;
}

/** Whether the code of this kind, or of the one above, has a part in changing children that exist. */
export function isByCode({ by, isFirst }: Origin): boolean {
  return !isFirst && (by.has("revision") || by.has("parent"));
}

/**
 * Who asks for a change.
 * - `code`: a revision of this kind, or of one above it.
 * - `rollback`, `undo`: the two ways back.
 * - `edit`: a tenant's edit alone.
 * - `other`: anything else, such as a `lookup` with another answer, or an edit together with that.
 */
export type ChangeAsker = "code" | "rollback" | "undo" | "edit" | "other";

export function changeAskerOf(cause: PassCause): ChangeAsker {
  if (!isByCode(cause)) return isByTenantAlone(cause) ? "edit" : "other";
  return cause.direction === "forward" ? "code" : cause.direction;
}

/** The revision from which an instance's children were made, as far as one has made them all. */
export function appliedRevisionOf(instance: KubernetesObject): string {
  return textAt(instance, "status", "reconciled", "revision") || textAt(instance, "status", "revision");
}

function appliedGenerationOf(instance: KubernetesObject): number {
  return numberAt(instance, "status", "reconciled", "generation") ?? 0;
}

function changesOf(instance: KubernetesObject, revision: string, { reads, changed }: Render): PassCause["by"] {
  const { generation = 0, annotations } = instance.metadata;
  const [applied, indirect] = [appliedGenerationOf(instance), Number(annotations?.[indirectAnnotation])];
  const by = new Set<"tenant" | "parent" | "revision" | "reads">();
  // The parent writes its mark before the spec, so the mark for the next generation may have replaced that of a pending one.
  if (applied < Math.min(indirect, generation) && indirect <= generation + 1) by.add("parent");
  else if (applied !== generation) by.add("tenant");
  if (textAt(instance, "status", "reconciled", "revision") !== revision) by.add("revision");
  if (changed === undefined ? mayRenderVary(reads) : changed.size > 0) by.add("reads");
  return by;
}

function directionOf(from: string, to: string, history: RevisionHistory, status: RolloutStatus): ChangeDirection {
  const { completed = [], withdrawn = [], stable } = history;
  const position = completed.indexOf(to);
  const isReturn = to === status.revision && status.isReturn === true && !completed.includes(from);
  const isNewer = from === status.revision || withdrawn.includes(from) || completed.indexOf(from) > position;
  // An instance that moves late from an abandoned revision to its completed fix goes forward.
  if (!isReturn && !(position !== -1 && isNewer)) return "forward";
  return to === stable && isUnproven(from, history) ? "undo" : "rollback";
}

/** The direction of an earlier move that a child still waits for. Its record says only that it leads back, and the rollout tells how. */
function pendingDirectionOf(
  instance: KubernetesObject,
  revision: string,
  history: RevisionHistory,
  status: RolloutStatus,
): ChangeDirection {
  if (!recordedChildren(instance).some(({ awaitsUndo }) => awaitsUndo)) return "forward";
  const isTakenBack =
    history.withdrawn?.includes(status.revision) ||
    status.isReturn ||
    isReturning(formatKey(instance.metadata), status);
  return revision === history.stable && isTakenBack ? "undo" : "rollback";
}

function downOf(instance: KubernetesObject, revision: string, isAsked: boolean, history: RevisionHistory): DownReason {
  const isNewRevision = textAt(instance, "status", "revision") !== revision;
  const state = isNewRevision ? undefined : revisionChangeOf(instance)?.state;
  if (isNewRevision ? isBroken(rolloutInstanceOf(instance), history) : state === "Recovering") return "broken";
  if (!isAsked || conditionOf(instance, "Ready")?.status !== "False") return state === "WasNotReady" && "already";
  return isNewRevision || conditionOf(instance, "Stalled")?.status === "True" ? "already" : "settling";
}

/** Whether only the scale has changed. That changes the children and the values of charts, so a read of those is no further change. */
function isScaled(instance: KubernetesObject, revision: string, { changed }: Render, kind: KindDefinition): boolean {
  return (
    kind.spec.scale !== undefined &&
    [...(changed ?? [])].every((sort) => ["observed", "children", "chart"].includes(sort)) &&
    storedHooksOf(instance).record?.settings === digestOfSettings(instance, revision, kind)
  );
}

/** A hash of the revision, and of the spec without the field that `scale` names. */
export function digestOfSettings(instance: KubernetesObject, revision: string, definition: KindDefinition): string {
  const path = textAt(definition, "spec", "scale", "specReplicasPath");
  return digestOf([revision, path === "" ? objectAt(instance, "spec") : specHashOf(instance, path)]);
}
