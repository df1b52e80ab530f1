/** Sums up each tree's standing for those who look at a release, also once that is complete or undone. */

import type { TreeReturn } from "../../definition/release-record.ts";
import type { Kind } from "../stored/kind.ts";
import { isKindStopped } from "../stored/kind.ts";
import { findBlamedMember, lastChangeOf } from "./blame.ts";
import { presentReturnOf } from "./recovery.ts";
import { whyReturning } from "./return.ts";
import type { ScheduledRelease } from "./schedule.ts";
import { releaseSettingsOf } from "./settings.ts";
import type { Standing } from "./standing.ts";
import { standingOf } from "./standing.ts";
import type { Member, Tree } from "./trees.ts";
import { rootCausesIn } from "./trees.ts";
import type { MemberVerification } from "./verification-results.ts";
import { failuresAfterStopIn, lastResultSinceMove, verificationsIn } from "./verification-results.ts";

/**
 * The verdicts on a tree, the most urgent first.
 * - `failed`: the release, or an abandoned one before it, has done harm, or is suspected to have.
 * - `down`: the tree is not ready for another cause.
 * - `returning` and `stable`: after an undo, the tree has yet to get the earlier code and become ready, or it has.
 * - `returning` and `returned`: the same after `returnOnFailure`. A tree that the return has not helped is `failed`.
 */
export const treeVerdicts = [
  "failed",
  "down",
  "returning",
  "returned",
  "moving",
  "behind",
  "left out",
  "updated",
  "stable",
] as const;

export interface JudgedTree {
  readonly standing: Standing;
  readonly verdict: (typeof treeVerdicts)[number];
  readonly hasStages: boolean;
  /** The member that best explains why the tree is not ready. A stall says more than a wait. */
  readonly cause: Member | undefined;
  readonly failedVerification: MemberVerification | undefined;
  /** What `returnOnFailure` has made of the tree, until that takes new code again. */
  readonly wayBack: TreeReturn | undefined;
}

/** Judges the trees that have an instance of these kinds, which are those of one release. */
export function judgeTrees(
  kinds: readonly Kind[],
  trees: readonly Tree[],
  { release, standings }: ScheduledRelease,
): readonly JudgedTree[] {
  const known = new Map(standings.map((each) => [each.tree, each]));
  // A step has no standings for a kind that is at rest.
  const atRest = { ...release, activeKinds: kinds, settings: releaseSettingsOf(kinds, trees, release.snapshot.kinds) };
  return trees.map((tree) => {
    const standing = known.get(tree) ?? standingOf(tree, atRest);
    const { hasStages } = (known.has(tree) ? release : atRest).settings;
    const causes = rootCausesIn(tree);
    const cause = causes.find(({ instance }) => instance.stall !== undefined) ?? causes[0];
    const failedVerification = verificationsIn(tree).find((each) => lastResultSinceMove(each)?.failure !== undefined);
    const wayBack = presentReturnOf(tree, release.returns);
    const verdict = wayBack
      ? verdictsOfReturns[wayBack.state]
      : verdictOn(standing, kinds, (cause ?? failedVerification) !== undefined);
    return { standing, verdict, hasStages, cause, failedVerification, wayBack };
  });
}

const verdictsOfReturns = {
  returning: "returning",
  recovered: "returned",
  unrecovered: "failed",
  stays: "failed",
} as const;

function verdictOn(standing: Standing, kinds: readonly Kind[], isHurt: boolean): JudgedTree["verdict"] {
  const { tree } = standing;
  const members = tree.filter(({ kind }) => kinds.includes(kind));
  const returns = members.map((each) => whyReturning({ ...each.instance, change: lastChangeOf(each) }, each.kind));
  if (returns.includes("withdrawn")) return "returning";

  if (standing.is !== "leftOut" && members.every(({ kind }) => kind.isWithdrawn)) {
    if (!isHurt) return "stable";
    if (!returns.includes("recovering")) return "down";
    return tree.some(({ instance }) => instance.stall !== undefined) ? "failed" : "returning";
  }
  if (isHurt && members.some(hasStopped)) return "failed";
  if (standing.is !== "leftOut" && failuresAfterStopIn(tree).length > 0) return "failed";
  switch (standing.is) {
    case "leftOut":
      return "left out";
    case "failed":
      return standing.blame === "revision" ? "failed" : "down";
    case "moving":
      return standing.stalled === undefined ? "moving" : "failed";
    case "behind":
      return standing.health === "broken" ? "failed" : "behind";
    case "updated":
      return findBlamedMember(tree) === undefined ? "updated" : "down";
  }
}

function hasStopped({ kind, instance }: Member): boolean {
  return isKindStopped(kind) && kind.state.down?.includes(instance.key) === true;
}
