/** Who goes when: for a plan, and for the status of each instance. */

import { byCodeUnit } from "@slipway/objects";
import type { RolloutStatus } from "../../definition/definition-status.ts";
import type { RolloutStage } from "../../definition/kind-definition.ts";
import type { ScheduledRelease } from "../decide/schedule.ts";
import { waitSecondsOf } from "../decide/settings.ts";
import { isAtSelfOpeningGate, mayProve } from "../decide/stages.ts";
import type { BehindStanding, Standing } from "../decide/standing.ts";
import type { Gate } from "../decide/target.ts";
import { forecastWaves, laggingMembersIn } from "../decide/waves.ts";
import { type Kind, needsProof } from "../stored/kind.ts";
import { approveArgumentsOf, awaitedApprovalsOf } from "./gates.ts";
import { describePostponedVerification } from "./stops.ts";
import { describeAction, describeWindow, listMemberKeys, stageTitleOf } from "./words.ts";

export interface PlannedStage {
  readonly title: string;
  readonly needsApproval: boolean;
  /** What follows `slipway kinds approve` in the command that gives it. */
  readonly approveWith?: string | undefined;
  readonly waitSeconds: number;
  /** The instances that can move now, in their order. */
  readonly instances: readonly string[];
  readonly waves: number;
  readonly later: readonly { readonly instances: readonly string[]; readonly waitsFor: string }[];
}

/** The stages of a plan for one kind. The list is empty if neither stages, windows nor actions have a say. */
export function planStages(kind: Kind, { release, standings }: ScheduledRelease): readonly PlannedStage[] {
  const { settings } = release;
  const behind = standings
    .filter((each) => each.is === "behind")
    .filter((each) => laggingMembersIn(each, kind).length > 0);
  const keysOf = (trees: readonly BehindStanding[]): string[] =>
    trees.flatMap((each) => laggingMembersIn(each, kind)).map(({ instance }) => instance.key);
  const inWaves = (trees: readonly BehindStanding[]): Pick<PlannedStage, "instances" | "waves"> => {
    const waves = forecastWaves(kind, trees, release);
    return { instances: waves.flat().map(({ instance }) => instance.key), waves: waves.length };
  };
  const plan = (stage: RolloutStage, index: number, trees: readonly BehindStanding[]): PlannedStage => {
    const needsApproval = awaitedApprovalsOf(trees).length > 0;
    const later = new Map<string, readonly string[]>();
    for (const each of trees
      .filter(isAtSelfOpeningGate)
      .sort((a, b) => byCodeUnit(a.tree[0].instance.key, b.tree[0].instance.key))) {
      const [waitsFor = ""] = each.gates.flatMap((gate) =>
        gate.is === "window" ? windowOf(each) : awaitedAt(gate).map((text) => `a wave after ${text}`),
      );
      later.set(waitsFor, [...(later.get(waitsFor) ?? []), ...keysOf([each])]);
    }
    const waits = new Set(standings.flatMap((each) => (each.stage === index ? each.members.map(waitSecondsOf) : [])));
    return {
      title: settings.hasStages ? stageTitleOf(stage, index) : "all namespaces",
      needsApproval,
      ...(needsApproval && { approveWith: approveArgumentsOf(kind, trees) }),
      waitSeconds: settings.isApprovedNow ? 0 : Math.max(0, ...waits),
      ...inWaves(trees.filter((each) => !isAtSelfOpeningGate(each))),
      later: Array.from(later, ([waitsFor, instances]) => ({ instances, waitsFor })),
    };
  };
  // A stage is listed twice if only some of its trees wait for an approval, because the others go first.
  const stages = settings.stages.flatMap((stage, index) => {
    const trees = behind.filter((each) => each.stage === index && !each.target.isUrgent);
    const parts = [false, true].map((waits) => trees.filter((each) => awaitedApprovalsOf([each]).length > 0 === waits));
    if (parts.some(({ length }) => length === 0)) return plan(stage, index, trees);
    return parts
      .map((part) => plan(stage, index, part))
      .map((each) => (each.needsApproval ? each : { ...each, waitSeconds: 0 }));
  });
  if (!settings.hasStages && stages.every(({ later }) => later.length === 0)) return [];
  const urgent = inWaves(behind.filter(({ target }) => target.isUrgent));
  const first = {
    title: "at once, to leave a revision that was never completed",
    needsApproval: false,
    waitSeconds: 0,
    ...urgent,
    later: [],
  };
  return urgent.waves === 0 ? stages : [first, ...stages];
}

/** A warning for each stage that has instances but can prove nothing, so that a later one is the first to try the revision. */
export function findUnprovableStages(
  kind: Kind,
  { release: { settings }, standings }: ScheduledRelease,
): readonly string[] {
  if (!needsProof(kind)) return [];
  const canProve = (each: Standing): boolean => mayProve(each, kind);
  return settings.stages.flatMap((stage, index) => {
    const trees = standings.filter((each) => each.stage === index);
    const members = trees
      .flatMap((each) => each.members)
      .filter((each) => each.kind === kind && each.leftOut !== "deleted");
    if (members.length === 0 || trees.some(canProve) || !standings.some((each) => each.stage > index && canProve(each)))
      return [];
    const fact = `its instances are paused, held, not ready or left unchanged: ${listMemberKeys(members)}`;
    return `Warning: ${stageTitleOf(stage, index)} is passed over, because ${fact}. A later stage is the first to try the revision.`;
  });
}

/** By instance, a sentence about when its update is due. One that waits only for its wave, or whose release is halted, has none. */
export function describeDueTimes(
  kind: Kind,
  status: RolloutStatus,
  scheduled: ScheduledRelease,
): ReadonlyMap<string, string> {
  const due = new Map<string, string>();
  if (kind.isSaved || (status.stopped ?? status.waitsFor) !== undefined) return due;
  const isPaused = status.paused !== undefined || status.gate?.reason === "Paused";
  for (const each of scheduled.standings) {
    if (each.is !== "behind" || each.target.isUrgent) continue;
    const isLater = each.stage >= (status.stage ?? (status.stages === undefined ? 1 : Infinity));
    const conditions = isPaused ? ["once the paused release is resumed"] : [];
    if (isLater) conditions.push(`in stage ${each.stage + 1}`);
    if (isLater && status.gate?.until !== undefined) conditions.push(`not before ${status.gate.until}`);
    conditions.push(...describeGates(each));
    if (conditions.length > 0)
      for (const { instance } of laggingMembersIn(each, kind))
        due.set(instance.key, `The update is due ${conditions.join(", ")}`);
  }
  return due;
}

/** The conditions on which a tree's own gates let it move, such as `after an approval`. */
export function describeGates(tree: BehindStanding): readonly string[] {
  return tree.gates.flatMap((gate) => {
    if (gate.is === "approval") return "after an approval";
    if (gate.is === "window") return `in ${windowOf(tree)}`;
    return awaitedAt(gate).map((text) => `after ${text}`);
  });
}

function awaitedAt(gate: Gate): readonly string[] {
  if (gate.is === "action") return [describeAction(gate.action)];
  return gate.is === "verification" ? [describePostponedVerification(gate.verification)] : [];
}

function windowOf({ tree: [{ kind, instance }] }: BehindStanding): string {
  return describeWindow(instance.namespace, kind.calendar) ?? "";
}
