/** The stages and limits of a release. They come from its own kinds, and from the kinds whose instances nest theirs. */

import type { RolloutSettings } from "../../definition/kind-definition.ts";
import { progressDeadlineSecondsOf, type RolloutStage } from "../../definition/kind-definition.ts";
import { approveNowFlag, isApproved } from "../stored/approvals.ts";
import { stageIdOf, stagesOf } from "../stored/calendar.ts";
import { isUnderWay, type Kind } from "../stored/kind.ts";
import type { Member, Tree } from "./trees.ts";

export interface ReleaseSettings {
  /** The longest list of stages among those kinds. It has one stage if no kind declares any. */
  readonly stages: readonly RolloutStage[];
  readonly hasStages: boolean;
  readonly maxWave: number;
  readonly minReadySeconds: number;
  readonly deadlineSeconds: number;
  /** Whether `approve --now` has lifted waits and windows. */
  readonly isApprovedNow: boolean;
}

export function releaseSettingsOf(
  kinds: readonly Kind[],
  trees: readonly Tree[],
  all: readonly Kind[],
): ReleaseSettings {
  const governing = new Set(kinds);
  for (const tree of trees)
    for (const { kind, ancestors } of tree)
      if (kinds.includes(kind)) for (const each of ancestors) governing.add(each.kind);
  const settings = all.filter((each) => governing.has(each)).map((each) => each.settings);
  const isHurried = ({ latest }: Kind): boolean => all.some(({ state }) => isApproved(state, approveNowFlag, latest));
  const waiting = kinds.every(({ isSaved }) => isSaved) ? kinds.map((each) => each.settings) : settings;
  return {
    stages: settings.map(stagesOf).reduce((found, list) => (list.length >= found.length ? list : found), [{}]),
    hasStages: settings.some(({ stages }) => stages?.length),
    maxWave: Math.min(...settings.map(maxWaveOf)),
    minReadySeconds: Math.max(0, ...waiting.map(({ minReadySeconds = 0 }) => minReadySeconds)),
    deadlineSeconds: Math.max(0, ...settings.map(progressDeadlineSecondsOf)),
    isApprovedNow: (kinds.some(isUnderWay) ? kinds.filter(isUnderWay) : kinds).every(isHurried),
  };
}

/** The index of a tree's stage, which is the latest that any kind at or above these members gives. Cluster-scoped instances come last. */
export function stageOf(members: readonly Member[], { stages }: ReleaseSettings): number {
  const namespace = members[0]?.instance.namespace ?? "";
  if (stages.length === 1 || namespace === "") return stages.length - 1;
  return Math.max(...members.flatMap(lineOf).map(({ kind }) => kind.calendar.stageOf(namespace)));
}

/** How long a member's stage is watched: as long as any kind at or above it in its tree asks. */
export function waitSecondsOf(member: Member): number {
  const line = lineOf(member).filter(({ tree }) => tree === member.tree);
  return Math.max(...line.map(({ kind }) => stageIn(kind, member).waitSeconds ?? 0));
}

/** Whether `returnOnFailure` covers a member. A save under `slipway dev` is not taken back, because its author wants to look at it. */
export function returnsOnFailure(member: Member): boolean {
  return !member.kind.isSaved && lineOf(member).some(({ kind }) => kind.settings.returnOnFailure);
}

export interface AwaitedApproval {
  /** The kind that declares the stage, and the stage's id. */
  readonly by: Kind;
  readonly stage: string;
  /** The kind whose revision needs it. */
  readonly of: Kind;
}

/** The approvals that a member lacks for its kind's latest revision: that of its own kind, and those of its ancestors. */
export function approvalsAwaitedBy(member: Member): readonly AwaitedApproval[] {
  return lineOf(member).flatMap(({ kind }) => {
    const stage = stageIn(kind, member);
    const lacks = stage.approval && !isApproved(kind.state, stageIdOf(stage), member.kind.latest);
    return lacks ? { by: kind, stage: stageIdOf(stage), of: member.kind } : [];
  });
}

function lineOf(member: Member): readonly Member[] {
  return [member, ...member.ancestors];
}

function stageIn({ settings, calendar }: Kind, { instance }: Member): RolloutStage {
  return stagesOf(settings)[calendar.stageOf(instance.namespace)] ?? {};
}

export function maxWaveOf({ maxWave = 50 }: RolloutSettings): number {
  return maxWave;
}
