/** The stages of a release for people, as the controller has last counted them. */

import { definitionStatusOf } from "../../definition/definition-status.ts";
import type { KindDefinition } from "../../definition/kind-definition.ts";
import { stageIdOf, stagesOf } from "../stored/calendar.ts";
import { stateOf } from "../stored/report.ts";
import { stageTitleOf } from "./words.ts";

export interface StageStatus {
  /** The stage's number, from 1. */
  readonly number: number;
  readonly title: string;
  /** The stage's instances as counted between waves, without those that are left out. */
  readonly instances: number;
  readonly updated: number;
  readonly state: "done" | "current" | "next" | "empty";
  /** What the stage waits for. */
  readonly holds?: string | undefined;
}

/** The rows of the stages. The list is empty unless a rollout with stages is under way. */
export function describeStages(definition: KindDefinition): readonly StageStatus[] {
  const {
    stages: counts = [],
    stage: current = Infinity,
    gate,
    stopped,
    approved,
  } = definitionStatusOf(definition).rollout ?? {};
  const stages = stagesOf(definition.spec.rollout ?? {});
  return counts
    .slice(0, counts[0]?.title ? undefined : stages.length)
    .map(({ instances, updated, title, needsApproval }, index) => {
      const [stage, number] = [stages[index] ?? {}, index + 1];
      const state = number === current ? "current" : instances === 0 ? "empty" : number < current ? "done" : "next";
      const holds = {
        current: (stopped ?? gate)?.message ?? stateOf(definition).message,
        next:
          (needsApproval ?? (stage.approval && !approved?.includes(stageIdOf(stage)))) ? "needs approval" : undefined,
        done:
          updated < instances ? "the others follow in their maintenance windows, or after their actions" : undefined,
        empty: undefined,
      }[state];
      return { number, title: title ?? stageTitleOf(stage, index), instances, updated, state, holds };
    });
}
