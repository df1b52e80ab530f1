/** What a definition says about the gates of its rollout, and what a person can do about them. */

import { type RolloutGate, type RolloutStatus, statusOf, withdrawnOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { lastCompleted } from "../decide/assignment.ts";
import { idOf, stagesOf, titleOf } from "../stored/calendar.ts";
import { stateOf } from "../stored/report.ts";
import { resumableRollout } from "../stored/rollout-status.ts";

/** Whether the wait may take days. The definition is then ready, so that no pipeline times out. */
export function isAtRest({ reason, isBrief }: RolloutGate): boolean {
  return reason !== "Wait" && reason !== "Settling" && isBrief !== true;
}

export interface StageStatus {
  /** From 1. */
  readonly number: number;
  readonly title: string;
  /** As counted between waves, without those that are left out. */
  readonly instances: number;
  readonly updated: number;
  readonly state: "done" | "current" | "next" | "empty";
  /** What the stage waits for. */
  readonly holds?: string | undefined;
}

/** Empty unless a rollout with stages is under way. */
export function describeStages(definition: KindDefinition): readonly StageStatus[] {
  const {
    stages: counts = [],
    stage: current = Infinity,
    gate,
    stopped,
    approved,
  } = statusOf(definition).rollout ?? {};
  const stages = stagesOf(definition.spec.rollout ?? {});
  return counts
    .slice(0, counts[0]?.title ? undefined : stages.length)
    .map(({ instances, updated, title, needsApproval }, index) => {
      const [stage, number] = [stages[index] ?? {}, index + 1];
      const state = number === current ? "current" : instances === 0 ? "empty" : number < current ? "done" : "next";
      const holds = {
        current: (stopped ?? gate)?.message ?? stateOf(definition).message,
        next: (needsApproval ?? (stage.approval && !approved?.includes(idOf(stage)))) ? "needs approval" : undefined,
        done:
          updated < instances ? "the others follow in their maintenance windows, or after their actions" : undefined,
        empty: undefined,
      }[state];
      return { number, title: title ?? titleOf(stage, index), instances, updated, state, holds };
    });
}

/**
 * The stage of `definition` that `approve` is about: the one that waits, or else the next that needs it. It may be approved already.
 *
 * @param subject the kind whose revision is to be approved, which `definition` may nest
 */
export function nextApproval(
  definition: KindDefinition,
  subject: KindDefinition = definition,
): { readonly id: string; readonly title: string } | undefined {
  const { revision, rollout } = statusOf(subject);
  const { gate, stages: counts = [], passed = [] } = rollout ?? {};
  const stages = stagesOf(definition.spec.rollout ?? {});
  const awaited = gate?.approvals?.find((each) => each.definition === definition.metadata.name);
  const index = stages.findIndex((stage, at) => {
    if (awaited !== undefined) return idOf(stage) === awaited.stage;
    if (gate?.reason === "Approval" && gate.approvals === undefined)
      return subject === definition && at + 1 === gate.stage;
    const isEmpty = counts.length === stages.length && counts[at]?.instances === 0;
    return stage.approval && lastCompleted(subject) !== revision && !isEmpty && !passed.includes(idOf(stage));
  });
  const stage = stages[index];
  return stage && { id: idOf(stage), title: titleOf(stage, index) };
}

/** Marks the gate after a person's write, so that nobody takes it for the controller's answer. */
export function withOutdatedGate(status: RolloutStatus): RolloutStatus {
  return status.gate === undefined ? status : { ...status, gate: { ...status.gate, isOutdated: true } };
}

export type RolloutAction = "approve" | "pause" | "resume" | "undo";

export function offeredActions(definition: KindDefinition): readonly RolloutAction[] {
  const { revision = "", rollout } = statusOf(definition);
  const { state, reason } = stateOf(definition);
  const withdrawn = withdrawnOf(definition);
  const isUnderWay = reason === "RollingOut" || (state === "ready" && rollout?.gate !== undefined);
  const needsPerson =
    state === "stalled" ||
    (rollout?.paused ?? rollout?.release?.missing) !== undefined ||
    rollout?.gate?.reason === "Proof";
  const offered: Record<RolloutAction, boolean> = {
    approve: state === "ready" && rollout?.gate?.reason === "Approval",
    pause: isUnderWay && rollout?.paused === undefined,
    resume: needsPerson && resumableRollout(definition, []) !== undefined,
    undo: !withdrawn.includes(revision) && lastCompleted(definition, [...withdrawn, revision]) !== undefined,
  };
  return (["approve", "pause", "resume", "undo"] as const).filter((action) => offered[action]);
}
